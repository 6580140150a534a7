package validate

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/link"
)

var ruleGraphCollision = &Rule{
	Code: "graph-topics-collide", Severity: SeverityError, Confidence: link.Observed, Source: "APACHE Topic.java; KBROKER",
	Title:   "Two links create mirror topics whose names differ only in dots and underscores.",
	Why:     `Kafka rejects the second one: "collides with existing topic".`,
	Cure:    "Set a cluster.link.prefix on one of the links that differs in more than dots and underscores.",
	Example: `{"act":{"graph":[{"name":"east","from":"cluster-a","to":"cluster-c","mirrors":["orders.eu"]},{"name":"west","from":"cluster-b","to":"cluster-c","mirrors":["orders_eu"]}]}}`,
}

// mirrored is a set of topics that a link copies, by the collision keys of their names on the destination.
type mirrored struct {
	*flow
	set   *region
	byKey map[string][]item
	// keyLengths has the lengths of the keys in byKey, each once, in ascending order.
	keyLengths []int
	// examples has a topic for each item of the set, unless all topics of that item are excluded.
	examples []exampleTopic
}

// exampleTopic is a topic's name on the source, its name on the destination, and the collision key of the latter.
type exampleTopic struct{ source, name, key string }

// collisions finds mirror topics of two links that one cluster can't both have. It reports the first one of each link,
// and the first that is an error.
func (g *graphCheck) collisions() {
	sets, prefixKeys := make([][]*mirrored, len(g.flows)), make([]string, len(g.flows))
	for i := range g.flows {
		f := &g.flows[i]
		prefixKeys[i] = kafkaname.CollisionKey(f.Prefix)
		if f.From == f.To || len(g.hosted[f.To]) < 2 {
			continue
		}
		sets[i] = mirroredBy(f)

		for _, j := range g.hosted[f.To] {
			if j >= i || !f.needsComparing() || !g.spends(1) {
				break
			}
			a, b := prefixKeys[j], prefixKeys[i]
			sharesPrefix := f.Prefix != "" && f.Prefix == g.flows[j].Prefix // which identities reports
			if !sharesPrefix && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a)) {
				g.collide(sets[j], sets[i])
			}
		}
	}
}

func mirroredBy(f *flow) (sets []*mirrored) {
	for _, set := range f.sets {
		m := &mirrored{flow: f, set: set, byKey: map[string][]item{}}
		for _, x := range set.in {
			if strings.ContainsAny(f.Prefix+x.text, "._") { // only these can be spelled in another way
				key := kafkaname.CollisionKey(f.Prefix + x.text)
				m.byKey[key] = append(m.byKey[key], x)
				m.keyLengths = append(m.keyLengths, len(key))
			}
		}
		if len(m.byKey) == 0 {
			continue
		}

		slices.Sort(m.keyLengths)
		m.keyLengths = slices.Compact(m.keyLengths)
		m.examples = examplesOf(set, f.Prefix)
		sets = append(sets, m)
	}
	return sets
}

func examplesOf(set *region, prefix string) (examples []exampleTopic) {
	for _, x := range set.in {
		source, found := x.text, set.holds(x.text)
		if x.begins {
			source, found = set.free(x.text)
		}
		if found {
			name := prefix + source
			examples = append(examples, exampleTopic{source, name, kafkaname.CollisionKey(name)})
		}
	}
	return examples
}

// collide reports a collision of two links at the later one.
func (g *graphCheck) collide(earlier, later []*mirrored) {
	for _, a := range earlier {
		for _, b := range later {
			bothAsked := a.set == a.asked && b.set == b.asked
			if b.mayClash && !bothAsked || !g.compares(a.set, b.set) {
				return
			}
			ofA, ofB, found := g.collision(a, b)
			if !found {
				ofB, ofA, found = g.collision(b, a)
			}
			if !found {
				continue
			}

			paths := pathText(ofA, a.flow) + "; " + pathText(ofB, b.flow)
			if bothAsked {
				g.addProblem(ruleGraphCollision, b.flow, kNone, "the names of two mirror topics differ only in dots and underscores: "+paths)
			} else {
				g.addProblem(ruleGraphContested, b.flow, kTopicFilters, "two links may create mirror topics whose names differ only in dots and underscores, and the second one fails: "+paths)
			}
			b.noteClash(bothAsked)
			return
		}
	}
}

// collision returns two source topics whose mirror topics collide. It looks for an item of short that covers one of long.
func (g *graphCheck) collision(short, long *mirrored) (ofShort, ofLong string, found bool) {
	for _, y := range long.examples {
		for _, n := range short.keyLengths {
			if n > len(y.key) {
				break
			}
			for _, x := range short.byKey[y.key[:n]] {
				if !g.spends(1) {
					return "", "", false
				}
				ofShort = x.text + y.name[n:]
				covers := x.begins || n == len(y.key)
				isOtherName := ofShort != "" && short.Prefix+ofShort != y.name
				if covers && isOtherName && short.set.holds(ofShort) {
					return ofShort, y.source, true
				}
			}
		}
	}
	return "", "", false
}

// namedClashes finds the errors of [graphCheck.owners] and [graphCheck.collisions] among the links that those have not
// compared. These errors are about topics that are mirrored on request, so an index of the names finds them without a limit.
func (g *graphCheck) namedClashes() {
	type slot struct{ cluster, key string }
	type claim struct {
		*flow
		topic string
	}
	first := map[slot]claim{}

	for i := range g.flows {
		f := &g.flows[i]
		if f.To == "" || f.From == f.To || f.asked == nil {
			continue
		}
		for _, x := range f.asked.in {
			if x.begins || !f.asked.fits(x.text) {
				continue
			}
			at := slot{f.To, kafkaname.CollisionKey(f.Prefix + x.text)}
			earlier, isTaken := first[at]
			if !isTaken {
				first[at] = claim{f, x.text}
				continue
			}
			if earlier.flow == f || f.clashes {
				continue
			}

			paths := pathText(earlier.topic, earlier.flow) + "; " + pathText(x.text, f)
			if earlier.Prefix+earlier.topic == f.Prefix+x.text {
				g.addProblem(ruleGraphOwner, f, kNone, "two links mirror the same topic: "+paths)
			} else {
				g.addProblem(ruleGraphCollision, f, kNone, "the names of two mirror topics differ only in dots and underscores: "+paths)
			}
			f.noteClash(true)
		}
	}
}
