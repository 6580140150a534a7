package rest

import (
	"net/http"
	"strings"
	"testing"
)

// kcpLinkTests are the integration tests that kcp has for links: TestMigrateApply_ClusterLink_Destination
// and TestMigrateApply_ClusterLink_Source. kcp itself is not run: the requests that it and its test send
// are sent anew, in their order, over TLS where they do it. Not covered is Kafka's protocol, by which kcp
// reads the id of the source cluster: the tests called D1 differ from one another only in its login.
var kcpLinkTests = []struct {
	name string
	// source and dest are the logins at the REST APIs of the clusters; source is empty if the link
	// has no half there.
	source, dest string
	// link is how the link logs in at the other cluster.
	link string
}{
	{"Destination/D1=plaintext", "", "none", "plaintext"},
	{"Destination/D1=scram256", "", "none", "plaintext"},
	{"Destination/D1=scram512", "", "none", "plaintext"},
	{"Destination/D1=plain", "", "none", "plaintext"},
	{"Destination/D1=plain-tls", "", "none", "plaintext"},
	{"Destination/D1=tls", "", "none", "plaintext"},
	{"Destination/D1=mtls", "", "none", "plaintext"},
	{"Destination/D2=plaintext", "", "none", "plaintext"},
	{"Destination/D2=scram256", "", "none", "scram256"},
	{"Destination/D2=scram512", "", "none", "scram512"},
	{"Destination/D2=plain", "", "none", "plain"},
	{"Destination/D2=plain-tls", "", "none", "plain-tls"},
	{"Destination/D2=tls", "", "none", "tls"},
	{"Destination/D2=mtls", "", "none", "mtls"},
	{"Destination/D3=none", "", "none", "plaintext"},
	{"Destination/D3=basic", "", "basic", "plaintext"},
	{"Destination/D3=mtls", "", "mtls", "plaintext"},
	{"Destination/D3=bearer", "", "bearer", "plaintext"},
	{"Source/baseline", "basic", "none", "plaintext"},
	{"Source/D4=basic", "basic", "none", "plaintext"},
	{"Source/D4=mtls", "mtls", "none", "plaintext"},
	{"Source/D4=bearer", "bearer", "none", "plaintext"},
	{"Source/D3=none", "none", "none", "plaintext"},
	{"Source/D3=basic", "none", "basic", "plaintext"},
	{"Source/D3=mtls", "none", "mtls", "plaintext"},
	{"Source/D3=bearer", "none", "bearer", "plaintext"},
	{"Source/D5=plaintext", "basic", "none", "plaintext"},
	{"Source/D5=scram256", "basic", "none", "scram256"},
	{"Source/D5=scram512", "basic", "none", "scram512"},
	{"Source/D5=plain", "basic", "none", "plain"},
	{"Source/D5=tls", "basic", "none", "tls"},
	{"Source/D5=mtls", "basic", "none", "mtls"},
}

func TestKCPLinks(t *testing.T) {
	for _, tt := range kcpLinkTests {
		t.Run(tt.name, func(t *testing.T) {
			source := tt.source
			if source == "" {
				source = "none"
			}
			m := newMigration(t, source, tt.dest)
			m.pushed, m.login = tt.source != "", linkLogin(tt.link)
			m.dest.discover()
			m.plan(false) // a dry run
			m.dest.hasLink(m.link, "", false)
			m.apply(false)
			m.waitForLink()
			m.apply(true)
			m.remove()
		})
	}
}

