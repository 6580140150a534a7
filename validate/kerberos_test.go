package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

const (
	kerberosModule = "com.sun.security.auth.module.Krb5LoginModule"
	keytabOptions  = `useKeyTab=true storeKey=true keyTab="/etc/kafka/link.keytab" principal="link@EXAMPLE.COM"`
)

func kerberosConfigs(login string, more ...string) []string {
	configs := append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", "GSSAPI"}, more...)
	return append(configs, "sasl.jaas.config", login)
}

func TestKeysOfAKerberosLogin(t *testing.T) {
	const noKeys = "sasl-no-credential"
	for options, want := range map[string]string{
		keytabOptions: "",
		`useKeyTab="TRUE" keyTab="/k" principal=link`:         "",
		`useKeyTab=true principal=link`:                       "", // the default keytab
		`useKeyTab=true useTicketCache=true keyTab="/k"`:      "",
		`useTicketCache=true`:                                 "",
		`useTicketCache=true ticketCache="/c" renewTGT=true`:  "",
		`useKeyTab="${use}" keyTab="/k" principal="${name}"`:  "",
		`useKeyTab=false useTicketCache=true principal="l@E"`: "",

		``:                                   noKeys,
		`username="alice" password="wonder"`: noKeys,
		`storeKey=true keyTab="/k" principal=link`:        noKeys,
		`useKeytab=true keyTab="/k" principal=link`:       noKeys,
		`useKeyTab=yes keyTab="/k" principal=link`:        noKeys,
		`useKeyTab=true keytab="/k" principal=link`:       noKeys,
		`useKeyTab=true keyTab="/k"`:                      noKeys,
		`useKeyTab=true keyTab="/k" principal=""`:         noKeys,
		`useTicketCache=true useKeyTab=false keyTab="/k"`: noKeys,
		`useTicketCache=true storeKey=true`:               noKeys,
		`ticketCache="/c" principal=link`:                 noKeys,
		keytabOptions + ` ticketCache="/c"`:               noKeys,
	} {
		t.Run(options, func(t *testing.T) {
			wantAlarms(t, kerberosConfigs(kerberosModule+" required "+options+";", "sasl.kerberos.service.name", "kafka"), want)
		})
	}
}

func TestOwnClassesCanSupplyKerberosKeys(t *testing.T) {
	const login, service = kerberosModule + ` required principal=link serviceName=kafka;`, "org.apache.kafka.common.security.kerberos.KerberosLogin"
	wantAlarms(t, kerberosConfigs(login, "sasl.login.callback.handler.class", "com.example.Passwords"), "")
	wantAlarms(t, kerberosConfigs(login, "sasl.login.class", "com.example.Login"), "")
	wantAlarms(t, kerberosConfigs(login, "sasl.login.class", service), "sasl-no-credential")

	request := link.NewCreateRequest(dest(kerberosConfigs(login)...)...)
	if problems := Create(request, &Options{Unknown: "sasl.login.callback.handler.class"}); len(problems) > 0 {
		t.Errorf("with an unknown handler: %v", problems)
	}
}

func TestPackageOfTheKerberosModule(t *testing.T) {
	const ibm = "com.ibm.security.auth.module.Krb5LoginModule"
	for module, meant := range map[string]string{
		kerberosModule:                          "",
		ibm:                                     "",
		"com.example.OwnLoginModule":            "",
		"Krb5LoginModule":                       kerberosModule,
		"com.sun.security.auth.Krb5LoginModule": kerberosModule,
		"com.ibm.security.auth.Krb5LoginModule": ibm,
		"org.apache.kafka.common.security.kerberos.KerberosLoginModule": kerberosModule,
	} {
		t.Run(module, func(t *testing.T) {
			configs := kerberosConfigs(module+" required "+keytabOptions+";", "sasl.kerberos.service.name", "kafka")
			switch problems := Create(link.NewCreateRequest(dest(configs...)...), nil); {
			case meant == "" && len(problems) > 0:
				t.Errorf("got %v", problems)
			case meant != "" && (codesOf(problems) != "sasl-unknown-module" || problems[0].Hint != "Replace the login module with "+meant+"."):
				t.Errorf("got %+v, want a hint to use %s", problems, meant)
			}
		})
	}
}

func TestTwoServiceNames(t *testing.T) {
	const differ = "kerberos-service-names-differ"
	for _, tt := range []struct{ config, option, want string }{
		{"kafka", `"kafka"`, ""},
		{"kafka ", `kafka`, ""},
		{"${service}", `"kafka"`, ""},
		{"kafka", `"${service}"`, ""},
		{"kafka", `"zookeeper"`, differ},
		{"kafka", `"Kafka"`, differ},
		{"kafka", `""`, differ},
		{"", `kafka`, differ},
	} {
		t.Run(tt.config+" and "+tt.option, func(t *testing.T) {
			login := kerberosModule + " required useTicketCache=true serviceName=" + tt.option + ";"
			wantAlarms(t, kerberosConfigs(login, "sasl.kerberos.service.name", tt.config), tt.want)
		})
	}
}

// The API can set one config at a time, and an admission check calls Create for each update.
func TestServiceOfKerberosCanBeRenamed(t *testing.T) {
	login := func(service string) string {
		return kerberosModule + ` required useTicketCache=true serviceName="` + service + `";`
	}
	current := link.NewCreateRequest(dest(kerberosConfigs(login("kafka"), "sasl.kerberos.service.name", "kafka")...)...)
	for _, change := range []link.ConfigChange{link.SetConfig("sasl.kerberos.service.name", "broker"), link.SetConfig("sasl.jaas.config", login("broker"))} {
		problems := Alter(&Current{Configs: current.Configs}, link.NewAlterConfigsRequest(change), &Options{Literal: true})
		if !problems.Valid() || codesOf(problems) != "kerberos-service-names-differ" {
			t.Errorf("setting %s first: got %v, want only the warning", change.Name, problems)
		}
	}

	paused := dest(kerberosConfigs(login("broker"), "sasl.kerberos.service.name", "kafka", "cluster.link.paused", "true")...)
	if err := Create(link.NewCreateRequest(paused...), &Options{Literal: true}).Err(); err != nil {
		t.Error(err)
	}
}

func TestHintsForKerberosNameTheKeytabOptions(t *testing.T) {
	for _, login := range []string{plainLogin, kerberosModule + " required;", `keyTab="/k" principal=link`} {
		problems := Create(link.NewCreateRequest(dest(kerberosConfigs(login, "sasl.kerberos.service.name", "kafka")...)...), nil)
		if len(problems) != 1 || !strings.Contains(problems[0].Hint, `useKeyTab=true storeKey=true keyTab="/PATH" principal="NAME"`) {
			t.Errorf("%s: got %+v", login, problems)
		}
	}
}
