package listing

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/clusterlink-go/clusterlink/link"
)

// A document may contain several outputs, one after the other, with the commands that
// printed them.
var (
	// commandLine is a line of a copied terminal: a prompt and a command.
	commandLine = regexp.MustCompile(`^(?:PS )?[^|{}"']*[$#%>] *(?:sudo |time )?[\w./-]*(?:confluent|ccloud|curl|kafka-[a-z-]+|docker|kubectl|oc|podman|cat|jq)(?:\.exe|\.sh)? `)
	// emptyPrompt is a prompt without a command, as at the end of a copied terminal.
	emptyPrompt = regexp.MustCompile(`^[\w@:~/.\[\]() -]*[$#%]$`)
	// responseHead is the first line of the head that curl -i prints.
	responseHead = regexp.MustCompile(`^HTTP/[0-9.]+ [0-9]{3}\b`)
	// curlNote is a line of curl -v, or the status that curl -w prints.
	curlNote = regexp.MustCompile(`^(?:[*<>](?: .*)?|[{}] \[[0-9]+ bytes data\]|(?i:(?:http|status)[a-z_ ]*[:=]? *)?[0-9]{3})$`)
	// nothingFound is what tools print for an empty list.
	nothingFound = regexp.MustCompile(`^(?:None found|No (?:cluster links|mirror topics) found|null)\.?$`)
	// commandError is the output of a command that failed.
	commandError = regexp.MustCompile(`^(?:Error(?: while executing [a-z -]+ command ?)?: |Exception in thread \S+ |(Cannot specify both )|(?:org\.apache\.kafka|java)\.[\w.]+Exception: )(.+)$`)
	// toolDone is what Kafka's tools print when a request was accepted.
	toolDone = regexp.MustCompile(`^(?:Request for .* was successfully scheduled\.|Created topic \S+\.$|Cluster link '.*' (?:creation|deletion) successfully completed\.|(?:Calculating|Finished calculating) max offset )`)
	// wikiMark is a line that begins or ends a block in a ticket.
	wikiMark = regexp.MustCompile(`^\{(?:noformat|code|quote|panel)(?:[:|][^"}]*)?\}$`)
	// yamlLine begins a document in YAML, or a line of it that is not indented.
	yamlLine = regexp.MustCompile(`^(?:---(?:\s|$)|\.\.\.$|- |-$|#|%[A-Z]|["']?[a-z][a-z_]*["']?:(?:\s|$))`)
	// beginsOtherForm matches the first line about a mirror topic in a table, in YAML and in the forms of PowerShell.
	beginsOtherForm = regexp.MustCompile(`^[ |]*Link Name +\||^(?:- )?(?:kind|link_name|mirror_topic_name)\b`)
	indentedYAML    = regexp.MustCompile(`^ +(?:- )?["']?[a-z][a-z_]*["']?:(?:\s|$)`)
)

