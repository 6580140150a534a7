// Package route finds the operation that a method and a path of the API name.
package route

import (
	"net/url"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// Match is an operation with the unescaped parameters of its path. The zero Match means that no route fits.
type Match struct {
	Operation                    link.Operation
	Cluster, Link, Config, Topic string
}

// Find returns the first of the routes that has the method and the path. The path is escaped, begins with /clusters/, has
// no query, and may end with one slash. A parameter may be empty, as the cluster of a recorded call can be.
func Find(routes []link.Route, method, path string) Match {
	path = strings.TrimSuffix(path, "/")
	for i := range routes {
		if routes[i].Method != method {
			continue
		}
		if m, ok := match(&routes[i], path); ok {
			return m
		}
	}
	return Match{}
}

func match(r *link.Route, path string) (_ Match, ok bool) {
	if strings.Count(path, "/") != strings.Count(r.Path, "/") {
		return Match{}, false
	}

	m := Match{Operation: r.Operation}
	for want := range strings.SplitSeq(r.Path, "/") {
		var escaped string
		escaped, path, _ = strings.Cut(path, "/")
		segment, err := url.PathUnescape(escaped)
		switch {
		case err != nil:
			return Match{}, false
		case want == "{cluster_id}":
			m.Cluster = segment
		case want == "{link_name}":
			m.Link = segment
		case want == "{config_name}":
			m.Config = segment
		case want == "{mirror_topic_name}":
			m.Topic = segment
		case want != segment:
			return Match{}, false
		}
	}
	return m, true
}
