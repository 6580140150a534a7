package listing

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// A terminal wraps lines that are longer than it is wide, and some keep the breaks when text is copied.
// Kafka's tools print long lines, each of which begins and ends in its own way.
const (
	// narrowest is the least number of columns of a terminal that wraps lines.
	narrowest = 60
	// maxLine is the greatest length of a line that was wrapped.
	maxLine = 64 << 10
)

var (
	// toolBegin matches the beginning of a line of Kafka's tools.
	toolBegin = regexp.MustCompile(`^(?:Link name: '|Configs: |\s*Topic: \S|\s*Partition: \d|(?:Dynamic |All )?[Cc]onfigs for | +[a-z][\w.-]*=)`)
	// toolEnd matches a line that is complete.
	toolEnd = regexp.MustCompile(`(?:^Link name: .*['\]]|^\s*Topic: .*StateTime: \d{4}-\d\d-\d\d \d\d:\d\d:\d\d|^\s*Partition: .*TimeSinceLastFetchMs: -?\d+|^(?:Dynamic |All )?[Cc]onfigs for .* are:| sensitive=(?:true|false) synonyms=\{.*\})\s*$`)
	// notWrapped matches a line that begins something else.
	notWrapped = regexp.MustCompile(`^\s*$|^\[?20\d\d-|^[^|]*[$#%>] \S|^[-+|]{3}`)
)

// joinLines joins the lines of Kafka's tools that a terminal wrapped.
func joinLines(text string) string {
	if !strings.Contains(text, "Link name: '") && !strings.Contains(text, "Topic: ") && !strings.Contains(text, "onfigs for cluster-link") {
		return text
	}
	lines := strings.Split(text, "\n")
	width := 0
	var joined []string // the parts of a line are joined by line ends until the width is known
	for _, line := range lines {
		line = strings.TrimRight(line, "\r")
		if n := len(joined); n > 0 && isWrapped(joined[n-1], line) {
			last := joined[n-1][strings.LastIndexByte(joined[n-1], '\n')+1:]
			width = max(width, len(last))
			joined[n-1] += "\n" + line
			continue
		}
		joined = append(joined, line)
	}
	if width == 0 {
		return text
	}
	for i, line := range joined {
		if parts := strings.Split(line, "\n"); len(parts) > 1 {
			joined[i] = joinParts(parts, width)
		}
	}
	return strings.Join(joined, "\n")
}

// isWrapped reports whether a line of Kafka's tools, which may have been wrapped before, continues in the next line.
func isWrapped(line, next string) bool {
	last := line[strings.LastIndexByte(line, '\n')+1:]
	if len(last) < narrowest || len(line) > maxLine || strings.ContainsRune(last, '\t') || !toolBegin.MatchString(line) || notWrapped.MatchString(next) {
		return false
	}
	whole := strings.ReplaceAll(line, "\n", "")
	switch {
	case strings.HasPrefix(next, ","), strings.HasSuffix(whole, "Source"), strings.HasSuffix(whole, "Mirror"):
		return true
	case strings.HasPrefix(whole, "Configs: ") && !strings.HasSuffix(whole, ",") && strings.Count(whole, "{") == strings.Count(whole, "}") && !strings.Contains(next, "="):
		return false
	}
	return !toolBegin.MatchString(next) && !toolEnd.MatchString(whole)
}

// joinTables joins the lines of tables that a narrow terminal wrapped. In such a table the
// ruler has several lines, and all but the last are as long as the terminal is wide.
func joinTables(text string) (string, error) {
	last, wrapped := "", false
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if wrapped = breaksRuler(last, line); wrapped {
			break
		}
		last = line
	}
	if !wrapped {
		return text, nil
	}
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	var joined []string
	for i := 0; i < len(lines); i++ {
		joined = append(joined, lines[i])
		parts := 1
		for i+parts < len(lines) && breaksRuler(lines[i+parts-1], lines[i+parts]) {
			parts++
		}
		if parts == 1 {
			continue
		}
		width := utf8.RuneCountInString(lines[i])
		whole := joinParts(lines[i:i+parts], width)
		above := joined[:len(joined)-1]
		names := min(parts, len(above)) // the lines with the column names, which may lack their last part
		for names > 0 && !underRuler(joinParts(above[len(above)-names:], width), whole) {
			names--
		}
		rest, used := joinRows(lines[i+parts:], whole, parts, width)
		switch {
		case strings.HasPrefix(whole, "+"): // a border has no names above it
			joined = above
		case names > 0:
			joined = append(above[:len(above)-names], joinParts(above[len(above)-names:], width))
		default:
			used = -1
		}
		joined = append(joined, whole)
		if used < 0 {
			return "", fmt.Errorf("%w: the terminal wrapped the rows of a table after %d columns: run the command in a wider terminal, or with -o json", ErrUnknown, width)
		}
		joined = append(joined, rest...)
		i += parts - 1 + used
	}
	return strings.Join(joined, "\n"), nil
}

// breaksRuler reports whether a ruler was wrapped after this line, so that the next line continues it.
func breaksRuler(line, next string) bool {
	line, next = strings.TrimRight(line, " "), strings.TrimRight(next, " ")
	isRest := next != "" && strings.Trim(next, "+-") == ""
	closed := strings.HasPrefix(line, "+") && strings.HasSuffix(line, "+") && strings.HasPrefix(next, "+")
	return isRest && ruler(line) && !closed && strings.Contains(line+next, "+")
}

// joinParts joins the parts of a wrapped line, and fills all but the last up to the width.
func joinParts(parts []string, width int) string {
	var b strings.Builder
	for i, part := range parts {
		b.WriteString(part)
		if i < len(parts)-1 {
			b.WriteString(strings.Repeat(" ", max(0, width-utf8.RuneCountInString(part))))
		}
	}
	return b.String()
}

// joinRows joins the wrapped rows below a ruler until the table ends. It returns the number
// of lines that it used, or -1 if a row does not fit the ruler. A row may lack its last
// parts, because spaces at the end of a line are often lost.
func joinRows(lines []string, whole string, parts, width int) (rows []string, used int) {
	for used < len(lines) && strings.TrimSpace(lines[used]) != "" {
		n := min(parts, len(lines)-used)
		for i := 1; i < n; i++ {
			if begins := strings.TrimSpace(lines[used+i]); commandLine.MatchString(begins) || emptyPrompt.MatchString(begins) {
				n = i
			}
		}
		for n > 0 && !underRuler(joinParts(lines[used:used+n], width), whole) {
			n--
		}
		if n == 0 {
			if strings.Contains(lines[used], "|") && len(rows) == 0 {
				return nil, -1
			}
			break // the next table
		}
		rows = append(rows, joinParts(lines[used:used+n], width))
		used += n
	}
	return rows, used
}

// underRuler reports whether a row fits a ruler: it has a bar wherever the ruler has a cross,
// or it is the same ruler again.
func underRuler(row, whole string) bool {
	cells := []rune(row)
	if len(cells) > len(whole)+1 || !strings.Contains(row, "|") && row != whole {
		return false
	}
	for i, r := range whole {
		if i < len(cells) && r == '+' && cells[i] != '|' && cells[i] != '+' {
			return false
		}
	}
	return true
}
