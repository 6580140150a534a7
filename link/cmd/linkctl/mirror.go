package main

import (
	"cmp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/migrate"
	"github.com/clusterlink-go/clusterlink/link/mirror"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// addMirrors adds cluster mirrors of Apache Kafka to the graph, and their problems to the definitions.
func (g *graph) addMirrors(places []int, at locals) {
	var list []mirror.Place
	for _, i := range places {
		d := g.list[i]
		list = append(list, mirror.Place{Name: cmp.Or(d.Item.Name, filename(d.Name)), Cluster: cmp.Or(at.of(d), d.Item.LocalCluster, d.Settings.LocalCluster), Request: d.Item.Request})
	}
	flows, found, all := mirror.Graph(list)
	g.partial = !all
	for k, i := range places {
		g.links = append(g.links, validate.GraphLink{Name: g.list[i].Item.Name, From: flows[k].From, To: flows[k].To, Shape: validate.DestinationInitiated, At: link.Pointer("").Index(i)})
		g.list[i].Problems = append(g.list[i].Problems, validate.Findings(found[k])...)
		if k == 0 {
			early := []link.Finding{{Code: "kafka-mirror-early-access", Detail: "cluster mirrors of Apache Kafka are " + mirror.EarlyAccess}}
			g.list[i].Problems = append(validate.Findings(early), g.list[i].Problems...)
		}
	}
}

// The names of cluster mirrors in the flags of convert.
const (
	toMirror   reader.Format = "mirror"
	fromMirror               = string(toMirror)
)

// acrossMirrors converts a link to a mirror, or a mirror to a link, if the output format needs it. It returns the
// number of settings without a counterpart.
func (e *env) acrossMirrors(d *lint.Definition, to reader.Format) int {
	var notes []migrate.Note
	switch {
	case to == toMirror && d.Kind != lint.Mirror:
		d.Item, notes = migrate.LinkToMirror(&d.Item)
	case to != toMirror && d.Kind == lint.Mirror:
		d.Item, notes = migrate.MirrorToLink(&d.Item)
	}
	e.tellNotes(d, notes)
	return len(notes)
}

// tellNotes lists on stderr what a conversion loses or changes.
func (e *env) tellNotes(d *lint.Definition, notes []migrate.Note) {
	for _, n := range notes {
		of := about(n.Link, "")
		if d.Kind == lint.Mirror && of != "" {
			of = "mirror " + strings.TrimPrefix(of, "link ")
		}
		e.tell("%s: %s", placeOf(d, n.Offset), of+n.Setting+": "+n.Detail)
	}
}
