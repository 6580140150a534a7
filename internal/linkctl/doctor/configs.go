package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const (
	// prefixCopyKey is the read-only copy of [prefixKey].
	prefixCopyKey = "link.prefix"
	startKey      = "mirror.start.offset.spec"
)

// linkStepFor returns a step for the link of a definition. The caller sets its kind.
func (p *planner) linkStepFor(item *reader.Item, text string) Step {
	at := p.site(p.assumedCluster(item.LocalCluster))
	return Step{Cluster: at.cluster, Link: item.Name, Text: text, at: at, guard: &guard{here: at}, settings: &settings{}}
}

// planConfigs adds the steps that give a link the configs of its definition. It returns false if the definition
// has an error: then it adds none, as the service would reject them together.
func (p *planner) planConfigs(item *reader.Item) bool {
	if assumed := p.assumedCluster(item.LocalCluster); assumed != "" {
		p.add(codeWhichCluster, validate.SeverityInfo, item.Name, "", fmt.Sprintf("no listing names its cluster, so it is compared with the definition for cluster %s, where the commands go", assumed),
			"Add --cluster with the id of the listed cluster.")
	}
	existing, unnamed := p.configsOf(item.Name)
	defined := item
	item = p.withoutIgnored(defined, existing)
	for _, name := range []string{prefixKey, prefixCopyKey, startKey} {
		if value, _ := item.Request.Value(name); text.Unresolved(value) {
			p.creationWaitsFor[item.Name] = name
		}
	}
	if len(existing) == 0 {
		p.reportUnlistedConfigs(item, unnamed)
		return true
	}
	d := compareForPlan(maskedConfigs(existing, item))
	acceptHidden(item, d, existing)
	isWanted := func(change link.ConfigChange) bool { return change.Operation == link.OperationSet }

	changes := slices.DeleteFunc(d.Changes(), func(change link.ConfigChange) bool {
		isHidden := slices.ContainsFunc(d.Hidden, func(c link.ConfigChange) bool { return c.Name == change.Name })
		return !isWanted(change) || isHidden || item.Request.Lookup(change.Name) == nil || accompaniesReset(d, change)
	})
	unresolved := unresolvedSecrets(item, d)
	isLacking := func(secret link.ConfigChange) bool { return isListedAsDefault(existing, secret.Name) }
	connectionWaits := slices.ContainsFunc(d.Unresolved, func(name string) bool { return d.WaitsFor[name] != "" && isOfConnection(name) })
	// Send the secrets too if the connection changes, because the old login may not work with the new connection.
	if slices.ContainsFunc(changes, changesConnection) || slices.ContainsFunc(unresolved, isLacking) && !connectionWaits {
		changes = slices.Concat(changes, slices.DeleteFunc(slices.Clone(d.Hidden), isUnknownKey), unresolved)
	}
	unmask(item, changes)
	p.reportUncompared(item, d, changes)
	for _, name := range []string{prefixCopyKey, startKey} {
		if slices.Contains(d.Unresolved, name) {
			p.creationWaitsFor[item.Name] = name
		}
	}

	whole := validate.Compare(existing, defined.Request, nil)
	resets := slices.Concat(whole.Reset, whole.Fixed, withheldResets(defined, whole))
	p.reportUnwanted(item, existing, slices.DeleteFunc(resets, isWanted))
	changes = p.keepACLSyncOff(item, existing, changes)
	if !p.checkChanges(item, d, changes) {
		return false
	}

	for _, change := range inSafeOrder(changes) {
		c := p.linkConfig(item, change.Name, change.Value.Reveal())
		step := p.linkStepFor(item, "set "+change.Name+" to "+shownValue(change.Name, change.Value.Reveal()))
		step.kind, step.configs = setConfigs, []config{c}
		step.aclSync = p.aclSyncCheckFor(item, change.Name)
		p.steps = append(p.steps, step)
	}
	for _, change := range d.Fixed {
		if isWanted(change) {
			step := p.linkStepFor(item, change.Name+" differs, and can't be changed: stop the mirror topics, delete the link and create it again")
			step.kind = byHand
			step.Irreversible = true
			p.steps = append(p.steps, step)
		}
	}
	return true
}

