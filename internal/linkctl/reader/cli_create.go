package reader

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// pairs parses the value of a flag with name=value pairs, which are separated by commas. The Confluent CLI
// adds a part without an equals sign to the value before it; for other tools, that is unknown.
func (c *cli) pairs(a *argument, text *document.Fragment) {
	if _, err := csv.NewReader(bytes.NewReader(text.Text)).Read(); err != nil && c.confluentCLI {
		c.addFinding(link.Finding{
			Code: codes.StrayArgument, Pointer: link.ConfigsPointer, Offset: text.From,
			Detail: "the tool fails to read the quotation marks in " + a.flag, Cure: "Put the settings in a file, and add its name after " + a.flag + ".",
		})
	}
	var settings []*document.Fragment
	brackets, open := a.flag == "--add-config", false // kafka-configs removes those around a list
	for _, f := range splitCSV(text) {
		name, value, pair := f.Cut('=')
		if len(settings) == 0 || pair && !open && plausibleKey(name.String()) {
			settings = append(settings, f)
			open = brackets && pair && bytes.HasPrefix(value.Text, []byte("["))
		} else { // of a value with commas
			last := &settings[len(settings)-1]
			*last = document.Join(document.Join(*last, &document.Fragment{Text: []byte(","), From: f.From}), f)
		}
		open = open && !bytes.HasSuffix(f.Text, []byte("]"))
	}
	for _, f := range settings {
		name, value, pair := f.Cut('=')
		if !pair || !plausibleKey(name.String()) {
			c.addFindingAt(codes.StrayArgument, f.From, a.flag+" accepts only name=value", "Add the name of the config and = before the value.")
			continue
		}
		listed := brackets && bytes.HasPrefix(value.Text, []byte("[")) && bytes.HasSuffix(value.Text, []byte("]"))
		if listed {
			value = value.Sub(1, len(value.Text)-1)
		}
		config := c.add(name.String(), c.sent(value), f.From, value.From)
		if f.Joined && !listed && !c.confluentCLI && hasOwnComma(value.String()) {
			c.addFinding(link.Finding{
				Code: codes.StrayArgument, Pointer: config.ValuePointer(), Key: config.Name, Offset: value.From,
				Detail: "the settings are split at commas, so the value of " + shorten(config.Name) + " ends at its first comma", Cure: "Put the setting in a file.",
			})
		}
	}
}

// sent returns a value as the tool sends it. The Confluent CLI reads the flag with encoding/csv, which drops a carriage
// return before a line feed.
func (c *cli) sent(value *document.Fragment) string {
	if c.confluentCLI {
		return cliEscapes.Replace(strings.ReplaceAll(value.String(), "\r\n", "\n"))
	}
	return value.String()
}

// hasOwnComma reports whether a value has a comma that is not a part of a placeholder.
func hasOwnComma(value string) bool {
	return strings.Contains(placeholders.ReplaceAllString(value, ""), ",")
}

// splitCSV splits a text at its commas, except those in double quotes.
func splitCSV(t *document.Fragment) (fields []*document.Fragment) {
	for i := 0; t != nil && i <= len(t.Text); {
		end := upTo(t.Text, i, ',')
		field := t.Sub(i, end)
		if quoted := csvField.FindSubmatch(t.Text[i:]); quoted != nil {
			end = i + len(quoted[1])
			field = t.Sub(i+1, end-1).Unescaped('"', `"`, `"`)
			field.From = t.Place(i)
		}
		fields = append(fields, field)
		i = end + 1
	}
	return fields
}

var csvField = regexp.MustCompile(`^("(?:[^"]|"")*")(?:$|,)`)

// upTo returns the index of the next c in a text, from i on, or the length of the text.
func upTo(text []byte, i int, c byte) int {
	if n := bytes.IndexByte(text[i:], c); n >= 0 {
		return i + n
	}
	return len(text)
}

var lineGoesOn = regexp.MustCompile(`\\\r?\n`)

