package kafkamirror

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// Partition is a partition of a mirror topic, as kafka-cluster-mirrors.sh --describe prints it. An offset or
// a lag that is not known is -1.
type Partition struct {
	Mirror            string `json:"mirror"`
	Topic             string `json:"topic"`
	Partition         int    `json:"partition"`
	SourceOffset      int64  `json:"sourceOffset"`
	DestinationOffset int64  `json:"destinationOffset"`
	Lag               int64  `json:"lag"`
	State             string `json:"state"`
	// RetryAttempt counts the tries after a failure; -1 means that Kafka does not try again.
	RetryAttempt int    `json:"retryAttempt"`
	ErrorMessage string `json:"errorMessage"`
}

// Listed is a mirror as --list prints it, which cuts long names at the left.
type Listed struct {
	Name   string
	Topics int
}

// Output is what kafka-cluster-mirrors.sh printed.
type Output struct {
	Partitions []Partition
	Mirrors    []Listed
}

// ReadOutput reads what kafka-cluster-mirrors.sh prints of mirrors, as text or JSON, between other lines. The text may
// have several outputs, whose items keep their order. It returns false if there is nothing of that kind.
func ReadOutput(text string) (o Output, ok bool) {
	hasJSON := strings.Contains(text, `"mirror"`)
	var columns []string
	for text != "" {
		// A bracket within a row of a table is a part of its error.
		if at := strings.IndexAny(text, "[{\n"); hasJSON && at >= 0 && text[at] != '\n' && (columns == nil || strings.TrimSpace(text[:at]) == "") {
			text = o.value(text[at:])
			continue
		}

		var line string
		line, text, _ = strings.Cut(text, "\n")
		words := strings.Fields(line)
		switch {
		case len(words) > 3 && words[0] == "MIRROR" && (words[1] == "TOPIC" || words[1] == "TOPICS"):
			columns, ok = words, true
		case strings.TrimSpace(line) == "No mirror partitions found", strings.TrimSpace(line) == "No failed partitions found", strings.TrimSpace(line) == "No mirrors found":
			ok = true
		case columns != nil && len(words) >= 4:
			o.row(columns, words)
		}
	}
	return o, ok || len(o.Partitions) > 0
}

// value adds the partitions of the JSON value that a text begins with, and returns the text after it. If there is no such
// value, it skips the first line, and all further lines before that of the syntax error.
func (o *Output) value(text string) (rest string) {
	decoder := json.NewDecoder(strings.NewReader(text))
	var raw json.RawMessage
	if err := decoder.Decode(&raw); err != nil {
		syntax, isSyntax := errors.AsType[*json.SyntaxError](err)
		if !isSyntax { // the text ends within the value
			return ""
		}
		if end := strings.LastIndexByte(text[:syntax.Offset], '\n'); end >= 0 {
			return text[end+1:]
		}
		_, rest, _ = strings.Cut(text, "\n")
		return rest
	}

	if raw[0] == '{' {
		raw = slices.Concat([]byte("["), raw, []byte("]"))
	}
	var list []Partition
	if json.Unmarshal(raw, &list) == nil { // otherwise it is the output of another tool
		o.Partitions = append(o.Partitions, slices.DeleteFunc(list, func(p Partition) bool { return p.Mirror == "" || p.State == "" })...)
	}
	return text[decoder.InputOffset():]
}

// row adds a row of a table. No value but an error at its end has blanks.
func (o *Output) row(columns, words []string) {
	if columns[1] == "TOPICS" {
		if n, err := strconv.Atoi(words[1]); err == nil {
			o.Mirrors = append(o.Mirrors, Listed{words[0], n})
		}
		return
	}
	n, err := strconv.Atoi(words[2])
	if err != nil {
		return // another line between the rows
	}
	p := Partition{Mirror: words[0], Topic: words[1], Partition: n, SourceOffset: -1, DestinationOffset: -1, Lag: -1}
	if columns[3] == "RETRY" {
		p.State, p.ErrorMessage, p.RetryAttempt = "FAILED", strings.Join(words[4:], " "), -1
		if tries, _, counted := strings.Cut(words[3], "/"); counted {
			p.RetryAttempt, _ = strconv.Atoi(tries)
		}
		o.Partitions = append(o.Partitions, p)
		return
	}
	for i, name := range columns[:min(len(columns), len(words))] {
		number, err := strconv.ParseInt(words[i], 10, 64)
		if err != nil {
			number = -1
		}
		switch name {
		case "SOURCE-OFFSET":
			p.SourceOffset = number
		case "DESTINATION-OFFSET":
			p.DestinationOffset = number
		case "LAG":
			p.Lag = number
		case "STATE":
			p.State = words[i]
		}
	}
	if p.State != "" {
		o.Partitions = append(o.Partitions, p)
	}
}

// Has reports whether a mirror of this name was printed.
func (o *Output) Has(name string) bool {
	return slices.ContainsFunc(o.Partitions, func(p Partition) bool { return p.Mirror == name }) ||
		slices.ContainsFunc(o.Mirrors, func(m Listed) bool { return m.Name == name })
}