// inSafeOrder moves to the front the changes that decide where a new mirror topic starts and which configs it gets. A
// script sends all changes together, but a person may run the commands of the steps one by one.
func inSafeOrder(changes []link.ConfigChange) []link.ConfigChange {
	var first, others []link.ConfigChange
	for _, change := range changes {
		if change.Name == startKey || change.Name == "topic.config.sync.include" {
			first = append(first, change)
		} else {
			others = append(others, change)
		}
	}
	return append(first, others...)
}

// compareForPlan compares configs in the way that a script changes them: it resets nothing, and reads secrets from
// variables. If bootstrap.servers is an unresolved expression, it is not compared, and blocks no other change.
func compareForPlan(existing []link.LinkConfigData, wanted *link.CreateRequest) *validate.Difference {
	const address = "bootstrap.servers"
	value, _ := wanted.Value(address)
	isUnknown := text.Unresolved(value)
	if isUnknown {
		wanted = wanted.Clone()
		wanted.Configs = slices.DeleteFunc(wanted.Configs, func(c link.Config) bool { return c.Name == address })
	}

	d := validate.Compare(existing, wanted, &validate.CompareOptions{Partial: true, FillsInSecrets: true})
	if isUnknown {
		d.Unresolved = slices.Insert(d.Unresolved, 0, address)
	}
	return d
}

// accompaniesReset reports whether a change only sends unchanged filters again, as the reset of their sync requires. A
// plan resets nothing, so it needs no such change.
func accompaniesReset(d *validate.Difference, change link.ConfigChange) bool {
	isSet := func(name string) bool {
		return slices.ContainsFunc(d.Set, func(c link.ConfigChange) bool { return c.Name == name })
	}
	return slices.ContainsFunc(filterOf, func(sync [2]string) bool { return sync[1] == change.Name && !isSet(sync[0]) && !isSet(sync[1]) })
}

func (p *planner) reportUnlistedConfigs(item *reader.Item, unnamed bool) {
	command := p.site(p.assumedCluster(item.LocalCluster)).listConfigs(item.Name)
	if unnamed {
		cure := "Plan for each link by itself: add" + flag("--link", item.Name)
		if p.options.OnlyCompare {
			cure = "Compare each link by itself: list only this link"
		}
		p.add(codeNotListed, validate.SeverityInfo, item.Name, "", "several links are listed, and a listing of configs does not name its link, so they are not compared",
			cure+", and name no other listing of configs than the output of: "+command)
		return
	}
	p.add(codeNotListed, validate.SeverityInfo, item.Name, "", "no listing has the link's configs, so they are not compared", "Add the output of: "+command)
}

func changesConnection(change link.ConfigChange) bool { return isOfConnection(change.Name) }

// isOfProvider reports whether a config is the list of config providers or a setting of one, which listings hide. The
// settings of the provider "clusterlink" are the service's own.
func isOfProvider(name string) bool {
	return name == "config.providers" || strings.HasPrefix(name, "config.providers.") && !strings.HasPrefix(name, "config.providers.clusterlink.")
}

func isOfConnection(name string) bool {
	key, known := link.LookupKey(name)
	return isOfProvider(name) || known && (key.Name == "bootstrap.servers" || key.Category == link.CategorySecurity || key.Category == link.CategoryLocalSecurity)
}

func isUnknownKey(change link.ConfigChange) bool {
	_, known := link.LookupKey(change.Name)
	return !known && !isOfProvider(change.Name)
}

// unresolvedSecrets returns a change for each secret that a definition has as an expression instead of a value. A
// script reads these values from variables.
func unresolvedSecrets(item *reader.Item, d *validate.Difference) (changes []link.ConfigChange) {
	for _, name := range d.Unresolved {
		if value, wanted := item.Request.Value(name); wanted && isSecret(name) && d.WaitsFor[name] == "" {
			changes = append(changes, link.SetConfig(name, value))
		}
	}
	return changes
}

func isSecret(name string) bool {
	key, known := link.LookupKey(name)
	return known && key.Sensitive || isOfProvider(name)
}

// isListedAsDefault reports whether a listing shows that a config is not set. Listings show that even for a secret.
func isListedAsDefault(existing []link.LinkConfigData, name string) bool {
	return slices.ContainsFunc(existing, func(d link.LinkConfigData) bool {
		return d.Name == name && (d.IsDefault || d.Source == link.SourceDefault)
	})
}

