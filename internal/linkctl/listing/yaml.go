package listing

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Limits of a YAML document: its size, and the number of tag handles that it defines.
const (
	maxYAMLBytes = 4 << 20
	maxYAMLTags  = 100
)

var (
	// yamlMark separates documents.
	yamlMark = regexp.MustCompile(`(?m)^---(?: |$)`)
	// yamlVersion is the version directive. It is removed, as the parser rejects all versions but 1.1.
	yamlVersion = regexp.MustCompile(`(?m)^%YAML .*\n`)
)

// yamlLength returns the length of the YAML that a text begins with.
func yamlLength(text string) int {
	n := 0
	for n < len(text) {
		line, rest, _ := strings.Cut(text[n:], "\n")
		next, _, _ := strings.Cut(rest, "\n")
		trimmed := strings.TrimSpace(line)
		indented := line != "" && strings.IndexByte(" \t#", line[0]) >= 0
		if trimmed != "" && trimmed != "..." && !indented && !yamlLine.MatchString(line) || n > 0 && (ruler(next) && strings.Contains(next, "+") || toolLine.MatchString(trimmed)) {
			return n
		}
		n = len(text) - len(rest)
	}
	return n
}

// yaml reads the output of the confluent command with --output yaml, and answers of the
// API in YAML.
func (l *Listing) yaml(text string) error {
	if len(text) > maxYAMLBytes {
		return fmt.Errorf("%w: the YAML is longer than %d bytes", ErrUnknown, maxYAMLBytes)
	}
	if strings.Count(text, "%TAG") > maxYAMLTags { // the parser's time grows with the square of their number
		return fmt.Errorf("%w: the YAML defines more than %d tag handles", ErrUnknown, maxYAMLTags)
	}
	text = yamlVersion.ReplaceAllString(text, "")
	begin, known := 0, false
	for _, mark := range append(yamlMark.FindAllStringIndex(text, -1), []int{len(text)}) {
		document := text[begin:mark[0]]
		if strings.HasPrefix(document, "%") && !yamlMark.MatchString(document) { // directives belong to the document after them
			continue
		}
		begin = mark[0]
		if strings.Trim(document, "- \n") == "" {
			continue
		}
		known = true
		if err := l.yamlDocument(document); err != nil {
			return err
		}
	}
	if !known {
		return errOther
	}
	return nil
}

func (l *Listing) yamlDocument(text string) error {
	var document any
	if err := yaml.Load([]byte(text), &document, yaml.WithUniqueKeys(false)); err != nil { // the time of that check grows with the square of the number of keys
		return fmt.Errorf("%w: neither a table nor JSON nor YAML", ErrUnknown)
	}
	items, isList := document.([]any)
	if isList {
		l.endDescription()
	} else {
		items = []any{document}
	}
	for _, item := range items {
		members, ok := item.(map[string]any)
		if !ok {
			return errOther
		}
		var err error
		if members["data"] != nil || members["kind"] != nil || members["message"] != nil || members["title"] != nil || members["detail"] != nil { // of the API
			var answer []byte
			if answer, err = json.Marshal(members); err == nil {
				err = l.json(answer)
			}
		} else {
			err = l.object(members)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
