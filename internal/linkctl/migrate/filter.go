package migrate

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// filter is a filter of a link for topics or groups.
type filter struct {
	Name        string `json:"name"`
	PatternType string `json:"patternType"`
	FilterType  string `json:"filterType"`
}

// The words of filters.
const (
	literal, prefixed = "LITERAL", "PREFIXED"
	include, exclude  = "INCLUDE", "EXCLUDE"
)

// everyName is the name of a filter that matches all names, and everything is the expression that does.
const (
	everyName  = "*"
	everything = ".*"
)

// isOneName reports whether the filter matches a single name.
func (f filter) isOneName() bool { return f.PatternType == literal && f.Name != everyName }

// reaches reports whether the filter matches some name that begins with prefix.
func (f filter) reaches(prefix string) bool {
	if f.isOneName() {
		return strings.HasPrefix(f.Name, prefix)
	}
	return f.Name == everyName || strings.HasPrefix(f.Name, prefix) || strings.HasPrefix(prefix, f.Name)
}

// expression returns the regular expression that matches the same names.
func (f filter) expression() string {
	switch {
	case f.Name == everyName:
		return everything
	case strings.EqualFold(f.PatternType, prefixed):
		return quoteName(f.Name) + everything
	}
	return quoteName(f.Name)
}

// separators replaces the characters at which a mirror splits or trims its lists.
var separators = strings.NewReplacer(",", `\x2c`, ";", `\x3b`, " ", `\x20`, "\t", `\t`)

// quoteName returns the expression for one name in a list of a mirror.
func quoteName(name string) string { return separators.Replace(regexp.QuoteMeta(name)) }

// listJSON returns the value of a config with filters.
func listJSON[T filter | aclFilter](member string, filters []T) string {
	text, _ := json.Marshal(map[string][]T{member: filters}) // can't fail: the filters contain only strings
	return string(text)
}

// parseList returns the filters in the value of a config. known is false if they have members that T lacks.
func parseList[T filter | aclFilter](member, text string) (filters []T, known bool, err error) {
	var lists map[string][]T
	if err := json.Unmarshal([]byte(text), &lists); err != nil {
		return nil, false, err
	}

	strict := json.NewDecoder(strings.NewReader(text))
	strict.DisallowUnknownFields()
	known = strict.Decode(new(map[string][]T)) == nil && len(lists) == 1 && lists[member] != nil
	return lists[member], known, nil
}

// nameOrPrefix matches an expression that stands for one whole name or, with .* at its end, for a prefix.
var nameOrPrefix = regexp.MustCompile(`^\^?((?:[A-Za-z0-9_.-]|\\[._-])+?)(\.\*)?\$?$`)