// acceptHidden moves the secrets that can't be compared from d.Invalid to d.Hidden. A script reads their values from
// variables, so an invalid value in the definition does not matter.
func acceptHidden(item *reader.Item, d *validate.Difference, existing []link.LinkConfigData) {
	d.Invalid = slices.DeleteFunc(d.Invalid, func(problem validate.Problem) bool {
		name := problem.Key
		value, wanted := item.Request.Value(name)
		listedAsSecret := slices.ContainsFunc(existing, func(d link.LinkConfigData) bool { return d.Name == name && d.IsSensitive })
		hidden := wanted && (isSecret(name) || listedAsSecret) && !isListedAsDefault(existing, name)
		if hidden {
			d.Hidden = append(d.Hidden, link.SetConfig(name, value))
		}
		return hidden
	})
}

// reportUncompared reports the wanted configs that may differ, but are not among the changes.
func (p *planner) reportUncompared(item *reader.Item, d *validate.Difference, changes []link.ConfigChange) {
	isSent := func(name string) bool {
		return slices.ContainsFunc(changes, func(c link.ConfigChange) bool { return c.Name == name })
	}
	for _, change := range d.Hidden {
		if !isSent(change.Name) {
			p.add(codeNotCompared, validate.SeverityInfo, item.Name, "", shownName(change.Name)+" is not compared: listings show no secrets", "")
		}
	}
	for _, name := range d.Unresolved {
		switch value, wanted := item.Request.Value(name); {
		case isSent(name), !wanted:
		case text.Unresolved(value):
			p.add(codeUnresolved, validate.SeverityInfo, item.Name, "", shownName(name)+" is not compared: the definition has an expression instead of a value", cureExpression(item, name))
		case name == prefixCopyKey:
			p.add(codeInvalid, validate.SeverityError, item.Name, "", name+" is not set: the service ignores it, and the link does not have that prefix", "Rename it to "+prefixKey+".")
		case slices.Contains(filterOf[:], [2]string{name, d.WaitsFor[name]}):
			p.add(codeUnresolved, validate.SeverityWarning, item.Name, "", name+" is not set: the sync would start without its wanted filters", cureFor(item, cureUnresolved))
		case d.WaitsFor[name] != "":
			p.reportWaiting(item, d, name)
		default:
			p.add(codeNotCompared, validate.SeverityInfo, item.Name, "", name+" is not compared: the listing does not show it", "")
		}
	}
	isMisread := func(problem validate.Problem) bool { return problem.Key == "" }
	switch {
	case slices.ContainsFunc(d.Invalid, isMisread):
		p.add(codeUnresolved, validate.SeverityInfo, item.Name, "", "a part of the definition is invalid, so that part is not compared", "Run linkctl check to see which part.")
	case item.Context().Excerpt:
		p.add(codeUnresolved, validate.SeverityInfo, item.Name, "", "the definition may be only a part of the real one, so only the configs that it has are compared", "")
	}
}

// reportWaiting adds a finding about a config that is not set because it depends on another config that can't be set.
// It is an error if the config is known to differ, unless the other config has an error or a step of its own.
func (p *planner) reportWaiting(item *reader.Item, d *validate.Difference, name string) {
	cause := d.WaitsFor[name]
	severity := validate.SeverityError
	if isSecret(name) || d.WaitsFor[cause] != "" || len(d.Invalid)+len(d.Fixed) > 0 {
		severity = validate.SeverityInfo
	}
	cure := cureExpression(item, cause)
	switch {
	case d.WaitsFor[cause] != "":
		cure = ""
	case item.Request.Lookup(cause) == nil:
		cure = "Rename the config that is meant to be " + cause + "; linkctl check shows it."
	}
	p.add(codeUnresolved, severity, item.Name, "", name+" is not set: it depends on "+cause+", which does not get its wanted value", cure)
}

// cureExpression returns the hint for a config whose value is an expression. Terraform's provider takes the configs of
// OAuth from its own block, whose variables a plan does not fill in.
func cureExpression(item *reader.Item, name string) string {
	mechanism, _ := item.Request.Value("sasl.mechanism")
	if item.Context().Declared && mechanism == "OAUTHBEARER" {
		switch strings.TrimPrefix(name, "local.") {
		case "sasl.oauthbearer.token.endpoint.url":
			return "Write oauth_external_token_url into the provider's block as a constant. Or set its variable in terraform.tfvars, and pass the .tf files."
		case "sasl.jaas.config": // listings hide it, so its value would not help
			return ""
		}
	}
	return cureFor(item, cureUnresolved)
}