// kcpMirrorTests are kcp's integration tests of topics that a link mirrors, the TestMigrateApply_TopicsMirror_…
// and TestMigrateApply_TopicsMirrorSource_…. The topics are those that the patterns of each test select; kcp
// finds them over Kafka's protocol. Records are counted, not read.
var kcpMirrorTests = []struct {
	name   string
	topics string
	run    func(*migration)
}{
	{"_FamilyGlob", "bills-1 bills-2 bills-3 bills-4", (*migration).mirrorTwice},
	{"_DriftOnInactiveMirror", "bills-1", func(m *migration) {
		m.mirror()
		m.dest.change("POST", m.dest.path("links", m.link)+"/mirrors:pause", map[string][]string{"mirror_topic_names": m.prefixed()})
		m.waitForMirrors("PAUSED")
		m.applyAll(true, 0, 0)
		m.waitForMirrors("PAUSED")
	}},
	{"_QuestionWildcard", "bills-1 bills-2 bills-3 bills-4", (*migration).mirror},
	{"_MultiInclude", "goods-1 goods-2 goods-3 goods-4 sales-1 sales-2 sales-3 sales-4", (*migration).mirror},
	{"_Exclude", "bills-1 bills-2 goods-1 goods-2 cpu.load", (*migration).mirror},
	{"_InternalExclusion", "bills-1 goods-1 sales-1 cpu.load stock_list", (*migration).mirror},
	{"_InternalOptIn", "bills-1 _hidden", (*migration).mirror},
	{"_EmptyMatch", "", func(m *migration) {
		m.applyAll(false, 0, 0)
		m.waitForLink()
		m.waitForMirrors("")
	}},
	{"_NoPrefix", "bills-1 bills-2 bills-3 bills-4", func(m *migration) {
		delete(m.wanted, "cluster.link.prefix")
		m.mirrorTwice()
	}},
	{"_SpecialCharNames", "bills.paid.v2 stock_list days-2026.q1", (*migration).mirror},
	{"_Incremental", "bills-1", func(m *migration) {
		m.mirror()
		m.topics = []string{"bills-1", "bills-2", "bills-3", "bills-4"}
		for _, topic := range m.topics[1:] {
			m.source.createTopic(topic, 1)
		}
		m.applyAll(true, 3, 0)
		m.waitForMirrors("ACTIVE")
	}},
	{"_ContinueOnError", "bills-1 bills-2", func(m *migration) {
		taken := m.prefixed()[1]
		m.dest.createTopic(taken, 1)
		m.applyAll(false, 1, 1)
		m.waitForLink()
		m.topics = m.topics[:1]
		m.waitForMirrors("ACTIVE")
		m.dest.change("DELETE", m.dest.path("topics", taken), nil)
	}},
	{"_DryRun", "bills-1 bills-2 bills-3 bills-4", (*migration).dryRun},
	{"_PartitionInheritance", "bills-1", func(m *migration) {
		m.mirror()
		if n := m.dest.partitions(m.prefixed()[0]); n != 3 {
			m.dest.t.Errorf("the mirror topic has %d partitions, want 3", n)
		}
	}},
	{"_StatusNotFailed", "bills-1 bills-2 bills-3 bills-4", (*migration).mirror},
	{"_DataFlow", "flow", (*migration).copyRecords},
	{"Source_FamilyGlob", "bills-1 bills-2 bills-3 bills-4", (*migration).mirrorTwice},
	{"Source_DryRun", "bills-1 bills-2 bills-3 bills-4", (*migration).dryRun},
	{"Source_ContinueOnError", "bills-1 " + strings.Repeat("x", 245), func(m *migration) {
		m.applyAll(false, 1, 1) // with the prefix, the other name is too long
		m.waitForLink()
		m.topics = m.topics[:1]
		m.waitForMirrors("ACTIVE")
	}},
	{"Source_DataFlow", "flow", (*migration).copyRecords},
}

func TestKCPMirrors(t *testing.T) {
	for _, tt := range kcpMirrorTests {
		t.Run(tt.name, func(t *testing.T) {
			source := "none"
			if strings.HasPrefix(tt.name, "Source") {
				source = "basic"
			}
			m := newMigration(t, source, "none")
			m.pushed = source == "basic"
			m.setPrefix("moved_1.")
			m.topics = append([]string{}, strings.Fields(tt.topics)...)
			for _, topic := range m.topics {
				m.source.createTopic(topic, 3)
			}
			if len(m.topics) > 0 { // the tests share the topics, and create them again
				if status, text := m.source.send("POST", m.source.path("topics"), map[string]any{"topic_name": m.topics[0], "partitions_count": 3, "replication_factor": 1}); status != 400 || !strings.Contains(text, "already exists") {
					t.Errorf("a topic that is there: %d %s", status, text)
				}
			}
			tt.run(m)
			if m.isThere() {
				m.remove()
			}
		})
	}
}

