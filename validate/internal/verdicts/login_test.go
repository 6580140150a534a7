package verdicts

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// configs are the configs of a client or a topic.
type configs map[string]string

// The places that the logins name. [judge.relocate] replaces them.
const (
	secrets  = "/etc/kafka/secrets"
	tokenURL = "https://login.example.com/token"
	keysURL  = "https://login.example.com/keys"
)

const (
	security    = "org.apache.kafka.common.security."
	provider    = "org.apache.kafka.common.config.provider."
	oauth       = "sasl.oauthbearer."
	plainModule = security + "plain.PlainLoginModule"
	scramModule = security + "scram.ScramLoginModule"
	oauthModule = security + "oauthbearer.OAuthBearerLoginModule"
	handler     = security + "oauthbearer.OAuthBearerLoginCallbackHandler"
	credentials = ` required username="link" password="` + password + `";`
	plainLogin  = plainModule + credentials
)

// Parts of logins, a config on each line.
const (
	trustText = "ssl.truststore.type=PEM\nssl.truststore.certificates=@@ca.pem@@\n"
	tls       = "security.protocol=SSL\n" + trustText
	ownText   = tls + "ssl.keystore.type=PEM\nssl.keystore.certificate.chain=@@client.pem@@@@ca.pem@@\n"
	plain     = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
	anyOAuth  = "security.protocol=SASL_SSL\n" + trustText + "sasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class=" + handler + "\n"
	bareOAuth = anyOAuth + "sasl.jaas.config=" + oauthModule + " required;\n"
	endpoint  = oauth + "token.endpoint.url=" + tokenURL + "\n"
	fromFile  = "config.providers=file\nconfig.providers.file.class=" + provider + "FileConfigProvider\n"
)

// logins has configs that work, by name.
var logins = map[string]string{
	"plaintext": "",
	"tls-text":  tls,
	"tls-1.2":   tls + "ssl.protocol=TLSv1.2\nssl.enabled.protocols=TLSv1.2\nssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
	"tls-1.3":   tls + "ssl.enabled.protocols=TLSv1.3\nssl.engine.factory.class=" + security + "ssl.DefaultSslEngineFactory",
	"mtls-text": ownText + "ssl.keystore.key=@@client.key@@",
	"mtls-rsa":  tls + "ssl.keystore.type=PEM\nssl.keystore.certificate.chain=@@rsa.pem@@\nssl.keystore.key=@@rsa.key@@",
	"mtls-jks": "security.protocol=SSL\nssl.truststore.location=" + secrets + "/truststore.jks\nssl.truststore.password=" + password +
		"\nssl.keystore.location=" + secrets + "/keystore.jks\nssl.keystore.password=" + password,
	"mtls-p12": "security.protocol=SSL\nssl.truststore.type=PKCS12\nssl.truststore.location=" + secrets + "/truststore.p12\nssl.truststore.password=" + password +
		"\nssl.keystore.type=PKCS12\nssl.keystore.location=" + secrets + "/keystore.p12\nssl.keystore.password=" + password,
	"mtls-pem-files": "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=" + secrets + "/ca.pem\nssl.keystore.type=PEM\nssl.keystore.location=" + secrets + "/keystore.pem",
	"mtls-encrypted": ownText + "ssl.keystore.key=@@client-encrypted.key@@\nssl.key.password=" + password,

	"sasl-plain": plain + "sasl.jaas.config=" + plainLogin,
	"sasl-scram": "security.protocol=SASL_SSL\n" + trustText + "sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=" + scramModule + credentials,

	"oauth-jaas":      anyOAuth + endpoint + "sasl.jaas.config=" + oauthModule + ` required clientId="link" clientSecret="` + password + `" scope="kafka";`,
	"oauth-keys":      bareOAuth + endpoint + oauth + "client.credentials.client.id=link\n" + oauth + "client.credentials.client.secret=" + password,
	"oauth-file":      bareOAuth + oauth + "token.endpoint.url=file://" + secrets + "/token",
	"oauth-own":       bareOAuth + oauth + "jwt.retriever.class=com.example.Judge$Retriever",
	"oauth-assertion": bareOAuth + endpoint + oauth + "assertion.private.key.file=" + secrets + "/rsa.key\n" + oauth + "assertion.claim.iss=link",
	"oauth-bearer":    bareOAuth + endpoint + oauth + "jwt.retriever.class=" + security + "oauthbearer.JwtBearerJwtRetriever\n" + oauth + "assertion.file=" + secrets + "/token",
	"oauth-unsecured": "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=" + oauthModule + ` required unsecuredLoginStringClaim_sub="link";`,

	"provider-password": plain + fromFile + "sasl.jaas.config=" + plainModule + ` required username="link" password="${file:` + secrets + `/link.properties:password}";`,
	"provider-jaas":     plain + fromFile + "sasl.jaas.config=${file:" + secrets + "/link.properties:jaas}",
	"provider-env": plain + "config.providers=env\nconfig.providers.env.class=" + provider + "EnvVarConfigProvider\nsasl.jaas.config=" + plainModule +
		` required username="link" password="${env:LINK_PASSWORD}";`,
	"provider-dir": ownText + "config.providers=dir\nconfig.providers.dir.class=" + provider + "DirectoryConfigProvider\nssl.keystore.key=${dir:" + secrets + ":client.key}",
}

