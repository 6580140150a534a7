package route_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/route"
)

func TestFind(t *testing.T) {
	const dr = "/clusters/west/links/dr"
	for name, c := range map[string]struct {
		method, path string
		want         route.Match
	}{
		"a link":              {"GET", dr, route.Match{Operation: link.OpGetLink, Cluster: "west", Link: "dr"}},
		"a slash at the end":  {"GET", "/clusters/west/links/", route.Match{Operation: link.OpListLinks, Cluster: "west"}},
		"an empty cluster":    {"GET", "/clusters//links", route.Match{Operation: link.OpListLinks}},
		"an escaped colon":    {"PUT", dr + "/configs%3Aalter", route.Match{Operation: link.OpAlterConfigs, Cluster: "west", Link: "dr"}},
		"an escaped slash":    {"GET", dr + "/mirrors/a%2Fb", route.Match{Operation: link.OpGetMirror, Cluster: "west", Link: "dr", Topic: "a/b"}},
		"a config":            {"DELETE", dr + "/configs/a.b", route.Match{Operation: link.OpResetConfig, Cluster: "west", Link: "dr", Config: "a.b"}},
		"another method":      {"PATCH", dr, route.Match{}},
		"a malformed escape":  {"GET", dr + "%", route.Match{}},
		"an unknown resource": {"GET", dr + "/tasks", route.Match{}},
		"no path":             {"GET", "", route.Match{}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := route.Find(link.Routes(), c.method, c.path); got != c.want {
				t.Errorf("%s %s is %+v, want %+v", c.method, c.path, got, c.want)
			}
		})
	}
}

// The path that a match describes has that match again.
func FuzzFind(f *testing.F) {
	routes := link.Routes()
	for _, r := range routes {
		f.Add(r.Method, r.Path)
	}
	f.Fuzz(func(t *testing.T, method, path string) {
		m := route.Find(routes, method, path)
		parameters := strings.NewReplacer("{cluster_id}", url.PathEscape(m.Cluster), "{link_name}", url.PathEscape(m.Link),
			"{config_name}", url.PathEscape(m.Config), "{mirror_topic_name}", url.PathEscape(m.Topic))
		describes := func(r link.Route) bool {
			return r.Operation == m.Operation && route.Find(routes, r.Method, parameters.Replace(r.Path)+"/") == m
		}
		if m != (route.Match{}) && !slices.ContainsFunc(routes, describes) {
			t.Errorf("%s %q is %+v, but no route with these parameters is", method, path, m)
		}
	})
}
