package kafkamirror

import (
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// selection is what two lists of expressions take: names that one of include matches, and none of exclude.
type selection struct{ include, exclude []*syntax.Prog }

// selects compiles two lists. Expressions that do not compile take nothing.
func selects(include, exclude string) selection {
	compile := func(value string) (list []*syntax.Prog) {
		for _, item := range text.List(value) {
			if p := program(item); p != nil {
				list = append(list, p)
			}
		}
		return list
	}
	return selection{compile(include), compile(exclude)}
}

// program compiles an expression, nil if that is not possible. Kafka uses RE2/J, whose rules Go has, too.
func program(expression string) *syntax.Prog {
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return nil
	}
	p, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil
	}
	return p
}

// topicLetters are the characters of a topic's name.
const topicLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

// search looks for names that expressions have in common. Its steps are bounded.
type search struct{ steps int }

const maxSteps = 3_000_000

// prefix is the beginning of a name.
type prefix struct {
	name string
	// at has the instructions that each program has reached, in the order of the selections.
	at [][]uint32
}

// lastLetter returns the last letter of the name, -1 if it is empty.
func (p *prefix) lastLetter() rune {
	if p.name == "" {
		return -1
	}
	return rune(p.name[len(p.name)-1])
}

// key returns a text that is the same for prefixes after which the programs accept the same letters.
func (p *prefix) key() string {
	var key strings.Builder
	for _, at := range p.at {
		for _, pc := range at {
			key.WriteRune(rune(pc))
		}
		key.WriteByte(0xff)
	}
	if syntax.IsWordChar(p.lastLetter()) {
		key.WriteByte('w')
	}
	return key.String()
}

// common returns the shortest name of a topic that all selections take, empty if there is none. It is not
// sure if the expressions are too many to compare.
func (x *search) common(all ...selection) (name string, sure bool) {
	if x.steps > maxSteps {
		return "", false
	}

	programs, start := programsOf(all)
	seen := map[string]bool{}
	for queue := []prefix{start}; len(queue) > 0; queue = queue[1:] {
		p := &queue[0]
		if p.name != "" && x.allSelect(all, programs, p) {
			return p.name, true
		}

		for _, letter := range topicLetters {
			next := x.extend(programs, p, letter)
			if x.steps > maxSteps {
				return "", false
			}
			if key := next.key(); !seen[key] && reachable(all, next.at) {
				seen[key] = true
				queue = append(queue, next)
			}
		}
	}
	return "", true
}

// programsOf returns the programs of all selections, and the empty prefix for them.
func programsOf(all []selection) (programs []*syntax.Prog, start prefix) {
	for _, s := range all {
		for _, p := range slices.Concat(s.include, s.exclude) {
			programs = append(programs, p)
			start.at = append(start.at, []uint32{uint32(p.Start)})
		}
	}
	return programs, start
}

// allSelect reports whether every selection takes a prefix as a whole name.
func (x *search) allSelect(all []selection, programs []*syntax.Prog, p *prefix) bool {
	i := 0
	for _, s := range all {
		included, excluded := false, false
		for k := range len(s.include) + len(s.exclude) {
			_, ends := follow(programs[i], p.at[i], p.lastLetter(), -1, &x.steps)
			included = included || ends && k < len(s.include)
			excluded = excluded || ends && k >= len(s.include)
			i++
		}
		if !included || excluded {
			return false
		}
	}
	return true
}

// extend returns a prefix with one more letter.
func (x *search) extend(programs []*syntax.Prog, p *prefix, letter rune) prefix {
	next := prefix{name: p.name + string(letter)}
	for i, program := range programs {
		at, _ := follow(program, p.at[i], p.lastLetter(), letter, &x.steps)
		next.at = append(next.at, at)
	}
	return next
}

// reachable reports whether every selection may still take the name.
func reachable(all []selection, at [][]uint32) bool {
	i := 0
	for _, s := range all {
		if !slices.ContainsFunc(at[i:i+len(s.include)], func(pcs []uint32) bool { return len(pcs) > 0 }) {
			return false
		}
		i += len(s.include) + len(s.exclude)
	}
	return true
}

// follow returns the instructions after a letter, and whether the program matches if the text ends instead.
func follow(p *syntax.Prog, from []uint32, before, letter rune, steps *int) (next []uint32, ends bool) {
	holds := syntax.EmptyOpContext(before, letter)
	todo := slices.Clone(from)
	*steps++
	for i := 0; i < len(todo); i++ {
		*steps++
		add := func(pc uint32) {
			*steps += len(todo) / 16
			if !slices.Contains(todo, pc) {
				todo = append(todo, pc)
			}
		}
		switch inst := &p.Inst[todo[i]]; inst.Op {
		case syntax.InstAlt, syntax.InstAltMatch:
			add(inst.Out)
			add(inst.Arg)
		case syntax.InstCapture, syntax.InstNop:
			add(inst.Out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(inst.Arg)&^holds == 0 {
				add(inst.Out)
			}
		case syntax.InstMatch:
			ends = true
		case syntax.InstFail:
		default:
			if letter >= 0 && inst.MatchRune(letter) && !slices.Contains(next, inst.Out) {
				next = append(next, inst.Out)
			}
		}
	}
	slices.Sort(next)
	return next, ends
}
