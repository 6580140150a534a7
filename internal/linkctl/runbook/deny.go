package runbook

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store"
)

func (p *player) deny(words []string) error {
	switch err := p.play(words); {
	case err == nil:
		return errors.New("the command succeeded, but deny expects it to fail")
	case errors.Is(err, ErrUnreadable), errors.Is(err, errNoCluster):
		return err
	}
	return nil
}

// deniable are the commands that deny-each accepts.
var deniable = []string{"produce", "do", "mirror", "link", "unlink", "config"}

// denyEach plays a command once for each of its topics, and returns an error unless each one is refused.
func (p *player) denyEach(words []string) error {
	if !slices.Contains(deniable, words[0]) {
		return fmt.Errorf("%w: deny-each accepts only %s", ErrUnreadable, strings.Join(deniable, ", "))
	}
	verb, problem := verbs().Find(words)
	if problem != "" {
		return fmt.Errorf("%w: %s", ErrUnreadable, problem)
	}
	usage := strings.Fields(verb.Usage)
	if err := p.checkClustersAndLink(usage, words); err != nil {
		return err
	}

	first := slices.Index(usage, "TOPIC…")
	if first < 0 {
		return p.expectRefusal(words)
	}
	end := len(words) - len(usage[first+1:])
	return each(words[first:end], func(topic string) error {
		if words[0] != "mirror" && !p.hasHadTopic(topic) {
			return fmt.Errorf("the runbook has never had a topic %q", topic)
		}
		if err := p.expectRefusal(slices.Concat(words[:first], []string{topic}, words[end:])); err != nil {
			return fmt.Errorf("topic %s: %w", topic, err)
		}
		return nil
	})
}

// expectRefusal is like deny, but the end of the context is no refusal.
func (p *player) expectRefusal(words []string) error {
	if err := p.deny(words); err != nil {
		return err
	}
	return p.ctx.Err()
}

// checkClustersAndLink returns an error if a command names a cluster or a link that the runbook has never had. The name
// of a new link can be any.
func (p *player) checkClustersAndLink(usage, words []string) error {
	for i, kind := range usage {
		switch kind {
		case "CLUSTER", "SOURCE", "DESTINATION":
			if p.Cluster(words[i]) == nil {
				return fmt.Errorf("%w %q", errNoCluster, words[i])
			}
		case "LINK":
			if err := p.checkHasHadLink(words[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *player) checkHasHadLink(name string) error {
	if p.deletedLinks[name] {
		return nil
	}
	for _, id := range p.Clusters() {
		if _, err := p.Cluster(id).GetLink(p.ctx, name); !errors.Is(err, store.ErrLinkNotFound) {
			return err
		}
	}
	return fmt.Errorf("the runbook has never had a link %q", name)
}

func (p *player) hasHadTopic(name string) bool {
	hasTopic := func(cluster string) bool { return p.EndOffsets(cluster, name) != nil }
	return p.deletedTopics[name] || slices.ContainsFunc(p.Clusters(), hasTopic)
}