// withheldResets returns the configs that a comparison would reset, but omits because they depend on another config, or
// because the definition has no bootstrap.servers.
func withheldResets(item *reader.Item, d *validate.Difference) (resets []link.ConfigChange) {
	names := slices.Collect(maps.Keys(d.WaitsFor))
	if slices.ContainsFunc(d.Invalid, func(problem validate.Problem) bool { return problem.Code == "bootstrap-missing" }) {
		names = append([]string{"bootstrap.servers"}, d.Unresolved...)
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		if _, wanted := item.Request.Value(name); !wanted {
			resets = append(resets, link.DeleteConfig(name))
		}
	}
	return resets
}

// reportUnwanted adds a finding about the configs that are set on a link, but are not in its definition. They stay,
// because a definition may be partial.
func (p *planner) reportUnwanted(item *reader.Item, existing []link.LinkConfigData, resets []link.ConfigChange) {
	var unwanted []string
	for _, change := range resets {
		if slices.ContainsFunc(existing, func(d link.LinkConfigData) bool {
			return d.Name == change.Name && d.Source == link.SourceDynamicClusterLink
		}) {
			unwanted = append(unwanted, change.Name)
		}
	}
	if len(unwanted) > 0 && item.Unknown() == "" {
		p.reportStays(item.Name, "", "configs of the link that are not in its definition stay as they are: "+strings.Join(unwanted, ", "))
	}
}

// checkChanges reports whether the changes of an existing link can be made, and adds findings if not.
func (p *planner) checkChanges(item *reader.Item, d *validate.Difference, changes []link.ConfigChange) bool {
	before := len(p.findings)
	for _, problem := range d.Invalid {
		if item.Request.Lookup(problem.Key) != nil && !slices.ContainsFunc(p.findings[before:], func(f Finding) bool { return strings.HasPrefix(f.Text, problem.Key+" ") }) {
			p.reportInvalid(item.Name, "", shownName(problem.Key)+" can't be set to the value of the definition", &problem)
		}
	}
	for _, change := range changes {
		p.checkSendable(item.Name, "", change.Name, change.Value.Reveal(), isPlainLinkConfig(item, change.Name, change.Value.Reveal()))
		if change.Name == "bootstrap.servers" && change.Value.Reveal() == "" && item.Request.ConnectionMode() != link.ConnectionInbound {
			p.add(codeInvalid, validate.SeverityError, item.Name, "", "bootstrap.servers is empty in the definition, and the link can't connect without an address",
				"Add the address of the other cluster to the definition.")
		}
	}
	newPrefix := slices.ContainsFunc(d.Fixed, func(change link.ConfigChange) bool {
		return change.Name == prefixKey && change.Operation == link.OperationSet
	})
	if n := p.liveMirrors(item.Name); newPrefix && n > 0 {
		p.add(codeInvalid, validate.SeverityError, item.Name, "", fmt.Sprintf("cluster.link.prefix can't change while the link has mirror topics that are not STOPPED: %d", n),
			"Keep the prefix, or create another link with the new one.")
	}
	return len(p.findings) == before
}

func (p *planner) reportInvalid(linkName, topic, text string, problem *validate.Problem) {
	p.add(codeInvalid, validate.SeverityError, linkName, topic, text+p.because(problem.Message), hideInMessage(problem.Hint))
}

var configName = regexp.MustCompile(`^\w[\w.-]*$`)

// checkSendable adds a finding if the tool can't send a config unchanged. The script checks values in variables.
func (p *planner) checkSendable(linkName, topic, name, value string, plain bool) {
	if !configName.MatchString(name) {
		p.add(codeInvalid, validate.SeverityError, linkName, topic, "the name of a config has signs that no key has", "Run linkctl check to find it.")
		return
	}
	if _, ok := p.site("").configLine(config{name: name, value: value}); plain && !ok {
		p.add(codeInvalid, validate.SeverityError, linkName, topic, name+` has a control character, or a backslash before n, r or t, which the tool would change`,
			"Remove it, or set the config through the REST API.")
	}
}

// liveMirrors returns the number of the link's mirror topics that are not STOPPED.
func (p *planner) liveMirrors(linkName string) (n int) {
	for i := range p.l.Mirrors {
		if d := &p.l.Mirrors[i]; d.LinkName == linkName && d.MirrorStatus != link.MirrorStopped {
			n++
		}
	}
	for i := range p.l.Links {
		if d := &p.l.Links[i]; d.LinkName == linkName && p.health[linkName].mirrors == 0 {
			n = len(d.TopicNames)
		}
	}
	return n
}