// lines reads a file like the Confluent CLI: name=value lines without escapes, and comments after #.
func (c *cli) lines(body *document.Fragment) {
	joined := body.Without(lineGoesOn.FindAllIndex(body.Text, -1))
	for more := true; more; {
		var line *document.Fragment
		line, joined, more = joined.Cut('\n')
		line = line.Trim()
		name, value, pair := line.Cut('=')
		switch {
		case len(line.Text) == 0 || line.Text[0] == '#':
		case !pair || len(name.Text) == 0:
			c.addFindingAt(codes.StrayArgument, line.From, "a line of the config file is not name=value",
				"Put name=value on each line; a backslash at the very end of a line joins it with the next.")
		default:
			if value = value.Trim(); len(value.Text) == 0 {
				value.From = line.Place(len(name.Text))
			}
			c.add(name.Trim().String(), c.sent(value), name.From, value.From)
		}
	}
}

func (c *cli) properties(body *document.Fragment) {
	if len(bytes.TrimSpace(body.Text)) == 0 {
		return
	}
	r, findings := readProperties(body.Text)
	first := len(c.Request.Configs)
	c.Request.Configs = slices.Grow(c.Request.Configs, len(r.Configs))
	for _, from := range r.Configs {
		c.add(from.Name, from.Value.Reveal(), body.Place(from.NameOffset.Index()), body.Place(from.ValueOffset.Index()))
	}
	for _, f := range findings {
		f.Pointer = link.ConfigsPointer.Index(first + len(r.Configs))
		f.Offset = body.Origin(max(f.Offset, link.OffsetAt(0)))
		c.addFinding(f)
	}
}

// printsFile matches a substitution that has the text of a file, and has its name.
var printsFile = regexp.MustCompile(`^\$\((?:cat\s|<)\s*["']?([^\s"'|;<]+)["']?\s*\)$`)

// filter reads a filter from the value of a flag, or from the file that the value names.
func (c *cli) filter(flag, config string) {
	if a := c.flags[flag]; a != nil {
		text := c.script.expand(a.value)
		if m := printsFile.FindSubmatchIndex(a.value.Text); text == nil && m != nil {
			c.addFinding(c.script.unread(a.value.Sub(m[2], m[3]), config))
		}
		text = cmp.Or(text, a.value)
		if variablePath.Match(a.value.Text) { // the rules for filters report any other path
			c.addFindingAt(codes.StrayArgument, a.at, flag+" gets the path of a file, but needs JSON", "Use "+flag+"-file.")
		}
		c.set(config, text.String(), a.at, text.From)
	}
	if a := c.flags[flag+"-file"]; a != nil {
		if body := c.script.settingsFile(a.value); body != nil {
			set := c.set(config, body.String(), a.at, body.From)
			if body.File != "" {
				c.setOrigin(set.ValuePointer(), otherPlace{path.Join(c.script.disk.dir, body.File), link.OffsetAt(0)})
			}
			return
		}
		c.addFinding(c.script.unread(a.value, config))
		c.set(config, "${file:"+a.value.String()+"}", a.at, a.value.From)
	}
}

// variablePath matches the path of a JSON file that has a variable.
var variablePath = regexp.MustCompile(`^[\w./-]*\$\{?\w[\w./${}-]*\.json$`)

// confluent returns the request that the Confluent CLI sends (CLI command_link_create.go):
// the settings of --config, which the other flags override.
func (c *cli) confluent() {
	c.findForwarded()
	if len(c.words) > 0 {
		c.name(c.words[0].String(), c.words[0].From)
		c.strayWords(c.words[1:])
	} else if !c.expands {
		c.addMissing(c.at, "the command does not name the link", "Add its name after create.")
	}
	c.ValidateOnly, c.NoValidate = c.has("--dry-run") || c.meansDryRun, c.has("--no-validate")
	c.LocalCluster = c.value("--cluster").String()
	c.Item.flags = slices.Sorted(maps.Keys(c.flags))
	c.settings("--config-file")
	mode := c.mode()
	side, known := sides[mode]
	if !known {
		c.withoutMode()
		return
	}

	if _, given := c.index["link.mode"]; !given { // the default of the tool
		c.add("link.mode", string(mode), c.at, c.at)
	}
	if id := c.clusterID(side.remote); id != nil {
		c.remoteID(mode, id.String(), id.From)
	}
	c.apiKey("", side.remote)
	var local []string // prefixes of the flags about this cluster
	if mode != link.ModeDestination {
		local = slices.Compact([]string{side.local, "local"})
	}
	for _, name := range local {
		c.apiKey("local.", name)
	}
	c.bootstrap(side.remote)
	c.unused(mode, side.remote, local)
}