// slip is a change that people make to a login, by mistake or not.
type slip struct {
	name string
	// apply makes the change, and reports whether it is one for this login.
	apply func(login string, c configs) bool
}

// settings are set in the logins whose names contain a word. A bar separates them, and && joins several configs.
var settings = map[string]string{
	"": `request.timeout.ms=90000 | default.api.timeout.ms=10000 | default.api.timeout.ms=30000 | request.timeout.ms=0 | send.buffer.bytes=0 |
		receive.buffer.bytes=0 | receive.buffer.bytes=-1 | retries=0 | bootstrap.controllers=broker.example.com:9093 | bootstrap.controllers= |
		metric.reporters=org.apache.kafka.common.metrics.JmxReporter, | metric.reporters=JmxReporter | metric.reporters= | security.providers= |
		security.providers=BouncyCastle | metadata.recovery.strategy= | client.dns.lookup=default | client.id= | config.providers= | config.providers=file |
		socket.connection.setup.timeout.ms=0 | socket.connection.setup.timeout.max.ms=-1 | connections.max.idle.ms=-1 |
		reconnect.backoff.max.ms=0 | metadata.max.age.ms=0 |
		sasl.login.class= | sasl.mechanism= | sasl.jaas.config= | sasl.jaas.config=` + plainModule + ` | ssl.truststore.certificates=` + secrets + `/ca.pem |
		` + oauth + `token.endpoint.url=none | security.protocol=PLAINTEXT | security.protocol=SSL | security.protocol=SASL_SSL`,
	"tls": `ssl.keystore.location= | ssl.keystore.password= | ssl.keystore.key= | ssl.keystore.certificate.chain= | ssl.key.password= | ssl.keystore.type= |
		ssl.truststore.location= | ssl.truststore.password= | ssl.truststore.certificates= | ssl.truststore.type= | ssl.keystore.type=PEM | ssl.truststore.type=JKS |
		ssl.protocol=SSLv3 | ssl.protocol=TLSv1 | ssl.protocol=TLSv1.1 | ssl.protocol=TLSv1.2 | ssl.protocol=TLS | ssl.protocol=SSL | ssl.protocol=DTLSv1.2 | ssl.protocol= |
		ssl.enabled.protocols=TLSv1.2 | ssl.enabled.protocols=TLSv1.3 | ssl.enabled.protocols=TLSv1.1,TLSv1 | ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1 |
		ssl.enabled.protocols=TLS | ssl.enabled.protocols= | ssl.cipher.suites=TLS_AES_128_GCM_SHA256 | ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 |
		ssl.cipher.suites=SSL_RSA_WITH_RC4_128_SHA | ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_3DES_EDE_CBC_SHA | ssl.cipher.suites=ECDHE-ECDSA-AES128-GCM-SHA256 |
		ssl.cipher.suites=TLS_AES_128_CCM_SHA256,TLS_AES_128_GCM_SHA256 | ssl.cipher.suites= | ssl.provider= | ssl.keymanager.algorithm= | ssl.trustmanager.algorithm=X509 |
		ssl.secure.random.implementation= | ssl.endpoint.identification.algorithm= | ssl.endpoint.identification.algorithm=none | ssl.engine.factory.class= |
		ssl.engine.factory.class=` + security + `ssl.SslFactory | ssl.engine.factory.class=` + security + `ssl.CommonNameLoggingSslEngineFactory |
		ssl.key.password=` + password + ` | ssl.keystore.password=` + password + ` | ssl.truststore.password=` + password,
	"mtls-text": `ssl.keystore.key=@@other.key@@ | ssl.keystore.key=@@rsa.key@@ | ssl.keystore.key=@@rsa-pkcs1.key@@ | ssl.keystore.key=@@client.pem@@ |
		ssl.keystore.key=@@client-encrypted.key@@ | ssl.keystore.key=@@client.key@@@@client.pem@@ | ssl.keystore.certificate.chain=@@ca.pem@@ |
		ssl.keystore.certificate.chain=@@ca.pem@@@@client.pem@@ | ssl.keystore.certificate.chain=@@rsa.pem@@ | ssl.keystore.certificate.chain=@@client.key@@`,
	"mtls-rsa": `ssl.keystore.key=@@client.key@@`,
	"mtls-p12": `ssl.keystore.location=` + secrets + `/open.p12 && ssl.keystore.password=`,
	"sasl": `sasl.mechanism=PLAIN | sasl.mechanism=SCRAM-SHA-256 | sasl.mechanism=OAUTHBEARER | sasl.mechanism=GSSAPI | sasl.mechanism=SCRAM |
		sasl.login.callback.handler.class=` + handler + ` | sasl.login.callback.handler.class=` + plainModule + ` | sasl.client.callback.handler.class=` + handler + ` |
		sasl.client.callback.handler.class=` + security + `authenticator.SaslClientCallbackHandler | sasl.login.class=` + security + `authenticator.DefaultLogin |
		sasl.client.callback.handler.class=` + security + `plain.internals.PlainServerCallbackHandler | sasl.login.class=` + security + `kerberos.KerberosLogin |
		sasl.jaas.config=com.sun.security.auth.module.LdapLoginModule required; | sasl.jaas.config=` + scramModule + credentials,
	"oauth": `sasl.login.callback.handler.class=` + security + `oauthbearer.secured.OAuthBearerLoginCallbackHandler | sasl.login.class=` + handler + ` |
		sasl.login.callback.handler.class=` + security + `oauthbearer.OAuthBearerValidatorCallbackHandler | sasl.client.callback.handler.class=` + handler + ` |
		sasl.login.callback.handler.class=` + oauthModule + ` | sasl.login.class=` + security + `authenticator.DefaultLogin |
		` + oauth + `jwt.retriever.class=` + security + `oauthbearer.FileJwtRetriever | ` + oauth + `jwt.retriever.class=` + security + `oauthbearer.JwtBearerJwtRetriever |
		` + oauth + `jwt.retriever.class=` + security + `oauthbearer.ClientCredentialsJwtRetriever | ` + oauth + `jwt.retriever.class=com.example.Judge$Retriever |
		` + oauth + `jwt.retriever.class=` + handler + ` | ` + oauth + `jwt.validator.class=` + security + `oauthbearer.BrokerJwtValidator |
		` + oauth + `jwt.validator.class=` + security + `oauthbearer.ClientJwtValidator | ` + oauth + `jwks.endpoint.url=` + keysURL + ` | ` + oauth + `jwks.endpoint.url= |
		` + oauth + `jwks.endpoint.url=` + keysURL + ` && ` + oauth + `expected.audience=kafka && ` + oauth + `expected.issuer=judge |
		` + oauth + `jwks.endpoint.url=` + keysURL + ` && ` + oauth + `allow.unverified.audience=true && ` + oauth + `allow.unverified.issuer=true |
		` + oauth + `token.endpoint.url= | ` + oauth + `token.endpoint.url=login.example.com/token | ` + endpoint + ` | ` + oauth + `token.endpoint.url=file://` + secrets + `/token |
		` + oauth + `sub.claim.name= | ` + oauth + `scope.claim.name= | ` + oauth + `scope= | ` + oauth + `client.credentials.client.id=link |
		` + oauth + `client.credentials.client.id= | ` + oauth + `client.credentials.client.secret= | ` + oauth + `assertion.claim.iss=link | ` + oauth + `assertion.claim.aud= |
		` + oauth + `assertion.file= | ` + oauth + `assertion.template.file= | ` + oauth + `assertion.private.key.passphrase= | ` + oauth + `assertion.algorithm= |
		` + oauth + `expected.audience=kafka | ` + oauth + `expected.issuer= | sasl.login.retry.backoff.ms=0 | sasl.login.retry.backoff.max.ms=0 | sasl.login.connect.timeout.ms=-1`,
	"provider": `config.providers=file,env,dir | config.providers=env, file | config.providers=vault | config.providers=,file | config.providers=file;env |
		config.providers.file.class=FileConfigProvider | config.providers.file.class=` + provider + `EnvVarConfigProvider | config.providers.dir.class=` + provider + `DirConfigProvider |
		config.providers.env.class=` + provider + `FileConfigProvider | config.providers.file.param.allowed.paths=` + secrets + `/other |
		config.providers.file.param.allowed.paths=` + secrets + ` | config.providers.env.param.allowlist.pattern=KAFKA_.* | config.providers.env.param.allowlist.pattern=LINK_.*`,
}

