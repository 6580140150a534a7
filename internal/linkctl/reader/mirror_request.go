package reader

import (
	"cmp"
	"strconv"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// MirrorRequests returns for each of the item's MirrorTopics the request that creates it, with the replication factor
// and the configs that the file has. SourceTopicName is empty if the file lacks it, the replication factor is -1 if it
// is no positive number, and a config is null if it has no single value. The result belongs to the caller.
func (i *Item) MirrorRequests() []*link.CreateMirrorRequest {
	entries := map[string]*document.Node{}
	for _, n := range cmp.Or(i.resource.Get("spec", "mirrorTopics"), &document.Node{}).Items {
		entries[n.Get("name").String()] = n
	}

	var requests []*link.CreateMirrorRequest
	for _, m := range i.MirrorTopics {
		r := &link.CreateMirrorRequest{SourceTopicName: m.SourceName, MirrorTopicName: m.Name}
		if factor := entries[m.Name].Get("replicationFactor"); factor != nil {
			r.ReplicationFactor = -1
			if n, err := strconv.Atoi(factor.String()); err == nil && n > 0 {
				r.ReplicationFactor = n
			}
		}
		for index, f := range cmp.Or(entries[m.Name].Get("configs"), &document.Node{}).Fields {
			r.Configs = append(r.Configs, link.Config{Name: f.Name, Value: link.NewSecret(f.Value.String()), Null: !f.Value.Scalar(), Index: index})
		}
		requests = append(requests, r)
	}
	return requests
}
