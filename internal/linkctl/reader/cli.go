package reader

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/redact"
	"github.com/clusterlink-go/clusterlink/link"
)

// cli is a command of a tool for links.
type cli struct {
	*draft
	script *script
	at     link.Offset
	flags  map[string]*argument
	// configs are the values of --config, words the arguments that belong to no flag.
	configs []*argument
	words   []*document.Fragment
	// confluentCLI is set if the tool is the Confluent CLI.
	confluentCLI bool
	// strayHint is the hint for an argument that belongs to no flag, empty if it is probably a config.
	strayHint string
	// expands is set if the shell replaces an argument by an unknown number of others.
	expands bool
	// meansDryRun is set if a flag that the command lacks asks for a dry run, such as the flag of another tool.
	meansDryRun bool
}

// cli parses the arguments of a command. If does is not nil, it reports flags that this command lacks.
func (s *script) cli(command *document.Fragment, args []*document.Fragment, tool string, does *contract.Command) *cli {
	known := toolFlags[tool]
	c := &cli{draft: newDraft(), script: s, at: command.From, flags: map[string]*argument{}, confluentCLI: does != nil}
	c.Start = command.From
	c.context.Excerpt = s.getsMore
	for _, a := range known.arguments(args) {
		if meant := contract.Mistaken[a.flag]; !a.known && known.oneDash && meant != "" {
			c.flags[meant] = &a
		}
		if does != nil && a.known {
			var f contract.Flag
			if f, a.known = does.Flag(a.flag); f.Last != "" {
				c.older(a.at, a.flag, &f.Versions, f.Instead)
			}
		}
		switch {
		case a.flag == "":
			c.words = append(c.words, a.value)
		case !a.known:
			if does != nil {
				known = flagsOf(*does)
			}
			c.unknownFlag(&a, known)
			c.meansDryRun = c.meansDryRun || spelling.AsksForDryRun(a.flag, "")
		case a.takes && a.value == nil:
			c.addMissing(a.at, a.flag+" has no value", "Add its value after it.")
		default:
			c.checkRepeated(&a)
			if c.flags[a.flag] = &a; a.flag == "--config" {
				c.configs = append(c.configs, &a)
			}
		}
	}
	c.context.place(c.target())
	c.context.Named, c.context.isNamedBySelection = c.named(), c.confluentCLI
	c.intend()
	return c
}

// addMissing reports that the command lacks an argument, unless it may get more.
func (c *cli) addMissing(at link.Offset, detail, cure string) {
	if !c.script.getsMore {
		c.addFindingAt(codes.StrayArgument, at, detail, cure)
	}
}

// maxHints is the greatest number of unknown flags in a script that are compared with the known ones.
const maxHints = 100

func (c *cli) unknownFlag(a *argument, known flags) {
	cure, meant := "Correct the name, or check whether your version of the tool has this flag.", contract.Mistaken[a.flag]
	if c.script.hints++; meant == "" && c.script.hints <= maxHints {
		names := slices.Sorted(maps.Keys(known.byName))
		meant = spelling.Nearest(a.flag, slices.DeleteFunc(names, func(n string) bool { return !strings.HasPrefix(n, "--") })...)
	}
	c.addUnknownName(codes.StrayArgument, a.at, "the command has no known flag "+flagName(a.flag), cure, meant)
}

// older reports a flag or command that newer versions of the tool have renamed or removed.
func (c *cli) older(at link.Offset, name string, v *contract.Versions, instead string) {
	cure := ""
	if instead != "" {
		cure = "Use " + instead + " for a newer version."
	}
	c.addFindingAt(codes.OlderTool, at, "the tool has "+name+" only up to version "+v.Last, cure)
}

// exclude reports two flags of which a command accepts only one.
func (c *cli) exclude(list []string) {
	list = slices.DeleteFunc(slices.Clone(list), func(flag string) bool { return c.flags[flag] == nil })
	if len(list) > 1 {
		c.addFindingAt(codes.StrayArgument, c.flags[list[1]].at, "the command fails with both "+strings.Join(list, " and "), "Remove one of them.")
	}
}

