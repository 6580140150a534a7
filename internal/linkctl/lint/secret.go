package lint

import (
	"cmp"
	"fmt"
	"index/suffixarray"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// collectSecrets gives each document the values of the variables whose names suggest a secret. A module shares them.
func collectSecrets(docs []*Document) {
	read, byScope := map[string][]*reader.File{}, map[string]func() *Secrets{}
	for _, d := range docs {
		scope := d.Name
		if d.Format == reader.Terraform {
			scope = filepath.Dir(d.Name)
		}
		read[scope] = append(read[scope], d.Read, d.filled)
		if byScope[scope] == nil {
			byScope[scope] = sync.OnceValue(func() *Secrets { return SecretsOf(read[scope]) })
		}
		d.secrets = byScope[scope]
	}
}

// HideSecrets removes the secrets from the problems. The rules can't do that: they don't know where a value came from.
func HideSecrets(list []*Definition) {
	for _, d := range list {
		for _, problems := range []validate.Problems{d.Problems, d.Repeated} {
			for i := range problems {
				p, s := &problems[i], d.Secrets()
				from, isFilled := d.filledOrigins[withoutSeverity(*p)]
				p.Message, p.Hint, p.Key = s.Hide(p.Message), s.Hide(p.Hint), s.Hide(p.Key)
				if isFilled {
					d.filledOrigins[withoutSeverity(*p)] = from
				}
			}
		}
	}
}

// Secrets returns the secrets of the file or its module.
func (d *Document) Secrets() *Secrets {
	if d.secrets == nil {
		return SecretsOf(nil)
	}
	return d.secrets()
}

// Secrets are long words of base64, and the values of variables whose names suggest a secret. These are found by their
// words, because a message may cut or correct a value.
type Secrets struct {
	// parts finds any part of a value. Heads removes the beginning of a value from a longer text, and longHeads only one
	// that is too long to be there by chance.
	parts            *suffixarray.Index
	heads, longHeads *strings.Replacer
}

// SecretsOf returns the secrets of some files. It skips nil.
func SecretsOf(read []*reader.File) *Secrets {
	const shortest, long, longest = 4, 8, 16
	var all, heads, longHeads []string
	for _, f := range read {
		for _, value := range cmp.Or(f, &reader.File{}).Secrets() {
			words := wordsOf(value)
			all = append(all, words)
			if head := strings.TrimSpace(words); len(head) >= shortest && !isInRules(words[:min(len(words), longest)]) {
				heads = append(heads, head[:min(len(head), longest)], "")
				if len(head) >= long {
					longHeads = append(longHeads, head[:min(len(head), 4*longest)], "")
				}
			}
		}
	}
	return &Secrets{suffixarray.New([]byte("\n" + strings.Join(all, "\n") + "\n")), strings.NewReplacer(heads...), strings.NewReplacer(longHeads...)}
}

const notShown = "[not shown]"

// HideName returns a name or an id, unless it has a whole secret. Programs rely on names, and a login may contain one.
func (s *Secrets) HideName(name string) string {
	words := wordsOf(name)
	isValue := len(words) > len("  ") && s.parts.Lookup([]byte("\n"+words+"\n"), 1) != nil && !isInRules(words)
	if (isValue || s.longHeads.Replace(words) != words) && !cloudID().MatchString(words) || len(text.Base64Words(name)) > 0 {
		return notShown
	}
	return name
}

// cloudID matches the words of the id of a cluster.
var cloudID = lazily(`^ lkc \w{1,10} $`)

// messagePart matches a text in quotes, or a word without the punctuation around it.
var messagePart = lazily(`"(?:[^"\\]|\\.)*"|'[^']*'\B|[^\s"'(](?:[^\s"]*[^\s".,;:?)])?`)

// Hide returns a message without the secrets.
func (s *Secrets) Hide(message string) string {
	return messagePart().ReplaceAllStringFunc(message, func(part string) string {
		words := wordsOf(part)
		if value, err := strconv.Unquote(part); err == nil {
			words = wordsOf(value)
		}
		if strings.Contains(part, "…") {
			words = strings.TrimSuffix(words, " ")
		}

		isSecret := len(words) > len("  ") && s.parts.Lookup([]byte(words), 1) != nil || s.heads.Replace(words) != words
		if isSecret && !cloudID().MatchString(words) && (part[0] == '"' || part[0] == '\'' || !isInRules(words)) || len(text.Base64Words(part)) > 0 {
			return notShown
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
