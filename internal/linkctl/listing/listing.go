// Package listing reads listings of the cluster links of one cluster, as tools and the
// REST API print them: answers of the API in JSON; lists and descriptions of the
// confluent command as tables, JSON or YAML; and the lines of kafka-cluster-links,
// kafka-mirrors, kafka-configs and kafka-replica-status.
package listing

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

// Listing is the content of one or more documents about a cluster. If two items
// describe the same thing, the later one is used. The zero value is an empty listing.
// It belongs to the caller and is not safe for concurrent use.
type Listing struct {
	_ struct{}

	Links   []link.LinkData
	Configs []link.LinkConfigData
	Mirrors []link.MirrorData
	// Tasks are the tasks of a link whose name is not in their document.
	Tasks []link.LinkTask
	// TransitionErrors are the reasons why a mirror topic, whose name is not in their
	// document, stays in a pending status.
	TransitionErrors []link.LinkTaskError
	// Altered are the answers to verbs on mirror topics, Errors the answers to rejected
	// requests.
	Altered []link.AlterMirrorData
	Errors  []link.ErrorBody
	// Pages are the addresses of the API's answers.
	Pages []Page
	// LocalCluster is the id of the cluster, empty where no document has it.
	LocalCluster string
	// ClusterMirrors is output of kafka-cluster-mirrors.sh, about Apache Kafka's own mirrors (early access).
	ClusterMirrors kafkamirror.Output
	// Skipped names the columns, members and lines that were not stored in another field,
	// at most a hundred for each document. It contains no values.
	Skipped []string

	// fromTools is set if Kafka's own tools printed an item, fromOthers if something else did.
	fromTools, fromOthers bool
	// listedCluster is the id of the cluster in the documents. The caller may have set LocalCluster without one.
	listedCluster string
	// otherCluster is a second cluster id, found in a document that should be about one cluster.
	otherCluster string
	// described has the partitions of the last mirror topic, as long as further rows may add to it.
	described map[int]bool
	// inTopicRows is set as long as further rows may add topics to the last link.
	inTopicRows bool
	// hasEmptyList is the result of [Listing.ListsMirrors] if there is no mirror topic.
	hasEmptyList bool
}

// UnknownPartition is the partition of a lag that a tool lists as the largest of a mirror
// topic, without saying where it is.
const UnknownPartition = -1

// ErrUnknown matches the error if a document has no form that this package reads.
var ErrUnknown = errors.New("listing: not a list or description of cluster links or mirror topics, such as confluent kafka link list prints")

// ErrEncoding matches the error if the bytes of a document can't be read as text.
var ErrEncoding = errors.New("the encoding can't be read")

// errOther is the reason for an output that can be read, but is not about links.
var errOther = fmt.Errorf("%w: it is not about links", ErrUnknown)

const maxBytes = 64 << 20

// Add reads a document of at most 64 MiB and adds its content to the listing. The
// document may contain several outputs, the commands that printed them, and the heads
// of HTTP answers, as tickets, mails, logs and narrow terminals show them. It is UTF-8,
// or begins with a byte order mark. An error matches [ErrUnknown] or [ErrEncoding], or is a
// [*link.ResponseError], and then the listing is unchanged. A document about another
// cluster than the listing is such an error.
func (l *Listing) Add(document []byte) error {
	if len(document) > maxBytes {
		return fmt.Errorf("%w: %d bytes, at most %d", ErrUnknown, len(document), maxBytes)
	}
	text := plaintext.Decode(document)
	if err := checkEncoding(text); err != nil {
		return err
	}
	return l.addText(bytes.ToValidUTF8(text, []byte("\ufffd")))
}

