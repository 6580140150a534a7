package validate

import (
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/validate/internal/jaas"
)

// This file finds the line break or the quote by which a credential breaks a login. Messages hide the value, so the user
// can't see that cause.

// quotedCredentials match a credential as its author meant it, for each kind of quotes: it ends at the first quote that is
// followed by another option, or by the last semicolon. The groups are the option, its opening quote, and its value.
var quotedCredentials = [...]*regexp.Regexp{quotedCredential(`"`), quotedCredential(`'`)}

func quotedCredential(quote string) *regexp.Regexp {
	return regexp.MustCompile(`(?s)\b(` + strings.Join(credentialOptions, "|") + `)\s*=\s*(` + quote + `)((?:[^\\]|\\.)*?)` + quote +
		`(?:\s*;\s*$|[\s,;]+[\w.]+\s*=|[\s,;]*(?:` + strings.Join(loginOptions, "|") + `)\b)`)
}

// swallowedOption matches an option within a value, whose closing quote is then missing.
var swallowedOption = regexp.MustCompile(`(?:^|[\s,;"'])(?:` + strings.Join(loginOptions, "|") + `)\s*=`)

// brokenCredential returns the reason and the hint for a login that Kafka could parse if the line breaks and quotes in its
// credentials were escaped. Both are empty for any other login.
func brokenCredential(v string) (reason, hint string) {
	for _, credential := range quotedCredentials {
		var repaired strings.Builder
		reason, hint = "", ""
		rest := v
		for m := credential.FindStringSubmatchIndex(rest); m != nil; m = credential.FindStringSubmatchIndex(rest) {
			option, quote, value := rest[m[2]:m[3]], rest[m[4]], rest[m[6]:m[7]]
			if swallowedOption.MatchString(value) {
				break
			}
			if reason == "" {
				reason, hint = whatBreaks(option, value, quote)
			}
			repaired.WriteString(rest[:m[6]])
			rest = rest[m[7]:]
		}
		repaired.WriteString(rest)

		if fault, _ := jaas.Parse(repaired.String(), &jaas.Login{}); reason != "" && fault == jaas.Fine {
			return reason, hint
		}
	}
	return "", ""
}

// whatBreaks returns the reason and the hint if Kafka ends a quoted value early, and otherwise empty texts.
func whatBreaks(option, value string, quote byte) (reason, hint string) {
	subject := "the value of " + optionText(option)
	for i := 0; i < len(value); i++ {
		switch value[i] {
		case '\\':
			i++
		case '\n', '\r':
			return subject + " has a line break inside its quotes", removeLineBreak + ` If it belongs to the credential, write it as \n.`
		case quote:
			return subject + " contains a quote, which ends it early",
				"Put a backslash before each quote that belongs to the credential, and remove any other. In Go, link.FormatJAAS writes the backslashes."
		}
	}
	return "", ""
}

// endsInOption matches a value that only the opening quote of the next option has ended.
var endsInOption = regexp.MustCompile(swallowedOption.String() + `\s*$`)

// unclosedOption returns the first option whose value has no closing quote, if that can cause the fault.
func unclosedOption(v string, fault jaas.Fault) (option string, found bool) {
	if fault != jaas.NoSemicolon && fault != jaas.NoValue {
		return "", false
	}

	t := jaas.Tokens{Text: v}
	for t.Next(); t.Kind != jaas.TokenEnd; t.Next() {
		if t.Kind != '=' {
			option = t.Value
			continue
		}
		t.Next()
		runsIntoNext := fault == jaas.NoValue && t.Kind == jaas.TokenQuoted && endsInOption.MatchString(t.Value)
		if t.Unclosed || runsIntoNext {
			return option, true
		}
	}
	return "", false
}

// unescapeQuotes removes the backslashes before quotes.
var unescapeQuotes = strings.NewReplacer(`\"`, `"`, `\'`, `'`)

// unclosedHint returns the hint for a login with an [unclosedOption]. Its opening quote has no backslash, so the login was
// not escaped as a whole, and a backslash before another quote may belong to a credential.
func unclosedHint(v string) string {
	if hint := copyingHint(unescapeQuotes.Replace(v)); hint != "" {
		return hint
	}
	return "Add the closing quote if it is missing. If the value ends in a backslash, use two: one escapes the quote. " +
		"If a line break has cut the value short, remove it. In Go, link.FormatJAAS escapes a credential."
}

const removeLineBreak = "Remove the line break, which may come from echo or from the end of a file."
