package listing

import (
	"regexp"
	"slices"
	"strings"
)

// PowerShell shows objects, such as answers of the API, as lists or as tables of its own.
var (
	// propertyLine is a line of a list: a name, spaces up to a common column, and the value.
	propertyLine = regexp.MustCompile(`^([a-z][a-z_]*) +: ?(.*)$`)
	// underlines is the line below the names of a table, which has dashes below each name.
	underlines = regexp.MustCompile(`^-+(?: +-+)+\s*$`)
	// lagObject is the lag of a partition in a list.
	lagObject = regexp.MustCompile(`partition=(\d+); lag=(-?\d+); last_source_fetch_offset=(-?\d+)`)
)

// objectList reads a list, in which an empty line follows each object.
func (l *Listing) objectList(text string) error {
	var r record
	end := func() error {
		if len(r) > 0 && !l.addObject(r) {
			return errOther
		}
		r = nil
		return nil
	}
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n ")
		switch m := propertyLine.FindStringSubmatch(line); {
		case line == "":
			if err := end(); err != nil {
				return err
			}
		case m != nil:
			r = append(r, newField(m[1], m[2]))
		case len(r) > 0: // a long value continues
			r[len(r)-1].value += strings.TrimSpace(line)
		}
	}
	return end()
}

// endsObjects returns a function that reports whether a line ends a list: an empty line ends an object, and
// something else after it the list.
func endsObjects() func(line string) bool {
	empty := false
	return func(line string) bool {
		begins := empty && line != "" && !propertyLine.MatchString(line)
		empty = line == ""
		return begins
	}
}

// addObject adds an object of the API or of the confluent command.
func (l *Listing) addObject(r record) bool {
	isConfig := r.has("value") && r.has("name")
	var kept record
	var lags [][]string
	for _, f := range r {
		switch f.column {
		case "kind":
			continue
		case "metadata":
			l.setClusterFrom(f.value)
			continue
		case "mirrorlags":
			lags = lagObject.FindAllStringSubmatch(f.value, -1)
			continue
		case "name", "value":
			if isConfig {
				f = newField("config_"+f.name, f.value)
			}
		case "isdefault", "issensitive", "isreadonly":
			f = newField(strings.TrimPrefix(f.name, "is_"), strings.ToLower(f.value))
		}
		f.value = strings.Trim(f.value, "{}")
		kept = append(kept, f)
	}
	if lags != nil { // the object has all its partitions
		l.endDescription()
	}
	for _, m := range lags {
		if !l.add(append(slices.Clip(kept), newField("partition", m[1]), newField("lag", m[2]), newField("last_source_fetch_offset", m[3]))) {
			return false
		}
	}
	return len(lags) > 0 || l.add(kept)
}

// objectTable reads a table, whose columns begin where the dashes below their names do.
func (l *Listing) objectTable(text string) error {
	names, rest, _ := strings.Cut(text, "\n")
	dashes, rest, _ := strings.Cut(rest, "\n")
	var starts []int
	for i, c := range dashes {
		if c == '-' && (i == 0 || dashes[i-1] == ' ') {
			starts = append(starts, i)
		}
	}
	cell := func(line string, i int) string {
		end := len(line)
		if i+1 < len(starts) {
			end = min(end, starts[i+1])
		}
		return strings.TrimSpace(line[min(starts[i], end):end])
	}
	for line := range strings.Lines(rest) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		var r record
		for i := range starts {
			r = append(r, newField(cell(names, i), cell(line, i)))
		}
		if !l.addObject(r) {
			return errOther
		}
	}
	return nil
}
