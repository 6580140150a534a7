package reader

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// Format names a form in which link definitions are written. The zero value is invalid.
type Format string

// The formats that are read.
const (
	// JSON is the body of a create request, alone or in an envelope, an object without configs
	// {"link_name":…,"query":{"link_name":…},"request":{…}} whose other members are passed over. An
	// array, or several objects one after the other, are several definitions.
	JSON Format = "json"
	// Properties is the format of java.util.Properties in UTF-8; each property is a config.
	Properties Format = "properties"
	// CFK is YAML with ClusterLink resources of Confluent for Kubernetes, and the Secrets that they use.
	CFK Format = "cfk"
	// Terraform is HCL with confluent_cluster_link resources, the same in JSON,
	// or a plan or state as "terraform show -json" prints it.
	Terraform Format = "terraform"
	// CLI is a shell script, or a line of one, with commands that create links: of the Confluent CLI, of
	// Kafka's kafka-cluster-links, and curl with a request of the API.
	CLI Format = "cli"
	// Markdown is a document whose code blocks have definitions and commands in the other formats.
	Markdown Format = "markdown"
)

// Formats lists the formats that are read and written. Markdown is only read.
func Formats() []Format { return []Format{JSON, Properties, CFK, Terraform, CLI} }

// Known reports whether f is one of the formats that are read.
func (f Format) Known() bool { return f == Markdown || slices.Contains(Formats(), f) }

// Item is one link definition of a file. The zero Item is empty. Its methods do not change it, so it is
// safe for concurrent use as long as nobody writes to it. Its contents belong to the caller of [ReadFile].
type Item struct {
	_ struct{}

	// File is the name that was passed to [ReadFile], Index the position among the definitions.
	File  string
	Index int
	// Name is the link's name in the file; NameGiven is set if the file has one, which may
	// be empty.
	Name string
	// NameOffset is the offset of the name, and Start the offset of the definition.
	NameOffset, Start link.Offset
	// Request is never nil in what [ReadFile] returns. It has offsets in the file, and the findings.
	Request *link.CreateRequest
	// LocalCluster is the id of the cluster that gets the request, empty if the file does
	// not have it.
	LocalCluster string
	// MirrorTopics are the mirror topics that the definition has in addition to the link.
	MirrorTopics []MirrorTopic
	// ValidateOnly and NoValidate are the query parameters validate_only=true and validate_link=false, as
	// --dry-run or --validate-only, and --no-validate ask for them.
	ValidateOnly, NoValidate bool
	// MayBeDryRun is set if the address asks for a dry run in another way than ValidateOnly needs, such as by a variable.
	MayBeDryRun bool
	// NameGiven says that there is a name, which may be empty.
	NameGiven bool
	// AskForCluster keeps the script that [Write] returns from using the active cluster of the Confluent CLI: if the
	// item has no id for its cluster, the script requires a variable. [ReadFile] never sets it.
	AskForCluster bool
	// AllowCluster gives that script the same variable, but it uses the active cluster if that is empty.
	AllowCluster bool
	// Findings are in document order, with pointers into the request and offsets in the file.
	Findings []link.Finding

	source
	// places are the offsets of the ids in formats other than JSON.
	places map[link.Pointer]link.Offset
	unread string
	// resource is the resource of Kubernetes that the item was read from, and beside it the Secrets that it uses.
	resource *document.Node
	beside   []*document.Node
	// block is the resource of Terraform that the item was read from. planned is set if it is from a plan or a state,
	// where the provider itself made the fields.
	block   *document.Node
	planned bool
	// flags are those of the command that the item was read from.
	flags []string
	// format is the format of the file, and dollars has its references.
	format  Format
	dollars *dollars
	// ordinal counts from 1 the items that are written to one file. It is 0 if there is only one.
	ordinal int
	context context
	// origins are the places of values that stand in other files.
	origins   map[link.Pointer]otherPlace
	instances []Item
}

// Unread names a file, a variable or a template that holds more settings of the link and
// was not read; it is empty if there is none. If it is set, settings that the request lacks
// are unknown.
func (i *Item) Unread() string { return i.unread }

// Unknown names the configs that may be set where the reader could not look: in a file that is not there, by
// a variable without a value, or by a program. "*" means all that the request lacks. It is empty if the
// whole definition was read. No rule may assume a default for any of them: pass them on to package validate.
func (i *Item) Unknown() string {
	if i.unread != "" || i.context.Excerpt || slices.ContainsFunc(i.Findings, func(f link.Finding) bool {
		return f.Code == codes.Elsewhere && f.Pointer == link.ConfigsPointer
	}) {
		return "*"
	}
	return ""
}