// replacements are made in the JAAS value or in the private key: the old text, then the new one.
var replacements = [][2]string{
	{";", ""},
	{" required", ""},
	{"required", "optional"},
	{`" `, `", `},
	{`"`, "'"},
	{`"`, "“"},
	{"username", "user"},
	{"clientId", "client_id"},
	{` clientSecret="` + password + `"`, ""},
	{security, ""},
	{"Login", "login"},
	{";", ` extension_logicalCluster="a";`},
	{";", ` extension_logical_cluster="a";`},
	{";", ` extension_pool1="a";`},
	{";", ` extension_auth="a";`},
	{";", ` extension_pool="";`},
	{"Claim_sub", "Claim_name"},
	{`sub="link"`, `sub=""`},
	{`sub="link"`, `sub="link" unsecuredLoginLifetimeSeconds="1h"`},
	{`sub="link"`, `sub="link" unsecuredLoginExtension_a_b="c"`},
	{":password}", "}"},
	{":jaas}", ":}"},
	{":client.key}", "/client.key}"},
	{"${", "{"},
	{"${", "$"},
	{"}", ""},
	{"${file:", "${File:"},
	{"${file:", "${file: "},
	{"${env:", "${"},
	{"${env:", "${env:" + secrets + ":"},
	{"\n", " "},
	{"\n", ""},
	{"\n", `\n`},
	{"\n", "\r\n"},
	{"-----END PRIVATE KEY-----", ""},
}

