package reader

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Flags of one letter stand together behind one dash, and the next word is none
// of theirs unless the last one takes a value.
func TestLetters(t *testing.T) {
	for _, args := range []string{
		"-vvvvv west", "-vv west", "-v west", "west -vv", "-vo json west", "-vojson west", "-o=json west", "-ojson west", "-vo=json west", "-v -o json west",
		"--verbose west", "--output json west", "--output=json west", "--verbose=2 west",
	} {
		o := ReadFile("f.sh", []byte("confluent kafka link describe "+args), CLI).Operations[0]
		if o.Link != "west" || len(o.Findings) > 0 {
			t.Errorf("%s: name %q, findings %v", args, o.Link, o.Findings)
		}
	}
	// Flags of all commands may stand before the words of one.
	for _, command := range []string{
		"confluent -vvvvv kafka link create west", "confluent --verbose kafka link create west", "confluent kafka -v link create west",
		"confluent kafka link -vv --cluster lkc-b create west", "confluent --environment env-1 kafka link create west", "confluent -vv kafka link create west",
	} {
		i := ReadFile("f.sh", []byte(command+" --source-cluster lkc-a"), CLI).Links()[0]
		if i.Name != "west" || len(i.Findings) > 0 || i.Request.SourceClusterID != "lkc-a" || !AboutLinks("f.sh", []byte(command), CLI) {
			t.Errorf("%s: name %q, findings %v", command, i.Name, i.Findings)
		}
	}
	if f := ReadFile("f.sh", []byte("confluent -v kafka mirror promote orders --link west"), CLI); len(f.Operations) != 1 || f.Operations[0].Link != "west" {
		t.Errorf("%d operations", len(f.Operations))
	}
	for args, want := range map[string]string{"west -vx": "the command has no known flag of this name", "west --cluster": "--cluster has no value"} {
		i := ReadFile("f.sh", []byte("confluent kafka link create "+args), CLI).Links()[0]
		if i.Name != "west" || len(i.Findings) != 1 || i.Findings[0].Detail != want {
			t.Errorf("%s: name %q, findings %v", args, i.Name, i.Findings)
		}
	}
}

// A flag about a cluster that the link does not name has no use, unless a file that
// was not read may say another mode.
func TestUnusedFlags(t *testing.T) {
	for args, want := range map[string]bool{
		"--destination-cluster lkc-b": true, "--destination-cluster lkc-b --config link.mode=SOURCE": false, "--destination-cluster lkc-b --config-file f": false,
	} {
		unused := false
		for _, f := range ReadFile("f.sh", []byte("confluent kafka link create west "+args), CLI).Links()[0].Findings {
			unused = unused || f.Code == codes.UnusedSetting
		}
		if unused != want {
			t.Errorf("%s: %v", args, unused)
		}
	}
}

// What the tools make of commas and quotation marks in --config.
func TestConfigFlag(t *testing.T) {
	const confluent, kafka, configs = "confluent kafka link create l --config ", "kafka-cluster-links --create --link l --config ", "kafka-configs --alter --cluster-link l --add-config "
	for _, tt := range []struct{ command, want string }{
		{confluent + "bootstrap.servers=a:1,b:2,acl.sync.ms=5", "bootstrap.servers=a:1,b:2 acl.sync.ms=5"},
		{confluent + `'"bootstrap.servers=a:1,b:2",acl.sync.ms=5'`, "bootstrap.servers=a:1,b:2 acl.sync.ms=5"},
		{confluent + `'acl.filters={"aclFilters":[]}'`, `acl.filters={"aclFilters":[]} !stray-argument`},
		{confluent + "acl.sync.ms=5 --config-file f", "acl.sync.ms=5 !stray-argument !defined-elsewhere"},
		{kafka + "bootstrap.servers=a:1,b:2,acl.sync.ms=5", "bootstrap.servers=a:1,b:2 acl.sync.ms=5 !stray-argument"},
		{configs + "'bootstrap.servers=[a:1,b:2],acl.sync.ms=5'", "bootstrap.servers=a:1,b:2 acl.sync.ms=5"},
	} {
		f := ReadFile("f.sh", []byte(tt.command), CLI)
		r, findings := &link.CreateRequest{}, []link.Finding(nil)
		if len(f.Items) > 0 {
			r, findings = f.Items[0].Request, f.Items[0].Findings
		} else {
			findings = f.Operations[0].Findings
			for _, c := range f.Operations[0].Changes {
				r.Configs = append(r.Configs, link.Config{Name: c.Name, Value: c.Value})
			}
		}
		var got []string
		for _, c := range r.Configs {
			if c.Name != "link.mode" {
				got = append(got, c.Name+"="+c.Value.Reveal())
			}
		}
		for _, f := range findings {
			got = append(got, "!"+string(f.Code))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: %q, want %q", tt.command, got, tt.want)
		}
	}
}
