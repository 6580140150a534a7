// Package taskkeys names the configs that switch the tasks of a link on.
package taskkeys

import "github.com/clusterlink-go/clusterlink/link"

// Of returns the keys that switch a task on and filter it. They are empty for a task that always runs, and for an
// unknown one.
func Of(task link.TaskName) (enable, filters string) {
	switch task {
	case link.TaskConsumerOffsetSync:
		return "consumer.offset.sync.enable", "consumer.offset.group.filters"
	case link.TaskAutoCreateMirror:
		return "auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters"
	case link.TaskACLSync:
		return "acl.sync.enable", "acl.filters"
	}
	return "", ""
}
