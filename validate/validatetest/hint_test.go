package validatetest_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// The forms of hints that give a value. Each may follow other sentences.
var (
	useValues   = regexp.MustCompile(`(?:^|\. )Use ([^\s,;]+(?:, [^\s,;]+)*(?: or [^\s,;]+)?)(?:\.$|\. |, without a unit|; the valid)`)
	useSample   = regexp.MustCompile(`(?:^|\. )Use [a-zA-Z ,]+ such as (\S+)\.(?:$| )`)
	renameTo    = regexp.MustCompile(`(?:^|\. )Rename (?:it|this entry) to ([a-z0-9.]*[a-z0-9])(?:\.$|\. |,)`)
	setConfig   = regexp.MustCompile(`(?:^|\. )(?:Set|Add) ([a-z.]+)=([^\s,]*[^\s,.])(?:\.$|\. |, or | on this half)`)
	wrongMember = regexp.MustCompile(` is ("[^"]*"), `)
	entryAt     = regexp.MustCompile(`^/configs/(\d+)/(name|value)$`)
)

// followed returns a request for each value that the hint of a problem gives.
func followed(req *link.CreateRequest, p *validate.Problem) (list []*link.CreateRequest) {
	edit := func(change func(*link.CreateRequest)) {
		edited := req.Clone()
		change(edited)
		list = append(list, edited)
	}
	if m := setConfig.FindStringSubmatch(p.Hint); m != nil {
		edit(func(r *link.CreateRequest) {
			r.Configs = slices.DeleteFunc(r.Configs, func(c link.Config) bool { return c.Name == m[1] })
			r.Configs = append(r.Configs, link.NewConfig(m[1], m[2]))
		})
	}

	at := entryAt.FindStringSubmatch(string(p.Pointer))
	if at == nil {
		return list
	}
	index, _ := strconv.Atoi(at[1])
	i := slices.IndexFunc(req.Configs, func(c link.Config) bool { return c.Index == index })
	if i < 0 {
		return list // the entry could not be read
	}
	if m := renameTo.FindStringSubmatch(p.Hint); m != nil && at[2] == "name" && req.Lookup(m[1]) == nil {
		edit(func(r *link.CreateRequest) { r.Configs[i].Name = m[1] })
	}
	if at[2] == "name" {
		return list
	}

	var values []string
	if m := useValues.FindStringSubmatch(p.Hint); m != nil {
		values = strings.Split(strings.Replace(m[1], " or ", ", ", 1), ", ")
	} else if m := useSample.FindStringSubmatch(p.Hint); m != nil {
		values = m[1:]
	}
	for _, value := range values {
		if strings.HasSuffix(req.Configs[i].Name, ".filters") { // the hint is about the member that the message shows
			shown := wrongMember.FindStringSubmatch(p.Message)
			if shown == nil {
				continue
			}
			value = strings.Replace(req.Configs[i].Value.Reveal(), shown[1], strconv.Quote(value), 1)
		}
		edit(func(r *link.CreateRequest) { r.Configs[i].Value = link.NewSecret(value) })
	}
	return list
}

// uncovered reports whether q is about the form of a value that the hint did not touch. Nothing read that
// value before, because its name was wrong or its protocol has no login.
func uncovered(req, edited *link.CreateRequest, q *validate.Problem) bool {
	forms := []link.Code{"jaas-malformed", "filter-not-json", "bootstrap-malformed", "prefix-characters"}
	entry := edited.Lookup(q.Key)
	return entry != nil && slices.Contains(forms, q.Code) &&
		slices.ContainsFunc(req.Configs, func(c link.Config) bool { return c.Value.Equal(entry.Value) })
}

// followHints checks the hints of one request, and returns how many values they gave.
func followHints(t *testing.T, name string, req *link.CreateRequest, check func(*link.CreateRequest) validate.Problems) (values int) {
	t.Helper()
	before := check(req)
	for _, p := range before {
		for _, edited := range followed(req, &p) {
			values++
			for _, q := range check(edited) {
				same := func(p validate.Problem) bool {
					return p.Code == q.Code && p.Key == q.Key && (!strings.HasSuffix(p.Key, ".filters") || p.Message == q.Message)
				}
				added := q.Severity == validate.SeverityError && !slices.ContainsFunc(before, same) && !uncovered(req, edited, &q)
				if same(p) || added {
					t.Errorf("%s: %s: %q leads to %v", name, p.Code, p.Hint, &q)
				}
			}
		}
	}
	return values
}

// followCase is followHints for the requests of a case: one, or both halves of a pair.
func followCase(t *testing.T, name string, c *validatetest.Case) (values int) {
	t.Helper()
	if c.Act != nil || c.Repeat > 1 {
		return 0
	}
	var halves [2]*validate.Definition
	for i, d := range []*validatetest.Definition{&c.Definition, c.Other} {
		if d == nil {
			continue
		}
		opts, err := d.Options()
		if err != nil {
			t.Fatal(err)
		}
		halves[i] = &validate.Definition{Request: link.DecodeCreateRequest(d.Document()), Options: *opts}
	}

	for i, half := range halves {
		if half == nil {
			continue
		}
		values += followHints(t, name, half.Request, func(req *link.CreateRequest) (own validate.Problems) {
			edited := &validate.Definition{Request: req, Options: half.Options}
			_, problems := validate.CheckPair(edited, halves[1-i])
			for _, p := range problems {
				if pointer, ok := strings.CutPrefix(string(p.Pointer), "/a"); ok {
					p.Pointer = link.Pointer(pointer)
					own = append(own, p)
				}
			}
			return own
		})
	}
	return values
}

// A hint that gives a value, applied, removes its problem and adds no error.
func TestHintsHelp(t *testing.T) {
	t.Parallel()
	atLeast := func(t *testing.T, values, want int) {
		t.Logf("%d values", values)
		if values < want {
			t.Errorf("only %d values were found in the hints, want %d", values, want)
		}
	}

	t.Run("examples of the rules", func(t *testing.T) {
		values := 0
		for _, r := range validate.Rules() {
			if c, ok := exampleOf(t, &r); ok {
				values += followCase(t, string(r.Code), &c)
			}
		}
		atLeast(t, values, 25)
	})
	t.Run("cases", func(t *testing.T) {
		values := 0
		for name, c := range validatetest.Cases() {
			values += followCase(t, name, &c)
		}
		atLeast(t, values, 50)
	})
	t.Run("every key with wrong values", func(t *testing.T) {
		wrong := []string{
			"", "x", "yes", "off", "-1", "0", "1ms", "5s", "30s", "10 min", "2h", "30d", "1k", "4 MB", "8GiB", "1e3", "1e12", "5000.0",
			"5_000", "5000L", "99999999999", "-5s", "80%", "250%", "0,8", "2,5", "tls", "sasl", "pem", "p12", "src", "in", "beginning",
		}
		values := 0
		for _, k := range link.Keys() {
			for _, value := range wrong {
				req := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092", k.Name, value)
				values += followHints(t, k.Name+"="+value, req, func(r *link.CreateRequest) validate.Problems { return validate.Create(r, nil) })
			}
		}
		atLeast(t, values, 1000)
	})
}