// flagName returns a word in quotes if it looks like a flag; otherwise it may be a secret.
func flagName(s string) string {
	if !strings.HasPrefix(s, "--") {
		return "of this name"
	}
	return fieldName(s)
}

func fieldName(s string) string {
	// A word with digits, capitals and small letters is more likely a password than a name.
	mixed := strings.ContainsAny(s, "0123456789") && strings.ToLower(s) != s && strings.ToUpper(s) != s
	if !plausibleKey(s) || len(s) > maxWord || mixed {
		return "of this name"
	}
	return s
}

func shorten(s string) string { return text.Clip(s, maxWord) }

const maxWord = 40

// omitted matches a word by which a manual leaves out arguments.
var omitted = regexp.MustCompile(`^(?:\.\.\.|…|[\[<](?i:flags|options|args|\.\.\.)[\]>])$`)

func (c *cli) strayWords(words []*document.Fragment) {
	strays := false
	for _, w := range words {
		key, _, pair := strings.Cut(w.String(), "=")
		switch {
		case len(w.Text) > 0 && strings.TrimSpace(w.String()) == "":
			c.addFindingAt(codes.MalformedCommand, w.From, "a backslash with whitespace after it does not continue the line, so the command ends here, and has an extra argument",
				"Remove the whitespace after the backslash.")
		case len(w.Text) == 0:
			// The rest of the command may be on the next lines.
			c.addFinding(link.Finding{
				Code: codes.StrayArgument, Pointer: link.ConfigsPointer, Offset: w.From,
				Detail: "an empty argument", Cure: "Remove it, or see why the variable in it is empty.",
			})
		case omitted.Match(w.Text):
			c.context.Excerpt = true
		case strings.HasPrefix(w.String(), "$"), strings.HasPrefix(w.String(), "{{"), severalWords.Match(w.Text):
			c.addExpanded(w)
		case strings.HasPrefix(w.String(), "–") || strings.HasPrefix(w.String(), "—"):
			c.addFindingAt(codes.StrayArgument, w.From, "the argument begins with a typographic dash, so it is not a flag", "Replace it with two hyphens.")
		case pair && plausibleKey(key) && strings.Contains(key, "."): // not a part of a secret in Base64
			c.addFinding(link.Finding{Code: codes.StrayArgument, Key: key, Offset: w.From, Detail: "the config " + shorten(key) + " is ignored, because no --config precedes it; put a comma or --config before it"})
		case strings.HasPrefix(w.String(), "‹"): // the right prompt of a copied terminal
			return
		case !strays: // several words in a row usually have one cause
			c.addFindingAt(codes.StrayArgument, w.From, "the argument belongs to no flag", c.strayHint)
			strays = true
		}
	}
}

// addExpanded reports an argument that may stand for flags, once for each command.
func (c *cli) addExpanded(w *document.Fragment) {
	if !c.expands {
		c.addFinding(unreadFinding("the shell expands this argument, so its value is unknown", w.From))
	}
	c.expands = true
}

// severalWords matches all arguments of a script or function, or all elements of an array.
var severalWords = regexp.MustCompile(`^(?:\$\{(?:\w+\[[@*]\]|[@*])[^}]*\}|\$\{1\+.*\}|%\*|[$@]args)$`)

// flagsVariable matches a variable whose name says that it has flags.
var flagsVariable = regexp.MustCompile(`(?i)(?:args|arguments|flags|opts|options|params)[})]?$`)

