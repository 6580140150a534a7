package lint

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Instances returns a definition for each of the [reader.Item.Instances], none unless all are legible.
func (d *Definition) Instances() (list []*Definition) {
	for _, item := range d.Item.Instances() {
		instance := *d
		instance.Item, instance.filledOrigins = item, nil
		instance.excerpt = d.excerpt || item.Context().Excerpt
		if !instance.Legible() {
			return nil
		}
		list = append(list, &instance)
	}
	return list
}

// couplesOfInstances finds the halves that name each other's cluster, and of which at least one is an instance of a
// for_each, a function or a loop.
func (l *Linter) couplesOfInstances(halves []*half, local func(*Definition) string) []couple {
	var all []*half
	for _, h := range halves {
		instances := h.Instances()
		if instances == nil {
			all = append(all, h)
		}
		for _, d := range instances {
			instance := newHalf(d, l.ForValidate(d, local(h.Definition)))
			instance.of, instance.set, instance.generation = h.Definition, h.set, h.generation
			instance.context.Guide, instance.context.Stretch = h.context.Guide, h.context.Stretch
			all = append(all, instance)
		}
	}
	if !slices.ContainsFunc(all, (*half).isInstance) {
		return nil
	}

	found, _ := couplesOf(all)
	return slices.DeleteFunc(found, func(c couple) bool {
		return !c.a.isInstance() && !c.b.isInstance() || !areCrossed(c.a, c.b) || c.hasDeletionBetween()
	})
}

// hasDeletionBetween reports whether a script deletes the link of the earlier half before it creates the later one.
func (c couple) hasDeletionBetween() bool {
	first, second := c.a, c.b
	if first.Item.Start > second.Item.Start {
		first, second = second, first
	}
	return first.Document == second.Document && slices.ContainsFunc(first.Read.Operations, func(o reader.Operation) bool {
		isBetween := first.Item.Start < o.Start && o.Start < second.Item.Start
		return isBetween && o.Name == link.OpDeleteLink && !o.ValidateOnly && o.Context().Intended != second.own
	})
}

func (h *half) isInstance() bool { return h.of != h.Definition }

// inDefinition moves a problem of an instance to the same config of the definition, or else to its start.
func (h *half) inDefinition(p validate.Problem) validate.Problem {
	p.Pointer, p.Offset = "", h.of.Item.Start
	if c := h.of.Item.Request.Lookup(p.Key); c != nil {
		p.Pointer, p.Offset = c.ValuePointer(), c.ValueOffset
	}
	return p
}