// kcpOtherTests are the rest of kcp's integration tests that concern links.
var kcpOtherTests = map[string]func(*testing.T){
	// A second run with another interval reports the difference and changes nothing.
	"TestMigrateApply_ClusterLink_ConfigAndDrift": func(t *testing.T) {
		m := newMigration(t, "none", "none")
		m.setPrefix("moved.")
		m.wanted["consumer.offset.sync.ms"] = "30000"
		m.apply(false)
		m.waitForLink()
		for range 2 {
			m.apply(true)
		}
		m.remove()
	},
	// Its other half, without the certificate, fails before any request.
	"TestMigrateApply_D1_SASLSSL_CACert": func(t *testing.T) {
		m := newMigration(t, "none", "none")
		m.plan(false)
		m.apply(false)
		m.waitForLink()
		m.apply(true)
		m.remove()
	},
	// These create ordinary topics like those of the source, without a link, and differ in the patterns.
	"TestMigrateApply_TopicsNew_…": func(t *testing.T) {
		m := newMigration(t, "none", "none")
		m.source.createTopic("bills", 3)
		m.source.change("PUT", m.source.path("topics", "bills", "configs", "retention.ms"), map[string]string{"value": "604800000"})
		m.dest.discover()
		if n := m.dest.partitions("bills"); n != 0 {
			t.Fatalf("the topic has %d partitions, and was not created", n)
		}
		m.dest.change("POST", m.dest.path("topics"), struct {
			Name       string   `json:"topic_name"`
			Partitions int      `json:"partitions_count"`
			Configs    []config `json:"configs"`
		}{"bills", 3, []config{{"retention.ms", "604800000"}}})
		for _, b := range []*broker{m.source, m.dest} {
			var c config
			if b.read(b.path("topics", "bills", "configs", "retention.ms"), &c); c.Value != "604800000" || b.partitions("bills") != 3 {
				t.Errorf("%s: %+v, %d partitions", b.id, c, b.partitions("bills"))
			}
		}
	},
	"TestMigrationDestAuth_RESTLeg": func(t *testing.T) {
		world := newWorld(t, "platform", "http://east.example.com"+prefix)
		for _, auth := range []string{"basic", "mtls", "bearer"} {
			b := newBroker(t, world, "west", auth)
			b.discover()
			if auth == "mtls" {
				b.client.Transport.(*http.Transport).TLSClientConfig.Certificates = nil
				b.client.CloseIdleConnections()
				if resp, err := b.client.Get(b.url + prefix + "/clusters"); err == nil {
					resp.Body.Close()
					t.Errorf("%d without a certificate", resp.StatusCode)
				}
				continue
			}
			b.authorize = func(*http.Request) {}
			if status, _ := b.send("GET", prefix+"/clusters", nil); status != 401 {
				t.Errorf("%s: %d without a login", auth, status)
			}
		}
	},
	// kcp tries again if the half at the destination is not known there yet.
	"a source before its destination": func(t *testing.T) {
		m := newMigration(t, "none", "none")
		status, text := m.source.send("POST", m.source.path("links")+"/?link_name=moved", map[string][]config{
			"configs": append([]config{{"bootstrap.servers", "west-1:29092"}, {"link.mode", "SOURCE"}, {"connection.mode", "OUTBOUND"}}, m.login...),
		})
		if status != 400 || !strings.Contains(text, "does not have a link named") {
			t.Errorf("%d %s", status, text)
		}
	},
	// The command that moves clients over pauses the sync of offsets, and stops the mirror topics.
	"kcp migration execute": func(t *testing.T) {
		m := newMigration(t, "none", "none")
		m.topics = []string{"bills"}
		m.source.createTopic("bills", 1)
		m.mirror()
		sync := m.dest.path("links", m.link, "configs", "consumer.offset.sync.enable")
		m.dest.change("PUT", sync, map[string]string{"value": "false"})
		if got := m.dest.configs(m.link)["consumer.offset.sync.enable"]; got != "false" {
			t.Errorf("after PUT the sync is %q", got)
		}
		var stopped struct {
			Data []struct {
				Name    string `json:"mirror_topic_name"`
				Message string `json:"error_message"`
				Code    int    `json:"error_code"`
			} `json:"data"`
		}
		m.dest.post(m.dest.path("links", m.link)+"/mirrors:promote", map[string][]string{"mirror_topic_names": {"bills"}}, &stopped)
		if len(stopped.Data) != 1 || stopped.Data[0].Name != "bills" || stopped.Data[0].Code != 0 || stopped.Data[0].Message != "" {
			t.Errorf("promote: %+v", stopped)
		}
		m.waitForMirrors("STOPPED")
		m.dest.change("DELETE", sync, nil)
		if got := m.dest.configs(m.link)["consumer.offset.sync.enable"]; got != "false" {
			t.Errorf("after DELETE the sync is %q, want the default", got)
		}
	},
}

