package reader

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// extensions maps an extension to its format.
var extensions = map[string]Format{
	".json": JSON, ".jsonl": JSON, ".ndjson": JSON,
	".properties": Properties, ".config": Properties, ".conf": Properties, ".txt": Properties,
	".yaml": CFK, ".yml": CFK,
	".tf": Terraform, ".tofu": Terraform, ".tfvars": Terraform, ".hcl": Terraform, ".tfstate": Terraform,
	".sh": CLI, ".mk": CLI, ".bash": CLI, ".zsh": CLI, ".ksh": CLI, ".ps1": CLI, ".bat": CLI, ".cmd": CLI,
	".md": Markdown, ".markdown": Markdown, ".mdx": Markdown,
}

var (
	// drafts matches the endings of templates and backups; the format follows from the extension before them.
	drafts = regexp.MustCompile(`(?:\.(?:example|sample|template|tmpl|tpl|tftpl|gotmpl|j2|jinja2?|erb|dist|bak|orig))+$`)
	// commandFiles matches the names of files that contain commands with any extension, such as
	// Dockerfile.dev.
	commandFiles = regexp.MustCompile(`^(?:dockerfile|makefile|jenkinsfile)(?:\.|$)`)
)

func extension(file string) (name, ext string) {
	name = drafts.ReplaceAllString(strings.ToLower(path.Base(strings.ReplaceAll(file, `\`, "/"))), "")
	if commandFiles.MatchString(name) {
		return name, ".sh"
	}
	return name, path.Ext(name)
}

// FormatOf returns the format of a file, or an empty Format if it is unknown. It depends on
// the extension, without endings such as .example. If several formats have the extension, the
// content decides:
//   - JSON that is a plan, a state or a configuration (.tf.json) is Terraform, and a
//     ClusterLink resource in JSON is CFK;
//   - a text between the fences of a code block, as copied from a document, is Markdown;
//   - settings that begin like a JSON object are JSON;
//   - for .txt, or without an extension, the format follows from the first word, the commands or the settings.
//
// "-", the standard input, is CFK if it has lines that begin with apiVersion: and kind:. Otherwise it is like a
// file with the extension .json.
func FormatOf(file string, data []byte) Format {
	data = wordsOf(data)
	begins := func(word string) bool { return bytes.HasPrefix(data, []byte(word)) || containsOneOf(data, "\n"+word) }
	name, ext := extension(file)
	f, known := extensions[ext]
	switch {
	case file == "-" && begins("apiVersion:") && begins("kind:"):
		return CFK
	case file == "-":
		return formatOfJSON(data)
	case isFenced(data): // copied from a document with its fences
		return Markdown
	case (ext == ".txt" || !known && isJSON(data)) && isTerraformLog(data): // so that reading can say what to pass instead
		return JSON
	case !known && ext != "":
		return ""
	case !known:
		return formatOfContent(data)
	case strings.HasSuffix(name, ".tf.json"), strings.HasSuffix(name, ".tofu.json"):
		return Terraform
	case f == JSON:
		return formatOfJSON(data)
	case ext == ".txt" && len(data) > 0: // a .txt can contain anything
		if g := formatOfContent(data); g != "" || !anySetting.Match(data) && new(listing.Listing).Add(head(data)) != nil {
			return g
		}
	case f == Properties && objectBegin.Match(data):
		return JSON
	}
	return f
}

func isFenced(data []byte) bool {
	text := bytes.TrimLeft(data, document.Blanks)
	return bytes.HasPrefix(text, []byte("```")) || bytes.HasPrefix(text, []byte("~~~"))
}

// formatOfContent recognises the format by the first word, by commands or by keys.
func formatOfContent(data []byte) Format {
	text := afterComments(data)
	switch {
	case bytes.IndexByte(data, 0) >= 0: // a binary file
	case bytes.HasPrefix(data, []byte("#!")):
		return CLI
	case bytes.HasPrefix(text, []byte("{")):
		return formatOfJSON(data)
	case bytes.HasPrefix(text, []byte("[")) && !prompted.Match(text):
		return JSON
	case resourceBegin.Match(text):
		return CFK
	case terraformBegin.Match(text):
		return Terraform
	case creates(commentLines.ReplaceAll(text, nil)):
		return CLI
	case aboutProperties("link", data):
		return Properties
	}
	return ""
}

// Patterns for the beginning of a file.
var (
	leading        = regexp.MustCompile(`^(?:[ \t\r\n]|(?:#|//)[^\n]*)*`)
	objectBegin    = regexp.MustCompile(`^[ \t\r\n]*\{[ \t\r\n]*"`)
	resourceBegin  = regexp.MustCompile(`^(?:apiVersion:|kind:|---\r?\n|\{\{)`)
	commentLines   = regexp.MustCompile(`(?m)^[ \t]*#.*$`)
	anySetting     = regexp.MustCompile(`(?m)^[ \t]*(?:[^\s:]*=|\w+[._-][\w.-]*[ \t]*[=:])`) // not "Note:"
	terraformBegin = regexp.MustCompile(`^(?:(?:resource|provider|variable|data) "|terraform \{)`)
)

// afterComments returns a file without the blank lines and comments at its beginning.
func afterComments(data []byte) []byte {
	return data[len(leading.Find(data)):]
}

// formatOfJSON recognises a plan, a state and a resource of Kubernetes by their members.
func formatOfJSON(data []byte) Format {
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	switch {
	case has(`"planned_values"`), has(`"resource_changes"`), has(`"terraform_version"`) && (has(`"root_module"`) || has(`"instances"`)):
		return Terraform
	case has(`"apiVersion"`) && has(`"ClusterLink"`):
		return CFK
	}
	return JSON
}

// AboutLinks reports whether a file of this format is about cluster links, even if it has errors.
// JSON must have a member of a create request. Properties must have a key that only links have, or
// bootstrap.servers in a file that is named after links and has no foreign keys. Other formats must
// contain the resource or a command. A file that can't be parsed is about links if it contains one of
// their words.
func AboutLinks(file string, data []byte, f Format) bool {
	data = wordsOf(data)
	switch f {
	case JSON:
		values, err := document.ParseJSON(data)
		return slices.ContainsFunc(values, isAboutLinks) ||
			err != nil && containsOneOf(data, requestWords...)
	case Properties:
		return aboutProperties(file, data)
	case CFK:
		return resourceKind.Match(data) || creates(data) || containsOneOf(data, sourceField) && misspeltKind.Match(data)
	case Terraform:
		return aboutResources(data) || containsOneOf(data, "_kafka_cluster {", "source_kafka_topic {") && containsOneOf(data, " link_name ") && containsOneOf(data, `resource "confl`) ||
			bytes.Contains(data, []byte("local-exec")) && creates(data) || mayEmbed(data)
	case CLI:
		return creates(data) || isManifest(data) || mentionsOperation(data)
	case Markdown:
		return slices.ContainsFunc(codeBlocks(data), block.aboutLinks)
	}
	return false
}

// resourceKind matches the kind of a Kubernetes resource for a link.
var resourceKind = regexp.MustCompile(`kind["']?[ \t]*[:=]\s*["']?ClusterLink\b`)

// misspeltKind matches a kind that may be meant to be that of a link.
var misspeltKind = regexp.MustCompile(`(?mi)^kind: *(?:kafka)?cl\S+$`)

// requestWords are the members with ids in a request. Only requests have them.
var requestWords = []string{"source_cluster_id", "destination_cluster_id", "remote_cluster_id", "cluster_link_id"}

func isAboutLinks(n *document.Node) bool {
	return slices.ContainsFunc(n.Items, isAboutLinks) || slices.ContainsFunc(n.Fields, func(f document.Field) bool {
		switch {
		case f.Name == "link_name" || slices.Contains(requestWords, f.Name):
			return true
		case f.Name != string(link.ConfigsPointer[1:]): // another member may contain the request, although only "request" is correct
			return slices.ContainsFunc(f.Value.Each(), func(n *document.Node) bool {
				configs := n.Get("configs")
				return (f.Name == "request" || configs != nil && configs.Kind == document.ListKind) && isAboutLinks(n)
			})
		case f.Value.Kind != document.ListKind:
			return false
		case len(f.Value.Items) == 0 || len(f.Value.Items[0].Fields) == 0: // no configs, or the text ends before them
			return true
		}
		first := f.Value.Items[0].Fields[0]
		return isKey(first.Value.String()) || first.Name == "name" || first.Name == "value"
	})
}

func aboutProperties(file string, data []byte) bool {
	r, _ := readProperties(data)
	bootstrap, foreign := false, false
	for i := range r.Configs {
		name := r.Configs[i].Name
		k, known := link.LookupKey(name)
		switch {
		case known && (k.Category == link.CategoryLink || k.Category == link.CategoryLocalSecurity):
			return true
		case known:
			bootstrap = bootstrap || name == "bootstrap.servers"
		case kafkamirror.Marks(name):
			return true
		default:
			foreign = true
		}
	}
	return bootstrap && !foreign && strings.Contains(strings.ToLower(path.Base(file)), "link")
}

// Suppression is a comment that suppresses findings:
//
//	# linkctl:ignore CODE[,CODE]        this line; alone on its line, the next one
//	# linkctl:ignore-file CODE[,CODE]   the whole file
//
// The zero value suppresses nothing.
type Suppression struct {
	// Line is the line of the comment, from 1.
	Line int
	// From and To are the first and the last line to which it applies, including continued
	// lines; both are 0 for the whole file.
	From, To int
	// Codes is never empty and belongs to the caller.
	Codes []link.Code
}

// File reports whether s applies to the whole file.
func (s *Suppression) File() bool { return s.To == 0 && len(s.Codes) > 0 }

// ignore matches a suppression. The codes end where no comma follows; the rest of the line is a remark.
var ignore = regexp.MustCompile(`linkctl:ignore(-file)?[ \t]+([a-z0-9-]+(?:[ \t]*,[ \t]*[a-z0-9-]+)*)`)

// continued matches a line that a backslash joins with the next, which is not protected by another one.
var continued = regexp.MustCompile(`(?:^|[^\\])(?:\\\\)*\\\r?$`)

// commentSigns match the signs that begin a comment of a format. JSON has none.
var commentSigns = map[Format]string{Properties: `[#!]`, CFK: `#`, CLI: `#`, Terraform: `#|//|/\*`, Markdown: `#|//|<!--`}

// Suppressions returns the suppressions of a file, in order. JSON has none, because it has no
// comments. The file is not parsed, so a suppression inside a string counts as well. Without
// codes, it suppresses nothing.
func Suppressions(data []byte, f Format) (list []Suppression) {
	sign, has := commentSigns[f]
	if !has || f == Terraform && isJSON(data) || !ignore.Match(data) {
		return nil
	}
	only, behind := regexp.MustCompile(`^\s*(?:`+sign+`|$)`), regexp.MustCompile(`[ \t](?:`+sign+`)[ \t]*$`)
	lines := strings.Split(string(data), "\n")
	from, to, end := 0, 0, 0 // the lines that follow a comment, and the last one of those joined with this one
	for i, line := range slices.Backward(lines) {
		if f == CFK || f == Terraform || !continued.MatchString(line) || end == 0 {
			end = i + 1
		}
		alone := only.MatchString(line)
		if !alone {
			from, to = i+1, end
		}
		m := ignore.FindStringSubmatchIndex(line)
		if m == nil || !alone && (f == Properties || !behind.MatchString(line[:m[0]])) { // there it is a part of the value
			continue
		}
		s := Suppression{Line: i + 1}
		for code := range strings.SplitSeq(line[m[4]:m[5]], ",") {
			s.Codes = append(s.Codes, link.Code(strings.TrimSpace(code)))
		}
		switch {
		case m[2] >= 0: // for the file
		case alone && from > 0:
			s.From, s.To = from, to
		default:
			s.From, s.To = i+1, i+1
		}
		list = append(list, s)
	}
	slices.Reverse(list)
	return list
}

// head returns the first lines of a text, enough to recognize its format.
func head(data []byte) []byte {
	const most = 16 << 10
	if len(data) <= most {
		return data
	}
	return data[:bytes.LastIndexByte(data[:most], '\n')+1]
}

// listedConfigs matches a line above or among the configs that a tool lists.
var listedConfigs = regexp.MustCompile(`(?m)^(?:Dynamic |All )?[Cc]onfigs for cluster-links? |^\s*\|?\s*Config Name +\||^ *[a-z][\w.]*=.* sensitive=(?:true|false) synonyms=\{`)

// listsConfigs reports whether a text has such a line. It is called for each file of JSON or properties.
func listsConfigs(text []byte) bool {
	return containsOneOf(text, " for cluster-link", "Config Name", " synonyms={") && listedConfigs.Match(text)
}

// containsOneOf reports whether a text contains one of the parts. That is much faster than a pattern that needs one.
func containsOneOf(text []byte, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return bytes.Contains(text, []byte(part)) })
}

// doubt reports a file without configs of a link if it is the output of a tool or an answer of the API.
func (f *found) doubt(data []byte) {
	if len(data) > link.MaxBytes || !listsConfigs(data) && slices.ContainsFunc(f.items, func(i Item) bool {
		return slices.ContainsFunc(i.Request.Configs, func(c link.Config) bool { return isKey(c.Name) })
	}) {
		return
	}
	if len(f.items) == 1 && len(f.items[0].Request.Configs) > 1 && f.items[0].Findings == nil && !anySetting.Match(data) && !objectBegin.Match(data) {
		f.items = failed(noLink("the file has no config of a link"))
	}
	var l listing.Listing
	if l.Add(data) == nil && (len(l.Mirrors) > 0 || slices.ContainsFunc(l.Configs, func(d link.LinkConfigData) bool { return d.Source != "" }) || slices.ContainsFunc(l.Links, func(d link.LinkData) bool {
		return d.ClusterLinkID+d.SourceClusterID+d.DestinationClusterID+d.RemoteClusterID+string(d.LinkState) != "" // not just a name
	})) {
		why := noLink("the file lists existing links, but defines none")
		why.Cure = "Read it with linkctl doctor."
		f.items = f.items[:min(len(f.items), 1)]
		for i := range f.items {
			f.items[i].Findings = []link.Finding{why}
		}
	}
}