// isPlainValue reports whether a value has neither a secret in an address nor a placeholder.
func isPlainValue(value string) bool { return value == hideInValue(value) && !text.Unresolved(value) }

// isPlainLinkConfig reports whether a script may contain the value of a config. An unknown key may be a secret.
func isPlainLinkConfig(item *reader.Item, name, value string) bool {
	key, known := link.LookupKey(name)
	return known && !key.Sensitive && isPlainValue(masked(item, value))
}

func isPlainTopicConfig(name, value string) bool {
	return !secretTopicConfig.MatchString(name) && isPlainValue(value)
}

func shownName(name string) string { return userinfo.ShownName(name, link.Secretive) }

func shownValue(name, value string) string {
	if key, known := link.LookupKey(name); !known || key.Sensitive {
		return "its wanted value"
	}
	return hideInValue(value)
}

// linkConfig returns a config for a command, with a variable if a script must not contain its value.
func (p *planner) linkConfig(item *reader.Item, name, value string) config {
	if isPlainLinkConfig(item, name, value) {
		return config{name: name, value: value}
	}
	return config{name: name, variable: p.newVariable(name, item.Name, "the value of "+name+" of link "+item.Name, value)}
}

// setConfigsOf returns the configs of a request that count: the last one of each name, unless it is null.
func setConfigsOf(configs []link.Config) (set []*link.Config) {
	last := map[string]int{}
	for i := range configs {
		last[configs[i].Name] = i
	}
	for i := range configs {
		if c := &configs[i]; last[c.Name] == i && !c.Null {
			set = append(set, c)
		}
	}
	return set
}

// planCreation adds the step that creates a link. It returns false if the definition has an error.
func (p *planner) planCreation(item *reader.Item) bool {
	if !p.checkCreation(item) {
		return false
	}

	step := p.linkStepFor(item, "create the link")
	step.kind = createLink
	step.remote = remote{mode: item.Request.Mode(), id: p.remoteOf(item)}
	if isExpression(step.remote.id) {
		step.remote.variable = p.newVariable("REMOTE_CLUSTER", item.Name, "the id of the other cluster of link "+item.Name, step.remote.id)
	}
	for _, c := range setConfigsOf(item.Request.Configs) {
		step.configs = append(step.configs, p.linkConfig(item, c.Name, text.Trim(c.Value.Reveal())))
	}
	p.steps = append(p.steps, step)
	p.reportMissingSettings(item)
	p.warnOfLateInbound(item)
	p.warnOfACLSync(item)
	if item.Context().Planned && connectsWithoutLogin(item.Request) {
		p.add(codeNotApplied, validate.SeverityWarning, item.Name, "",
			"the link is created without a login: its resource has no credentials, and the input does not show whether its provider uses OAuth",
			"Pass the .tf files instead, if the provider has an oauth block. Otherwise add credentials to the resource.")
	}
	if item.Request.ClusterLinkID != "" {
		p.add(codeInvalid, validate.SeverityWarning, item.Name, "", "the command can't set the link's id, so the service chooses it", "If you need that id, create the link through the REST API.")
	}
	return true
}

// reportMissingSettings warns if a link is created without an address, or without settings that its tool ignores. The
// step stays, because it sends what the definition's own tool would send.
func (p *planner) reportMissingSettings(item *reader.Item) {
	for _, f := range item.Findings {
		if f.Code == "unused-setting" {
			p.add(codeNotApplied, validate.SeverityWarning, item.Name, "", "the link is created, although "+f.Detail, cmp.Or(f.Cure, "Run linkctl check for a hint."))
		}
	}

	address, _ := item.Request.Value("bootstrap.servers")
	if item.Request.ConnectionMode() == link.ConnectionOutbound && text.Trim(address) == "" {
		p.add(codeNotApplied, validate.SeverityWarning, item.Name, "", "the link is created without bootstrap.servers, but an OUTBOUND half needs the address of the other cluster",
			"Set the link's mode, if it was forgotten. Otherwise add the address, or set connection.mode=INBOUND if the other cluster connects.")
	}
}

