package reader

import (
	"bytes"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// A script names its variables, hosts, topics and files several times. This file reports a name in a command about links
// that the rest of the script spells differently.

// spellings has the names of a file by their kinds.
type spellings struct {
	// used has the variables that are read, and set those before an equals sign.
	used, set names
	// addresses have a host and a port.
	addresses, topics, clusters names
	// checked has the names that were compared with the others.
	checked map[string]bool
}

// names has how often each name occurs, and the offset of one occurrence.
type names map[string]occurrences

type occurrences struct {
	count int
	at    link.Offset
}

// maxNames is how many names of one kind are recorded.
const maxNames = 1000

func (n names) add(name []byte, at int) {
	if len(n) < maxNames && len(name) <= maxPath {
		n[string(name)] = occurrences{n[string(name)].count + 1, link.At(at)}
	}
}

// first returns the first name in the order of the alphabet that fits, empty if none does.
func (n names) first(fits func(name string) bool) (found string) {
	for name := range n {
		if (found == "" || name < found) && fits(name) {
			found = name
		}
	}
	return found
}

func isInName(c byte) bool { return text.IsWord(c) || c == '.' || c == '-' }

// endOf returns the index after the bytes of a class that begin at an index.
func endOf(data []byte, i int, class func(byte) bool) int {
	for i < len(data) && class(data[i]) {
		i++
	}
	return i
}

func newSpellings(data []byte) *spellings {
	all := &spellings{names{}, names{}, names{}, names{}, names{}, map[string]bool{}}
	var last, beforeLast []byte
	for i := 0; i < len(data); i++ {
		end := endOf(data, i, isInName)
		if end == i {
			continue
		}

		word, before, after := data[i:end], data[:i], data[end:]
		switch {
		case bytes.HasSuffix(before, []byte("$")), bytes.HasSuffix(before, []byte("${")):
			all.used.add(data[i:endOf(data, i, text.IsWord)], i)
		case len(after) > 1 && after[0] == ':' && text.IsDigit(after[1]):
			all.addresses.add(data[i:endOf(data, end+1, text.IsDigit)], i)
		case len(after) > 0 && after[0] == '=' && endOf(data, i, text.IsWord) == end:
			all.set.add(word, i)
		case bytes.HasPrefix(word, []byte("lkc-")):
			all.clusters.add(word, i)
		case precedesTopic(beforeLast, last):
			all.topics.add(word, i)
		}
		beforeLast, last, i = last, word, end
	}
	return all
}

// precedesTopic reports whether the name of a topic follows two words.
func precedesTopic(first, second []byte) bool {
	switch string(second) {
	case "--topic", "--topics", "--mirror-topic", "--source-topic", "source_topic_name", "topic_name":
		return true
	case "create", "produce", "consume":
		return string(first) == "topic" || string(first) == "mirror"
	}
	return false
}

// spellingsFor returns the names of the file, and whether a name is still to be compared with them.
func (f *found) spellingsFor(name string) (all *spellings, isNew bool) {
	if f.spellings == nil {
		f.spellings = newSpellings(f.disk.text)
	}
	isNew = len(f.spellings.checked) < maxHints && !f.spellings.checked[name]
	if isNew {
		f.spellings.checked[name] = true
	}
	return f.spellings, isNew
}

// mentions returns how often the file has a word that is no part of a longer one.
func (f *found) mentions(word string, class func(byte) bool) (count int) {
	data := f.disk.text
	for i := 0; ; {
		n := bytes.Index(data[i:], []byte(word))
		if n < 0 || word == "" {
			return count
		}
		start := i + n
		i = start + len(word)
		if (start == 0 || !class(data[start-1])) && (i == len(data) || !class(data[i])) {
			count++
		}
	}
}

func (f *found) addMisspelt(at link.Offset, detail, meant string) {
	f.rest = append(f.rest, link.Finding{
		Code: codes.WrongReference, Offset: at, Detail: detail + "; did you mean " + shorten(meant) + "?", Cure: "Use the same name in both places.",
	})
}

// checkSpellings checks the names in the current command, and in the links and operations that it has added.
func (s *script) checkSpellings(args []*document.Fragment, items []Item, operations []Operation) {
	for _, w := range args {
		s.checkNamesIn(w.String(), w.From)
	}
	for i := range items {
		for k, id := range ids(items[i].Request) {
			s.checkNamesIn(id, items[i].Offset(link.Pointer("/"+requestWords[k])))
		}
		for _, c := range items[i].Request.Configs {
			s.checkNamesIn(c.Value.Reveal(), c.ValueOffset)
		}
	}
	for i := range operations {
		o := &operations[i]
		if o.CreateMirror != nil && o.CreateMirror.SourceTopicName != "" {
			s.checkTopicName(o.CreateMirror.SourceTopicName, o.Offset(sourcePointer))
		} else if _, isVerb := o.Name.Verb(); o.Name != DeleteTopic && (!isVerb || o.Link == "") { // package store/dryrun compares the others
			for _, t := range o.names {
				s.checkTopicName(t.Name, t.Offset)
			}
		}
	}
}

// checkNamesIn checks the variables in a value, or the name that it is.
func (s *script) checkNamesIn(value string, at link.Offset) {
	for rest, found := value, true; found; {
		if _, rest, found = strings.Cut(rest, "$"); found {
			rest = strings.TrimPrefix(rest, "{")
			n := 0
			for n < len(rest) && text.IsWord(rest[n]) {
				n++
			}
			if !strings.HasPrefix(rest[n:], ":-") && !strings.HasPrefix(rest[n:], ":?") { // these expect a value from outside
				s.checkVariableIsSet(rest[:n])
			}
		}
	}

	name := strings.Trim(value, "{}")
	switch {
	case len(value) > maxReference:
	case strings.HasPrefix(value, "lkc-"):
		s.checkClusterName(value, at)
	case strings.Contains(name, "_") && strings.ToUpper(name) == name && variableName.MatchString(name):
		s.checkDollar(name, at)
	case strings.Contains(value, ":"):
		for address := range strings.SplitSeq(value[strings.LastIndexAny(value, "=/")+1:], ",") {
			s.checkAddress(address)
		}
	}
}

// checkVariableIsSet reports a variable that the file only reads, if it sets or uses one with nearly the same name.
func (s *script) checkVariableIsSet(name string) {
	if len(name) < 3 || s.assignments[name] > 0 {
		return
	}
	all, isNew := s.spellingsFor("$" + name)
	used := all.used[name]
	if !isNew || used.count == 0 || all.set[name].count > 0 {
		return
	}

	if s.mentions(name, text.IsWord) > used.count { // a comment may ask for it, or a command set it
		s.checkAssignment(name)
		return
	}
	isClosed := len(s.history.imports) == 0 && !s.isGuide
	meant := all.set.first(func(other string) bool {
		isUnused := all.used[other].count == 0
		isLike := isTypo(name, other) || isClosed && isVariant(name, other)
		return isLike && s.assignments[other] > 0 && (isUnused || used.count == 1) && !s.assignsFrom(all.set[other].at, name)
	})
	if meant == "" && used.count == 1 {
		meant = all.used.first(func(other string) bool {
			return isTypo(name, other) && name != other+"S" && other != name+"S" && s.mentions(other, text.IsWord) > 1
		})
	}
	if meant != "" {
		s.addMisspelt(used.at, "the file does not set the variable "+shorten(name), meant)
	}
}

// assignsFrom reports whether the line of an assignment has a variable, which then comes from outside.
func (s *script) assignsFrom(at link.Offset, name string) bool {
	line := s.disk.text[at.Index():]
	_, value, _ := bytes.Cut(line[:upTo(line, 0, '\n')], []byte("="))
	return bytes.Contains(value, []byte("$"+name)) || bytes.Contains(value, []byte("${"+name))
}

// fillers are the words that the name of a variable may have or lack, with the same meaning.
var fillers = strings.Fields("name id cluster kafka server servers endpoint api file")

// isVariant reports whether two variables have the same words, but for their spelling and some fillers in one of them.
func isVariant(a, b string) bool {
	x, y := usedName{name: a}.words(), usedName{name: b}.words()
	if strings.Join(x, "") == strings.Join(y, "") {
		return true
	}
	if len(x) > len(y) {
		x, y = y, x
	}
	return slices.Equal(x, slices.DeleteFunc(y, func(word string) bool { return slices.Contains(fillers, word) && !slices.Contains(x, word) }))
}

// spacedAssignment matches a line that is meant to set a variable, but runs a command.
var spacedAssignment = regexp.MustCompile(`(?m)^(?:export )?([A-Z_][A-Z0-9_]*) +=`)

// checkAssignment reports the line of a script that fails to set a variable.
func (s *script) checkAssignment(name string) {
	if s.filledFirst || !bytes.HasPrefix(s.disk.text, []byte("#!")) || !containsOneOf(s.disk.text, name+" =") {
		return
	}
	for _, m := range spacedAssignment.FindAllSubmatchIndex(s.disk.text, maxHints) {
		if string(s.disk.text[m[2]:m[3]]) == name {
			s.rest = append(s.rest, link.Finding{
				Code: codes.StrayArgument, Offset: link.At(m[2]),
				Detail: "the line does not set " + shorten(name) + ", because a space precedes the =", Cure: "Remove the spaces around the =.",
			})
			return
		}
	}
}

// checkDollar reports a value that is the name of a variable of the script.
func (s *script) checkDollar(name string, at link.Offset) {
	all, isNew := s.spellingsFor(name)
	isVariable := s.assignments[name] > 0 || all.used[name].count > 0
	isFilledIn := s.isGuide && s.assignments[name] == 0 || containsOneOf(s.disk.text, "sed ")
	if isNew && isVariable && !isFilledIn && !containsOneOf(s.disk.text, "="+name+"\n") {
		s.rest = append(s.rest, link.Finding{
			Code: codes.WrongReference, Offset: at,
			Detail: "the name of the variable " + shorten(name) + " is sent instead of its value", Cure: "Put $ before the name.",
		})
	}
}

// checkAddress reports an address that occurs once, if the file has it with a slightly different host or port.
func (s *script) checkAddress(address string) {
	host, port, _ := strings.Cut(address, ":")
	if port == "" || strings.Trim(port, "0123456789") != "" {
		return
	}
	all, isNew := s.spellingsFor(address)
	if !isNew || all.addresses[address].count != 1 {
		return
	}

	meant := all.addresses.first(func(other string) bool {
		otherHost, otherPort, _ := strings.Cut(other, ":")
		if host == otherHost {
			return isSwap(port, otherPort) && all.addresses[other].count > 1 && host != "localhost"
		}
		return port == otherPort && isTypo(host, otherHost) && s.mentions(host, isInName) == 1 && (s.mentions(otherHost, isInName) > 1 || !s.spellings.checked[other])
	})
	if meant != "" {
		s.addMisspelt(all.addresses[address].at, "the file has the address "+shorten(address)+" only here", meant)
	}
}

// checkClusterName reports an id that occurs once, and is another one with a character less, or two swapped ones.
func (s *script) checkClusterName(id string, at link.Offset) {
	all, isNew := s.spellingsFor(id)
	if !isNew || all.clusters[id].count != 1 {
		return
	}
	meant := all.clusters.first(func(other string) bool {
		return all.clusters[other].count > 1 && (isSwap(id, other) || len(id) != len(other) && isTypo(id, other))
	})
	if meant != "" {
		s.addMisspelt(at, "the file has the cluster "+shorten(id)+" only here", meant)
	}
}

// checkTopicName reports a topic that occurs once, if another command has nearly the same one.
func (s *script) checkTopicName(name string, at link.Offset) {
	all, isNew := s.spellingsFor("topic " + name)
	if !isNew || all.topics[name].count > 1 {
		return
	}
	meant := all.topics.first(func(other string) bool {
		return isTypo(name, other) && (all.topics[other].at < at || all.topics[other].count > 1)
	})
	if meant != "" && (s.isGuide || s.mentions(name, isInName) == 1) {
		s.addMisspelt(at, "no other command has the topic "+shorten(name), meant)
	}
}

// checkFileName reports a file that was not found, if the script writes one of its kind that nothing uses, or if there is one
// with nearly its name.
func (s *script) checkFileName(w *document.Fragment, isJSONFile bool) {
	full, _ := s.path(strings.TrimPrefix(w.String(), "@"))
	name := path.Base(full)
	if _, isNew := s.spellingsFor("file " + name); !isNew || !link.PlainName(name) || sourceOf(w) == otherSource {
		return
	}
	if s.writtenAt[full].IsValid() || len(s.written[name])+len(s.disk.find(name)) > 0 {
		return
	}

	written := slices.Sorted(maps.Keys(s.written))
	isOnlyHere := s.mentions(name, isInName) == 1
	for _, other := range written[:min(len(written), maxHints)] {
		content := s.files[s.written[other][0]]
		fits := content != nil && (isJSONFile && isJSON(content.Text) || !isJSONFile && aboutProperties("link", content.Text))
		isUnused := fits && link.PlainName(other) && !s.used[s.written[other][0]] && s.mentions(other, isInName) == 1 && !s.isNamedByVariable(other)
		if isTypo(name, other) || isOnlyHere && isUnused {
			s.addMisspelt(w.From, "the script does not write the file "+shorten(name), other)
			return
		}
	}
	if s.disk.neighbours == nil || !isOnlyHere {
		return
	}
	if meant := typoOf(name, slices.Sorted(maps.Keys(s.disk.named))...); meant != "" {
		s.addMisspelt(w.From, "the folder has no file "+shorten(name), meant)
	}
}

// isNamedByVariable reports whether a variable has the name of a file, so that later commands need not spell it.
func (s *script) isNamedByVariable(file string) bool {
	for _, value := range s.vars {
		if value != nil && bytes.HasSuffix(value.Text, []byte(file)) {
			return true
		}
	}
	return false
}
