package reader

import "slices"

// A function or a loop is read once, with the cluster that is selected where it is written. This file corrects
// [Context.Named] for the commands that run after another "confluent kafka cluster use".

// selectionUse says what a command has to do with the selected cluster.
type selectionUse struct {
	// before is the selection that the command was read with. After is nil unless the command makes another one.
	before selection
	after  *selection
	// items and operations are the ranges of the indexes of its requests.
	items, operations [2]int
}

// commandWithSelection is like [script.command], and also records the command's [selectionUse].
func (s *script) commandWithSelection(cmd *shellCommand, depth int) {
	before, items, operations := s.selected, len(s.items), len(s.operations)
	s.command(cmd, depth)

	use := selectionUse{before: before, items: [2]int{items, len(s.items)}, operations: [2]int{operations, len(s.operations)}}
	if s.selected.at != before.at {
		use.after = new(s.selected)
	}
	if use.after != nil || len(s.items) > items || len(s.operations) > operations {
		cmd.selection = new(use)
	}
}

// followSelections names the cluster of each request that runs with another selection than it was read with. The cluster
// is unknown unless all runs certainly have the same. First is the selection before the commands.
func (s *script) followSelections(commands []*shellCommand, first selection) {
	selects := func(cmd *shellCommand) bool { return cmd.selection != nil && cmd.selection.after != nil }
	if !slices.ContainsFunc(commands, selects) {
		return
	}

	const unknown = "${" + selectedVariable + "}"
	now, isOptional := first, false
	names := map[*selectionUse]string{}
	order := newCallOrder(commands)
	order.each = func(cmd *shellCommand, mayBeSkipped bool) {
		use := cmd.selection
		if use == nil {
			return
		}
		if use.after != nil {
			now, isOptional = *use.after, mayBeSkipped
			return
		}

		name := now.name
		switch {
		case now.at == use.before.at, name == use.before.name:
			name = use.before.name
		case isOptional, name == "":
			name = unknown
		}
		if earlier, hasRun := names[use]; hasRun && earlier != name {
			name = unknown
		}
		names[use] = name
	}
	order.visit(commands, nil, false)

	for _, cmd := range commands {
		use := cmd.selection
		if name, hasRun := names[use]; use != nil && order.stepsLeft < 0 {
			s.nameSelected(use, unknown)
		} else if hasRun && name != use.before.name {
			s.nameSelected(use, name)
		}
	}
}

// nameSelected sets [Context.Named] for the requests of a command that go to the selected cluster.
func (s *script) nameSelected(use *selectionUse, name string) {
	for i := use.items[0]; i < use.items[1]; i++ {
		s.items[i].context.nameSelected(name)
	}
	for i := use.operations[0]; i < use.operations[1]; i++ {
		s.operations[i].context.nameSelected(name)
	}
}
