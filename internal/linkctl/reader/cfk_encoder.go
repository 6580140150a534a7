package reader

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// anyNamespace stands for the namespace of a Kafka resource that has none.
const anyNamespace = "*"

// brokers is a Kafka resource. The name of its file is empty if that is the file of the links.
type brokers struct {
	file string
	at   link.Offset
}

// brokerSet has Kafka resources by their namespaces.
type brokerSet map[string][]brokers

// addIfWithoutEncoder adds a cluster that can't store the secrets of a link, because it lacks a password encoder.
// Clusters with KRaft don't need one (CFKX, DOC-IDX).
func (s brokerSet) addIfWithoutEncoder(kafka *document.Node, file string) {
	spec := kafka.Get("spec")
	if spec == nil || !strings.HasPrefix(kafka.Get("apiVersion").String(), contract.Group+"/") {
		return
	}

	overrides := slices.ContainsFunc(spec.Get("configOverrides", "server").Each(), func(n *document.Node) bool {
		return strings.HasPrefix(n.String(), "password.encoder.secret")
	})
	if overrides || spec.Get("passwordEncoder") != nil || spec.Get("dependencies", "kRaftController") != nil {
		return
	}
	namespace := cmp.Or(kafka.Get("metadata", "namespace").String(), anyNamespace)
	s[namespace] = append(s[namespace], brokers{file, kafka.At})
}

// checkEncoders checks the Kafka clusters beside the links or, if there are none, those in the other files of the folder.
func (s *script) checkEncoders(clusters []*document.Node, links []Item) {
	keepers := secretKeepers(links)
	if len(keepers) == 0 {
		return
	}

	lacking := brokerSet{}
	for _, kafka := range clusters {
		lacking.addIfWithoutEncoder(kafka, "")
	}
	if clusters == nil && s.disk.files != nil {
		lacking = s.disk.resources().withoutEncoder
	}

	namespaces := maps.Keys(keepers)
	if keepers[""] != nil { // that link may be in any namespace
		namespaces = maps.Keys(lacking)
	}
	for _, namespace := range slices.Sorted(namespaces) {
		item := cmp.Or(keepers[namespace], keepers[""])
		for _, kafka := range lacking[namespace] {
			item.addMissingEncoder(kafka)
		}
	}
}

// secretKeepers returns the first link with secrets of each namespace, and the first of all as that of [anyNamespace].
func secretKeepers(items []Item) map[string]*Item {
	first := map[string]*Item{}
	for i := range items {
		item := &items[i]
		if slices.ContainsFunc(item.Request.Configs, func(c link.Config) bool { k, known := link.LookupKey(c.Name); return known && k.Sensitive }) {
			namespace := item.resource.Get("metadata", "namespace").String()
			first[namespace], first[anyNamespace] = cmp.Or(first[namespace], item), cmp.Or(first[anyNamespace], item)
		}
	}
	return first
}

func (i *Item) addMissingEncoder(kafka brokers) {
	at, where := kafka.at, ""
	if kafka.file != "" {
		at, where = i.Start, " in "+fieldName(kafka.file)
	}
	i.addFinding(link.Finding{
		Code: codes.MissingField, Offset: at,
		Detail: "the Kafka resource" + where + " has no spec.passwordEncoder, which a cluster with ZooKeeper needs to store the secrets of its links",
		Cure:   "Add passwordEncoder with a secretRef to its spec.",
	})
}