// findForwarded reports a name or the value of a flag that may be several words, so that flags may follow it. An
// unquoted variable counts only if it is all that the command has, or is named like flags.
func (c *cli) findForwarded() {
	var words []*document.Fragment
	for _, flag := range slices.Sorted(maps.Keys(c.flags)) {
		words = append(words, c.flags[flag].value)
	}
	if len(c.words) > 0 {
		words = append(words, c.words[0])
	}

	for _, w := range words {
		unquoted := w != nil && w.Plain && bytes.HasPrefix(w.Text, []byte("$"))
		if unquoted && (len(words) == 1 || flagsVariable.Match(w.Text)) && c.script.expand(w) == nil || severalWords.MatchString(w.String()) {
			c.addExpanded(w)
		}
	}
}

func plausibleKey(s string) bool {
	s = strings.TrimSpace(s)
	return s != "" && kafkaname.IsPlain(s)
}

// has reports whether a flag is set and not false.
func (c *cli) has(flag string) bool {
	a := c.flags[flag]
	return a != nil && (a.value == nil || !strings.EqualFold(a.value.String(), "false"))
}

func (c *cli) value(flags ...string) *document.Fragment {
	for _, flag := range flags {
		if a := c.flags[flag]; a != nil {
			return a.value
		}
	}
	return nil
}

// mode returns the link.mode of the configs. It is empty if a file or an argument that was not read may contain it.
func (c *cli) mode() link.Mode {
	if _, given := c.index["link.mode"]; !given && (c.unread != "" || c.expands) {
		return ""
	}
	return c.Request.Mode()
}

func (c *cli) addUnread(a *argument, what string) {
	c.unread = sourceOf(a.value)
	c.addFinding(c.script.unread(a.value, what))
}

// unread reports that a part of the definition is in a file or variable that was not read.
func (s *script) unread(w *document.Fragment, what string) link.Finding {
	name := sourceOf(w)
	detail, cure := " is in "+name+", which was not read", "To have it checked, put it in the script, for example as a here-document."
	file, _ := s.path(name)
	switch {
	case name == otherSource:
		detail = " is not in the script, so it is not read"
	case s.hiddenBy[slot{file, true}] == otherTarget:
		detail = " is unknown: another target changes " + name
		cure = "To have it checked, write the file only in this recipe, or in that of a prerequisite above it."
	case s.hiddenBy[slot{file, true}] != nil, s.hiddenBy[slot{name: strings.Trim(name, "${}")}] != nil:
		detail = " is unknown: the script changes " + name + " under a condition"
		cure = "To have all of it checked, write it without a condition, or check the result of a run."
	case s.isPartlyKnown(name) && s.makefile != nil && s.makefile.byTarget[name] != nil:
		detail = " is unknown: " + name + " is a target, and make may skip its recipe and keep a file with other lines"
		cure = "To have all of it checked, write the file in a target of another name, and make that the prerequisite."
	case s.isPartlyKnown(name):
		detail = " is unknown: some lines of " + name + " are written here, but not what it held before or gets from other commands"
		cure = "To have all of it checked, begin the file with >, write it only under this name, and pass it to no other program."
	case s.rewrites[file] > 1 && s.files[file] == nil:
		cure = "A later command may edit or replace the file. To have it checked, write its final text in one place, or check the result of a run."
	case !strings.HasPrefix(name, "$") && s.visitOf(s.path(name)) != 0:
		cure = `A change of the folder is not followed. To have the file checked, give its path from the script's folder, as in "$(dirname "$0")/PATH", or put its text in the script as a here-document.`
	case !strings.HasPrefix(name, "$"):
		cure = "To have the file checked, put it in the script's folder or below, or put its text in the script as a here-document."
	}
	f := unreadFinding(what+detail, w.From)
	if s.budget.spent() {
		f = s.budget.tooMuch(w.From)
	}
	f.Cure = cmp.Or(f.Cure, cure)
	return f
}

// otherSource stands for an argument that names no file and no variable.
const otherSource = "another source"

// sourceOf returns the name of the file or variable in w, unless it may be a secret.
func sourceOf(w *document.Fragment) string {
	name := strings.TrimPrefix(w.String(), "@")
	if fileName.MatchString(name) && redact.HarmlessName(redact.Filled(name)) {
		return name
	}
	return otherSource
}