// File is what a file defines and does. The zero File is empty.
type File struct {
	_ struct{}

	// Items are the links that it defines, Operations its other requests, each in the order
	// of the file.
	Items      []Item
	Operations []Operation
	// Mirrors are the commands on cluster mirrors of Apache Kafka, early access.
	Mirrors []MirrorCommand
	// Deletions are the links and mirror topics that a plan of Terraform deletes.
	Deletions []Deletion

	name string
	data []byte
	// noLink is the item that says that there is no link, if it was left out of the result.
	noLink   []Item
	settings map[string]bool
	origins  map[inCommand]otherPlace
	// rest are the findings that belong to no item and no operation.
	rest        []link.Finding
	overridable []Span
	secrets     []secretValue
	// fill, if set, returns the result of [File.Filled]. Only that result has assignments: the places of its constants.
	fill        func() *File
	assignments map[inCommand]link.Offset
	source
}

// SettingsFiles lists the files that the commands of a script read settings from, as paths from its folder, in no
// order. Such a file is a part of a definition, and need not be one by itself.
func (f *File) SettingsFiles() []string { return slices.Collect(maps.Keys(f.settings)) }

// Links returns Items or, if the file defines no link, one item with a finding that says so.
func (f *File) Links() []Item {
	if len(f.Items) == 0 {
		return f.noLink
	}
	return f.Items
}

// ReadFile returns the definitions and operations of a file. If the file can't be read to its end, an Item has a finding
// that says so. If there are operations, or a plan of Terraform forgets resources, there may be no items; [File.Links]
// returns at least one.
//
// [FormatOf] finds the format if that is not known. Files longer than [link.MaxBytes] are not read. The items keep data,
// which must not be changed afterwards.
func ReadFile(file string, data []byte, f Format) *File {
	return ReadFileIn(nil, file, data, f)
}

// ReadFileIn is like [ReadFile], but also reads the files with settings that a script
// names. It looks for them in folder, which is that of the script or, if file is a path in
// it, one around that. Settings from a file have the offset of its name.
// The folder also shows the rest of a Terraform module, and the files for [Context.ChangedBy].
// A nil folder has no files; folder must not give access to files outside, see
// [os.Root.FS]. For many files, use one [Folder].
func ReadFileIn(folder fs.FS, file string, data []byte, f Format) *File {
	return NewFolder(folder).ReadFile(file, data, f)
}

func readText(around disk, file string, data []byte, f Format) *File {
	found := readWith(nil, around, data, f)
	if len(data) > link.MaxBytes { // it was not read
		return found.file(file, data, source{})
	}

	read := found.file(file, data, document.NewSource(data))
	if found.history.sources {
		read.overridable = slices.SortedFunc(slices.Values(found.history.values), func(a, b Span) int { return a.Start - b.Start })
	}
	if found.history.setAt != nil && !found.history.importsLater {
		read.fillByConstants(found.history, around, f)
	}
	return read
}

// readWith reads a text with the constants of its scripts or, if c is nil, as it is written.
func readWith(c *constants, around disk, data []byte, f Format) *found {
	found := &found{budget: newBudget(around), settings: map[string]bool{}, constants: c}
	found.disk.text = data
	found.read(data, f)
	for i := range found.items {
		found.items[i].format = cmp.Or(found.items[i].format, f)
	}
	return found
}

// Rest returns an Item without a request, for the positions of findings that belong to no
// other Item. Its own findings are about the way in which commands send their requests.
func (f *File) Rest() Item {
	return Item{File: f.name, Index: len(f.Items), Findings: slices.Clone(f.rest), source: f.source}
}

// source finds the lines and columns of offsets.
type source = document.Source

type found struct {
	items      []Item
	operations []Operation
	mirrors    []MirrorCommand
	deletions  []Deletion
	// forgets is set if a plan of Terraform forgets a link or a mirror topic, which needs no operation.
	forgets bool
	// none is the finding for a file without items.
	none string
	// settings are the paths of the files whose settings commands use.
	settings map[string]bool
	// origins are the places in those files.
	origins map[inCommand]otherPlace
	// turns are the offsets at which reading has found another [Context.Stretch] to begin.
	turns []link.Offset
	// rest are the findings of [File.Rest], and ofInstances the operations that [File.Filled] adds.
	rest        []link.Finding
	ofInstances []Operation
	history     variableHistory
	// mentioned is nil before the first call of mentions.
	mentioned map[string]link.Offset
	// constants is nil unless the file is read for [File.Filled].
	constants *constants
	*budget
}

func (f *found) fail(why link.Finding) { f.items = append(f.items, failed(why)...) }

// addRest adds a finding that belongs to no definition or operation.
func (f *found) addRest(code link.Code, at link.Offset, detail, cure string) {
	f.rest = append(f.rest, link.Finding{Code: code, Offset: at, Detail: detail, Cure: cure})
}