// connectsWithoutLogin reports whether a half connects to the other cluster, but has neither a login nor a key.
func connectsWithoutLogin(r *link.CreateRequest) bool {
	isLogin := func(c link.Config) bool {
		return c.Name == "sasl.jaas.config" || strings.HasPrefix(c.Name, "ssl.keystore.")
	}
	return r.ConnectionMode() == link.ConnectionOutbound && !slices.ContainsFunc(r.Configs, isLogin)
}

// checkCreation reports whether a link can be created as it is defined, and adds findings if not. It does not judge
// the values that a script reads from variables.
func (p *planner) checkCreation(item *reader.Item) bool {
	before := len(p.findings)
	mode, _ := item.Request.Value("link.mode")
	if item.Unknown() == "*" || text.Templated(mode) {
		p.add(codeUnresolved, validate.SeverityError, item.Name, "", "the link is not created: a part of its definition was not read, or its mode is an expression",
			cureFor(item, cureUnread))
		return false
	}

	plain := map[link.Pointer]bool{}
	for _, c := range setConfigsOf(item.Request.Configs) {
		value := text.Trim(c.Value.Reveal())
		plain[c.ValuePointer()] = isPlainLinkConfig(item, c.Name, value)
		if link.Secretive(c.Name) {
			p.add(codeInvalid, validate.SeverityError, item.Name, "", "the link is not created: the name of a config looks like a secret", "Run linkctl check to find it.")
			continue
		}
		p.checkSendable(item.Name, "", c.Name, value, plain[c.ValuePointer()])
	}
	for _, problem := range validate.Create(item.Request, &validate.Options{Template: true, Name: item.Name, Unknown: "*"}) {
		if problem.Severity == validate.SeverityError && (plain[problem.Pointer] || problem.Parameter != "") {
			p.reportInvalid(item.Name, "", "the link is not created", &problem)
		}
	}
	return len(p.findings) == before
}

// checkMirrorSettings reports whether a mirror topic can be created as it is defined, and adds findings if not.
func (p *planner) checkMirrorSettings(m *mirror) bool {
	if p.partlyRead[m.link] {
		cure := cureFinished
		if p.terraformPlanHasHole {
			cure = curePlanned
		}
		p.add(codeUnresolved, validate.SeverityError, m.link, m.topic,
			"the mirror topic is not created: its name and its first record depend on the configs of its link, which were not all read", cure)
		return false
	}
	if name := p.creationWaitsFor[m.link]; name != "" {
		p.add(codeUnresolved, validate.SeverityError, m.link, m.topic, "the mirror topic is not created: it depends on "+name+" of its link, which does not get its wanted value",
			"Correct that config in the definition of the link, or fill in its value.")
		return false
	}

	before := len(p.findings)
	if m.request.ReplicationFactor < 0 || slices.ContainsFunc(m.request.Configs, func(c link.Config) bool { return c.Null }) {
		p.add(codeUnresolved, validate.SeverityError, m.link, m.topic, "the mirror topic is not created: its replication factor or a config has no valid value", cureUnresolved)
		return false
	}

	for _, c := range setConfigsOf(m.request.Configs) {
		value := text.Trim(c.Value.Reveal())
		p.checkSendable(m.link, m.topic, c.Name, value, isPlainTopicConfig(c.Name, value))
	}
	request := &link.CreateMirrorRequest{
		SourceTopicName: cmp.Or(m.source, m.topic), MirrorTopicName: m.topic, ReplicationFactor: m.request.ReplicationFactor, Configs: m.request.Configs,
	}
	for _, problem := range validate.CreateMirror(&validate.Current{Unknown: "*"}, request, &validate.Options{Template: true}) {
		if problem.Severity == validate.SeverityError {
			p.reportInvalid(m.link, m.topic, "the mirror topic is not created", &problem)
		}
	}
	return len(p.findings) == before
}

// addMirrorSettings adds the source topic, the replication factor and the configs to the step that creates a topic.
func (p *planner) addMirrorSettings(step *Step, m *mirror) {
	step.source = m.source
	if m.request == nil {
		return
	}
	step.replicationFactor = m.request.ReplicationFactor
	for _, c := range setConfigsOf(m.request.Configs) {
		setting := config{name: c.Name, value: text.Trim(c.Value.Reveal())}
		if !isPlainTopicConfig(c.Name, setting.value) {
			setting = config{name: c.Name, variable: p.newVariable(c.Name, "topic "+m.topic, "the value of "+c.Name+" of topic "+m.topic, setting.value)}
		}
		step.configs = append(step.configs, setting)
	}
}
