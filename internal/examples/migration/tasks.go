package main

import "github.com/clusterlink-go/clusterlink/store/host"

// Tasks returns the reads and writes by which the host does the tasks of links.
func (s *server) Tasks() *host.Tasks {
	tasks := &host.Tasks{
		SourceTopics: s.sources.SourceTopics, ACLs: s,
		Offsets: s, NamedOffsets: s.sources.NamedOffsets, PartitionOffsets: s.sources.PartitionOffsets, GroupKinds: []host.GroupKind{host.ShareGroup},
	}
	tasks.SetConfigs(s.topicConfigs, s.alterConfigs)
	return tasks
}
