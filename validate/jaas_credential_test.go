package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// problemOfLogin returns the only problem of a link with this login.
func problemOfLogin(t *testing.T, login string) *Problem {
	t.Helper()
	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN", "sasl.jaas.config", login)
	request.SourceClusterID = "east"

	problems := Create(request, nil)
	if len(problems) != 1 {
		t.Fatalf("%q has the problems %v, want one", login, problems)
	}
	if said := problems[0].Message + problems[0].Hint; strings.Contains(said, "Zq9") || strings.Contains(said, "xw41k") {
		t.Errorf("%q shows a part of the password", said)
	}
	return &problems[0]
}

func TestAMalformedLoginNamesTheCharacterInItsCredential(t *testing.T) {
	const (
		module    = "org.apache.kafka.common.security.plain.PlainLoginModule required "
		lineBreak = "option password has a line break inside its quotes"
		quote     = "option password contains a quote"
	)
	for name, c := range map[string]struct{ options, want string }{
		"a line break at the end":       {"username=\"bob\" password=\"Zq9xw41k\n\";", lineBreak},
		"a line break of Windows":       {"username=\"bob\" password=\"Zq9xw41k\r\n\";", lineBreak},
		"a line break in the middle":    {"username=\"bob\" password=\"Zq9\nxw41k\";", lineBreak},
		"a line break before an option": {"password=\"Zq9xw41k\n\" username=\"bob\";", lineBreak},
		"a line break in single quotes": {"username='bob' password='Zq9xw41k\n';", lineBreak},
		"a line break in both":          {"username=\"bob\n\" password=\"Zq9xw41k\n\";", "option username has a line break"},
		"a quote":                       {`username="bob" password="Zq9"xw41k";`, quote},
		"two quotes":                    {`username="bob" password="Zq9"x"xw41k";`, quote},
		"a quote at the start":          {`username="bob" password=""Zq9xw41k";`, quote},
		"a quote at the end":            {`username="bob" password="Zq9xw41k"";`, quote},
		"a quote and a blank":           {`username="bob" password="Zq9" xw41k";`, quote},
		"a quote and a semicolon":       {`username="bob" password="Zq9";xw41k";`, quote},
		"a quote and a slash":           {`username="bob" password="Zq9"/xw41k";`, quote},
		"a quote and a brace":           {`username="bob" password="Zq9"{xw41k";`, quote},
		"a quote and an equals sign":    {`username="bob" password="Zq9"x=xw41k";`, quote},
		"a quote in several lines":      {"\n password=\"Zq9\"xw41k\"\n username=\"bob\";", quote},
		"an apostrophe":                 {`username='bob' password='Zq9'xw41k';`, quote},

		"a missing quote":          {`username="bob password="Zq9xw41k";`, "option username has a quote that is never closed"},
		"a missing equals sign":    {`username="bob" password "Zq9xw41k";`, "option password has no value"},
		"a comma":                  {`username="bob", password="Zq9xw41k";`, "has no value that can be read"},
		"a missing semicolon":      {"\n username=\"bob\"\n password=\"Zq9xw41k\"", "does not end with a semicolon"},
		"a semicolon in between":   {`username="bob"; password="Zq9xw41k";`, "continues after a semicolon"},
		"an escaped quote, no end": {`username="bob" password="Zq9\"xw41k"`, "does not end with a semicolon"},
	} {
		t.Run(name, func(t *testing.T) {
			if p := problemOfLogin(t, module+c.options); p.Code != "jaas-malformed" || !strings.Contains(p.Message, c.want) {
				t.Errorf("the problem is %s: %s; want jaas-malformed with %q", p.Code, p.Message, c.want)
			}
		})
	}
}

func TestAQuoteThatIsNeverClosedIsNamedWithItsCauses(t *testing.T) {
	for name, c := range map[string]struct{ options, subject, hint string }{
		"cut at a line break":          {`username="bob" password="Zq9`, "the option password", "line break"},
		"cut before the value":         {`username="bob" password="`, "the option password", "line break"},
		"cut in single quotes":         {`username='bob' password='Zq9`, "the option password", "line break"},
		"a backslash at the end":       {`username="bob" password="Zq9xw41k\";`, "the option password", "ends in a backslash, use two"},
		"a backslash in single quotes": {`username='bob' password='Zq9xw41k\';`, "the option password", "ends in a backslash, use two"},
		"a backslash before an option": {`password="Zq9xw41k\" username="bob";`, "the option password", "ends in a backslash, use two"},
		"a backslash before a line":    {"username=\"bob\\\"\n password=\"Zq9xw41k\"", "the option username", "ends in a backslash, use two"},
		"a forgotten quote":            {`username="bob" password="Zq9xw41k;`, "the option password", "Add the closing quote"},
		"an unknown option":            {`Zq9="xw41k;`, "an option", "Add the closing quote"},
		"a typographic quote":          {`username="bob" password="Zq9xw41k”;`, "the option password", "Replace typographic quotes"},
	} {
		t.Run(name, func(t *testing.T) {
			p := problemOfLogin(t, plainModuleName+" required "+c.options)
			want := c.subject + " has a quote that is never closed"
			if p.Code != "jaas-malformed" || !strings.HasSuffix(p.Message, want) || !strings.Contains(p.Hint, c.hint) {
				t.Errorf("the problem is %s: %s (%s); want jaas-malformed with %q (%s)", p.Code, p.Message, p.Hint, want, c.hint)
			}
		})
	}
}

// These passwords have no backslash, so two backslashes would make them other wrong passwords.
func TestAFormattedPasswordGetsItsOwnCause(t *testing.T) {
	for password, want := range map[string]string{
		"Zq9xw41k\n":   "ends with a line break",
		"Zq9xw41k\r\n": "ends with a line break",
		"Zq9\"xw41k\n": "ends with a line break",
		"\nZq9xw41k":   "reads as a line break",
		"Zq9\nxw41k":   "reads as a line break",
		`"Zq9xw41k"`:   "second pair of quotes",
	} {
		login, err := link.FormatJAAS("PLAIN", "link", password)
		if err != nil {
			t.Fatal(err)
		}
		if p := problemOfLogin(t, login.Reveal()); !strings.Contains(p.Message, want) {
			t.Errorf("%q gets %q, want %q", password, p.Message, want)
		}
	}
}

func FuzzBrokenCredential(f *testing.F) {
	for _, login := range []string{"M required password=\"a\n\";", `M required username='a'b' password="c\"";`, `password="\`} {
		f.Add(login)
	}
	f.Fuzz(func(t *testing.T, login string) {
		reason, hint := brokenCredential(login)
		if (reason == "") != (hint == "") || strings.Contains(reason, "line break") && !strings.ContainsAny(login, "\r\n") {
			t.Errorf("%q gets the reason %q and the hint %q", login, reason, hint)
		}
	})
}
