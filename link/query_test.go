package link_test

import (
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func routeOf(o link.Operation) link.Route {
	routes := link.Routes()
	return routes[slices.IndexFunc(routes, func(r link.Route) bool { return r.Operation == o })]
}

func TestParseQuery(t *testing.T) {
	const failover = link.Operation(link.Failover)
	for _, c := range []struct {
		name        string
		operation   link.Operation
		query, body string
		want        link.Query
		// wantError is a part of the message, and wantParameter the parameter that the answer names.
		wantError, wantParameter string
	}{
		{name: "defaults", operation: link.OpCreateLink},
		{
			name: "a creation", operation: link.OpCreateLink, query: "link_name=dr&validate_only=TRUE&validate_link=False",
			want: link.Query{LinkName: "dr", ValidateOnly: true, SkipRemote: true},
		},
		{name: "a forced deletion", operation: link.OpDeleteLink, query: "force=true", want: link.Query{Force: true}},
		{name: "the first value", operation: link.OpDeleteLink, query: "force=false&force=true"},
		{name: "parameters of other routes", operation: failover, query: "force=1&link_name=dr"},
		{name: "a status", operation: link.OpListMirrors, query: "mirror_status=ACTIVE"},
		{name: "a dry run of a read", operation: link.OpGetLink, query: "dry_run=true"},
		{name: "a number", operation: link.OpDeleteLink, query: "force=1", wantError: "not a boolean", wantParameter: "force"},
		{name: "no value", operation: failover, query: "validate_only", wantError: "not a boolean", wantParameter: "validate_only"},
		{name: "a boolean of a read", operation: link.OpGetLink, query: "include_tasks=yes", wantError: "not a boolean", wantParameter: "include_tasks"},
		{name: "a misspelt dry run", operation: failover, query: "validateOnly=true", wantError: "validate_only=true.", wantParameter: "validateOnly"},
		{name: "a dry run as the second value", operation: failover, query: "validate_only=false&validate_only=true", wantError: "dry run", wantParameter: "validate_only"},
		{name: "a route without a dry run", operation: link.OpCreateMirror, query: "validate_only=true", wantError: "has no dry run", wantParameter: "validate_only"},
		{name: "a dry run in the body of a deletion", operation: link.OpDeleteLink, body: `{"validate_only": true}`, wantError: "The body asks for a dry run"},
	} {
		t.Run(c.name, func(t *testing.T) {
			values, err := url.ParseQuery(c.query)
			if err != nil {
				t.Fatal(err)
			}

			got, err := routeOf(c.operation).ParseQuery(values, []byte(c.body))
			if got != c.want || (err != nil) != (c.wantError != "") {
				t.Fatalf("the result is %+v, %v; want %+v and the error %q", got, err, c.want, c.wantError)
			}
			if err != nil {
				wantRequestError(t, err, c.wantError, c.wantParameter)
			}
		})
	}
}

func wantRequestError(t *testing.T, err error, message, parameter string) {
	t.Helper()
	rejected, ok := errors.AsType[*link.RequestError](err)
	if !ok {
		t.Fatalf("the error is %v, want a RequestError", err)
	}
	status, body := rejected.Answer()
	if status != 400 || body.ErrorCode != 40002 || body.Parameter != parameter || !strings.Contains(body.Message, message) {
		t.Errorf("the answer is %d %+v, want 400 with %q about the parameter %q", status, body, message, parameter)
	}
}

// A change that ParseQuery accepts is a dry run if any value of validate_only asks for one.
func FuzzParseQuery(f *testing.F) {
	for _, query := range []string{"link_name=dr&validate_only=true", "force=true?dry_run", "validate_only=false&validate_only=true", "validate" + strings.Repeat("_", 1000) + "only"} {
		f.Add(query, []byte(`{"validate_only": true}`))
	}
	f.Fuzz(func(t *testing.T, query string, body []byte) {
		values, err := url.ParseQuery(query)
		if err != nil {
			return
		}

		asksForDryRun := slices.Contains(values[link.ParamValidateOnly], "true")
		for _, route := range link.Routes() {
			q, err := route.ParseQuery(values, body)
			isChange := err == nil && route.Method != "GET" && !q.ValidateOnly
			if isChange && asksForDryRun {
				t.Errorf("%s makes the change", route.ID)
			}
			if err != nil && len(err.Error()) > 1000 {
				t.Errorf("the error of %s has %d bytes", route.ID, len(err.Error()))
			}
		}
	})
}

func TestTopicsOfAVerb(t *testing.T) {
	matching := func(pattern *regexp.Regexp) ([]string, error) {
		return slices.DeleteFunc([]string{"a", "ab", "b", "cb"}, func(topic string) bool { return !pattern.MatchString(topic) }), nil
	}
	for _, c := range []struct {
		name      string
		verb      link.Verb
		request   link.AlterMirrorsRequest
		want      []string
		wantError string
	}{
		{"each name once", link.Failover, link.AlterMirrorsRequest{Names: []string{"x", "a", "x"}}, []string{"x", "a"}, ""},
		{"alternatives match whole names", link.Failover, link.AlterMirrorsRequest{Pattern: "a|b"}, []string{"a", "b"}, ""},
		{"no match", link.Failover, link.AlterMirrorsRequest{Pattern: "x.*"}, nil, ""},
		{"no match for a restore", link.TruncateAndRestore, link.AlterMirrorsRequest{Pattern: "x.*"}, nil, "List a former source"},
		{"a wildcard", link.Failover, link.AlterMirrorsRequest{Pattern: "*"}, nil, ".* for all mirror topics"},
		{"a pattern that closes the anchors' group", link.Failover, link.AlterMirrorsRequest{Pattern: "a)|(b"}, nil, "not a regular expression"},
		{"a lookahead of Java", link.Failover, link.AlterMirrorsRequest{Pattern: "(?!_).*"}, nil, "in the syntax of Go (RE2), which has no lookahead"},
		{"a class of Java", link.Failover, link.AlterMirrorsRequest{Pattern: `\p{Alpha}+`}, nil, "in the syntax of Go"},
		{"a quotation without its end", link.Failover, link.AlterMirrorsRequest{Pattern: `x|\Qa`}, []string{"a"}, ""},
		{"names and a pattern", link.Failover, link.AlterMirrorsRequest{Names: []string{"a"}, Pattern: "b"}, nil, "not both"},
		{"neither", link.Failover, link.AlterMirrorsRequest{}, nil, "by names or by a pattern"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := c.request.Topics(c.verb, matching)
			if !slices.Equal(got, c.want) || (err != nil) != (c.wantError != "") {
				t.Fatalf("the result is %q, %v; want %q and the error %q", got, err, c.want, c.wantError)
			}
			if err != nil {
				wantRequestError(t, err, c.wantError, "")
			}
		})
	}
}

func TestTopicsReturnsTheErrorOfTheDatabase(t *testing.T) {
	errDown := errors.New("the database is down")
	request := link.AlterMirrorsRequest{Pattern: ".*"}
	if _, err := request.Topics(link.TruncateAndRestore, func(*regexp.Regexp) ([]string, error) { return nil, errDown }); !errors.Is(err, errDown) {
		t.Errorf("the error is %v, want %v", err, errDown)
	}
}
