package linkconfig

import "github.com/clusterlink-go/clusterlink/link"

// TaskKeys returns the keys that switch a task on, filter it, and set its period. The first two are empty for a task that
// always runs, and for an unknown one.
func TaskKeys(task link.TaskName) (enable, filters, period string) {
	switch task {
	case link.TaskConsumerOffsetSync:
		return "consumer.offset.sync.enable", "consumer.offset.group.filters", "consumer.offset.sync.ms"
	case link.TaskAutoCreateMirror:
		return "auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters", "metadata.max.age.ms"
	case link.TaskACLSync:
		return "acl.sync.enable", "acl.filters", "acl.sync.ms"
	}
	return "", "", "topic.config.sync.ms"
}
