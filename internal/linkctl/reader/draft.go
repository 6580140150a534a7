package reader

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/link"
)

// MirrorTopic is a mirror topic that a definition has in addition to the link, as in CFK's
// spec.mirrorTopics. It is not part of the create request. The zero value is empty.
type MirrorTopic struct {
	// Name is the mirror topic's name. SourceName is that of its source topic, if the file has it.
	// State is the wanted state, spelled as in the file.
	Name, SourceName, State string
	// Offset is its position in the file.
	Offset link.Offset
}

// Offset returns the offset in the file of the value at p, a pointer into the request. Unlike
// [link.CreateRequest.Offset], it also returns the offsets of cluster ids in all formats.
func (i *Item) Offset(p link.Pointer) link.Offset {
	if i.Request != nil {
		if at := i.Request.Offset(p); at.IsValid() {
			return at
		}
	}
	return i.places[p]
}

// draft is an Item that is being built.
type draft struct {
	Item
	// index maps a name to the index of the last config with it.
	index map[string]int
}

func newDraft() *draft {
	return &draft{Item{Request: &link.CreateRequest{Configs: make([]link.Config, 0, 4)}}, map[string]int{}}
}

func (d *draft) add(name, value string, nameAt, valueAt link.Offset) *link.Config {
	r := d.Request
	d.index[name] = len(r.Configs)
	r.Configs = append(r.Configs, link.Config{
		Name: name, Value: link.NewSecret(value), Index: len(r.Configs), NameOffset: nameAt, ValueOffset: valueAt,
	})
	return &r.Configs[len(r.Configs)-1]
}

// set sets the value of the last config with this name, or adds a config.
func (d *draft) set(name, value string, nameAt, valueAt link.Offset) *link.Config {
	i, ok := d.index[name]
	if !ok {
		return d.add(name, value, nameAt, valueAt)
	}
	c := &d.Request.Configs[i]
	c.Value, c.Null, c.NameOffset, c.ValueOffset = link.NewSecret(value), false, nameAt, valueAt
	for _, p := range []link.Pointer{link.ConfigsPointer.Index(i), c.NamePointer(), c.ValuePointer()} {
		delete(d.origins, p)
	}
	return c
}

// sides has the tools' names for the other cluster and for this one, by link mode. The request contains
// the id of the other cluster (OAS 16870-16965).
var sides = map[link.Mode]struct{ remote, local string }{
	link.ModeDestination:   {"source", "destination"},
	link.ModeSource:        {"destination", "source"},
	link.ModeBidirectional: {"remote", "local"},
}

// remoteID sets the id of the other cluster, if the mode is known.
func (d *draft) remoteID(mode link.Mode, id string, at link.Offset) {
	if side, known := sides[mode]; known && id != "" {
		d.Request.SetRemote(mode, id)
		d.places = map[link.Pointer]link.Offset{link.Pointer("/" + side.remote + "_cluster_id"): at}
	}
}

// ids returns the ids of a request, in the order of [requestWords].
func ids(r *link.CreateRequest) []string {
	return []string{r.SourceClusterID, r.DestinationClusterID, r.RemoteClusterID, r.ClusterLinkID}
}

func (d *draft) name(name string, at link.Offset) {
	d.Name, d.NameGiven, d.NameOffset = name, true, at
}

// addFinding adds a finding, up to the limit of a [link.Decoder].
func (i *Item) addFinding(f link.Finding) {
	f.Detail = lineEnds.Replace(f.Detail)
	switch n := len(i.Findings); {
	case n < link.MaxFindings:
	case n == link.MaxFindings:
		f = link.Finding{
			Code: codes.MalformedTooMany, Offset: f.Offset,
			Detail: fmt.Sprintf("there are more than %d findings; the rest was not read", link.MaxFindings),
		}
	default:
		return
	}
	i.Findings = append(i.Findings, f)
}

func (d *draft) addFindingAt(code link.Code, at link.Offset, detail, cure string) {
	d.addFinding(link.Finding{Code: code, Offset: at, Detail: detail, Cure: cure})
}

// addUnknownName is like addFindingAt, but suggests the correct name if it is known.
func (d *draft) addUnknownName(code link.Code, at link.Offset, detail, cure, meant string) {
	if meant != "" {
		detail, cure = detail+"; did you mean "+meant+"?", "Use "+meant+" instead."
	}
	d.addFindingAt(code, at, detail, cure)
}

// nameHint returns the hint for an unknown name: to use the known name that is nearly the
// same, or another hint.
func nameHint(name string, known []string, otherwise string) string {
	if near := spelling.Nearest(name, known...); near != "" {
		return "Use " + near + "."
	}
	return otherwise
}

func (d *draft) full() bool { return len(d.Findings) > link.MaxFindings }

// lineEnds replaces line ends by spaces, because names in a detail may have some.
var lineEnds = strings.NewReplacer("\n", " ", "\r", " ")

// failed returns the only item of a file that could not be read.
func failed(f link.Finding) []Item {
	d := newDraft()
	d.addFinding(f)
	return []Item{d.Item}
}

// isKey reports whether a name is that of a config of links.
func isKey(name string) bool {
	_, known := link.LookupKey(name)
	return known
}
