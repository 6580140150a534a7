// Package linktask has the decisions of the four tasks of a link, for the simulator and for package store/host.
// It is pure: its callers read the two clusters and write the result.
package linktask

import (
	"iter"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// IsOn reports whether a task is switched on and has its filters. Without them, the store shows the error (K4).
func IsOn(l linkconfig.Values, task link.TaskName, stored fsm.TaskStatus) bool {
	_, filters, _ := linkconfig.TaskKeys(task)
	return stored.State != link.TaskNotConfigured && (filters == "" || l.Text(filters) != "")
}

// Events returns the events that give a task an error, or none if code is empty. A task that only skips a group in
// use is ACTIVE (K8), so it first recovers from another error.
func Events(stored fsm.TaskStatus, code link.TaskErrorCode, message string) []fsm.Event {
	switch {
	case stored.Error == code && stored.Message == message:
		return nil
	case code == "":
		return []fsm.Event{fsm.EventTaskRecover}
	case code == link.TaskConsumerGroupInUse && stored.State == link.TaskInError:
		return []fsm.Event{fsm.EventTaskRecover, fsm.EventTaskError}
	}
	return []fsm.Event{fsm.EventTaskError}
}

// Rules are the parsed configs of a link half. They are immutable. A filter that can't be read selects nothing.
type Rules struct {
	topics, groups *validate.FilterSet
	acls           []validate.ACLFilter
	configs        []string
	groupPrefix    string
	clamps         bool
	unreadable     map[link.TaskName]error
}

// New returns the rules of a link half with that cluster.link.prefix.
func New(l linkconfig.Values, prefix string) *Rules {
	r := &Rules{unreadable: map[link.TaskName]error{}}
	names := func(task link.TaskName) (set *validate.FilterSet) {
		_, key, _ := linkconfig.TaskKeys(task)
		set, r.unreadable[task] = validate.ParseLocalFilterSet(key, l.Text(key))
		return set
	}
	r.topics, r.groups = names(link.TaskAutoCreateMirror), names(link.TaskConsumerOffsetSync)
	r.acls, r.unreadable[link.TaskACLSync] = validate.ParseACLFilters(l.Text("acl.filters"))

	known, _ := link.LookupKey(linkconfig.SyncedConfigs)
	r.configs = slices.DeleteFunc(slices.Clone(known.Values), func(name string) bool { return !l.Syncs(name) })
	r.clamps = l.IsOn(linkconfig.ClampOffsets)
	if l.IsOn("consumer.group.prefix.enable") {
		r.groupPrefix = prefix
	}
	return r
}

// Err returns why the filters of a task can't be read, or nil.
func (r *Rules) Err(task link.TaskName) error { return r.unreadable[task] }

// TopicsToMirror returns the sorted topics of the other cluster for which auto-create asks the store: those that the
// filters select (T2), except internal topics and those that the link mirrors already, also by a stopped mirror topic.
// The store then rejects each [Echo].
//
// mirrored yields the source topics of the link's mirror topics. Their own names don't count, because the link's prefix
// may have changed. It is read only as far as needed.
func (r *Rules) TopicsToMirror(topics []string, mirrored iter.Seq2[string, error]) ([]string, error) {
	wanted := map[string]bool{}
	for _, name := range topics {
		if r.topics.Selects(name) && !kafkaname.IsInternal(name) {
			wanted[name] = true
		}
	}
	if len(wanted) == 0 {
		return nil, nil
	}

	for name, err := range mirrored {
		if err != nil {
			return nil, err
		}
		delete(wanted, name)
		if len(wanted) == 0 {
			break
		}
	}
	return slices.Sorted(maps.Keys(wanted)), nil
}

// Echo reports whether auto-create skips a source topic that is itself a mirror topic, also a stopped one: if it
// belongs to the same link (P63), or if the link has a prefix (P55).
func Echo(prefix string, sameLink bool) bool { return sameLink || prefix != "" }

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set
}