// asFilter converts an expression to a filter without a type, if that is possible. It reads every dot as a dot.
func asFilter(expression string) (filter, bool) {
	if strings.TrimSuffix(strings.TrimPrefix(expression, "^"), "$") == everything {
		return filter{Name: everyName, PatternType: literal}, true
	}

	parts := nameOrPrefix.FindStringSubmatch(expression)
	if parts == nil {
		return filter{}, false
	}
	f := filter{Name: strings.ReplaceAll(parts[1], `\`, ""), PatternType: literal}
	if parts[2] != "" {
		f.PatternType = prefixed
	}
	return f, true
}

// bareDot matches a dot that stands for any one character.
var bareDot = regexp.MustCompile(`(?:^|[^\\])\.(?:$|[^*])`)

// expressions returns the expressions in a list. A bar outside brackets also separates two expressions.
func expressions(list string) (all []string) {
	for item := range strings.SplitSeq(list, ",") {
		parts := []string{item}
		if !strings.ContainsAny(item, "([{") && !strings.Contains(item, `\|`) {
			parts = strings.Split(item, "|")
		}
		for _, part := range parts {
			if part = strings.TrimSpace(part); part != "" {
				all = append(all, part)
			}
		}
	}
	return all
}

// Expressions for the topics of Kafka itself, and for those in which MirrorMaker keeps its state.
const (
	kafkaTopics       = `__.*`
	mirrorMakerTopics = `mm2.*\.internal`
)

// internalTopics are the expressions with which the versions of MirrorMaker exclude internal topics.
var internalTopics = []string{kafkaTopics, mirrorMakerTopics, `.*[\-\.]internal`, `.*[-.]internal`, `.*\.internal`, `.*.internal`, `.*\.replica`, `.*.replica`}

// selection is two lists of expressions, converted to the filters of a link.
type selection struct {
	included, excluded []filter
	// onInclude and onExclude are the differences from each list, as clauses.
	onInclude, onExclude []string
	// emptiedBy is the number of the last clause of onExclude by which included names were dropped, from 1, or 0.
	emptiedBy int
	// dotted counts the exclusions with bare dots that were compared with the included names.
	dotted int
}

// maxInexact is how many exclusions without a filter are compared with the included names.
const maxInexact = 100

// withoutFilters says what a link does that has no filter for topics, or none for groups.
var withoutFilters = map[string]string{"topics": "copies no topic", "groups": "syncs the offsets of no group"}

// newSelection converts the lists. Apart from internal topics and bare dots, the filters match no name that the
// lists don't select. what is topics or groups.
func newSelection(what string, includes, excludes []string) *selection {
	s := &selection{}
	for _, expression := range includes {
		f, ok := asFilter(expression)
		if !ok {
			s.onInclude = append(s.onInclude, noFilter+expression+" was not converted")
			continue
		}
		f.FilterType = include
		s.included = append(s.included, f)
		s.onInclude = appendDotRemark(s.onInclude, expression)
	}

	hadIncludes := len(s.included) > 0
	if !hadIncludes && len(s.onInclude) > 0 {
		s.onInclude[len(s.onInclude)-1] += ", and the link " + withoutFilters[what]
	}

	inexact := 0
	for _, expression := range excludes {
		f, ok := asFilter(expression)
		if ok {
			f.FilterType = exclude
			s.excluded = append(s.excluded, f)
			s.onExclude = appendDotRemark(s.onExclude, expression)
			s.excludeByDots(expression, f)
			continue
		}

		inexact++
		if inexact > maxInexact {
			s.dropAll("the list has too many expressions that no filter of a link can express")
			break
		}
		s.excludeWithoutFilter(expression)
	}

	if what == "topics" && hadIncludes && s.isEmpty() {
		s.remarkEmpty()
	}
	return s
}

// remarkEmpty says that the exclusions leave no topic, in the remark about the exclusion that is the cause, if there is one.
func (s *selection) remarkEmpty() {
	const remark = "the exclusions leave no topic, and the link copies none"
	if s.emptiedBy == 0 {
		s.onExclude = append(s.onExclude, remark)
		return
	}
	s.onExclude[s.emptiedBy-1] += ", because now " + remark
}

// isEmpty reports whether the exclusions leave no name.
func (s *selection) isEmpty() bool {
	skips := s.skips()
	return s.filters() == nil || !slices.ContainsFunc(s.included, func(f filter) bool { return !skips(f) })
}

// skips returns a function that reports whether one exclusion of a name or a prefix has all names of a filter.
func (s *selection) skips() func(filter) bool {
	skipped := map[filter]bool{}
	for _, f := range s.excluded {
		skipped[f] = true
	}
	return func(f filter) bool {
		isSkipped := f.isOneName() && skipped[filter{f.Name, literal, exclude}]
		for n := range min(len(f.Name), link.MaxTopicLength) {
			isSkipped = isSkipped || skipped[filter{f.Name[:n+1], prefixed, exclude}]
		}
		return isSkipped
	}
}

const noFilter = "a link's filters match only whole names and prefixes, so "

func appendDotRemark(remarks []string, expression string) []string {
	if !bareDot.MatchString(expression) {
		return remarks
	}
	return append(remarks, "a dot in "+expression+" matches any character, but the link's filter matches only a dot")
}

// excludeByDots removes the included names that an expression matches only because its dots match any character.
func (s *selection) excludeByDots(expression string, exclusion filter) {
	if !bareDot.MatchString(expression) || s.dotted == maxInexact {
		return
	}
	s.dotted++
	pattern, err := regexp.Compile("^(?:" + expression + ")$")
	if err != nil { // the remark about its dots stays true
		return
	}
	s.included = slices.DeleteFunc(s.included, func(f filter) bool {
		return f.isOneName() && !strings.HasPrefix(f.Name, exclusion.Name) && pattern.MatchString(f.Name)
	})
}

// excludeWithoutFilter removes the names that an expression matches, and others if that is not possible otherwise.
func (s *selection) excludeWithoutFilter(expression string) {
	pattern, err := regexp.Compile(expression)
	if err != nil { // Java has more syntax than Go
		s.dropAll("the expression " + expression + " can't be evaluated, because it is not in the syntax of Go (RE2)")
		return
	}
	pattern.Longest()

	s.included = slices.DeleteFunc(s.included, func(f filter) bool { return f.isOneName() && pattern.FindString(f.Name) == f.Name })
	prefix, _ := pattern.LiteralPrefix()
	overlaps := func(f filter) bool { return !f.isOneName() && f.reaches(prefix) }

	switch {
	case !slices.ContainsFunc(s.included, overlaps):
	case slices.Contains(internalTopics, expression):
		s.onExclude = append(s.onExclude, noFilter+"it does not skip the internal topics that match "+expression)
	case prefix != "":
		s.excluded = append(s.excluded, filter{prefix, prefixed, exclude})
		s.onExclude = append(s.onExclude, noFilter+"it skips all names that begin with "+prefix+" instead of "+expression)
	default:
		s.included = slices.DeleteFunc(s.included, overlaps)
		s.onExclude = append(s.onExclude, noFilter+"it can't skip "+expression+", and includes only whole names; add the names that it should copy")
		s.emptiedBy = len(s.onExclude)
	}
}

// dropAll makes the selection empty, because it is unknown which names are excluded.
func (s *selection) dropAll(reason string) {
	if len(s.included) > 0 {
		s.onExclude = append(s.onExclude, reason+", so the link selects nothing; add the names that it should copy")
		s.emptiedBy = len(s.onExclude)
	}
	s.included = nil
}

// filters returns the filters, none if they would select nothing.
func (s *selection) filters() []filter {
	if len(s.included) == 0 || slices.ContainsFunc(s.excluded, func(f filter) bool { return f.Name == everyName }) {
		return nil
	}
	return slices.Concat(s.included, s.excluded)
}

// names returns the selected names. ok is false if a filter includes more than one name.
func (s *selection) names() (names []string, ok bool) {
	skips := s.skips()
	for _, f := range s.included {
		if !f.isOneName() {
			return nil, false
		}
		if !skips(f) {
			names = append(names, f.Name)
		}
	}
	return names, true
}