// edits are made to the value of any config.
var edits = map[string]func(value string) string{
	"empty":       func(string) string { return "" },
	"blank after": func(v string) string { return v + " " },
	"quoted":      func(v string) string { return `"` + v + `"` },
	"small letters": func(v string) string {
		if strings.Contains(v, "${env") || strings.Contains(v, "Judge") {
			return v // nobody can know the variables and classes of the brokers
		}
		return strings.ToLower(v)
	},
	"second line lost": func(v string) string {
		if lines := strings.Split(v, "\n"); len(lines) > 4 {
			return strings.Join(slices.Delete(lines, 2, 3), "\n")
		}
		return v
	},
}

// slips has all slips, in a fixed order.
var slips = func() (list []slip) {
	for _, word := range slices.Sorted(maps.Keys(settings)) {
		for setting := range strings.SplitSeq(settings[word], "|") {
			setting = strings.TrimSpace(setting)
			list = append(list, slip{"set " + strings.NewReplacer(security, "…", provider, "…").Replace(setting), func(login string, c configs) (changed bool) {
				for part := range strings.SplitSeq(setting, " && ") {
					key, value, _ := strings.Cut(part, "=")
					changed = strings.Contains(login, word) && change(c, key, withMaterial(value)) || changed
				}
				return changed
			}})
		}
	}

	for _, r := range replacements {
		for _, key := range []string{"sasl.jaas.config", "ssl.keystore.key"} {
			list = append(list, slip{strings.NewReplacer("\n", "␊", "\r", "␍").Replace(r[0] + " → " + r[1] + " in " + key), func(_ string, c configs) bool {
				return strings.Contains(c[key], r[0]) && change(c, key, strings.ReplaceAll(c[key], r[0], r[1]))
			}})
		}
	}

	keys := configs{}
	for name := range logins {
		maps.Copy(keys, loginNamed(name))
	}
	delete(keys, "bootstrap.servers")
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		list = append(list, slip{"without " + key, func(_ string, c configs) bool {
			_, had := c[key]
			delete(c, key)
			return had
		}})
		for _, name := range slices.Sorted(maps.Keys(edits)) {
			list = append(list, slip{name + " " + key, func(_ string, c configs) bool {
				return c[key] != "" && change(c, key, edits[name](c[key]))
			}})
		}
	}
	return list
}()