// settings reads the settings in the value of --config or of one of these flags. Only the Confluent CLI accepts
// a file in both.
func (c *cli) settings(flags ...string) {
	given, read := c.configs, c.properties
	if c.confluentCLI {
		read = c.lines
	}
	for _, flag := range flags {
		if a := c.flags[flag]; a != nil {
			given = append(given, a)
		}
	}
	for _, a := range given {
		text, file := c.script.expand(a.value), strings.HasSuffix(a.flag, "-file")
		var body *document.Fragment
		if file || c.confluentCLI {
			body = cmp.Or(c.script.settingsFile(a.value), c.script.knownLines(a.value))
		}
		switch {
		case body != nil:
			c.readSettingsFile(a, body, read)
		case !file && text != nil && (!c.confluentCLI || strings.Contains(text.String(), "=")):
			if full, unknown := c.script.filled(text, inPairs.FindAllSubmatchIndex(text.Text, -1)); unknown == nil {
				text = full
			} else if inPairs.Match(addressVariables.ReplaceAll(text.Text, nil)) {
				c.addFinding(c.script.unread(unknown, "a part of the configuration"))
			}
			c.pairs(a, text)
		default:
			c.addUnread(a, "the configuration")
		}
	}
}

// addressVariables matches a list of addresses that are all variables. After any other comma, a variable may have configs.
var addressVariables = regexp.MustCompile(`bootstrap\.servers=\$[\w{}:]+(?:,\$[\w{}:]+)+`)

// readSettingsFile reads the text of the file that a flag names.
func (c *cli) readSettingsFile(a *argument, body *document.Fragment, read func(*document.Fragment)) {
	var unknown *document.Fragment
	var directiveAt link.Offset
	c.script.readWithOrigins(c.draft, body, func(text *document.Fragment) {
		text, unknown = c.script.filled(text, inLines.FindAllSubmatchIndex(text.Text, -1))
		if lines := computedLines(text.Text); lines != nil {
			unknown = cmp.Or(unknown, text.Sub(lines[0][0], lines[0][1]))
			text = text.Without(lines)
		}
		configs, directive := withoutTemplateLines(text.Text)
		if directive >= 0 {
			directiveAt = text.Place(directive)
		}
		text = text.Own()
		text.Text = configs
		read(text)
	})

	if unknown != nil && unknown.From >= firstStandIn {
		unknown = &document.Fragment{Text: unknown.Text, From: body.From}
	}
	if name, _, isOpen := c.script.linesOf(a.value); unknown == nil && isOpen {
		c.context.AllLinesRead = c.script.isOnlyPassed(name)
		unknown = a.value
	}
	if unknown != nil {
		c.addUnread(&argument{value: unknown}, "a part of the configuration")
	}

	if directiveAt >= firstStandIn {
		directiveAt = body.From
	}
	if directiveAt.IsValid() {
		c.markTemplate(directiveAt)
	}
}

// withoutMode reads the flags of a command whose mode is unknown, or one that the tool rejects. The tool takes the mode
// from link.mode alone, so no flag shows it. But if the flags name only one other cluster, they describe that one.
func (c *cli) withoutMode() {
	var named []link.Mode
	for _, mode := range link.Modes() {
		side := sides[mode].remote
		id := c.clusterID(side)
		if c.flags["--"+side+"-bootstrap-server"] != nil || id != nil && id.String() != c.LocalCluster {
			named = append(named, mode)
		}
		c.bootstrap(side)
	}
	if _, given := c.index["link.mode"]; given || len(named) != 1 {
		return
	}

	side := sides[named[0]].remote
	if id := c.clusterID(side); id != nil {
		c.remoteID(named[0], id.String(), id.From)
	}
	c.apiKey("", side)
}

// clusterID returns the value of the flag with the id of one side's cluster, nil if there is none.
func (c *cli) clusterID(side string) *document.Fragment {
	return c.value("--"+side+"-cluster", "--"+side+"-cluster-id")
}

func (c *cli) bootstrap(side string) {
	if a := c.flags["--"+side+"-bootstrap-server"]; a != nil {
		c.set("bootstrap.servers", a.value.String(), a.at, a.value.From)
	}
}