func (l *Listing) addText(decoded []byte) error {
	text, err := joinTables(asPrinted(decoded))
	if err != nil {
		return err
	}
	read := Listing{LocalCluster: l.LocalCluster}
	if o, ok := kafkamirror.ReadOutput(text); ok {
		l.ClusterMirrors.Partitions = append(l.ClusterMirrors.Partitions, o.Partitions...)
		l.ClusterMirrors.Mirrors = append(l.ClusterMirrors.Mirrors, o.Mirrors...)
		return nil
	}
	if err := read.document(text); err != nil {
		return err
	}
	if read.otherCluster != "" {
		return fmt.Errorf("%w of one cluster: it is about clusters %s and %s", ErrUnknown, read.LocalCluster, read.otherCluster)
	}
	l.Links = append(l.Links, read.Links...)
	l.Configs = append(l.Configs, read.Configs...)
	l.Mirrors = append(l.Mirrors, read.Mirrors...)
	l.Tasks = append(l.Tasks, read.Tasks...)
	l.TransitionErrors = append(l.TransitionErrors, read.TransitionErrors...)
	l.Altered = append(l.Altered, read.Altered...)
	l.Errors = append(l.Errors, read.Errors...)
	l.Pages = append(l.Pages, read.Pages...)
	l.Skipped = append(l.Skipped, read.Skipped...)
	l.hasEmptyList = l.hasEmptyList || read.hasEmptyList
	l.LocalCluster = read.LocalCluster
	l.listedCluster = cmp.Or(read.listedCluster, l.listedCluster)
	l.fromTools, l.fromOthers = l.fromTools || read.fromTools, l.fromOthers || read.fromOthers
	return nil
}

// Page has the address of an answer of the API, and that of the next page if its list goes on.
type Page struct{ Self, Next string }

// LacksPage reports whether a list has a next page that the listing does not contain. A server may give all pages one
// address, so a later answer with the address of a page counts as its next one.
func (l *Listing) LacksPage() bool {
	last := map[string]int{}
	for i, page := range l.Pages {
		last[page.Self] = i
	}
	for i, page := range l.Pages {
		if _, isListed := last[page.Next]; page.Next != "" && !isListed && last[page.Self] == i {
			return true
		}
	}
	return false
}

// FromKafkaTools reports whether all items were printed by Kafka's own tools, such as kafka-mirrors. These are the tools
// for mirror topics of Confluent Platform. It is false for an empty listing.
func (l *Listing) FromKafkaTools() bool { return l.fromTools && !l.fromOthers }

// ListsMirrors reports whether the listing has mirror topics, or an empty list that may be one of mirror topics.
func (l *Listing) ListsMirrors() bool { return len(l.Mirrors) > 0 || l.hasEmptyList }

// NamesCluster reports whether a document has the id in LocalCluster. It is false if only the caller has set that field.
func (l *Listing) NamesCluster() bool {
	return l.LocalCluster != "" && l.LocalCluster == l.listedCluster
}

// errorPage is the error page of a proxy in front of the API.
var errorPage = regexp.MustCompile(`HTTP ERROR (\d{3}) ([A-Za-z ]*)`)

func (l *Listing) page(text string) error {
	m := errorPage.FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("%w: it is an HTML page", ErrUnknown)
	}
	status, _ := strconv.Atoi(m[1])
	l.Errors = append(l.Errors, link.ErrorBody{ErrorCode: status, Message: strings.TrimSpace(m[2])})
	return nil
}

// clusterOf matches the id of the cluster in an address of the API.
var clusterOf = regexp.MustCompile(`/clusters/([^/?]+)/links?\b`)

// setClusterFrom records which cluster an answer is about. Self is the answer's own address, which
// contains the cluster's id.
func (l *Listing) setClusterFrom(self string) {
	m := clusterOf.FindStringSubmatch(self)
	if m == nil {
		return
	}
	if id, err := url.PathUnescape(m[1]); err == nil {
		l.setCluster(id)
	}
}

func (l *Listing) setCluster(id string) {
	switch {
	case id == "":
	case l.LocalCluster == "" || id == l.LocalCluster:
		l.LocalCluster = id
		l.listedCluster = id
	default:
		l.otherCluster = id
	}
}

// skip adds a name to Skipped, unless it is there already.
func (l *Listing) skip(what string) {
	if len(l.Skipped) < 100 && !slices.Contains(l.Skipped, what) {
		l.Skipped = append(l.Skipped, what)
	}
}