// change sets a config, and reports whether it had another value or none.
func change(c configs, key, value string) bool {
	old, had := c[key]
	c[key] = value
	return !had || old != value
}

func loginNamed(name string) configs {
	c := configs{"bootstrap.servers": "broker.example.com:9093"}
	for line := range strings.Lines(logins[name]) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		c[key] = withMaterial(value)
	}
	return c
}

// variant is a login with slips, or other configs that Kafka judges.
type variant struct {
	name    string
	configs configs
}

// variants returns the logins that fit a slip, with it.
func (s slip) variants() (list []variant) {
	for _, name := range slices.Sorted(maps.Keys(logins)) {
		if c := loginNamed(name); s.apply(name, c) {
			list = append(list, variant{name + ": " + s.name, c})
		}
	}
	return list
}

// recordedVariants returns the logins, and each slip in the first and the last login that it fits.
func recordedVariants() (list []variant) {
	for _, name := range slices.Sorted(maps.Keys(logins)) {
		list = append(list, variant{name, loginNamed(name)})
	}

	seen := map[string]bool{}
	for _, s := range slips {
		all := s.variants()
		for i, v := range all {
			if (i == 0 || i == len(all)-1) && !seen[v.name] {
				seen[v.name] = true
				list = append(list, v)
			}
		}
	}
	return list
}

// drawVariants returns n variants that are not recorded, with one slip or two.
func drawVariants(random *rand.Rand, n int) (list []variant) {
	seen := map[string]bool{}
	for _, v := range recordedVariants() {
		seen[v.name] = true
	}

	names := slices.Sorted(maps.Keys(logins))
	for len(list) < n {
		login := names[random.IntN(len(names))]
		v := variant{login, loginNamed(login)}
		for wanted := 1 + random.IntN(2); wanted > 0; {
			if s := slips[random.IntN(len(slips))]; s.apply(login, v.configs) {
				v.name += ": " + s.name
				wanted--
			}
		}
		if !seen[v.name] {
			seen[v.name] = true
			list = append(list, v)
		}
	}
	return list
}