func (c *cli) apiKey(prefix, side string) {
	key, secret := c.flags["--"+side+"-api-key"], c.flags["--"+side+"-api-secret"]
	switch {
	case key == nil && secret == nil:
		return
	case key == nil || secret == nil:
		c.addMissing(cmp.Or(key, secret).at, "an API key and its secret must be set together", "Give both --"+side+"-api-key and --"+side+"-api-secret.")
		return
	}
	if prefix == "local." {
		c.set("local.listener", "SASL_SSL", key.at, key.at)
		c.context.LocalKey = c.script.keySymbol(key.value)
	} else {
		c.context.Key = c.script.keySymbol(key.value)
	}
	c.set(prefix+"security.protocol", "SASL_SSL", key.at, key.at)
	c.set(prefix+"sasl.mechanism", "PLAIN", key.at, key.at)
	c.set(prefix+"sasl.jaas.config", contract.PlainLogin(key.value.String(), secret.value.String()), key.at, secret.value.From)
}

var clusterFlag = regexp.MustCompile(`^--(source|destination|remote|local)-(cluster|bootstrap|api)`)

// unused reports, in one finding, the flags for clusters that have no effect in this mode.
func (c *cli) unused(mode link.Mode, remote string, local []string) {
	var names []string
	f := link.Finding{Code: codes.UnusedSetting}
	for _, a := range slices.SortedFunc(maps.Values(c.flags), func(a, b *argument) int { return cmp.Compare(a.at, b.at) }) {
		m := clusterFlag.FindStringSubmatch(a.flag)
		if m == nil || m[1] == remote || m[2] == "api" && slices.Contains(local, m[1]) {
			continue
		}
		names, f.Offset = append(names, a.flag), cmp.Or(f.Offset, a.at)
		if m[2] != "cluster" {
			f.Pointer = link.ConfigsPointer // covers all settings that are not sent, so that they are not reported as missing, too
		}
	}
	if names != nil {
		f.Detail = "a link of mode " + string(mode) + " does not use " + strings.Join(names, ", ")
		f.Cure = c.unusedHint(mode)
		c.addFinding(f)
	}
}

// unusedHint returns the hint for the flags that have no effect in a mode. It names the mode that they belong to. That
// comes first if the command lacks the other cluster's flags for its own mode, because the mode was then probably forgotten.
func (c *cli) unusedHint(mode link.Mode) string {
	hasAddress := func(m link.Mode) bool { return c.flags["--"+sides[m].remote+"-bootstrap-server"] != nil }
	hasID := func(m link.Mode) bool { return c.clusterID(sides[m].remote) != nil }
	hasKey := func(m link.Mode) bool {
		return c.value("--"+sides[m].remote+"-api-key", "--"+sides[m].remote+"-api-secret") != nil
	}

	others := slices.DeleteFunc(link.Modes(), func(m link.Mode) bool { return m == mode })
	for _, has := range []func(link.Mode) bool{hasAddress, hasID, hasKey} {
		i := slices.IndexFunc(others, has)
		if i < 0 {
			continue
		}
		setMode := "link.mode=" + string(others[i]) + " in --config"
		flags := "this cluster only with --cluster, and the other one only with the --" + sides[mode].remote + "-* flags."
		if has(mode) || hasAddress(mode) {
			return "Name " + flags + " If you want the other mode instead, set " + setMode + "."
		}
		return "Set " + setMode + ", if you want that mode. Otherwise name " + flags
	}
	return "Set link.mode=BIDIRECTIONAL or link.mode=SOURCE in --config, if you want such a mode. Otherwise remove the --local-* flags."
}

// clusterLinks returns the request with the same meaning as a command of
// kafka-cluster-links. It adds no link.mode.
func (c *cli) clusterLinks() {
	c.findForwarded()
	if name := c.value("--link-name", "--link"); name != nil {
		c.name(name.String(), name.From)
	}
	c.strayWords(c.words)
	c.ValidateOnly, c.NoValidate = c.has("--validate-only") || c.meansDryRun, c.has("--exclude-validate-link")
	c.Item.flags = slices.Sorted(maps.Keys(c.flags))
	c.settings("--config-file")
	c.filter("--consumer-group-filters-json", "consumer.offset.group.filters")
	c.filter("--acl-filters-json", "acl.filters")
	c.filter("--topic-filters-json", "auto.create.mirror.topics.filters")
	if id := c.value("--cluster-id"); id != nil {
		c.remoteID(c.mode(), id.String(), id.From)
	}
}
