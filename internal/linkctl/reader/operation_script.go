package reader

import (
	"bytes"
	"cmp"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// addOperation adds the operation of a command on existing links. words are the names of links or topics, if the
// command has no flags for them.
func (s *script) addOperation(c *cli, does *contract.Command, words ...*document.Fragment) {
	op := does.Operation
	o := newOperation(op, c.at)
	if name := c.value("--link", "--link-name", "--links", "--cluster-link", "--cluster-link-name", "--entity-name"); name != nil {
		o.link(name.String(), name.From)
	}
	_, isVerb := op.Verb()
	switch first := cmp.Or(append(words, &document.Fragment{})...); {
	case isVerb && len(words) == 0 && c.flags["--link"] != nil && !c.confluentCLI: // all mirror topics of the link
		o.AlterMirrors = &link.AlterMirrorsRequest{Pattern: ".*"}
		o.places[patternPointer] = c.flags["--link"].at
	case isVerb:
		for _, w := range words {
			o.topic(w.String(), w.From)
		}
	case op == link.OpCreateMirror:
		source, mirror := c.value("--source-topic"), c.value("--mirror-topic")
		if source == nil {
			source = first
		} else if mirror == nil {
			mirror = first
		}
		mirror = cmp.Or(mirror, &document.Fragment{})
		o.mirror(source.String(), source.From, mirror.String(), mirror.From)
		c.settings("--config-file")
		o.CreateMirror.Configs = c.Request.Configs
		if n := c.value("--replication-factor"); n != nil {
			o.CreateMirror.ReplicationFactor, _ = strconv.Atoi(n.String())
			o.places[factorPointer] = n.From
		}
	case len(words) == 0:
	case op == link.OpGetMirror, op == DeleteTopic:
		o.looksAt(first.String(), first.From)
	default:
		o.link(first.String(), first.From)
	}
	if op == link.OpAlterConfigs {
		c.changes(o)
	}
	s.addConfigOrigins(c.draft)
	o.Findings = c.Findings
	o.ValidateOnly = c.has("--dry-run") || c.has("--validate-only")
	o.Force = op == link.OpDeleteLink && !c.confluentCLI && c.has("--force")
	o.LocalCluster = c.value("--cluster", "--bootstrap-server").String()
	o.context = c.context
	if op == link.OpCreateMirror {
		s.checkNameIsFree(o)
	}
	s.operations = append(s.operations, *o)
}

// confluentCommand finds the command of the Confluent CLI in its arguments. If there is none, known is the number of
// words that are the beginning of a command, and next lists the words that can follow them.
func confluentCommand(args []*document.Fragment) (does *contract.Command, known int, next []string) {
	const most = 30 // flags may stand before and between the words of the command
	words := toolFlags["confluent"].arguments(args[:min(len(args), most)])
	words = slices.DeleteFunc(words, func(a argument) bool { return a.flag != "" })
	for _, does := range contract.Commands("confluent") {
		parts, n := strings.Fields(does.Words), 0
		for n < min(len(parts), len(words)) && (parts[n] == words[n].value.String() || parts[n] == "configuration" && words[n].value.String() == "config") {
			n++
		}
		if n == len(parts) {
			return &does, n, nil
		}
		if n > known {
			known, next = n, nil
		}
		if n == known {
			next = append(next, parts[n])
		}
	}
	return nil, known, next
}

// confluent reads a command of the Confluent CLI, if it is about links or mirror topics.
func (s *script) confluent(name *document.Fragment, args []*document.Fragment) bool {
	does, known, next := confluentCommand(args)
	if does == nil && known < 2 {
		meant := meantGroup(args)
		if meant != "" {
			s.unknown(name.From, args[0].From, "the tool has no known command of this name, so it was not checked", "Begin it with confluent "+meant+".")
		}
		return meant != ""
	}
	c := s.cli(name, args, "confluent", cmp.Or(does, &contract.Command{}))
	last := c.words[known-1].String()
	if c.words = c.words[known:]; does != nil {
		s.confluentArguments(c, does)
		return true
	}
	if last == "topic" && len(c.words) > 1 && c.words[0].String() == "create" {
		like, _ := contract.Find("confluent", DeleteTopic) // it names its cluster in the same way
		s.addTopic(s.cli(name, args, "confluent", &like), c.words[1])
	}
	if len(c.words) == 0 || last == "topic" { // the tool prints its help, or the command is not about links
		return false
	}
	word := c.words[0].String()
	if strings.Trim(word, "abcdefghijklmnopqrstuvwxyz-") != "" || strings.HasPrefix(word, "-") {
		return false
	}
	s.unknown(name.From, c.words[0].From, "the tool has no known command of this name, so it was not checked", nameHint(word, next, "Correct the name, or check in the tool's help what it does."))
	return true
}

// confluentArguments reads the arguments of a command of the Confluent CLI.
func (s *script) confluentArguments(c *cli, does *contract.Command) {
	if does.Last != "" {
		c.older(c.at, does.Words, &does.Versions, does.Instead)
	}
	c.exclude(does.Either)
	if does.Operation != DeleteTopic {
		c.checkValues(does)
		s.checkLinkFlag(c, does)
	}
	switch {
	case does.Operation == link.OpCreateLink:
		c.confluent()
		c.context.Other = s.otherCluster(c.otherCluster(), true)
		s.describeLink(&c.Item, c.value("--source-bootstrap-server", "--destination-bootstrap-server", "--remote-bootstrap-server") != nil)
		s.checkVariables(&c.Item, clusterVariables{contract.ClusterID: c.clusterVariable()})
		s.items = append(s.items, c.Item)
	case does.Operation == DeleteTopic:
		s.deleteTopics(c, c.words...)
	case does.Operation == link.OpDeleteLink:
		for _, w := range c.words {
			s.addOperation(c, does, w)
		}
	case len(c.words) > 1 && !does.Several:
		c.strayWords(c.words[1:])
		s.addOperation(c, does, c.words[0])
	default:
		s.addOperation(c, does, c.words...)
	}
}

// platformCommand reads a command of a tool of Confluent Platform, in which a flag selects the operation.
func (s *script) platformCommand(tool string, name *document.Fragment, args []*document.Fragment) {
	c := s.cli(name, args, tool, nil)
	does := &contract.Command{}
	for _, d := range contract.Commands(tool) {
		if c.has(d.Words) {
			does = &d
			break
		}
	}
	if a := c.flags["--link-name"]; a != nil {
		if f, _ := does.Flag(a.flag); f.Last != "" {
			c.older(a.at, a.flag, &f.Versions, f.Instead)
		}
	}
	if _, has := does.Flag("--topics"); has {
		c.strayHint = "Put the topics after --topics, with commas and no spaces between them."
	} else if does.Operation == link.OpCreateMirror && c.flags["--mirror-topic"] == nil {
		c.strayHint = "Put --mirror-topic before the name of the topic."
	}
	if tool != "kafka-cluster-links" {
		c.strayWords(c.words)
	}
	c.exclude(does.Either)
	s.checkRequiredFlags(c, tool, does)
	if tool != "kafka-topics" {
		c.checkAction(tool, does)
		c.checkValues(does)
	}
	switch topics := c.value("--topics", "--mirror-topic"); {
	case does.Operation == link.OpCreateLink:
		c.clusterLinks()
		c.context.Other = s.otherCluster(exact(c.Request, "bootstrap.servers"), false)
		s.describeLink(&c.Item, false)
		s.checkVariables(&c.Item, clusterVariables{contract.Brokers: c.variable("--bootstrap-server")})
		s.items = append(s.items, c.Item)
	case does.Operation == DeleteTopic:
		s.deleteTopics(c, c.value("--topic"))
	case tool == "kafka-topics" && hasWord(args, "--create"):
		s.addTopic(c, c.value("--topic"))
	case does.Operation == "" && tool == "kafka-mirrors":
		s.addOperation(c, &contract.Command{Operation: link.OpGetMirror}, splitCSV(topics)...)
	case does.Operation == "" && (len(c.Findings) == 0 || tool == "kafka-topics"): // an incomplete command, or one that is not about links
	case does.Operation == "":
		s.addOperation(c, &contract.Command{Operation: link.OpGetLink})
	case does.Operation == link.OpCreateMirror:
		s.addOperation(c, does)
	default:
		s.addOperation(c, does, splitCSV(topics)...)
	}
}

// deleteTopics adds the deletion of topics, because these can be mirror topics from earlier commands.
func (s *script) deleteTopics(c *cli, topics ...*document.Fragment) {
	clear(s.topics)
	if len(topics) == 0 || topics[0] == nil { // as with xargs
		s.turn(c.at)
	}
	for _, w := range topics {
		if c.Findings = nil; s.operations != nil && w != nil {
			s.addOperation(c, &contract.Command{Operation: DeleteTopic}, w)
		}
	}
}

// unknown adds an operation that has only a finding.
func (s *script) unknown(start, at link.Offset, detail, cure string) {
	o := newOperation("", start)
	o.Findings = []link.Finding{{Code: codes.StrayArgument, Offset: at, Detail: detail, Cure: cure}}
	s.operations = append(s.operations, *o)
}

// changes adds the configs that a command sets or deletes.
func (c *cli) changes(o *Operation) {
	c.findForwarded()
	c.settings("--add-config", "--config-file", "--add-config-file")
	for _, f := range c.Request.Configs {
		o.Changes = append(o.Changes, link.ConfigChange{
			Name: f.Name, Value: f.Value, Operation: link.OperationSet, NameOffset: f.NameOffset, ValueOffset: f.ValueOffset,
		})
	}
	for _, f := range splitCSV(c.value("--delete-config")) {
		o.Changes = append(o.Changes, link.ConfigChange{Name: strings.TrimSpace(f.String()), Null: true, Operation: link.OperationDelete, NameOffset: f.From})
	}
}

// belowClusters is the beginning of the path of every route.
const belowClusters = "/clusters/"

// curlOperation reads a request of the API that is not the creation of a link.
func (s *script) curlOperation(name *document.Fragment, c *curl) {
	resource, query, _ := c.address.Cut('?')
	start := bytes.Index(resource.Text, []byte(belowClusters))
	if start < 0 {
		return
	}
	d, o := newDraft(), newOperation("", name.From)
	path := string(bytes.TrimRight(resource.Text[start:], "/"))
	parts := strings.Split(path, "/") // /clusters/ID/links/NAME/configs/KEY or …/mirrors/TOPIC
	pattern := slices.Clone(parts)
	for i, at := 0, start; i < len(parts); i++ {
		text, place := decoded(parts[i], url.PathUnescape), resource.Place(at)
		at += len(parts[i]) + 1
		switch {
		case i == 2:
			o.LocalCluster, pattern[i] = text, "{cluster_id}"
		case i == 4 && parts[3] == "topics", i == 6 && strings.HasPrefix(parts[5], "mirrors"):
			o.looksAt(text, place)
			pattern[i] = "{mirror_topic_name}"
		case i == 4:
			if pattern[i] = "{link_name}"; text != "-" {
				o.link(text, place)
			}
		case i == 6:
			o.Changes = []link.ConfigChange{{Name: text, Null: true, Operation: link.OperationDelete, NameOffset: place}}
			pattern[i] = "{config_name}"
		}
	}
	var allowed []string // the methods of this path
	hasBody := false
	for _, r := range link.Routes() {
		if r.Path == strings.Join(pattern, "/") {
			if allowed = append(allowed, r.Method); o.Name == "" || r.Method == c.method || c.method == "" && r.Body {
				o.Name, hasBody = r.Operation, r.Body
			}
		}
	}
	takes := c.method == "" || c.mayGetMethod || slices.Contains(allowed, c.method)
	if c.method == "DELETE" {
		clear(s.topics)
	}
	switch {
	case allowed == nil && len(parts) == 5 && parts[3] == "topics" && c.method == "DELETE" && s.operations != nil:
		o.Name = DeleteTopic
	case allowed == nil:
		if c.method != "GET" && strings.Contains(path, "$") {
			s.turn(name.From)
		}
		if len(parts) > 3 && parts[3] == "links" && !strings.Contains(path, "$") {
			s.unknown(name.From, resource.Place(start+len(belowClusters)), "the API has no such path below links, so the request is not checked", "Correct the path.")
		}
		return
	case !takes:
		at := max(c.address.From, name.From) // not where a variable with the address is set
		d.addFindingAt(codes.StrayArgument, at, "the API does not accept "+c.method+" here", meantRequest(path, c, allowed))
	}
	s.checkQuery(c, o.Name)
	values, _ := url.ParseQuery(query.String())
	o.ValidateOnly = strings.EqualFold(values.Get(link.ParamValidateOnly), "true")
	o.Force = strings.EqualFold(values.Get(link.ParamForce), "true")
	if hasBody && (takes || len(c.data) > 0) {
		if body := s.body(d, c); body != nil {
			o.body(d, body)
			s.claimBody(body)
		}
	}
	o.Findings = d.Findings
	o.context.place(s.cluster(o.LocalCluster))
	s.operations = append(s.operations, *o)
}

// claimBody records a file as a part of its command if its members do not show what it asks for. On its own, it would be
// taken for the definition of a link.
func (s *script) claimBody(body *document.Fragment) {
	if body.File == "" {
		return
	}
	if n, _ := parseJSON(body.Text); n != nil && asksFor(n) == "" {
		s.settings[body.File] = true
	}
}

// mirrorVerb matches a verb after the name of a single mirror topic.
var mirrorVerb = regexp.MustCompile(`/mirrors/[^/]+:([a-z-]+)$`)

// meantRequest returns a hint with the correct request, for a request that the API does not accept.
func meantRequest(path string, c *curl, allowed []string) string {
	verb := mirrorVerb.FindStringSubmatch(path)
	switch {
	case verb != nil && link.Verb(verb[1]).Known():
		return "Use mirrors:" + verb[1] + " in the address, and the topic in mirror_topic_names."
	case c.method == "DELETE" && strings.Contains(path, "/mirrors/"):
		return "A mirror topic is deleted like any other topic: in the address, put topics/ and its name after the cluster."
	case len(c.data) > 0 && slices.Contains(allowed, "POST"):
		return "Use -X POST."
	}
	return "Use -X " + strings.Join(allowed, " or ") + "."
}

// body reads the body of the request.
func (o *Operation) body(d *draft, body *document.Fragment) {
	in := newOperation(o.Name, 0)
	switch o.Name {
	case link.OpCreateMirror:
		r := link.DecodeCreateMirrorRequest(body.Text)
		in.mirror(r.SourceTopicName, r.Offset(sourcePointer), r.MirrorTopicName, r.Offset(mirrorPointer))
		in.CreateMirror.ReplicationFactor, in.CreateMirror.Configs = r.ReplicationFactor, r.Configs
		in.places[factorPointer], in.Findings = r.Offset(factorPointer), r.Findings()
		if lacksSource(r) {
			at := cmp.Or(r.Offset(sourcePointer), r.Offset(mirrorPointer))
			in.Findings = append(in.Findings, link.Finding{Code: "mirror-without-source", Offset: at, Detail: "source_topic_name is missing"})
		}
	case link.OpAlterConfigs:
		r := link.DecodeAlterConfigsRequest(body.Text)
		in.Changes, in.Findings = r.Changes, r.Findings()
	case link.OpAlterConfig:
		change := link.DecodeUpdateConfigRequest(o.Changes[0].Name, body.Text)
		change.Operation = link.OperationSet
		in.Changes, in.Findings = []link.ConfigChange{change}, change.Findings()
	default:
		r := link.DecodeAlterMirrorsRequest(body.Text)
		in.AlterMirrors = &link.AlterMirrorsRequest{Pattern: r.Pattern}
		for i, name := range r.Names {
			_, at := r.NamePointer(i)
			in.topic(name, at)
		}
		in.places[patternPointer], in.Findings = r.Offset(patternPointer), r.Findings()
	}
	in.Findings = slices.Clone(in.Findings)
	in.relocated(body.Origin)
	if o.ValidateOnly {
		excuseDryRunInBody(in.Findings)
	}
	if o.Name == link.OpAlterConfig { // the address contains the name of the config
		in.Changes[0].NameOffset = o.Changes[0].NameOffset
	}
	o.CreateMirror, o.AlterMirrors, o.Changes, o.names = in.CreateMirror, in.AlterMirrors, in.Changes, in.names
	maps.Copy(o.places, in.places)
	for _, f := range in.Findings {
		d.addFinding(f)
	}
}

// lacksSource reports whether a body certainly lacks the name of the source topic. A tool derives that name, but the API
// does not.
func lacksSource(r *link.CreateMirrorRequest) bool {
	mayHideSource := func(f link.Finding) bool {
		return f.Code.Malformed() || f.Pointer == sourcePointer && f.Code == codes.WrongType || text.Templated(string(f.Pointer))
	}
	return r.SourceTopicName == "" && !slices.ContainsFunc(r.Findings(), mayHideSource)
}
