package cli

import (
	"cmp"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// addMirrors adds cluster mirrors of Apache Kafka to the graph, and their problems to the definitions.
func (g *graph) addMirrors(places []int, at locals) {
	var list []kafkamirror.Place
	for _, i := range places {
		d := g.list[i]
		list = append(list, kafkamirror.Place{Name: cmp.Or(d.Item.Name, filename(d.Name)), Cluster: cmp.Or(at.of(d), d.Item.LocalCluster, d.Settings.LocalCluster), Request: d.Item.Request})
	}
	flows, found, all := kafkamirror.Graph(list)
	if !all {
		found[0] = append(found[0], link.Finding{
			Code: codes.GraphTooLarge, Offset: g.list[places[0]].Start(),
			Detail: "there are too many cluster mirrors to compare them all, or their expressions are too long", Cure: "Check fewer files at once.",
		})
	}
	for k, i := range places {
		g.links = append(g.links, validate.GraphLink{Name: g.list[i].Item.Name, From: flows[k].From, To: flows[k].To, Shape: validate.DestinationInitiated, At: link.Pointer("").Index(i)})
		g.list[i].Problems = append(g.list[i].Problems, validate.ProblemsOf(found[k])...)
		if k == 0 {
			early := []link.Finding{{Code: codes.KafkaMirrorEarly, Detail: "cluster mirrors of Apache Kafka are " + kafkamirror.EarlyAccess}}
			g.list[i].Problems = append(validate.ProblemsOf(early), g.list[i].Problems...)
		}
	}
}