// document reads the outputs in a text. Other text is recorded as skipped.
func (l *Listing) document(whole string) error {
	if strings.TrimSpace(whole) == "" {
		return fmt.Errorf("%w: it is empty; a command that fails writes its error elsewhere", ErrUnknown)
	}
	text, read, last := whole, false, command{}
	var other error // about the first output that has nothing to do with links
	for text != "" {
		line, rest, _ := strings.Cut(text, "\n")
		first := strings.TrimSpace(line)
		switch {
		case beginsJSON(text) && !wikiMark.MatchString(first):
			n, about, err := l.values(whole, len(whole)-len(text))
			if err != nil {
				return err
			}
			text, read, l.fromOthers = text[n:], read || about, l.fromOthers || about
			if !about {
				other = cmp.Or(other, errOther)
			}
			continue
		case first == "", curlNote.MatchString(first), emptyPrompt.MatchString(first), wikiMark.MatchString(first):
			text = rest
			continue
		case commandLine.MatchString(first):
			var command strings.Builder
			part, continued := strings.CutSuffix(first, `\`)
			for continued && rest != "" {
				command.WriteString(part + " ")
				line, rest, _ = strings.Cut(rest, "\n")
				line = strings.TrimPrefix(strings.TrimSpace(line), "> ") // the prompt of a continued line
				part, continued = strings.CutSuffix(line, `\`)
			}
			command.WriteString(part)
			l.name(last)
			l.endDescription()
			text, last = rest, l.newCommand(command.String())
			continue
		case responseHead.MatchString(first):
			for line != "" && rest != "" {
				line, rest, _ = strings.Cut(rest, "\n")
				line = strings.TrimSpace(line)
			}
			text = rest
			continue
		case l.message(first):
			text, read = rest, true
			continue
		}
		before := *l
		rest, isYAML, err := l.output(text)
		switch {
		case err == nil:
			read = true
		case errors.Is(err, errNoOutput):
			l.skip("a line that is not about a link or a mirror topic")
		case errors.Is(err, errOther), isYAML && errors.Is(err, ErrUnknown): // a log may look like YAML
			*l, other = before, cmp.Or(other, err)
			l.skip("an output that is not about links")
		default:
			return err
		}
		text = rest
	}
	l.name(last)
	if !read {
		return cmp.Or(other, fmt.Errorf("%w: neither a table nor JSON nor YAML", ErrUnknown))
	}
	return nil
}

// errNoOutput is the reason if a line begins no output.
var errNoOutput = errors.New("no output begins here")

// output reads the output that a text begins with, and returns the text after it. An error about YAML may
// mean that the text is something else.
func (l *Listing) output(text string) (rest string, isYAML bool, err error) {
	line, rest, _ := strings.Cut(text, "\n")
	next, _, _ := strings.Cut(rest, "\n")
	first, part := strings.TrimSpace(line), ""
	l.endDescription()
	defer l.endDescription()

	switch {
	case first[0] == '<':
		return "", false, l.page(text)
	case toolLine.MatchString(first), configLine.MatchString(first):
		part, rest = splitWhere(text, endsToolLines)
		l.fromTools = true
		return rest, false, l.lines(part)
	case yamlLine.MatchString(line):
		n := yamlLength(text)
		rest, isYAML, err = text[n:], true, l.yaml(text[:n])
	case propertyLine.MatchString(first):
		part, rest = splitWhere(text, endsObjects())
		err = l.objectList(part)
	case underlines.MatchString(next):
		part, rest = splitWhere(text, func(line string) bool { return strings.TrimSpace(line) == "" })
		err = l.objectTable(part)
	case indentedYAML.MatchString(line): // as in a ticket
		indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
		part, rest = splitWhere(text, func(line string) bool { return line != "" && !strings.HasPrefix(line, indent) })
		isYAML, err = true, l.document(strings.ReplaceAll("\n"+part, "\n"+indent, "\n")[1:])
	case strings.Contains(first, "|") || ruler(first):
		part, rest = splitWhere(text, endsTable())
		err = l.tables(part)
	default:
		return rest, false, errNoOutput
	}
	l.fromOthers = l.fromOthers || err == nil
	return rest, isYAML, err
}

// message reads a line that says how a command ended, and reports whether it is one.
func (l *Listing) message(line string) bool {
	if m := commandError.FindStringSubmatch(line); m != nil {
		l.failed(m[1] + m[2])
	}
	l.hasEmptyList = l.hasEmptyList || nothingFound.MatchString(line)
	return isMessage(line)
}

func isMessage(line string) bool {
	return nothingFound.MatchString(line) || toolDone.MatchString(line) || commandError.MatchString(line)
}

// failed adds the message of a command that failed, once: Kafka's tools also write it to their log.
func (l *Listing) failed(message string) {
	if n := len(l.Errors); n == 0 || l.Errors[n-1].Message != message {
		l.Errors = append(l.Errors, link.ErrorBody{Message: message})
	}
}

// beginsJSON reports whether a text begins with a JSON object or array. A time or level in
// brackets, as in logs, is neither.
func beginsJSON(text string) bool {
	text = strings.TrimLeft(text, " \t")
	switch {
	case text == "" || strings.IndexByte("{[", text[0]) < 0:
		return false
	case text[0] == '{':
		return true
	}
	rest := strings.TrimLeft(text[1:], " \t\r\n")
	return !strings.HasPrefix(text, "[20") && (rest == "" || !unicode.IsLetter(rune(rest[0])))
}

// values reads a sequence of JSON values that begins at an offset of the text. It returns
// their length, and whether one of them is about links.
func (l *Listing) values(text string, from int) (n int, about bool, err error) {
	d, start := json.NewDecoder(strings.NewReader(text[from:])), 0 // where the decoder began
	for beginsJSON(text[from+n:]) {
		var value json.RawMessage
		if err := d.Decode(&value); err != nil {
			mended, length := joinStrings(text[from+n:])
			if json.Unmarshal(mended, &value) != nil {
				return 0, false, malformed(text, from, err)
			}
			n += length
			start, d = n, json.NewDecoder(strings.NewReader(text[from+n:]))
		} else {
			n = start + int(d.InputOffset())
		}
		before := *l
		switch err := l.json(value); {
		case errors.Is(err, errOther):
			*l = before
			l.skip("an output that is not about links")
		case err != nil:
			return 0, false, err
		default:
			about = true
		}
	}
	return n, about, nil
}

// joinStrings returns the first JSON value of a text without the line ends in its strings, where a terminal
// wrapped them, and its length in the text.
func joinStrings(text string) (value []byte, length int) {
	inside, escaped, depth := false, false, 0
	for i := range len(text) {
		c := text[i]
		switch {
		case inside && (c == '\n' || c == '\r'):
			continue
		case escaped:
			escaped = false
		case c == '\\':
			escaped = inside
		case c == '"':
			inside = !inside
		case inside:
		case c == '{', c == '[':
			depth++
		case c == '}', c == ']':
			depth--
		}
		value = append(value, c)
		if depth == 0 && (c == '}' || c == ']') {
			return value, i + 1
		}
	}
	return nil, 0
}

// endsToolLines reports whether a line ends the output of Kafka's tools, because it begins an output in another form.
func endsToolLines(line string) bool {
	return strings.ContainsAny(line[:min(1, len(line))], "{[<") || beginsOtherForm.MatchString(line)
}

// endsTable returns a function that reports whether a line ends one or more tables. After an empty line,
// which may be the rest of a row that a terminal wrapped, the next line decides.
func endsTable() func(line string) bool {
	empty := false
	return func(line string) bool {
		if strings.TrimSpace(line) == "" && !empty {
			empty = true
			return false
		}
		empty = false
		return !strings.Contains(line, "|") && !ruler(line) || commandLine.MatchString(line)
	}
}

// splitWhere splits a text before the first line for which ends returns true; its own first line is not asked.
func splitWhere(text string, ends func(line string) bool) (part, rest string) {
	at := 0
	for line := range strings.Lines(text) {
		if at > 0 && ends(strings.TrimRight(line, "\r\n")) {
			return text[:at], text[at:]
		}
		at += len(line)
	}
	return text, ""
}

// malformed returns an error that describes the syntax error, with its line, in the JSON
// that begins at an offset.
func malformed(text string, from int, err error) error {
	at := len(text)
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok {
		at = min(from+int(bad.Offset), len(text))
	}
	before := strings.TrimRight(text[:max(at-1, 0)], " \t\r\n")
	why := err.Error()
	if strings.HasSuffix(before, ",") && strings.ContainsAny(text[len(before):at], "}]") {
		why = "a comma before the closing bracket"
	}
	if strings.HasPrefix(text[max(at-1, 0):], "&quot;") {
		why = "it has escapes of HTML; replace each &quot; with a quotation mark"
	}
	return fmt.Errorf("%w: malformed JSON in line %d: %s", ErrUnknown, 1+strings.Count(text[:at], "\n"), why)
}
