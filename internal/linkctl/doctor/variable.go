package doctor

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// variables gives the variables of a plan their names.
type variables struct {
	// suffixes has the end of the names of the variables of each link or topic; taken has all ends.
	suffixes map[string]string
	taken    map[string]bool
	uses     []variableUse
}

// variableUse is a value that a step reads from a variable.
type variableUse struct {
	*variable
	// owner is the link or topic, wanted the value in its definition.
	owner  string
	wanted link.Secret
}

var notWord = regexp.MustCompile(`\W`)

func upperWord(s string) string { return strings.ToUpper(notWord.ReplaceAllString(s, "_")) }

// suffixOf returns the end of the names of the variables of a link or topic. It differs for dr-1 and dr.1.
func (v *variables) suffixOf(owner string) string {
	if v.suffixes == nil {
		v.suffixes, v.taken = map[string]string{}, map[string]bool{}
	}
	if suffix, known := v.suffixes[owner]; known {
		return suffix
	}

	suffix := upperWord(owner)
	for n := 2; suffix == "" || v.taken[suffix]; n++ {
		suffix = upperWord(owner) + "_" + strconv.Itoa(n)
	}
	v.suffixes[owner] = suffix
	v.taken[suffix] = true
	return suffix
}

// newVariable returns a variable for a config or an id. Its name is final after [planner.nameVariables].
func (v *variables) newVariable(name, owner, meaning, wanted string) *variable {
	name = upperWord(name)
	if !strings.Contains(name, "_") || text.IsDigit(name[0]) { // PATH or HOME would send a value that nobody meant
		name = "CONFIG_" + name
	}
	use := variableUse{&variable{name: name, meaning: meaning}, owner, link.NewSecret(wanted)}
	v.uses = append(v.uses, use)
	return use.variable
}

// nameVariables gives each link its own variable if several need the same config, and adds the names to the steps.
// If all definitions have the same value, the variable without a suffix sets them all.
func (p *planner) nameVariables() {
	var order []string
	byName := map[string][]variableUse{}
	for _, use := range p.uses {
		order = appendNew(order, use.name)
		byName[use.name] = append(byName[use.name], use)
	}
	for _, name := range order {
		uses := byName[name]
		if len(uses) == 1 {
			continue
		}
		shared := !text.Templated(uses[0].wanted.Reveal())
		for _, use := range uses {
			shared = shared && use.wanted.Equal(uses[0].wanted)
		}
		for _, use := range uses {
			use.name += "_" + p.suffixOf(use.owner)
			if shared {
				use.fallback = name
			}
		}
	}

	for i := range p.steps {
		s := &p.steps[i]
		for _, v := range s.variables() {
			s.Needs = append(s.Needs, "the variable "+v.name+" with "+v.meaning)
		}
	}
}
