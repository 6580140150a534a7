package doctor

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// definitions are the links and mirror topics in files, on any cluster.
type definitions struct {
	links   []*reader.Item
	mirrors []*wantedMirror
	// updates are the commands that change the configs of a link.
	updates []*reader.Operation
	// deletions are the links and mirror topics that a plan of Terraform deletes.
	deletions []reader.Deletion
	// unnamed is set if there is also a link whose name is unknown.
	unnamed bool
	// unnamedIsPartlyRead is set if the configs of such a link were not all read.
	unnamedIsPartlyRead bool
}

// wantedMirror is a mirror topic as a file defines it.
type wantedMirror struct {
	// cluster is spelled as in the file: an id, an expression, an address, or empty.
	cluster, link, topic string
	// owner is the definition of a link that contains this topic, or nil if the topic is defined separately.
	owner   *reader.Item
	request *link.CreateMirrorRequest
	// status is the wanted status, spelled as in the file, and verb is the verb that leads to it. verb is empty if the
	// status is ACTIVE, missing or unknown.
	status string
	verb   link.Verb
	// optional is set if the file may not create the topic at all, because of Terraform's count or for_each.
	optional bool
	// changedBy is the [reader.Context.ChangedBy] of the definition.
	changedBy string
	// statusIgnored is set if the status is wanted only for a new topic.
	statusIgnored bool
	// planned is the [reader.Context.Planned] of the definition.
	planned bool
	// lacksSource is set if the definition is a request of the API without the name of the source topic.
	lacksSource bool
}

func (w *wantedMirror) cureUnresolved() string {
	if w.planned {
		return curePlanned
	}
	return cureUnresolved
}

// operatorVerbs has the verb for each state of the Kubernetes operator.
var operatorVerbs = map[string]link.Verb{"PAUSE": link.Pause, "PROMOTE": link.Promote, "FAILOVER": link.Failover}

func (p *planner) readDefinitions(files []*reader.File) *definitions {
	d := &definitions{}
	named := map[string]bool{}
	for _, f := range files {
		for i := range f.Items {
			named[f.Items[i].Name] = true
		}
	}
	for _, f := range files {
		for _, item := range f.Items {
			if item.Name == "" {
				item.Name = p.nameFor(&item, named)
			}
			item.LocalCluster = p.localOf(item.LocalCluster, item.Context())
			p.readLink(d, &item)
		}
		p.readOperations(d, f.Operations)
		d.deletions = append(d.deletions, f.Deletions...)
	}
	slices.SortStableFunc(d.links, func(a, b *reader.Item) int { return cmp.Compare(creationRank(a), creationRank(b)) })
	return d
}

// reportNotApplied adds one warning with the [reader.Context.NotApplied] of the definitions that may be selected.
func (p *planner) reportNotApplied(files []*reader.File) {
	causes := map[string]bool{}
	add := func(linkName string, c reader.Context) {
		mayBeSelected := linkName == "" || isExpression(linkName) || p.selectsLink(linkName)
		if c.NotApplied != "" && c.ChangedBy == "" && mayBeSelected {
			causes[c.NotApplied] = true
		}
	}
	for _, f := range files {
		for i := range f.Items {
			add(f.Items[i].Name, f.Items[i].Context())
		}
		for i := range f.Operations {
			add(f.Operations[i].Link, f.Operations[i].Context())
		}
	}

	if len(causes) > 0 {
		list := strings.Join(slices.Sorted(maps.Keys(causes)), "; ")
		p.add(codeNotApplied, validate.SeverityWarning, "", "",
			"the definitions are compared as they are written. Not applied: "+list, cureNotApplied)
	}
}

const (
	finishedDefinition = "the finished definition: the output of kustomize build, of ytt, or of terraform show -json " +
		"for a plan, which you can pipe to the file name -; or the rendered template or finished config file."
	cureNotApplied = "If that changes a link or a mirror topic, pass " + finishedDefinition
)

