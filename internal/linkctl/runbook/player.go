package runbook

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/command"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

type player struct {
	*clustertest.World
	ctx context.Context
	// keys are the API keys that each cluster accepts; none means all. held are the API
	// keys with which links log in, by cluster and name of the link.
	keys map[string][]string
	held map[[2]string]string
	// deletedLinks and deletedTopics have the names that the runbook has deleted on any cluster.
	deletedLinks, deletedTopics map[string]bool
	// at is the cluster that the current command is about, if any.
	at *store.Cluster
}

// verbs returns the commands of runbooks.
func verbs() command.Verbs[*player] {
	return command.Verbs[*player]{
		{Usage: "clusters ID…", Doc: "creates clusters, with the address ID.example.com:9092 unless ID=ADDRESS sets another one", Do: (*player).clusters},
		{Usage: "link NAME SOURCE DESTINATION", Doc: "creates a link from SOURCE to DESTINATION; configs may follow as KEY=VALUE…", Do: (*player).link},
		{Usage: "request CLUSTER LINK JSON", Doc: "creates one half of a link with a request body of the API", Do: (*player).request},
		{Usage: "unlink CLUSTER LINK", Doc: "deletes the cluster's half of a link", Do: (*player).unlink},
		{Usage: "config CLUSTER LINK KEY=VALUE…", Doc: "changes configs", Do: (*player).config},
		{Usage: "topic CLUSTER TOPIC…", Doc: "creates empty topics", Do: (*player).topic},
		{Usage: "delete CLUSTER TOPIC…", Doc: "deletes topics", Do: (*player).delete},
		{Usage: "produce CLUSTER TOPIC… N", Doc: "appends N records to each topic", Do: (*player).produce},
		{Usage: "consume CLUSTER GROUP TOPIC… N", Doc: "lets a consumer group read N records of each topic", Do: (*player).consume},
		{Usage: "group CLUSTER GROUP running|stopped", Doc: "its consumers", Do: (*player).group},
		{Usage: "mirror CLUSTER LINK TOPIC…", Doc: "creates mirror topics", Do: (*player).mirror},
		{Usage: "do VERB CLUSTER LINK TOPIC…", Doc: "promote, failover, pause, resume, …", Do: (*player).alter},
		{Usage: "cut A B", Doc: "cuts the network between two clusters", Do: func(p *player, w []string) error { return p.Cut(w[0], w[1]) }},
		{Usage: "heal A B", Doc: "mends it", Do: func(p *player, w []string) error { return p.Heal(w[0], w[1]) }},
		{Usage: "keys CLUSTER KEY…", Doc: "the API keys that a cluster accepts; a link logs in with key=KEY", Do: (*player).setKeys},
		{Usage: "settle", Doc: "lets time pass until nothing changes", Do: (*player).settle},
		{Usage: "expect CLUSTER TOPIC… STATUS", Doc: "passes if each topic has this STATUS: one of the API, the error code that blocks the topic, writable or read-only", Do: (*player).expect},
		{Usage: "copy CLUSTER TOPIC…", Doc: "passes if each mirror topic has the same records as its source", Do: (*player).copies},
		{Usage: "records CLUSTER TOPIC… N", Doc: "passes if each topic has N records", Do: (*player).holds},
		{Usage: "offset CLUSTER GROUP TOPIC… N", Doc: "passes if a consumer group has read N records of each topic", Do: (*player).offset},
		{Usage: "deny-each COMMAND", Doc: "passes if a produce, do, mirror, link, unlink or config is refused, for each of its topics; fails for a name that the runbook has never had, except a topic to mirror or a new link", Do: (*player).denyEach},
		{Usage: "deny COMMAND", Doc: "passes if the command fails, even for only one of its topics, or because of a mistyped name", Do: (*player).deny},
	}
}

// Help lists the commands, one on each line.
func Help() string { return verbs().Help() }

// numbered matches a name that stands for several topics, such as t-1..20.
var numbered = regexp.MustCompile(`^(.*?)(\d+)\.\.(\d+)$`)

// maxRange is the greatest number of names in a range, and maxNumber that of records in a command.
const (
	maxRange  = 10_000
	maxNumber = 1_000_000_000
)

