package reader

import "slices"

// Instances returns the links that a definition creates if it is used several times: one for each member of a known
// for_each of Terraform, of the resource or its module, for each call of a shell function, or for each word of a for loop,
// with these values filled in. It returns none if the definition is used as it stands or its uses can't be followed. They
// are for checking and comparing links: their offsets may be those of a call, and equal symbols in two of them need not
// mean the same. They must not be changed.
func (i *Item) Instances() []Item { return slices.Clip(i.instances) }

// maxInstances is the greatest number of instances of a definition. One with more has none.
const maxInstances = 100

const tooManyInstances = "this has more than 100 uses, or their values exceed 1 MiB, so these values were not read"

// forInstances returns the budget for all instances of the file. They must not use up that of its definitions.
func (b *budget) forInstances() *budget {
	if b.instances == nil {
		b.instances = newBudget(b.disk)
		b.instances.notes = b.notes
	}
	return b.instances
}

// settleInstances completes the instances of an item, or removes them if some may be missing.
func (i *Item) settleInstances(b *budget) {
	if i.instances == nil || len(i.instances) > maxInstances || b.forInstances().spent() {
		i.instances = nil
		return
	}

	for k := range i.instances {
		each := &i.instances[k]
		each.File = i.File
		each.Index = i.Index
		each.source = i.source
		each.format = i.format
		each.dollars = i.dollars
		sortFindings(each.Findings)
		each.Request.SetFindings(each.Findings)
	}
}
