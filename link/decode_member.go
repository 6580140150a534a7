package link

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
)

// members are the members that an object of a request may have.
type members struct {
	object string // for messages; empty means the request
	// names in the order of the specification.
	names []string
	// slips maps common wrong names, as spelling.Fold returns them, to the right name, or
	// to a clause about where the value belongs.
	slips map[string]string
	// shape shows an entry of a list.
	shape string
}

// Hints for members that belong elsewhere.
const (
	inPath  = "it goes in the path, not in the body"
	inQuery = "it goes in the query, not in the body"
)

// The members of "create a cluster link", in the order of the specification.
const (
	memberSource = iota
	memberDestination
	memberRemote
	memberLinkID
	memberConfigs
)

var createMembers = members{
	names: []string{"source_cluster_id", "destination_cluster_id", "remote_cluster_id", "cluster_link_id", "configs"},
	slips: byName(map[string]string{
		inQuery:                  "linkname name validateonly validatelink",
		inPath:                   "clusterid",
		"configs":                "config configuration configurations",
		"source_cluster_id":      "sourcecluster",
		"destination_cluster_id": "destinationcluster",
		"remote_cluster_id":      "remotecluster",
		"cluster_link_id":        "linkid",
	}),
}

var mirrorMembers = members{
	names: []string{"source_topic_name", "mirror_topic_name", "replication_factor", "configs"},
	slips: byName(map[string]string{
		inPath: "linkname",
		"the request has no such member: it always creates the mirror topic": "validateonly",
		"source_topic_name":  "topic topicname source sourcetopic name",
		"mirror_topic_name":  "mirror mirrortopic",
		"replication_factor": "replication replicas rf",
		"configs":            "config topicconfigs",
	}),
}

var verbMembers = members{
	names: []string{"mirror_topic_names", "mirror_topic_name_pattern"},
	slips: byName(map[string]string{
		inPath:                      "linkname",
		inQuery:                     "validateonly includepartitionleveltruncationdata",
		"mirror_topic_names":        "topics topicnames names mirrortopics mirrors",
		"mirror_topic_name_pattern": "pattern topicnamepattern mirrortopicpattern",
	}),
}

var alterMembers = members{
	names: []string{"data", "validate_only"},
	slips: byName(map[string]string{inPath: "linkname", "data": "configs config changes entries"}),
}

var updateMembers = members{
	names: []string{"value"},
	slips: byName(map[string]string{inPath: "name configname linkname", "value": "val"}),
}

// Examples of a config, and of a change, which can have an operation and needs no value (OAS 20490).
const (
	configShape = `{"name":…,"value":…}`
	changeShape = `{"name":…,"value":…,"operation":…}`
)

// The members of a config; a change also has an operation.
const (
	entryName = iota
	entryValue
	entryOperation
)

var (
	configMembers = members{
		object: "a config",
		names:  []string{"name", "value"},
		slips:  byName(map[string]string{"name": "key config", "value": "val"}),
		shape:  configShape,
	}
	changeMembers = members{
		object: "a change",
		names:  []string{"name", "value", "operation"},
		slips:  byName(map[string]string{"name": "key config", "value": "val", "operation": "op"}),
		shape:  changeShape,
	}
)

// suggest explains why a member is unknown, and names the right member if there is one.
func (m *members) suggest(name string) (detail, cure string) {
	none := cmp.Or(m.object, "the request") + " has no such member"
	if _, key := keysByName[name]; key {
		return none + fmt.Sprintf("; write the setting as {\"name\": %q, \"value\": …} in configs", name), ""
	}
	if len(name) > spelling.MaxName {
		return none, ""
	}
	meant, slip := m.slips[spelling.Fold(name)]
	if !slip {
		meant = spelling.Nearest(name, m.names...)
	}
	switch {
	case meant == "":
		return none, ""
	case meant == inPath:
		return meant, "Remove it: the address contains it."
	case meant == inQuery:
		return meant, "Move it to the address, after the question mark."
	case strings.Contains(meant, " "):
		return meant, ""
	}
	return none + fmt.Sprintf("; did you mean %q?", meant), "Rename it to " + meant + "."
}