// expand returns the names that a word stands for. They keep the leading zeros of the first number.
func expand(word string) ([]string, error) {
	m := numbered.FindStringSubmatch(word)
	if m == nil {
		return []string{word}, nil
	}
	from, badFrom := strconv.Atoi(m[2])
	to, badTo := strconv.Atoi(m[3])
	if badFrom != nil || badTo != nil || to < from || to-from >= maxRange {
		return nil, fmt.Errorf("%w: %q is not a range of 1 to %d names, the lower number first", ErrUnreadable, word, maxRange)
	}

	names := make([]string, to-from+1)
	for i := range names {
		names[i] = fmt.Sprintf("%s%0*d", m[1], len(m[2]), from+i)
	}
	return names, nil
}

// each calls do for each name that the words stand for.
func each(words []string, do func(name string) error) error {
	for _, word := range words {
		names, err := expand(word)
		if err != nil {
			return err
		}
		for _, name := range names {
			if err := do(name); err != nil {
				return err
			}
		}
	}
	return nil
}

func split(words []string) (rest []string, last string) {
	return words[:len(words)-1], words[len(words)-1]
}

// counted calls do for each topic in words, with the number that is the last word.
func counted(words []string, do func(name string, n int) error) error {
	rest, last := split(words)
	n, err := strconv.Atoi(last)
	if err != nil || n < 0 || n > maxNumber {
		return fmt.Errorf("%w: %q is not a number from 0 to %d", ErrUnreadable, last, maxNumber)
	}
	return each(rest, func(name string) error { return do(name, n) })
}

func (p *player) clusters(w []string) error {
	return each(w, func(id string) error {
		id, address, _ := strings.Cut(id, "=")
		_, err := p.AddCluster(id, &clustertest.ClusterOptions{Address: address})
		return err
	})
}

func (p *player) request(w []string) error {
	body := link.DecodeCreateRequest([]byte(strings.Join(w[2:], " ")))
	_, err := p.at.CreateLink(p.ctx, w[1], body, nil)
	return err
}

// jaas is the config with the credentials of a link; key=NAME is short for it.
const jaas = "sasl.jaas.config"

func settings(words []string) ([]string, error) {
	var list []string
	for _, w := range words {
		key, value, ok := strings.Cut(w, "=")
		if !ok {
			return nil, fmt.Errorf("%w: want KEY=VALUE, not %q", ErrUnreadable, w)
		}
		if key == "key" {
			key, value = jaas, fmt.Sprintf("org.apache.kafka.common.security.plain.PlainLoginModule required username=%q password=\"secret\";", value)
		}
		list = append(list, key, value)
	}
	return list, nil
}

func (p *player) link(w []string) error {
	configs, err := settings(w[3:])
	if err != nil {
		return err
	}
	name, source, destination, key := w[0], w[1], w[2], keyOf(w[3:])
	err = errors.Join(p.checkKeys(source, destination, key), p.checkKeys(destination, source, key))
	if err == nil {
		err = p.Link(p.ctx, name, source, destination, configs...)
	}
	if err == nil {
		p.held[[2]string{source, name}], p.held[[2]string{destination, name}] = key, key
	}
	return errors.Join(err, p.updateNetwork())
}

func (p *player) unlink(w []string) error {
	if err := p.at.DeleteLink(p.ctx, w[1], nil); err != nil {
		return err
	}
	delete(p.held, [2]string{w[0], w[1]})
	p.deletedLinks[w[1]] = true
	return nil
}

func (p *player) config(w []string) error {
	configs, err := settings(w[2:])
	if err != nil {
		return err
	}
	var changes []link.ConfigChange
	for i := 0; i < len(configs); i += 2 {
		changes = append(changes, link.SetConfig(configs[i], configs[i+1]))
	}
	if _, err := p.at.AlterLinkConfigs(p.ctx, w[1], link.NewAlterConfigsRequest(changes...), nil); err != nil {
		return err
	}
	if key := keyOf(w[2:]); key != "" {
		p.held[[2]string{w[0], w[1]}] = key
	}
	return p.updateNetwork()
}

func (p *player) setKeys(w []string) error {
	p.keys[w[0]] = w[1:]
	return p.updateNetwork()
}

func keyOf(words []string) string {
	for _, w := range words {
		if key, ok := strings.CutPrefix(w, "key="); ok {
			return key
		}
	}
	return ""
}

// checkKeys opens or cuts the network between two clusters: the second one only accepts links that log in with
// one of its keys.
func (p *player) checkKeys(from, to, key string) error {
	if len(p.keys[to]) == 0 {
		return nil
	}
	return p.SetRefused(from, to, !slices.Contains(p.keys[to], key))
}