// read reads a text of a format.
func (f *found) read(data []byte, format Format) {
	if why, bad := unreadable(data); bad && format != JSON && format != Properties { // which say it themselves
		f.fail(why)
		return
	}
	switch inUTF16, isUTF16 := findUTF16(data); {
	case isUTF16 && len(data) <= link.MaxBytes:
		f.fail(inUTF16)
	case (format == JSON || format == Terraform && isJSON(data)) && isTerraformLog(data):
		f.fail(terraformLogFinding())
	case format == Properties:
		configs, directive := withoutTemplateLines(data)
		r, findings := readProperties(configs)
		if len(findings) == 0 {
			findings = mirrorMaker(r)
		}
		f.items = []Item{{Request: r, Findings: findings}}
		f.doubt(head(data))
		if directive >= 0 {
			f.items[0].markTemplate(link.OffsetAt(directive))
		}
	case format == JSON:
		f.json(data)
	case format == Markdown:
		f.markdown(data)
	case format == CFK:
		f.none = "the file has no resource of the kind ClusterLink"
		s := newScript(f)
		s.filledFirst = true
		s.documents(data, true)
		hasResource := slices.ContainsFunc(f.items, func(i Item) bool { return i.resource != nil })
		if hasResource && f.disk.resources().hasOverlay {
			f.markNotApplied(overlaysOfYtt, 0, 0)
		}
	case format == CLI:
		f.none = "the file has no command that creates a cluster link"
		s := newScript(f)
		name, ext := extension(f.disk.name)
		if strings.Contains(name, "makefile") || ext == ".mk" || ext == "" && looksLikeMakefile(data) {
			s.readMakefile(document.Whole(data), true)
			return
		}
		s.filledFirst = hasRecipes(data)
		if s.filledFirst { // an argument of make overrides a variable
			s.constants = nil
		}
		s.read(document.Whole(data), 0, true)
	case format == "":
		f.none = "the format of the file is unknown; name it"
	case isJSON(afterComments(data)) || formatOfJSON(data) == Terraform:
		if root, bad := parseJSON(data); bad != nil {
			f.fail(*bad)
		} else {
			f.plan(root)
		}
	default:
		f.hcl(data)
	}
}

// maxItems is how many links a file may define: each takes much more memory than its text.
const maxItems = 10_000

// file adds the name of the file and the positions to what was found.
func (f *found) file(name string, data []byte, src source) *File {
	items := f.items
	for i := range items {
		items[i].Findings = withLostBytes(items[i].Findings, items[i].subjects(), items[i].Offset, items[i].Start)
		sortFindings(items[i].Findings)
	}
	for i := range f.operations {
		o := &f.operations[i]
		o.Findings = withLostBytes(o.Findings, o.subjects(), o.Offset, o.Start)
		sortFindings(o.Findings)
	}
	slices.SortStableFunc(items, func(a, b Item) int { return cmp.Compare(a.begins(), b.begins()) })
	switch {
	case items == nil:
		items = failed(noLink(f.none))
	case len(items) > maxItems:
		items = append(items[:maxItems:maxItems], failed(link.Finding{
			Code: codes.MalformedTooMany, Offset: max(items[maxItems].Start, link.OffsetAt(0)),
			Detail: fmt.Sprintf("the file defines more than %d links; those from here on are not read", maxItems), Cure: "Split it into several files.",
		})...)
	}
	for i := range items {
		items[i].File, items[i].Index, items[i].source = name, i, src
		items[i].dollars = f.dollars
		if items[i].ValidateOnly {
			excuseDryRunInBody(items[i].Findings)
		}
		items[i].Request.SetFindings(items[i].Findings)
		if len(items[i].instances) > maxInstances {
			f.addLimit(items[i].Start, tooManyInstances)
		}
		items[i].settleInstances(f.budget)
	}
	for i := range f.mirrors {
		m := &f.mirrors[i]
		m.Findings = withLostBytes(m.Findings, m.subjects(), m.Offset, m.Start)
		sortFindings(m.Findings)
		m.File, m.Index, m.source, m.format = name, i, src, CLI
		m.dollars = f.dollars
	}
	out := &File{Items: items, Operations: f.operations, Mirrors: f.mirrors, name: name, data: data, source: src, settings: f.settings, origins: f.origins}
	out.Deletions = f.deletions
	if f.items == nil && (f.operations != nil || f.mirrors != nil || f.forgets) {
		out.Items, out.noLink = nil, items
	}
	out.numberStretches(f.turns)
	f.rest = append(f.rest, f.limits...)
	sortFindings(f.rest)
	out.rest, out.secrets = slices.Compact(f.rest), f.secrets
	if n := link.MaxFindings; len(out.rest) > n {
		out.rest = append(out.rest[:n], limitFinding(out.rest[n].Offset, "the commands have more than 1000 problems; the rest was not read"))
	}
	if f.ofInstances != nil {
		out.fillByInstances(f.ofInstances)
	}
	return out
}

func sortFindings(list []link.Finding) {
	slices.SortStableFunc(list, func(a, b link.Finding) int { return cmp.Compare(a.Offset, b.Offset) })
}

// begins returns the offset of an item or, if nothing could be read, that of its first
// finding.
func (i *Item) begins() link.Offset {
	if !i.Start.IsValid() && len(i.Findings) > 0 {
		return i.Findings[0].Offset
	}
	return i.Start
}

func noLink(detail string) link.Finding {
	return link.Finding{Code: codes.MalformedNoLink, Offset: link.OffsetAt(0), Detail: detail}
}
