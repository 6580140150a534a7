package dryrun

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// topic is a topic as the last request of the file left it.
type topic struct {
	// request is that last request.
	request
	name string
	// link is the name of its link, empty if no request named it.
	link string
	// status is empty if it is unknown.
	status link.MirrorStatus
	// verb is the verb that ended its mirroring or restores it, empty if there is none.
	verb link.Verb
}

func (t *topic) forget() { t.status, t.verb = "", "" }

// known returns a topic if the request certainly finds it as the file left it, otherwise nil.
func (w *world) known(r request, name string) *topic {
	for _, t := range slices.Backward(w.topics[name]) {
		if w.certain(r, t.request) {
			return t
		}
	}
	return nil
}

// record stores the state of a topic. It replaces that of every topic which may be the same one.
func (w *world) record(t *topic) {
	others := w.topics[t.name]
	for _, other := range others {
		if w.mayShare(t.request, other.request) {
			other.forget()
		}
	}

	others = slices.DeleteFunc(others, func(other *topic) bool { return other.cluster == t.cluster })
	if len(others) < maxSameName {
		w.topics[t.name] = append(others, t)
		w.mirrorsOf[t.link] = append(w.mirrorsOf[t.link], t)
	} else {
		w.addLimit(t.at)
	}
}

// maxCompared is how many topics are compared with a pattern. If there are more, the states of all become unknown.
const maxCompared = 200

// forgetStatuses makes the states of the topics unknown that an operation may have changed.
func (w *world) forgetStatuses(o *operation, meant func(name string) bool) {
	links := []string{o.Link, ""}
	if o.Link == "" || hasPlaceholder(o.Link) {
		links = slices.Collect(maps.Keys(w.mirrorsOf))
	}
	total := 0
	for _, name := range links {
		total += len(w.mirrorsOf[name])
	}

	for _, name := range links {
		w.mirrorsOf[name] = slices.DeleteFunc(w.mirrorsOf[name], func(t *topic) bool {
			switch {
			case total > maxCompared:
				w.addLimit(o.at)
				t.forget()
			case !meant(t.name) || !w.mayShare(o.request, t.request):
			case o.Name == link.OpDeleteLink: // a stopped topic outlives its link
				t.status = ""
			default:
				t.forget()
			}
			return t.status == "" && t.verb == ""
		})
		if len(w.mirrorsOf[name]) == 0 {
			delete(w.mirrorsOf, name)
		}
	}
}

// selects returns whether a command may be about a topic that it names by a list, pattern or placeholder.
func selects(topics string) func(name string) bool {
	pattern, err := regexp.Compile("^(?:" + strings.ReplaceAll(topics, ",", "|") + ")$")
	if err != nil || topics == "" || hasPlaceholder(topics) {
		return func(string) bool { return true }
	}
	return pattern.MatchString
}

// isOneName reports whether a word is the name of a topic, and no list, pattern or placeholder.
func isOneName(word string) bool {
	return word != "" && kafkaname.IsPlain(word) && !hasPlaceholder(word)
}

func (w *world) deleteTopic(o *operation) {
	if isOneName(o.Topic) {
		w.record(&topic{request: o.request, name: o.Topic})
		return
	}
	w.forgetStatuses(o, selects(o.Topic))
}

func (w *world) createMirror(o *operation) {
	if o.CreateMirror == nil { // its body was not read
		w.forgetStatuses(o, selects(""))
		return
	}

	// complete returns the request with both names. A tool may expect only that of the mirror topic.
	complete := func(prefix string) *link.CreateMirrorRequest {
		req := *o.CreateMirror
		req.SourceTopicName = cmp.Or(req.SourceTopicName, strings.TrimPrefix(req.MirrorTopicName, prefix))
		return &req
	}
	w.checkWithLink(o, func(current *validate.Current) validate.Problems {
		problems := validate.CreateMirror(current, complete((&half{current: *current}).prefix()), &w.opts)
		if slices.ContainsFunc(o.Findings, func(f link.Finding) bool { return f.Code == codes.Elsewhere }) {
			problems = evidence.Weigh(problems, evidence.Excerpt)
		}
		return problems
	})
	if o.ValidateOnly {
		return
	}

	name := o.CreateMirror.MirrorTopicName
	if name == "" {
		name = o.CreateMirror.SourceTopicName
		if h, _ := w.halfOf(o); h != nil && name != "" {
			name = h.prefix() + name
		}
	}
	for _, h := range w.halves[o.Link] {
		h.mirrors[name] = true
	}
	w.addMirror(o.request, o.Link, name, cmp.Or(o.Names()[0].Offset, o.Start))
}

// addMirror records a new mirror topic, and reports if the cluster has a topic of that name.
func (w *world) addMirror(r request, linkName, name string, at link.Offset) {
	if !isOneName(name) {
		return
	}
	if hasPlaceholder(linkName) {
		linkName = ""
	}

	key := kafkaname.CollisionKey(name)
	if other := w.spellings[key]; other != name {
		if t := w.known(r, other); t != nil && t.status != "" {
			hint := "Mirror only one of the two topics to this cluster, or mirror the other over a second link with a cluster.link.prefix."
			if t.link != linkName && t.link != "" && linkName != "" {
				hint = "Set a cluster.link.prefix on one of the links that differs in more than dots and underscores."
			}
			w.add("mirror-of-two-links", at, "", fmt.Sprintf("topic %s collides with the mirror topic %s: their names differ only in dots and underscores", quote(name), quote(other)), hint)
			return
		}
	}
	w.spellings[key] = name

	switch t := w.known(r, name); {
	case t == nil:
	case t.verb == link.Promote || t.verb == link.Failover:
		w.add("mirror-over-stopped-topic", at, "", fmt.Sprintf("the topic %s still exists after %s, so no mirror topic of this name can be created", quote(name), t.verb),
			"Delete the topic first if its records are not needed, or use truncate-and-restore on a bidirectional link.")
	case t.status != "" && t.link != linkName && t.link != "" && linkName != "" && t.at != r.at:
		w.add("mirror-of-two-links", at, "", fmt.Sprintf("topic %s is the mirror topic of link %s already", quote(name), quote(t.link)),
			"Set cluster.link.prefix on one of the links, or mirror the topic over only one of them.")
		return
	}
	w.record(&topic{request: r, name: name, link: linkName, status: link.MirrorActive})
}
