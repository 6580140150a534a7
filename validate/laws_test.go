package validate_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// The order of changes to different configs makes no difference to the errors of Alter, nor to the configs that result.
func TestAlterIgnoresTheOrderOfChanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		configs, changes, opts := drawAlteration(t)
		shuffled := rapid.Permutation(changes).Draw(t, "order")

		if got, want := alterErrors(configs, shuffled, opts), alterErrors(configs, changes, opts); !slices.Equal(got, want) {
			t.Fatalf("%v gets %v, but %v gets %v", changes, want, shuffled, got)
		}
		if got, want := sortedConfigs(validate.ApplyChanges(configs, shuffled)), sortedConfigs(validate.ApplyChanges(configs, changes)); !slices.Equal(got, want) {
			t.Fatalf("the changes give %q, but in another order %q", want, got)
		}
	})
}

// Changes that Alter accepts can be sent again, and then change nothing.
func TestAcceptedChangesCanBeRepeated(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		configs, changes, opts := drawAlteration(t)
		for len(changes) > 0 && alterErrors(configs, changes, opts) != nil { // so that few draws are lost
			changes = changes[1:]
		}
		if len(changes) == 0 {
			return
		}

		after := validate.ApplyChanges(configs, changes)
		if got := alterErrors(after, changes, opts); got != nil {
			t.Fatalf("the repetition of %v gets %v; the link had %q", changes, got, sortedConfigs(configs))
		}
		if got, want := sortedConfigs(validate.ApplyChanges(after, changes)), sortedConfigs(after); !slices.Equal(got, want) {
			t.Fatalf("the repetition of %v gives %q, want %q", changes, got, want)
		}
	})
}

// Update and Reset find the errors that Alter finds for that one change.
func TestUpdateAndResetAgreeWithAlter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		configs, changes, opts := drawAlteration(t)
		current := &validate.Current{Configs: configs}
		for _, change := range changes {
			got := validate.Update(current, change, opts)
			if change.Operation == link.OperationDelete {
				got = validate.Reset(current, change.Name, opts)
			}
			if want := alterErrors(configs, []link.ConfigChange{change}, opts); !slices.Equal(errorCodes(got), want) {
				t.Fatalf("%v gets %v, but from Alter %v", change, got, want)
			}
		}
	})
}

// A request that is valid stays so if the options say less about the cluster, the values or other configs.
//
// The exception is a list of addresses with semicolons: releases before 7.8 accept it, but no unknown edition does.
func TestKnowingLessAddsNoError(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := validOrNearlyValid.Draw(t, "request")
		known := validate.Options{Literal: true, Edition: someEdition.Draw(t, "edition"), LocalCluster: "lkc-here"}
		if !validate.Create(r, &known).Valid() {
			return
		}

		forget := rapid.SampledFrom([]string{"edition", "cluster", "literal", "other configs", "remote"})
		less := known
		for _, what := range rapid.SliceOfN(forget, 1, 3).Draw(t, "forgotten") {
			switch what {
			case "edition":
				less.Edition = link.Edition{}
			case "cluster":
				less.LocalCluster = ""
			case "literal":
				less.Literal, less.Template = false, rapid.Bool().Draw(t, "template")
			case "other configs":
				less.Unknown = "*"
			case "remote":
				less.SkipRemote = true
			}
		}

		addresses, _ := r.Value("bootstrap.servers")
		hasOldSeparator := less.Edition != known.Edition && strings.Contains(addresses, ";")
		for _, p := range validate.Create(r, &less) {
			if p.Severity == validate.SeverityError && (!hasOldSeparator || p.Key != "bootstrap.servers") {
				t.Fatalf("valid under %+v, but under %+v: %v\n%s", known, less, &p, linktest.Text(r))
			}
		}
	})
}

// A default that is written out is no error for Create, and no difference for Compare.
func TestDefaultsMayBeWritten(t *testing.T) {
	keys := slices.DeleteFunc(link.Keys(), func(k link.Key) bool { return !k.HasDefault || strings.Contains(k.Name, "<") })
	rapid.Check(t, func(t *rapid.T) {
		r := linktest.CreateRequest().Draw(t, "request")
		listing := validate.ListConfigs(r.Configs, link.Edition{})
		for _, k := range rapid.SliceOfN(rapid.SampledFrom(keys), 5, 5).Draw(t, "keys") {
			if r.Lookup(k.Name) != nil {
				continue
			}

			written := withConfigs(r, append(slices.Clone(r.Configs), link.NewConfig(k.Name, k.Default)))
			if err := validate.Create(written, nil).Err(); err != nil {
				t.Fatalf("with %s=%s: %v\n%s", k.Name, k.Default, err, linktest.Text(r))
			}
			if d := validate.Compare(listing, written, &validate.CompareOptions{Literal: true}); !isNoDifference(d) {
				t.Fatalf("%s=%s makes the difference %+v", k.Name, k.Default, d)
			}
		}
	})
}