// updateNetwork calls checkKeys for all links, after the keys of a cluster changed.
func (p *player) updateNetwork() error {
	if len(p.keys) == 0 {
		return nil
	}
	for _, from := range p.Clusters() {
		page, err := p.Cluster(from).ListLinks(p.ctx, store.PageQuery{})
		if err != nil {
			return err
		}
		for i := range page.Links {
			l := &page.Links[i]
			if err := p.checkKeys(from, l.RemoteClusterID, p.held[[2]string{from, l.Name}]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *player) topic(w []string) error {
	return each(w[1:], func(name string) error { return p.CreateTopic(w[0], name, 2) })
}

func (p *player) delete(w []string) error {
	return each(w[1:], func(name string) error {
		if err := p.DeleteTopic(p.ctx, w[0], name); err != nil {
			return err
		}
		p.deletedTopics[name] = true
		return nil
	})
}

func (p *player) produce(w []string) error {
	return counted(w[1:], func(name string, n int) error { return p.Produce(p.ctx, w[0], name, n) })
}

func (p *player) consume(w []string) error {
	return counted(w[2:], func(name string, n int) error { return p.CommitOffsets(w[0], w[1], name, int64(n-n/2), int64(n/2)) })
}

func (p *player) group(w []string) error {
	if w[2] != "running" && w[2] != "stopped" {
		return fmt.Errorf("%w: a group is running or stopped, not %q", ErrUnreadable, w[2])
	}
	return p.SetGroupActive(w[0], w[1], w[2] == "running")
}

func (p *player) mirror(w []string) error {
	return each(w[2:], func(name string) error {
		_, err := p.at.CreateMirror(p.ctx, w[1], &link.CreateMirrorRequest{SourceTopicName: name}, nil)
		return err
	})
}

func (p *player) alter(w []string) error {
	verb := link.Verb(w[0])
	if !verb.Known() {
		return fmt.Errorf("%w: unknown verb %q: want one of %v", ErrUnreadable, w[0], link.Verbs())
	}
	return each(w[3:], func(name string) error {
		_, err := p.at.AlterMirror(p.ctx, w[2], name, verb, nil)
		return err
	})
}

func (p *player) settle([]string) error {
	_, err := p.Settle(p.ctx)
	return err
}

func (p *player) expect(w []string) error {
	topics, want := split(w[1:])
	writable := want == "writable"
	if !writable && want != "read-only" && !link.MirrorStatus(want).Known() && !strings.HasSuffix(want, "_ERROR") {
		return fmt.Errorf("%w: no status %q", ErrUnreadable, want)
	}
	return each(topics, func(name string) error {
		if writable || want == "read-only" {
			got, err := p.Writable(p.ctx, w[0], name)
			if err == nil && got != writable {
				err = fmt.Errorf("topic %s is writable: %t", name, got)
			}
			return err
		}
		m, err := p.at.FindMirror(p.ctx, name)
		if err == nil && want != string(m.Status) && want != string(m.State.Transition) {
			err = fmt.Errorf("topic %s is %s, want %s", name, strings.TrimSpace(string(m.Status)+" "+string(m.State.Transition)), want)
		}
		return err
	})
}

func (p *player) copies(w []string) error {
	return each(w[1:], func(name string) error {
		m, err := p.at.FindMirror(p.ctx, name)
		if err != nil {
			return err
		}
		l, err := p.at.GetLink(p.ctx, m.Link)
		if err != nil {
			return err
		}
		from := l.RemoteClusterID
		if !p.Prefix(w[0], name, from, m.SourceTopic) || !p.Prefix(from, m.SourceTopic, w[0], name) {
			return fmt.Errorf("topic %s (%d records) differs from its source %s on %s (%d records)",
				name, sum(p.EndOffsets(w[0], name)), m.SourceTopic, from, sum(p.EndOffsets(from, m.SourceTopic)))
		}
		return nil
	})
}

func (p *player) holds(w []string) error {
	return counted(w[1:], func(name string, n int) error {
		ends := p.EndOffsets(w[0], name)
		if got := sum(ends); ends == nil || got != int64(n) {
			return fmt.Errorf("topic %s has %d records", name, got)
		}
		return nil
	})
}

func (p *player) offset(w []string) error {
	return counted(w[2:], func(name string, n int) error {
		if got := sum(p.Offsets(w[0], w[1], name)); got != int64(n) {
			return fmt.Errorf("group %s has read %d records of topic %s", w[1], got, name)
		}
		return nil
	})
}

func sum(list []int64) (n int64) {
	for _, x := range list {
		n += x
	}
	return n
}