// cureNameLink returns the hint for a file that does not name its link. Only a plan can select a link.
func (p *planner) cureNameLink() string {
	if p.options.OnlyCompare {
		return "Name the file after its link, as in LINK.properties."
	}
	return "Name its link with --link."
}

// nameFor finds the link's name for a definition without one, such as a file of properties. That is the listed link
// that the file is named after, or else the only selected link. It returns "" if there is neither, or if another
// definition has that name.
func (p *planner) nameFor(item *reader.Item, named map[string]bool) string {
	file := path.Base(strings.ReplaceAll(item.File, `\`, "/"))
	name := strings.TrimSuffix(file, path.Ext(file))
	switch selected := p.options.Links; {
	case p.health[name] != nil:
	case len(selected) == 1 && !strings.ContainsAny(selected[0], "*?["):
		name = selected[0]
	default:
		return ""
	}
	if named[name] {
		return ""
	}
	return name
}

func (p *planner) readLink(d *definitions, item *reader.Item) {
	if item.Context().Planned && isPartlyRead(item) {
		p.terraformPlanHasHole = true
	}

	switch {
	case item.ValidateOnly:
		return
	case item.Name == "" && isPartlyRead(item):
		d.unnamed = true
		d.unnamedIsPartlyRead = true
		severity := validate.SeverityError
		if len(p.options.Links) > 0 { // it may be a link that is not selected
			severity = validate.SeverityWarning
		}
		p.add(codeWhichLink, severity, "", "", "a definition in "+item.File+" is not compared: a part of it was not read, and the rest does not name its link", cureFor(item, cureUnread))
		return
	case item.Name == "":
		d.unnamed = true
		p.add(codeWhichLink, validate.SeverityWarning, "", "",
			"a definition in "+item.File+" does not name its link, so it is not compared", p.cureNameLink())
		return
	case isExpression(item.Name):
		d.unnamed = true
		d.unnamedIsPartlyRead = d.unnamedIsPartlyRead || isPartlyRead(item)
		p.add(codeUnresolved, validate.SeverityWarning, "", "", "the name of a link in "+item.File+" is an expression, so it is not compared", cureFor(item, cureUnresolved))
		return
	}

	d.links = append(d.links, item)
	prefix, _ := item.Request.Value(prefixKey)
	c := item.Context()
	for i, r := range item.MirrorRequests() {
		r.SourceTopicName = cmp.Or(r.SourceTopicName, strings.TrimPrefix(r.MirrorTopicName, prefix))
		state := item.MirrorTopics[i].State
		d.mirrors = append(d.mirrors, &wantedMirror{
			cluster: item.LocalCluster, link: item.Name, topic: r.MirrorTopicName, owner: item, request: r, status: state, verb: operatorVerbs[state],
			changedBy: cmp.Or(c.ChangedBy, c.TopicsChangedBy), statusIgnored: slices.Contains(c.IgnoredStates, i),
		})
	}
}

const cureUnresolved = "Fill in the values; for Terraform, pass the output of terraform show -json for a plan."

const cureUnread = "Run linkctl check to see which part. " + cureFinished

const cureFinished = "Pass the finished definition: a rendered template, a complete config file, or the output of terraform show -json for a plan."

const curePlanned = "Pass the .tf files instead: Terraform's plan does not show that value. If it comes from another resource, apply that one first."

// cureFor returns a hint that asks for Terraform's plan, or another one if the definition is from that plan.
func cureFor(item *reader.Item, askForPlan string) string {
	if item.Context().Planned {
		return curePlanned
	}
	return askForPlan
}

// isPartlyRead reports whether a definition has configs that were not read. They may override any config that was read.
func isPartlyRead(item *reader.Item) bool {
	if item.Context().ChangedBy != "" {
		return true
	}
	for _, config := range item.Request.Configs {
		if isExpression(config.Name) { // it may be the name of any config
			return true
		}
	}
	c := item.Context()
	return item.Unread() != "" && !c.AllLinesRead || hasUnreadPart(item.Findings, c)
}

// hasUnreadPart reports whether findings show a part that was not read, other than what an unknown command might add.
func hasUnreadPart(findings []link.Finding, c reader.Context) bool {
	parts := 0
	for _, f := range findings {
		if f.Code == "defined-elsewhere" || f.Code.Malformed() {
			parts++
		}
	}
	return parts > 1 || parts == 1 && !c.AllLinesRead
}

// mayBeOverridden reports whether an update may give the link of a definition other configs on the listed cluster. The
// order and the conditions of such commands are not worked out.
func (p *planner) mayBeOverridden(item *reader.Item, updates []*reader.Operation) bool {
	differs := func(change link.ConfigChange) bool {
		value, isSet := item.Request.Value(change.Name)
		if change.Operation == link.OperationDelete {
			return isSet || isExpression(change.Name)
		}
		return !isSet || value != change.Value.Reveal()
	}

	for _, o := range updates {
		half := claim{local: p.localOf(o.LocalCluster, o.Context()), link: item.Name}
		if o.Link != item.Name && !isExpression(o.Link) || p.matchIDs(half) == identity.Different {
			continue
		}
		isUnknown := len(o.Changes) == 0 || o.Context().ChangedBy != "" || hasUnreadPart(o.Findings, o.Context())
		if isUnknown || slices.ContainsFunc(o.Changes, differs) {
			return true
		}
	}
	return false
}

// partlyReadLinks returns the names of the links whose wanted configs were not all read. Tied has the definitions that are
// for the listed cluster. For a link without one of those, each definition counts that may be for the link.
func (p *planner) partlyReadLinks(all, tied *definitions) map[string]bool {
	links := map[string]bool{}
	for _, m := range tied.mirrors {
		links[m.link] = all.unnamedIsPartlyRead
	}
	for _, item := range all.links {
		half := claim{local: item.LocalCluster, link: item.Name, remote: clusterOf(p.remoteOf(item))}
		if isPartlyRead(item) && p.matchIDs(half) != identity.Different {
			links[item.Name] = true
		}
	}
	for _, item := range tied.links {
		links[item.Name] = isPartlyRead(item)
	}
	return links
}

const mayNotExist = "its resource may not exist, because of its count or for_each"

// eachMember matches an expression with the key or the value of a member of Terraform's for_each.
var eachMember = regexp.MustCompile(`\$\{.*\beach\.(?:key|value)\b`)

// isExpression reports whether a name or an id is a placeholder. Names such as YOUR_TOPIC are valid, so only
// the signs of templates count.
func isExpression(name string) bool {
	return strings.ContainsAny(name, "$<{%`([@!#") && text.Templated(name)
}

// creationRank returns the order of definitions: INBOUND halves come first.
func creationRank(i *reader.Item) int {
	if i.Request.ConnectionMode() == link.ConnectionInbound {
		return 0
	}
	return 1
}

// readOperations reads the mirror topics that a module or a script defines. A module creates one and, if its status
// is not ACTIVE, requests a verb for it next.
func (p *planner) readOperations(d *definitions, operations []reader.Operation) {
	var last *wantedMirror
	for i := range operations {
		o := &operations[i]
		cluster := p.localOf(o.LocalCluster, o.Context())
		switch {
		case o.ValidateOnly:
		case o.Name == link.OpAlterConfig, o.Name == link.OpAlterConfigs, o.Name == link.OpResetConfig:
			if !o.Context().Declared { // a plan of Terraform has the result in its definition
				d.updates = append(d.updates, o)
			}
		case o.CreateMirror != nil:
			r := *o.CreateMirror
			// The value is set, but is not a number.
			if o.Offset("/replication_factor").IsValid() && r.ReplicationFactor == 0 {
				r.ReplicationFactor = -1
			}
			last = &wantedMirror{cluster: cluster, link: o.Link, topic: cmp.Or(r.MirrorTopicName, r.SourceTopicName), request: &r, optional: o.Context().Optional}
			last.changedBy = o.Context().ChangedBy
			last.statusIgnored = o.Context().StatusIgnored
			last.planned = o.Context().Planned
			last.lacksSource = slices.ContainsFunc(o.Findings, func(f link.Finding) bool { return f.Code == "mirror-without-source" })
			d.mirrors = append(d.mirrors, last)
		case o.Status != "":
			for _, t := range o.Names() {
				if last == nil || last.cluster != cluster || last.link != o.Link || last.topic != t.Name {
					last = &wantedMirror{cluster: cluster, link: o.Link, topic: t.Name, request: &link.CreateMirrorRequest{SourceTopicName: t.Name}}
					d.mirrors = append(d.mirrors, last)
				}
				last.optional = o.Context().Optional
				last.changedBy = o.Context().ChangedBy
				last.statusIgnored = o.Context().StatusIgnored
				last.planned = o.Context().Planned
				last.status = o.Status
				last.verb, _ = o.Name.Verb()
			}
		}
	}
}

// planDefinitions adds the steps that lead to the definitions that are for the listed cluster.
func (p *planner) planDefinitions(all *definitions) {
	l := p.newLocator(p.claimsOf(all))
	d := l.tie(all)
	p.deleted = l.reportDeletions(all.deletions)
	p.creationWaitsFor = map[string]string{}
	p.partlyRead = p.partlyReadLinks(all, d)
	prefixes := map[string]string{}
	blocked := map[string]bool{} // links whose mirror topics must wait
	for _, item := range d.links {
		prefixes[item.Name] = p.prefixOf(item)
		exists := p.health[item.Name] != nil // even if only its mirror topics are listed
		switch {
		case item.Context().Optional:
			p.add(codeUnresolved, validate.SeverityWarning, item.Name, "", "the link is not compared: "+mayNotExist, cureUnresolved)
			blocked[item.Name] = !exists
		case item.Context().ChangedBy != "":
			blocked[item.Name] = !exists
			p.reportChanged(item.Name, "", "the link", item.Context().ChangedBy)
		case item.Context().GuessedFile != "" && !p.partlyRead[item.Name]:
			p.partlyRead[item.Name] = true
			blocked[item.Name] = !exists
			p.add(codeUnresolved, validate.SeverityError, item.Name, "",
				"the link is neither created nor changed: its configs would be from "+item.Context().GuessedFile+", which is a guess; the command may get another file",
				`Give the path in the script as "$(dirname "$0")/PATH", or pass the file itself. `+p.cureNameLink())
		case exists && p.partlyRead[item.Name]:
			p.add(codeUnresolved, validate.SeverityError, item.Name, "", "no config is compared or set: a part of the definition was not read, and may override the rest", cureFor(item, cureUnread))
		case !p.partlyRead[item.Name] && p.mayBeOverridden(item, all.updates):
			p.partlyRead[item.Name] = true
			blocked[item.Name] = !exists
			p.add(codeUnresolved, validate.SeverityError, item.Name, "",
				"the link is neither created nor changed: another command may change its configs, and was not read as a part of its definition",
				"Put the wanted configs into the command that creates the link, and pass no file that updates them.")
		case exists:
			blocked[item.Name] = !p.planConfigs(item)
		default:
			blocked[item.Name] = !p.planCreation(item)
		}
		if patch := item.Context().TopicsChangedBy; patch != "" && len(item.MirrorTopics) == 0 {
			p.reportChanged(item.Name, "", "a mirror topic of the link", patch)
		}
	}
	p.planMirrors(d.mirrors, prefixes, blocked)

	deletesLink := slices.ContainsFunc(all.deletions, func(d reader.Deletion) bool { return d.Topic == "" })
	isAboutLinks := len(all.links) > 0 || deletesLink
	if !isAboutLinks || all.unnamed {
		return
	}
	defined := map[string]bool{}
	for _, item := range all.links {
		defined[item.Name] = true
	}
	for _, m := range all.mirrors {
		defined[m.link] = true
	}
	for i := range p.l.Links {
		if name := p.l.Links[i].LinkName; name != "" && !defined[name] && p.selectsLink(name) {
			p.reportStays(name, "", "the link is in no definition, and stays as it is")
		}
	}
}

// reportStays adds the remark that no step changes a link or a mirror topic, unless a plan of Terraform deletes it.
func (p *planner) reportStays(linkName, topic, text string) {
	if !p.deleted[linkTopic{linkName, topic}] {
		p.add(codeNotDefined, validate.SeverityInfo, linkName, topic, text, "")
	}
}

// reportChanged adds the error about a link or a mirror topic whose definition a template or another file may change.
func (p *planner) reportChanged(linkName, topic, subject, cause string) {
	p.add(codeUnresolved, validate.SeverityError, linkName, topic,
		subject+" is neither created nor changed: "+cause+" may change its definition, and the result was not read",
		"Pass "+finishedDefinition)
}

// planMirrors adds the steps that lead to the wanted mirror topics. prefixes has the cluster.link.prefix of each
// defined link, and blocked the links whose definition must be corrected first.
func (p *planner) planMirrors(wanted []*wantedMirror, prefixes map[string]string, blocked map[string]bool) {
	listed := map[identity.Topic]*link.MirrorData{}
	for i := range p.l.Mirrors {
		d := &p.l.Mirrors[i]
		listed[p.cluster.Topic(d.MirrorTopicName)] = d
		if prefix, found := strings.CutSuffix(d.MirrorTopicName, d.SourceTopicName); found && d.SourceTopicName != "" {
			prefixes[d.LinkName] = prefix
		}
	}

	var order []identity.Topic
	byTopic := map[identity.Topic][]*wantedMirror{}
	for _, w := range wanted {
		if w.lacksSource {
			p.reportMissingSource(w)
			continue
		}
		if w.request.MirrorTopicName == "" && w.topic != "" {
			w.topic = prefixes[w.link] + w.topic
		}
		topic := p.cluster.Topic(w.topic)
		if d := listed[topic]; w.link == "" && d != nil {
			w.link = d.LinkName
			p.onlyCompared[w.link] = p.onlyCompared[w.link] || p.onlyCompared[""]
		}
		if byTopic[topic] == nil {
			order = append(order, topic)
		}
		byTopic[topic] = append(byTopic[topic], w)
	}

	for _, topic := range order {
		w := byTopic[topic][0]
		spelled := cmp.Or(w.request.MirrorTopicName, w.request.SourceTopicName) // without the prefix that the link adds
		differs := slices.ContainsFunc(byTopic[topic], func(other *wantedMirror) bool { return other.link != w.link || other.verb != w.verb })
		changed := slices.IndexFunc(byTopic[topic], func(other *wantedMirror) bool { return other.changedBy != "" })
		switch {
		case eachMember.MatchString(w.topic + " " + w.request.SourceTopicName):
			p.add(codeUnresolved, validate.SeverityWarning, w.link, w.topic, "the mirror topics of a for_each are not compared, so some may be missing or differ", w.cureUnresolved())
		case w.topic == "" || w.link == "" || isExpression(w.topic) || isExpression(w.link) || isExpression(w.request.SourceTopicName):
			p.add(codeUnresolved, validate.SeverityWarning, w.link, w.topic, "the mirror topic is not compared: a name in its definition is missing or an expression", w.cureUnresolved())
		case !p.selects(w.link, w.topic) && !p.selects(w.link, spelled):
		case w.optional:
			p.add(codeUnresolved, validate.SeverityWarning, w.link, w.topic, "the mirror topic is not compared: "+mayNotExist, cureUnresolved)
		case changed >= 0:
			p.reportChanged(w.link, w.topic, "the mirror topic", byTopic[topic][changed].changedBy)
		case differs:
			p.add(codeWhichCluster, validate.SeverityError, w.link, w.topic, "the topic has several definitions, which differ", cureOnlyOneCluster)
		case blocked[w.link] && (w.verb != link.Failover || listed[topic] == nil):
			p.add(codeInvalid, validate.SeverityInfo, w.link, w.topic, "the mirror topic has no steps until the definition of its link is corrected", "")
		default:
			p.planWantedMirror(w, listed[topic])
		}
	}
}

// reportMissingSource adds the error about a request without a source topic, unless it is certainly not selected.
func (p *planner) reportMissingSource(w *wantedMirror) {
	isKnown := func(name string) bool { return name != "" && !isExpression(name) }
	if isKnown(w.link) && (!p.selectsLink(w.link) || isKnown(w.topic) && !p.selects(w.link, w.topic)) {
		return
	}
	p.add(codeInvalid, validate.SeverityError, w.link, w.topic, "the request for a mirror topic gets no step: source_topic_name is missing",
		"Add source_topic_name with the name of the topic on the other cluster.")
}

// planWantedMirror adds the steps that make a mirror topic match its definition. listed is the existing topic of that
// name, or nil.
func (p *planner) planWantedMirror(w *wantedMirror, listed *link.MirrorData) {
	m := &mirror{
		link: w.link, topic: w.topic, source: w.request.SourceTopicName, assumed: p.assumedCluster(w.cluster),
		status: fsm.Absent, goal: fsm.Goal(link.MirrorActive), failover: w.verb == link.Failover, request: w.request,
	}
	if listed != nil && listed.LinkName == w.link {
		m.status, m.lag = listed.MirrorStatus, lagOf(listed)
		m.since = listed.StateTimeMS
		m.source = cmp.Or(listed.SourceTopicName, m.source)
	}
	switch w.verb {
	case link.Pause:
		m.goal = fsm.Goal(link.MirrorPaused)
	case link.Promote, link.Failover:
		m.goal = fsm.Goal(link.MirrorStopped)
	}
	stored := m.status
	if stored.Overlay() {
		stored = link.MirrorActive // this status only shows the state of the link, which has its own findings
	}

	switch {
	case w.statusIgnored && stored != fsm.Absent:
		if fsm.Goal(stored) != m.goal {
			p.add(codeNotCompared, validate.SeverityInfo, m.link, m.topic, "the status stays as it is: "+isIgnored, "")
		}
	case w.verb == "" && w.status != "" && w.status != string(link.MirrorActive):
		p.add(codeUnresolved, validate.SeverityWarning, m.link, m.topic, "the mirror topic is not compared: its wanted status is unknown or an expression", w.cureUnresolved())
	case fsm.Goal(stored) == m.goal:
		if stored != link.MirrorActive { // ACTIVE is not checked: the definition may set no status at all
			p.checkLater(m)
		}
	case m.goal == fsm.Goal(link.MirrorActive) && stored != fsm.Absent && stored != link.MirrorPaused:
		p.reportStays(m.link, m.topic, "the mirror topic stays "+cmp.Or(string(m.status), "in its unknown status")+": the definition sets no status")
	case stored != fsm.Absent:
		p.planTopic(m)
	case p.checkMirrorSettings(m):
		p.reportUnlistedTopics(m)
		p.planTopic(m)
	}
}

// reportUnlistedTopics adds a finding, once for each link, if the plan creates mirror topics for a link of which none
// is listed. They may exist, and only be missing in the listing.
func (p *planner) reportUnlistedTopics(m *mirror) {
	h, key := p.health[m.link], linkStep{m.link, "unlisted topics"}
	if h == nil || h.mirrors > 0 || p.linkSteps[key] {
		return
	}
	p.linkSteps[key] = true
	p.add(codeNotListed, validate.SeverityInfo, m.link, "", "no mirror topic of the link is listed, so the plan creates them; the service rejects this for existing ones",
		"If there are some, add the output of: "+p.site(m.assumed).listMirrors(m.link))
}