// A request has the same errors after a trip through JSON, with spaces around a value, and with an entry repeated.
func TestSpellingChangesNoError(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := validOrNearlyValid.Draw(t, "request")
		if len(r.Findings()) > 0 || len(r.Configs) == 0 { // a fault of the document is not written again
			return
		}
		body, want := r.AppendJSON(nil), errorCodes(validate.Create(r, nil))
		if after := r.AppendJSON(nil); string(after) != string(body) {
			t.Fatalf("Create has changed its request from %s to %s", body, after)
		}

		i := rapid.IntRange(0, len(r.Configs)-1).Draw(t, "config")
		padded := withConfigs(r, r.Configs)
		padded.Configs[i].Value = link.NewSecret(" " + r.Configs[i].Value.Reveal() + " ")
		for spelling, other := range map[string]*link.CreateRequest{
			"JSON":       link.DecodeCreateRequest(body),
			"spaces":     padded,
			"repetition": withConfigs(r, append([]link.Config{r.Configs[i]}, r.Configs...)),
		} {
			if got := errorCodes(validate.Create(other, nil)); !slices.Equal(got, want) {
				t.Fatalf("%s of %s gives %v, want %v\n%s", spelling, r.Configs[i].Name, got, want, linktest.Text(r))
			}
		}
	})
}

// Compare gives the same sorted difference for every order of the listed and the wanted configs, if no name is repeated.
func TestCompareIgnoresTheOrderOfConfigs(t *testing.T) {
	lists := func(d *validate.Difference) string {
		return fmt.Sprint(d.Set, d.Reset, d.Fixed, d.Hidden, d.Unresolved, errorCodes(d.Invalid))
	}
	rapid.Check(t, func(t *rapid.T) {
		r, edition := linktest.CreateRequest().Draw(t, "link"), someEdition.Draw(t, "edition")
		listing, wanted := validate.ListConfigs(r.Configs, edition), validate.ApplyChanges(r.Configs, drawAnyChanges(t, r))
		opts := &validate.CompareOptions{Edition: edition, Literal: true}

		want := validate.Compare(listing, withConfigs(r, wanted), opts)
		got := validate.Compare(rapid.Permutation(listing).Draw(t, "listing"), withConfigs(r, rapid.Permutation(wanted).Draw(t, "wanted")), opts)
		if lists(got) != lists(want) {
			t.Fatalf("the difference is %s, but in another order %s", lists(want), lists(got))
		}
		if !slices.IsSortedFunc(got.Invalid, func(a, b validate.Problem) int { return strings.Compare(a.Key, b.Key) }) {
			t.Fatalf("the invalid configs are not sorted: %v", got.Invalid)
		}
	})
}

// If Compare withholds no change on the way to other configs, its changes also lead back to the first ones.
func TestCompareLeadsBack(t *testing.T) {
	compare := func(configs []link.Config, wanted *link.CreateRequest) *validate.Difference {
		return validate.Compare(validate.ListConfigs(configs, link.Edition{}), wanted, &validate.CompareOptions{Literal: true})
	}
	apply := func(configs []link.Config, d *validate.Difference) []link.Config {
		return validate.ApplyChanges(configs, append(d.Changes(), d.Hidden...))
	}
	rapid.Check(t, func(t *rapid.T) {
		first := linktest.CreateRequest().Draw(t, "link")
		there := compare(first.Configs, withConfigs(first, validate.ApplyChanges(first.Configs, drawAnyChanges(t, first))))
		if len(there.Fixed)+len(there.Invalid)+len(there.Unresolved) > 0 {
			return
		}

		configs := apply(first.Configs, there)
		back := compare(configs, first)
		if left := compare(apply(configs, back), first); !isNoDifference(left) {
			t.Fatalf("after %+v\nand %+v\nthere is still %+v", there, back, left)
		}
	})
}

