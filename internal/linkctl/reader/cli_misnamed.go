package reader

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file reports commands and requests that are meant for links, but don't reach them because a word is wrong.

// meantTool returns the tool that a word nearly names, if that tool's flags follow. It is empty for any other word.
func (s *script) meantTool(w *document.Fragment, args []*document.Fragment) string {
	if len(args) < 2 || !bytes.HasPrefix(args[0].Text, []byte("--")) || !bytes.Contains(w.Text, []byte("ka")) || isTool(w) {
		return ""
	}

	name := toolOf(w)
	meant := spelling.Nearest(name, "kafka-cluster-links", "kafka-mirrors")
	if meant == "" {
		return ""
	}
	_, takesFlag := toolFlags[meant].byName[strings.Split(args[0].String(), "=")[0]]
	isOwn := containsOneOf(s.disk.text, name+"(", name+" (", name+"=", "function "+name) // a function or an alias
	isScript := strings.HasPrefix(w.String(), "./") && !strings.Contains(w.String(), "bin/")
	if !takesFlag || isOwn || isScript || strings.Contains(name, "_") {
		return ""
	}
	return meant
}

// meantGroup returns the words of the Confluent CLI for links or mirror topics that some words nearly are, empty if they are
// not like those.
func meantGroup(args []*document.Fragment) string {
	if len(args) < 2 {
		return ""
	}

	first, second := args[0].String(), args[1].String()
	group := func(word string) string {
		return spelling.Nearest(strings.TrimSuffix(strings.TrimPrefix(word, "cluster"), "-topic"), "link", "mirror")
	}
	meant := ""
	switch {
	case first == "kafka" && len(args) > 2 && (second == "create" || second == "cluster"):
		meant = group(args[2].String())
	case spelling.Nearest(first, "kafka") != "":
		meant = group(second)
	case first != "flink":
		meant = group(first)
	}
	if meant == "" {
		return ""
	}
	return "kafka " + meant
}

// namesLink reports whether an argument of kafka-configs is meant to name a link.
func namesLink(w *document.Fragment) bool {
	flag, _, _ := strings.Cut(w.String(), "=")
	return ofLink.Match(w.Text) || flag == "--link" || flag == "--link-name" || strings.HasPrefix(flag, "--") && spelling.Nearest(flag, "--cluster-link") != ""
}

// wrongPaths are the usual slips in the address of a request about links, with their corrections.
var wrongPaths = []struct {
	pattern *regexp.Regexp
	cure    string
}{
	{regexp.MustCompile(`/kafka/(v[0-24-9]/)?clusters/[^/]+/links\b`), "Use /kafka/v3/clusters."},
	{regexp.MustCompile(`/(kafak|kakfa|kafa|kaka)/v3/clusters/[^/]+/links\b`), "Use /kafka/v3/clusters."},
	{regexp.MustCompile(`/v3/(?:cluster/[^/]+/|clusters/|lkc-\w+/)?links\b`), "Put /clusters/ and the id of the cluster between /v3 and /links."},
	{regexp.MustCompile(`/v3/clusters/[^/]+/(?:link|lnks|likns|cluster[-_]?links?)(?:[/?]|$)`), "Use /links after the id of the cluster."},
	{regexp.MustCompile(`/v3/clusters/[^/]+/mirrors\b`), "Put /links/ and the name of the link before /mirrors."},
	{regexp.MustCompile(`/v3/clusters/[^/]+/links[&/]link_name=`), "Put a question mark between /links and link_name."},
}

// checkPath reports an address that is nearly one of the API, and returns whether it has found one.
func (s *script) checkPath(name *document.Fragment, args []*document.Fragment) bool {
	for _, a := range toolFlags["curl"].arguments(args) {
		if a.value == nil || a.flag != "" && a.flag != "--url" {
			continue
		}
		address := s.addressed(a.value)
		if !containsOneOf(address.Text, "/v3/", "/kafka/") || bytes.ContainsAny(address.Text, document.Blanks) {
			continue
		}
		for _, wrong := range wrongPaths {
			if wrong.pattern.Match(address.Text) {
				s.unknown(name.From, a.value.From, "the API has no such path, so the request is not checked", wrong.cure)
				return true
			}
		}
	}
	return false
}

// wrongCloudAPI matches an address of Confluent Cloud with the port of the brokers, or without TLS.
var wrongCloudAPI = regexp.MustCompile(`^(?:(?:\w+://)?[\w.-]+\.confluent\.cloud:9092|http://[\w.-]+\.confluent\.cloud)\b`)

// cloudAPIFinding returns the finding about an address that [wrongCloudAPI] matches.
func cloudAPIFinding(at link.Offset) link.Finding {
	return link.Finding{
		Code: codes.WrongReference, Offset: at,
		Detail: "the address is not that of the REST API of a cluster in Confluent Cloud", Cure: "Use https:// and the port 443.",
	}
}
