package rest

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
)

// config is a config in the body of a request.
type config struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// migration is what a manifest of kcp describes: a link, and topics that it mirrors.
type migration struct {
	source, dest *broker
	// pushed means that the source opens the connection, so that each cluster has a half.
	pushed bool
	link   string
	// login has the configs with which the link logs in at the other cluster.
	login []config
	// wanted are the configs that the manifest sets.
	wanted map[string]string
	// topics are the selected topics of the source.
	topics []string
}

func newMigration(t *testing.T, source, dest string) *migration {
	t.Helper()
	world := newWorld(t, "platform", "http://east.example.com"+prefix)
	return &migration{
		source: newBroker(t, world, "east", source), dest: newBroker(t, world, "west", dest), link: "moved", login: linkLogin("plaintext"),
		wanted: map[string]string{
			"consumer.offset.group.filters": `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
			"consumer.offset.sync.enable":   "true",
		},
	}
}

func (m *migration) setPrefix(prefix string) { m.wanted["cluster.link.prefix"] = prefix }

// prefixed returns the names of the mirror topics.
func (m *migration) prefixed() (names []string) {
	for _, topic := range m.topics {
		names = append(names, m.wanted["cluster.link.prefix"]+topic)
	}
	return names
}

// plan sends what kcp reads before it changes anything: exists tells whether the link is there.
// A link whose configs differ in a value is reported, and left alone.
func (m *migration) plan(exists bool) {
	t := m.dest.t
	t.Helper()
	owner := m.dest // of the half with the configs of the manifest
	m.dest.discover()
	if m.pushed {
		owner = m.source
		m.source.discover()
	}
	m.dest.hasLink(m.link, m.source.id, exists)
	if m.pushed {
		m.source.hasLink(m.link, m.source.id, exists)
	}
	if exists {
		live := owner.configs(m.link)
		for name, value := range m.wanted {
			if live[name] != value {
				t.Errorf("%s is %q, the manifest has %q", name, live[name], value)
			}
		}
	}
}

// create creates the link: at the destination, and then at a source that opens the connection.
func (m *migration) create() {
	m.dest.t.Helper()
	request := func(b *broker, source string, configs ...config) {
		b.t.Helper()
		for _, name := range slices.Sorted(maps.Keys(m.wanted)) {
			configs = append(configs, config{name, m.wanted[name]})
		}
		b.change("POST", b.path("links")+"/?link_name="+url.QueryEscape(m.link), struct {
			Source  string   `json:"source_cluster_id,omitempty"`
			Configs []config `json:"configs"`
		}{source, configs})
	}
	if !m.pushed {
		request(m.dest, m.source.id, append([]config{{"bootstrap.servers", "east-1:29092"}, {"link.mode", "DESTINATION"}}, m.login...)...)
		return
	}
	request(m.dest, m.source.id, config{"bootstrap.servers", ""}, config{"link.mode", "DESTINATION"}, config{"connection.mode", "INBOUND"})
	request(m.source, "", append([]config{{"bootstrap.servers", "west-1:29092"}, {"link.mode", "SOURCE"}, {"connection.mode", "OUTBOUND"}}, m.login...)...)
}

// planMirrors sends what kcp reads before it creates mirror topics.
func (m *migration) planMirrors(exists bool) (mirrors map[string]string) {
	t := m.dest.t
	t.Helper()
	owner := m.dest
	if m.pushed {
		owner = m.source
	}
	if exists {
		if got := owner.configs(m.link)["cluster.link.prefix"]; got != m.wanted["cluster.link.prefix"] {
			t.Errorf("the prefix is %q, want %q", got, m.wanted["cluster.link.prefix"])
		}
	} else if status, text := owner.send("GET", owner.path("links", m.link, "configs"), nil); status < 400 || !strings.Contains(text, "does not exist") {
		t.Errorf("configs of a link that is not there: %d %s", status, text) // then kcp takes the prefix of the manifest
	}
	mirrors = m.dest.mirrors(m.link)
	var topics struct {
		Data []struct {
			Name string `json:"topic_name"`
		} `json:"data"`
	}
	m.dest.read(m.dest.path("topics"), &topics)
	for name := range mirrors {
		if !strings.Contains(fmt.Sprint(topics.Data), name) {
			t.Errorf("the mirror topic %s is not in the list of topics: %v", name, topics.Data)
		}
	}
	var links struct {
		Data []struct {
			Name string `json:"link_name"`
		} `json:"data"`
	}
	m.dest.read(m.dest.path("links"), &links)
	for _, l := range links.Data {
		if l.Name != m.link && l.Name != "" {
			m.dest.mirrors(l.Name)
		}
	}
	return mirrors
}

// createMirror returns the status and the answer.
func (m *migration) createMirror(topic string) (int, string) {
	m.dest.t.Helper()
	return m.dest.send("POST", m.dest.path("links", m.link, "mirrors"), struct {
		Source string `json:"source_topic_name"`
		Mirror string `json:"mirror_topic_name"`
	}{topic, m.wanted["cluster.link.prefix"] + topic})
}

// apply applies the manifest, and returns how many mirror topics were created and how many
// creations failed.
func (m *migration) apply(exists bool) (created, failed int) {
	m.dest.t.Helper()
	m.plan(exists)
	if !exists {
		m.create()
	}
	if m.topics == nil {
		return 0, 0
	}
	mirrors := m.planMirrors(true)
	for i, name := range m.prefixed() {
		if _, ok := mirrors[name]; ok {
			continue
		}
		if status, text := m.createMirror(m.topics[i]); status >= 400 {
			m.dest.t.Logf("%d %s", status, text)
			failed++
		} else {
			created++
		}
	}
	return created, failed
}

// remove deletes the link as kcp's tests do after each case: first its mirror topics.
func (m *migration) remove() {
	m.dest.t.Helper()
	brokers := []*broker{m.dest}
	if m.pushed {
		brokers = []*broker{m.source, m.dest}
	}
	for _, b := range brokers {
		for name := range b.mirrors(m.link) {
			b.change("DELETE", b.path("topics", name), nil)
		}
		b.change("DELETE", b.path("links", m.link), nil)
		b.hasLink(m.link, "", false)
	}
}