// Whether Graph finds a problem, an error, or a topic that two links mirror does not depend on the order of the links.
func TestGraphIgnoresTheOrderOfLinks(t *testing.T) {
	filters := []*validate.FilterSet{
		nil,
		selecting(`{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`),
		selecting(`{"topicFilters":[{"name":"p.","patternType":"PREFIXED","filterType":"INCLUDE"}]}`),
	}
	links := rapid.Custom(func(t *rapid.T) validate.GraphLink {
		clusters := rapid.Permutation([]string{"a", "b", "c"}).Draw(t, "clusters")
		return validate.GraphLink{
			Name: rapid.SampledFrom([]string{"L", "M", "N", "O"}).Draw(t, "name"), From: clusters[1], To: clusters[0],
			Prefix:  rapid.SampledFrom([]string{"", "", "p.", "q."}).Draw(t, "prefix"),
			Topics:  rapid.SampledFrom(filters).Draw(t, "topics"),
			Mirrors: rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"p.T", "p_T", "T"}), 0, 2, rapid.ID).Draw(t, "mirrors"),
		}
	})
	verdict := func(problems validate.Problems) string {
		isTaken := slices.Contains(errorCodes(problems), "graph-topic-taken")
		return fmt.Sprintf("clean: %t, valid: %t, a topic is taken: %t", problems == nil, problems.Valid(), isTaken)
	}
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfNDistinct(links, 2, 4, func(l validate.GraphLink) string { return l.Name }).Draw(t, "links")
		want, got := validate.Graph(list), validate.Graph(rapid.Permutation(list).Draw(t, "order"))
		if verdict(got) != verdict(want) {
			t.Fatalf("%s: %v\nbut in another order %s: %v", verdict(want), want, verdict(got), got)
		}
	})
}

// No problem and no difference shows the value of a sensitive config, however wrong that value is.
func TestNoResultShowsASecret(t *testing.T) {
	const mark = "s3cr3tXq"
	inLogin := strings.NewReplacer(`password="`, `password="`+mark, `password='`, `password='`+mark, `Secret="`, `Secret="`+mark)
	drawMarked := func(t *rapid.T) *link.CreateRequest {
		r := validOrNearlyValid.Draw(t, "request").Clone()
		for i, c := range r.Configs {
			if k, known := link.LookupKey(c.Name); !known || k.Sensitive {
				v := c.Value.Reveal()
				marked := []string{inLogin.Replace(v), v + mark, mark + v, mark, "${" + mark + "}", "${file:" + mark, mark + "\n"}
				r.Configs[i].Value = link.NewSecret(rapid.SampledFrom(marked).Draw(t, "secret"))
			}
		}
		return r
	}
	rapid.Check(t, func(t *rapid.T) {
		opts := validate.Options{Literal: rapid.Bool().Draw(t, "literal"), Template: rapid.Bool().Draw(t, "template"), Edition: someEdition.Draw(t, "edition")}
		halves := []validate.Definition{{Request: drawMarked(t), Options: opts}, {Request: drawMarked(t), Options: opts}}
		first, second := halves[0].Request, halves[1].Request
		var changes []link.ConfigChange
		for _, c := range second.Configs {
			changes = append(changes, link.SetConfig(c.Name, c.Value.Reveal()))
		}

		_, ofPair := validate.CheckPair(&halves[0], &halves[1])
		wantHidden(t, mark, ofPair)
		wantHidden(t, mark, validate.Graph(validate.GraphOf(halves)))
		wantHidden(t, mark, validate.Alter(&validate.Current{Configs: first.Configs}, link.NewAlterConfigsRequest(changes...), &opts))
		wantHidden(t, mark, validate.Compare(validate.ListConfigs(first.Configs, opts.Edition), second, &validate.CompareOptions{Edition: opts.Edition, Literal: opts.Literal}))
	})
}

