package lint

import (
	"fmt"
	"index/suffixarray"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// HideSecrets removes from the problems the long words of base64, and the values of variables whose names suggest a
// secret. The rules can't do that: they don't know where a value came from.
func HideSecrets(list []*Definition) {
	scope := func(d *Definition) string {
		if d.Format == reader.Terraform {
			return filepath.Dir(d.Name)
		}
		return d.Name
	}
	values, seen := map[string][]string{}, map[*reader.File]bool{nil: true}
	for _, d := range list {
		for _, f := range []*reader.File{d.Read, d.filled} {
			if !seen[f] {
				seen[f] = true
				values[scope(d)] = append(values[scope(d)], f.Secrets()...)
			}
		}
	}

	byScope := map[string]*secrets{}
	for _, d := range list {
		for _, problems := range []validate.Problems{d.Problems, d.Repeated} {
			for i := range problems {
				if byScope[scope(d)] == nil {
					byScope[scope(d)] = newSecrets(values[scope(d)])
				}
				s, p := byScope[scope(d)], &problems[i]
				from, isFilled := d.filledOrigins[withoutSeverity(*p)]
				p.Message, p.Hint, p.Key = s.hide(p.Message), s.hide(p.Hint), s.hide(p.Key)
				if isFilled {
					d.filledOrigins[withoutSeverity(*p)] = from
				}
			}
		}
	}
}

// secrets finds values by their words, because a message may cut or correct a value.
type secrets struct {
	// parts finds any part of a value, and heads removes the beginning of a value from a longer text.
	parts *suffixarray.Index
	heads *strings.Replacer
}

func newSecrets(values []string) *secrets {
	const shortest, longest = 4, 16
	var all, heads []string
	for _, value := range values {
		words := wordsOf(value)
		all = append(all, words)
		if head := strings.TrimSpace(words); len(head) >= shortest && !isInRules(words[:min(len(words), longest)]) {
			heads = append(heads, head[:min(len(head), longest)], "")
		}
	}
	return &secrets{suffixarray.New([]byte(strings.Join(all, "\n"))), strings.NewReplacer(heads...)}
}

// messagePart matches a text in quotes, or a word without the punctuation around it.
var messagePart = lazily(`"(?:[^"\\]|\\.)*"|'[^']*'\B|[^\s"'(](?:[^\s"]*[^\s".,;:?)])?`)

func (s *secrets) hide(message string) string {
	return messagePart().ReplaceAllStringFunc(message, func(part string) string {
		words := wordsOf(part)
		if value, err := strconv.Unquote(part); err == nil {
			words = wordsOf(value)
		}
		if strings.Contains(part, "…") {
			words = strings.TrimSuffix(words, " ")
		}

		isSecret := len(words) > len("  ") && s.parts.Lookup([]byte(words), 1) != nil || s.heads.Replace(words) != words
		if isSecret && (part[0] == '"' || part[0] == '\'' || !isInRules(words)) || len(text.Base64Words(part)) > 0 {
			return "[not shown]"
		}
		return part
	})
}

// wordsOf returns the words of a text in lower case, between spaces.
func wordsOf(s string) string {
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), " ") + " "
}

// isInRules reports whether the rules or keys have some words. A message keeps the word "kafka", even if that is a password.
func isInRules(words string) bool { return ruleWords().Lookup([]byte(words), 1) != nil }

var ruleWords = sync.OnceValue(func() *suffixarray.Index {
	return suffixarray.New([]byte(wordsOf(fmt.Sprint(validate.Rules(), link.Keys()))))
})
