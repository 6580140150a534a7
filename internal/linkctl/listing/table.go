package listing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// tables reads one or more tables of the confluent command. A table begins with its column
// names, which have a ruler (a line of dashes) below them. A table with a border begins with
// a ruler instead.
func (l *Listing) tables(text string) error {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" })
	start, failed, read := 0, error(nil), false
	for i := 1; i <= len(lines); i++ {
		next := i // the line where the next table begins
		switch {
		case i == len(lines):
		case i >= 2 && ruler(lines[i]) && isWrappedHead(lines[i-2], lines[i-1]):
			if i-2 <= start {
				continue
			}
			next = i - 2
		case i-1 > start && ruler(lines[i]) && !bordered(lines[i]):
			next = i - 1
		case i-1 > start && ruler(lines[i]) && ruler(lines[i-1]):
		default:
			continue
		}
		err := l.table(lines[start:next])
		failed, read, start = cmp.Or(failed, err), read || err == nil, next
	}
	if read && failed != nil {
		l.skip("a table that is not about links")
		return nil
	}
	return failed
}

func bordered(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "+") }

// table reads one table, which is a list or a description. A list has column names, a ruler and a row for each
// item; a long text continues in further rows, which have only that cell. A description has a row for each name.
func (l *Listing) table(lines []string) error {
	l.endDescription()
	names, cells := tableOf(lines)
	var rows []record
	switch {
	case names != nil:
		var items [][][]string // for each item its rows, for each row its cells
		for _, c := range cells {
			if len(items) == 0 || !continuesText(items[len(items)-1][0], c) {
				items = append(items, nil)
			}
			items[len(items)-1] = append(items[len(items)-1], c)
		}
		columns := columnsOf(names...)
		for _, item := range items {
			rows = append(rows, zip(columns, item))
		}
	case len(cells) > 0 && slices.Contains(link.TaskNames(), link.TaskName(cells[0][0])): // a list without column names
		for _, c := range cells {
			rows = append(rows, zip(columnsOf("Task Name", "State", "Errors"), [][]string{c}))
		}
	default:
		var described record
		for i := 0; i < len(cells); {
			next := i + 1 // a long text continues in rows without a name
			for next < len(cells) && cells[next][0] == "" {
				next++
			}
			described = append(described, newField(cells[i][0], joinCells(cells[i:next], 1)))
			i = next
		}
		rows = append(rows, described)
	}
	for _, r := range rows {
		if !l.add(r) {
			return errOther
		}
	}
	return nil
}

// tableOf splits lines into the cells of their rows. If a ruler follows the first rows, they
// have the column names.
func tableOf(lines []string) (names []string, rows [][]string) {
	for _, line := range lines {
		if ruler(line) {
			if names == nil && (len(rows) == 1 || len(rows) > 1 && !bordered(line)) {
				names, rows = joinNames(rows), nil
			}
			continue
		}
		if cells := split(line); len(cells) > 1 {
			rows = append(rows, cells)
		}
	}
	if len(names) == 2 && len(rows) == 0 { // a description of one row between rulers
		return nil, [][]string{names}
	}
	return names, rows
}

// joinNames returns the names of columns, of which long ones take several rows.
func joinNames(rows [][]string) []string {
	names := make([]string, len(rows[0]))
	for i := range names {
		names[i] = joinCells(rows, i)
	}
	return names
}

// isWrappedHead reports whether two lines are the column names of the confluent command's list of state transition
// errors, the only one whose names are too long for one line.
func isWrappedHead(first, second string) bool {
	above, below := split(first), split(second)
	return len(above) == 2 && len(below) == 2 && strings.HasPrefix(above[0], "Mirror State Transition") && !ruler(second)
}

// ruler reports whether a line only consists of drawing characters.
func ruler(line string) bool {
	line = strings.TrimSpace(line)
	return strings.Contains(line, "--") && strings.Trim(line, "+-|") == ""
}

// split splits a row into its cells. It ignores the border at both ends. Without a border,
// the first cell may be empty.
func split(line string) []string {
	line = strings.TrimRight(line, " \r\n")
	if inner, bordered := strings.CutPrefix(line, "|"); bordered {
		line = strings.TrimSuffix(inner, "|")
	}
	cells := strings.Split(line, "|")
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

// continuesText reports whether a row continues the long texts of the item above: its first cell is
// empty, and those with text continue one. Only texts with spaces are wrapped.
func continuesText(first, cells []string) bool {
	texts, wrapped := 0, true
	for i, c := range cells {
		if c == "" {
			continue
		}
		if i == 0 || i >= len(first) || first[i] == "" {
			return false
		}
		texts++
		wrapped = wrapped && strings.ContainsAny(first[i], " ,:")
	}
	return texts == 1 || texts > 1 && wrapped
}

// columnsOf returns fields without values.
func columnsOf(names ...string) record {
	var r record
	for _, name := range names {
		r = append(r, newField(name, ""))
	}
	return r
}

// zip combines the column names and the rows of an item into a record.
func zip(columns record, rows [][]string) record {
	r := slices.Clone(columns[:min(len(columns), len(rows[0]))])
	for i := range r {
		r[i].value = joinCells(rows, i)
	}
	return r
}

// joinCells joins the parts of the text that the rows of an item have in one column.
func joinCells(rows [][]string, column int) string {
	if len(rows) == 1 {
		return rows[0][column]
	}
	texts := []string{rows[0][column]}
	for _, cells := range rows[1:] {
		if column < len(cells) && cells[column] != "" {
			texts = append(texts, cells[column])
		}
	}
	return strings.Join(texts, " ")
}
