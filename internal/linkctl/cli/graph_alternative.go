package cli

import (
	"cmp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// withoutRehearsals removes the dry runs of links that another definition has, with their indexes in the list.
func (g *graph) withoutRehearsals(defs []validate.Definition, places []int) (kept []validate.Definition, keptPlaces []int) {
	isDry := func(i int) bool { return g.list[places[i]].Item.ValidateOnly }
	half := func(d *validate.Definition) [2]string { // without its own cluster, the other one tells the halves apart
		return [2]string{d.Name, cmp.Or(d.LocalCluster, "to "+d.Request.Remote(""))}
	}
	seen := map[[2]string]bool{}
	for i := range defs {
		if !isDry(i) {
			seen[half(&defs[i])] = true
		}
	}

	for i := range defs {
		h := half(&defs[i])
		if !isDry(i) || !seen[h] {
			kept, keptPlaces = append(kept, defs[i]), append(keptPlaces, places[i])
		}
		seen[h] = true
	}
	return kept, keptPlaces
}

// ofRivals are the codes of the rules about two links that need the same thing on one cluster.
var ofRivals = []link.Code{"graph-name-taken", "graph-prefix-taken", "graph-topic-taken", "graph-topic-contested", "graph-topics-collide"}

// replacements returns the indexes of the definitions whose link may exist instead of the previous one with its name and
// cluster.
func (g *graph) replacements(links []validate.GraphLink) map[int]bool {
	found := map[int]bool{}
	previous := map[[2]string]*lint.Definition{}
	for _, l := range links {
		clusters := []string{l.To}
		if l.Shape == validate.SourceInitiated {
			clusters = append(clusters, l.From)
		}

		d, replaces, repeats := g.list[number(l.At)], false, false
		for _, cluster := range clusters {
			half := [2]string{l.Name, cluster}
			if before := previous[half]; before != nil {
				may := mayReplace(before, d)
				replaces, repeats = replaces || may, repeats || !may
			}
			previous[half] = d
		}
		found[number(l.At)] = replaces && !repeats
	}
	return found
}

// mayReplace reports whether a script or Terraform module may create b without a, or after a is gone.
func mayReplace(a, b *lint.Definition) bool {
	first, second := a.Item.Context(), b.Item.Context()
	if first.Declared && second.Declared {
		return (a.Document == b.Document || first.Module != "" && first.Module == second.Module) && (first.Optional || second.Optional)
	}
	if a.Document != b.Document {
		return false
	}

	operations := a.Read.Operations
	from, _ := slices.BinarySearchFunc(operations, a.Item.Start, func(o reader.Operation, at link.Offset) int { return cmp.Compare(o.Start, at) })
	for i := from; i < len(operations) && operations[i].Start < b.Item.Start; i++ {
		o := &operations[i]
		onOther := o.LocalCluster != "" && a.Item.LocalCluster != "" && o.LocalCluster != a.Item.LocalCluster
		if o.Name == link.OpDeleteLink && o.Link == a.Item.Name && !o.ValidateOnly && !onOther {
			return true
		}
	}
	return first.Stretch != second.Stretch
}