func TestKCPOthers(t *testing.T) {
	for name, run := range kcpOtherTests {
		t.Run(name, run)
	}
}

// waitForLink polls until the link is active on each cluster that has a half.
func (m *migration) waitForLink() {
	m.dest.t.Helper()
	if _, err := m.dest.world.Step(m.dest.t.Context()); err != nil {
		m.dest.t.Fatal(err)
	}
	m.dest.hasLink(m.link, m.source.id, true)
	if m.pushed {
		m.source.hasLink(m.link, m.source.id, true)
	}
}

// waitForMirrors polls until the link has the mirror topics of all selected topics, and no other,
// with that status.
func (m *migration) waitForMirrors(status string) {
	t := m.dest.t
	t.Helper()
	if _, err := m.dest.world.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	mirrors := m.dest.mirrors(m.link)
	for _, name := range m.prefixed() {
		if mirrors[name] != status {
			t.Errorf("%s is %q, want %q", name, mirrors[name], status)
		}
	}
	if len(mirrors) != len(m.topics) {
		t.Errorf("mirror topics: %v, want %v", mirrors, m.prefixed())
	}
}

// applyAll applies the manifest and checks how many mirror topics were created, and how many failed.
func (m *migration) applyAll(exists bool, created, failed int) {
	m.dest.t.Helper()
	if c, f := m.apply(exists); c != created || f != failed {
		m.dest.t.Errorf("%d mirror topics created and %d failed, want %d and %d", c, f, created, failed)
	}
}

func (m *migration) mirror() {
	m.dest.t.Helper()
	m.applyAll(false, len(m.topics), 0)
	m.waitForLink()
	m.waitForMirrors("ACTIVE")
}

func (m *migration) mirrorTwice() {
	m.dest.t.Helper()
	m.mirror()
	m.applyAll(true, 0, 0)
	m.waitForMirrors("ACTIVE")
}

func (m *migration) dryRun() {
	m.dest.t.Helper()
	m.plan(false)
	if mirrors := m.planMirrors(false); len(mirrors) > 0 {
		m.dest.t.Errorf("mirror topics of a link that is not there: %v", mirrors)
	}
	m.dest.hasLink(m.link, "", false)
	m.source.hasLink(m.link, "", false)
	if mirrors := m.dest.mirrors(m.link); len(mirrors) > 0 {
		m.dest.t.Errorf("a dry run made mirror topics: %v", mirrors)
	}
}

func (m *migration) copyRecords() {
	t := m.dest.t
	t.Helper()
	if err := m.source.world.Produce(t.Context(), m.source.id, m.topics[0], 10); err != nil {
		t.Fatal(err)
	}
	m.mirror()
	var copied int64
	for _, end := range m.dest.world.EndOffsets(m.dest.id, m.prefixed()[0]) {
		copied += end
	}
	if copied != 10 {
		t.Errorf("%d records copied, want 10", copied)
	}
}

func (m *migration) isThere() bool {
	status, _ := m.dest.send("GET", m.dest.path("links", m.link), nil)
	return status == 200
}