// fileName matches a name of a file or of a variable that may be shown.
var fileName = regexp.MustCompile(`^(?:\$\{?[A-Za-z_][A-Za-z0-9_]*\}?|[A-Za-z0-9_./~${}-]{0,100}[./][A-Za-z0-9_./~${}-]{1,100})$`)

// flags are the flags of a tool.
type flags struct {
	// byName maps their long and short names to the flags.
	byName map[string]contract.Flag
	// oneDash is set if a long flag may also begin with one dash, partial if the tool has more flags than these.
	oneDash, partial bool
}

// flagsOf returns the flags of several commands, and those that choose one.
func flagsOf(commands ...contract.Command) flags {
	known := flags{byName: map[string]contract.Flag{}}
	for _, c := range commands {
		for _, f := range c.Flags {
			known.byName[f.Name] = f
			if f.Short != "" {
				known.byName[f.Short] = f
			}
		}
		if strings.HasPrefix(c.Words, "--") {
			known.byName[c.Words], known.oneDash = contract.Flag{Name: c.Words}, true
		}
		known.partial = known.partial || c.Words == ""
	}
	return known
}

// toolFlags has the flags of the tools that are read.
var toolFlags = func() map[string]flags {
	all := map[string]flags{}
	for _, tool := range []string{"confluent", "kafka-cluster-links", "kafka-mirrors", "kafka-configs", "kafka-topics", "kafka-cluster-mirrors", "curl"} {
		all[tool] = flagsOf(contract.Commands(tool)...)
	}
	return all
}()

// argument is a flag with its value, or a word that belongs to no flag.
type argument struct {
	// flag is the long name of the flag, empty for a word.
	flag string
	at   link.Offset
	// value is the text after the flag or joined to it, or the word.
	value *document.Fragment
	// known is set if the command has the flag, takes if the flag has a value.
	known, takes bool
}

// arguments returns the flags and words of a command. An unknown flag takes the next word, if that is not a flag and
// all flags of the tool are known.
func (known flags) arguments(args []*document.Fragment) []argument {
	list := make([]argument, 0, len(args))
	for i := 0; i < len(args); i++ {
		w := args[i]
		text := w.String()
		if text == "--" {
			for _, w := range args[i+1:] {
				list = append(list, argument{at: w.From, value: w})
			}
			break
		}
		if !strings.HasPrefix(text, "-") || text == "-" {
			list = append(list, argument{at: w.From, value: w})
			continue
		}
		letters := known.letters(w)
		if letters == nil {
			word, value, _ := w.Cut('=')
			a := argument{flag: word.String(), at: w.From, value: value}
			if _, long := known.byName["-"+a.flag]; long && known.oneDash {
				a.flag = "-" + a.flag
			}
			f, found := known.byName[a.flag]
			a.known, a.takes = found, f.Value
			letters = []argument{a}
		}
		last := &letters[len(letters)-1]
		if next := i + 1; last.value == nil && next < len(args) && (last.takes || !last.known && !known.partial && !strings.HasPrefix(args[next].String(), "-")) {
			i, last.value = next, args[next]
		}
		list = append(list, letters...)
	}
	return list
}

// letters returns the flags in a word such as -sXPOST: several letters after one dash, the last of which may have a
// value. It returns nil if one of the letters is not a flag.
func (known flags) letters(w *document.Fragment) (list []argument) {
	for i := 1; i < len(w.Text); i++ {
		f, found := known.byName["-"+string(w.Text[i])]
		if !found {
			return nil
		}
		a := argument{flag: f.Name, at: w.From, known: true, takes: f.Value}
		if list = append(list, a); f.Value && i+1 < len(w.Text) {
			value := w.Sub(i+1, len(w.Text))
			if value.Text[0] == '=' && !known.partial { // curl sends it
				value = value.Sub(1, len(value.Text))
			}
			list[len(list)-1].value = value
			break
		}
	}
	return list
}