// No problem shows a password that has slipped onto a line of its own and became a name, however often it is sent.
func TestNoProblemShowsASlippedSecret(t *testing.T) {
	const secret = "hunter2"
	rapid.Check(t, func(t *rapid.T) {
		r := linktest.CreateRequest().Draw(t, "request")
		key := rapid.SampledFrom([]string{"ssl.key.password", "ssl.keystore.password", "ssl.truststore.password"}).Draw(t, "key")
		name := link.Config{Name: secret, Null: rapid.Bool().Draw(t, "null")}
		slipped := slices.Repeat([]link.Config{link.NewConfig(key, ""), name}, rapid.IntRange(1, 3).Draw(t, "times"))
		wrong := withConfigs(r, slices.Insert(slices.Clone(r.Configs), rapid.IntRange(0, len(r.Configs)).Draw(t, "place"), slipped...))
		var changes []link.ConfigChange
		for _, c := range wrong.Configs {
			changes = append(changes, link.ConfigChange{Name: c.Name, Value: c.Value, Null: c.Null, Operation: link.OperationSet})
		}

		opts := &validate.Options{Literal: rapid.Bool().Draw(t, "literal"), Template: rapid.Bool().Draw(t, "template")}
		wantHidden(t, secret, validate.Create(wrong, opts))
		wantHidden(t, secret, validate.Alter(nil, link.NewAlterConfigsRequest(changes...), opts))
		wantHidden(t, secret, validate.Compare(nil, wrong, nil).Invalid)
	})
}

var (
	validOrNearlyValid = rapid.OneOf(
		linktest.CreateRequest(),
		rapid.Map(validatetest.NearlyValid(), func(n validatetest.Nearly) *link.CreateRequest { return n.Request }),
	)
	someEdition = rapid.Custom(func(t *rapid.T) link.Edition {
		edition, err := link.ParseEdition(rapid.SampledFrom([]string{"", "cloud", "platform:7.4", "platform:8.1"}).Draw(t, "name"))
		if err != nil {
			t.Fatal(err)
		}
		return edition
	})
)

// drawAnyChanges draws right and wrong changes of a link, at most one for each config. They leave the modes alone.
func drawAnyChanges(t *rapid.T, of *link.CreateRequest) (changes []link.ConfigChange) {
	for _, c := range validOrNearlyValid.Draw(t, "other request").Configs {
		if !c.Null && !strings.HasSuffix(c.Name, ".mode") && rapid.IntRange(0, 2).Draw(t, "set") == 2 {
			changes = append(changes, link.SetConfig(c.Name, c.Value.Reveal()))
		}
	}
	for _, c := range of.Configs {
		if rapid.IntRange(0, 7).Draw(t, "delete") == 7 {
			changes = append(changes, link.DeleteConfig(c.Name))
		}
	}

	slices.SortStableFunc(changes, func(a, b link.ConfigChange) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(changes, func(a, b link.ConfigChange) bool { return a.Name == b.Name })
}

// drawAlteration draws the configs of a valid link, changes of them, and the options of a server.
func drawAlteration(t *rapid.T) ([]link.Config, []link.ConfigChange, *validate.Options) {
	r := linktest.CreateRequest().Draw(t, "link")
	return r.Configs, drawAnyChanges(t, r), &validate.Options{Literal: true, Edition: someEdition.Draw(t, "edition")}
}

func alterErrors(configs []link.Config, changes []link.ConfigChange, opts *validate.Options) []link.Code {
	return errorCodes(validate.Alter(&validate.Current{Configs: configs}, link.NewAlterConfigsRequest(changes...), opts))
}

// errorCodes returns the codes of the errors, sorted and each once.
func errorCodes(problems validate.Problems) (codes []link.Code) {
	for _, p := range problems {
		if p.Severity == validate.SeverityError {
			codes = append(codes, p.Code)
		}
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// withConfigs returns a copy of a request with other configs.
func withConfigs(r *link.CreateRequest, configs []link.Config) *link.CreateRequest {
	r = r.Clone()
	r.Configs = slices.Clone(configs)
	for i := range r.Configs {
		r.Configs[i].Index = i
	}
	return r
}

func sortedConfigs(configs []link.Config) (list []string) {
	for _, c := range configs {
		list = append(list, c.Name+"="+c.Value.Reveal())
	}
	slices.Sort(list)
	return list
}

// isNoDifference ignores secrets, which a listing hides.
func isNoDifference(d *validate.Difference) bool {
	return len(d.Changes())+len(d.Fixed)+len(d.Invalid) == 0
}

// wantHidden fails if fmt or JSON shows a secret in a result.
func wantHidden[T any](t *rapid.T, secret string, result T) {
	t.Helper()
	encoded, err := json.Marshal(result)
	if err != nil {
		t.Fatal(err)
	}
	if shown := fmt.Sprintf("%+v\n%#v\n%s", result, result, encoded); strings.Contains(shown, secret) {
		t.Fatalf("the secret %s is in %s", secret, shown)
	}
}
