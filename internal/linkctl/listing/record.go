package listing

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// record is one item as a tool prints it: names with values, in order.
type record []field

// field is a name, its normalized form and a value.
type field struct{ name, column, value string }

func newField(name, value string) field { return field{name, column(name), value} }

// column normalizes a name, as tables, JSON and lines spell it differently: "Link Name",
// link_name and LinkName all become linkname.
func column(name string) string { return strings.ToLower(text.Squash(name)) }

func (r record) has(names ...string) bool {
	return slices.ContainsFunc(r, func(f field) bool { return slices.Contains(names, f.column) })
}

// add adds a record. Its names tell what it describes: a link, a mirror topic, a config and
// so on. If they fit none of these, add returns false.
func (l *Listing) add(r record) bool {
	switch {
	case r.has("mirrortopicname") && r.has("errorcode", "errormessage", "messagestruncated"):
		l.answer(r)
	case r.has("mirrortopicname", "mirrortopic", "sourcetopic", "sourcetopicname"):
		l.mirror(r)
	case len(r) == 2 && r.has("errorcode", "mirrorstatetransitionerrorcode") && r.has("errormessage", "mirrorstatetransitionerrormessage"):
		l.transitionError(r)
	case r.has("configname"):
		l.config(r)
	case r.has("taskname"):
		l.task(r)
	case r.has("linkname", "name") && r.has("state", "linkstate", "id", "linkid", "sourcecluster", "destinationcluster", "remotecluster", "remoteclusterid"):
		l.link(r)
	default:
		return false
	}
	return true
}

// place is the target for the value of a column; a nil target means that the column is
// known but not used.
type place struct {
	column string
	at     any
}

// storeValues stores each value of a record in the place for its name. The places are made anew
// for each record, so searching a list is cheaper than building a map.
func (l *Listing) storeValues(r record, places []place) {
	for _, f := range r {
		i := slices.IndexFunc(places, func(p place) bool { return p.column == f.column })
		if i < 0 {
			l.skip(f.name)
		}
		if i < 0 || places[i].at == nil {
			continue
		}
		switch v := reflect.ValueOf(places[i].at).Elem(); v.Kind() {
		case reflect.String:
			v.SetString(f.value)
		case reflect.Int, reflect.Int64:
			n, _ := strconv.ParseInt(f.value, 10, 64)
			v.SetInt(n)
		case reflect.Bool:
			v.SetBool(f.value == "true")
		case reflect.Slice:
			v.Set(reflect.ValueOf(text.List(f.value)))
		}
	}
}

// link adds a link. The confluent command and kafka-cluster-links have their own names for
// the members of the API.
func (l *Listing) link(r record) {
	var d link.LinkData
	var available, counts, local, mode, connection, remote, topic string
	l.storeValues(r, []place{
		{"name", &d.LinkName},
		{"linkname", &d.LinkName},
		{"id", &d.ClusterLinkID},
		{"linkid", &d.ClusterLinkID},
		{"clusterlinkid", &d.ClusterLinkID},
		{"sourcecluster", &d.SourceClusterID},
		{"sourceclusterid", &d.SourceClusterID},
		{"destinationcluster", &d.DestinationClusterID},
		{"destinationclusterid", &d.DestinationClusterID},
		{"remotecluster", &d.RemoteClusterID},
		{"remoteclusterid", &d.RemoteClusterID},
		{"localcluster", &local},
		{"localclusterid", &local},
		{"state", &d.LinkState},
		{"linkstate", &d.LinkState},
		{"remoteclusteravailable", &available},
		{"error", &d.LinkError},
		{"linkerror", &d.LinkError},
		{"errormessage", &d.LinkErrorMessage},
		{"linkerrormessage", &d.LinkErrorMessage},
		{"topicnames", &d.TopicNames},
		{"topics", &d.TopicNames},
		{"topicname", &topic},
		{"linkmode", &mode},
		{"connectionmode", &connection},
		{"remotelinkstate", &remote},
		{"linkcoordinatorid", nil},
		{"linkcoordinatorhost", nil},
		{"mirrorpartitionstatescount", &counts},
	})
	l.setCluster(local)
	d.CategoryCounts = categories(counts)
	d.Tasks = remoteTask(remote)
	switch {
	case d.LinkState == "AVAILABLE": // from older versions of the confluent command
		d.LinkState = link.LinkActive
	case d.LinkState == "SOURCE_UNAVAILABLE": // from Confluent Platform 7.0 and 7.1
		d.LinkState = link.LinkUnavailable
	}
	if available == "true" && d.LinkState == "" { // Confluent Platform 7.0 to 7.3 lists no state
		d.LinkState = link.LinkActive
	}
	if available == "false" && (d.LinkState == "" || d.LinkState == link.LinkActive) { // the state follows after minutes
		d.LinkState = link.LinkUnavailable
	}
	for _, c := range []struct{ name, value string }{{"link.mode", mode}, {"connection.mode", connection}} {
		if c.value != "" {
			l.toolConfig(d.LinkName, c.name, c.value, "false", "")
		}
	}
	l.addLinkRow(d, topic)
}

// addLinkRow adds a link, or another topic of the last link: with --include-topics, the confluent command repeats a link
// for each of its topics.
func (l *Listing) addLinkRow(d link.LinkData, topic string) {
	follows := l.inTopicRows
	l.inTopicRows = topic != ""
	if topic == "" {
		l.Links = append(l.Links, d)
		return
	}

	if follows {
		if last := &l.Links[len(l.Links)-1]; last.LinkName == d.LinkName && last.ClusterLinkID == d.ClusterLinkID {
			d.TopicNames = append(last.TopicNames, topic)
			*last = d
			return
		}
	}
	d.TopicNames = []string{topic}
	l.Links = append(l.Links, d)
}

// categories reads counts as in "ACTIVE: 10, IN_ERROR: 2".
func categories(value string) []link.LinkCategory {
	var list []link.LinkCategory
	for _, word := range text.List(value) {
		category, number, _ := strings.Cut(word, ":")
		if n, err := strconv.Atoi(strings.TrimSpace(number)); err == nil {
			list = append(list, link.LinkCategory{StateCategory: link.StateCategory(category), Count: n})
		}
	}
	return list
}

func (l *Listing) mirror(r record) {
	var d link.MirrorData
	var at, most string
	l.storeValues(r, []place{
		{"linkname", &d.LinkName},
		{"link", &d.LinkName},
		{"mirrortopicname", &d.MirrorTopicName},
		{"mirrortopic", &d.MirrorTopicName},
		{"topic", &d.MirrorTopicName},
		{"sourcetopicname", &d.SourceTopicName},
		{"sourcetopic", &d.SourceTopicName},
		{"mirrorstatus", &d.MirrorStatus},
		{"state", &d.MirrorStatus},
		{"status", &d.MirrorStatus},
		{"mirrortopicerror", &d.MirrorTopicError},
		{"numpartition", &d.NumPartitions},
		{"numpartitions", &d.NumPartitions},
		{"statustimems", &at},
		{"statetimems", &at},
		{"statustime", &at},
		{"statetime", &at},
		{"maxperpartitionmirrorlag", &most},
		{"linkid", nil},
		{"sourcetopicid", nil},
		{"partition", nil},
		{"partitionmirrorlag", nil},
		{"lag", nil},
		{"lastsourcefetchoffset", nil}, // a list of lags has a row for each partition
	})
	if d.MirrorStatus = status(string(d.MirrorStatus)); at != "" {
		d.StateTimeMS = millis(at)
	}
	if n, err := strconv.ParseInt(most, 10, 64); err == nil {
		d.MirrorLags = []link.MirrorLag{{Partition: UnknownPartition, Lag: n, LastSourceFetchOffset: -1}}
	}
	lag, isPartition := r.lag()
	if !isPartition {
		l.endDescription()
		l.Mirrors = append(l.Mirrors, d)
		return
	}

	if !l.continuesDescription(&d, lag.Partition) {
		d.MirrorLags, d.NumPartitions = nil, 0
		l.Mirrors = append(l.Mirrors, d)
		l.described = map[int]bool{}
	}
	m := &l.Mirrors[len(l.Mirrors)-1]
	m.MirrorLags = append(m.MirrorLags, lag)
	m.NumPartitions++
	l.described[lag.Partition] = true
}

// continuesDescription reports whether a row is about another partition of the last mirror topic. Each row repeats the
// status of its topic. So another status, or a partition that comes again, begins a newer description.
func (l *Listing) continuesDescription(row *link.MirrorData, partition int) bool {
	if l.described == nil || l.described[partition] {
		return false
	}
	last := &l.Mirrors[len(l.Mirrors)-1]
	return last.LinkName == row.LinkName && last.MirrorTopicName == row.MirrorTopicName && last.MirrorStatus == row.MirrorStatus
}

// endDescription makes the next row of a partition, or of a link's topic, begin a new item. Call it where an output begins,
// but not between JSON objects: jq prints one for each row.
func (l *Listing) endDescription() { l.described, l.inTopicRows = nil, false }

// lag reads the lag of one partition, if the record describes a partition.
func (r record) lag() (link.MirrorLag, bool) {
	lag := link.MirrorLag{LastSourceFetchOffset: -1}
	found := false
	for _, f := range r {
		n, err := strconv.ParseInt(f.value, 10, 64)
		if err != nil {
			continue
		}
		switch f.column {
		case "partition":
			lag.Partition, found = int(n), true
		case "partitionmirrorlag", "lag":
			lag.Lag = n
		case "lastsourcefetchoffset", "lastfetchsourcehighwatermark":
			lag.LastSourceFetchOffset = n
		}
	}
	return lag, found
}

// status converts the status that a tool prints to that of the API: kafka-mirrors and metrics
// have PausedMirror or PAUSED_MIRROR for PAUSED.
func status(word string) link.MirrorStatus {
	switch s := link.MirrorStatus(word); {
	case word == "Mirror":
		return link.MirrorActive
	case s.Known():
		return s
	}
	name := column(word)
	for _, known := range link.MirrorStatuses() {
		if k := column(string(known)); k == name || k+"mirror" == name {
			return known
		}
	}
	return link.MirrorStatus(word)
}

// millis reads a time as tools print it; one without a zone is read as UTC.
func millis(value string) int64 {
	if n, err := strconv.ParseInt(value, 10, 64); err == nil {
		return n
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02 15:04:05 -0700 MST", "2006-01-02 15:04:05"} {
		if t, err := time.Parse(layout, value); err == nil {
			return t.UnixMilli()
		}
	}
	return 0
}

func (l *Listing) config(r record) {
	var d link.LinkConfigData
	var value string
	l.storeValues(r, []place{
		{"configname", &d.Name},
		{"configvalue", &value},
		{"readonly", &d.IsReadOnly},
		{"sensitive", &d.IsSensitive},
		{"source", &d.Source},
		{"default", nil},
		{"synonyms", &d.Synonyms},
		{"linkname", &d.LinkName},
	})
	if d.Name == "dest.cluster.id" && strings.HasPrefix(value, "lkc-") { // the confluent command adds the cluster that it asked
		l.setCluster(value)
	}
	if value != "" && !d.IsSensitive {
		d.Value = &value
	}
	d.IsDefault = d.Source == link.SourceDefault
	l.Configs = append(l.Configs, d)
}

func (l *Listing) task(r record) {
	var t link.LinkTask
	var errors string
	l.storeValues(r, []place{{"taskname", &t.TaskName}, {"state", &t.State}, {"errors", &errors}})
	t.Errors = taskErrors(errors)
	l.Tasks = append(l.Tasks, t)
}

// taskError matches the code that begins an error of a task; the message follows it.
var taskError = regexp.MustCompile(`(?:^|[,;\s])([A-Z][A-Z_]+)(?::\s*|$)`)

// taskErrors reads errors as in CODE: "message", CODE: "message".
func taskErrors(text string) []link.LinkTaskError {
	var list []link.LinkTaskError
	codes := taskError.FindAllStringSubmatchIndex(text, -1)
	for i, m := range codes {
		end := len(text)
		if i+1 < len(codes) {
			end = codes[i+1][0]
		}
		message := strings.Trim(text[m[1]:end], " ,;")
		if unquoted, err := strconv.Unquote(message); err == nil {
			message = unquoted
		}
		list = append(list, link.LinkTaskError{ErrorCode: link.TaskErrorCode(text[m[2]:m[3]]), ErrorMessage: strings.Trim(message, `"`)})
	}
	return list
}

func (l *Listing) transitionError(r record) {
	var e link.LinkTaskError
	l.storeValues(r, []place{
		{"errorcode", &e.ErrorCode},
		{"mirrorstatetransitionerrorcode", &e.ErrorCode},
		{"errormessage", &e.ErrorMessage},
		{"mirrorstatetransitionerrormessage", &e.ErrorMessage},
	})
	l.TransitionErrors = append(l.TransitionErrors, e)
}

// answer adds the answer to a verb for one partition of a mirror topic, as the
// confluent command prints it. A rejected verb has one row, whose partition is -1.
func (l *Listing) answer(r record) {
	var d link.AlterMirrorData
	var truncated, offset string
	l.storeValues(r, []place{
		{"mirrortopicname", &d.MirrorTopicName},
		{"errormessage", &d.ErrorMessage},
		{"errorcode", &d.ErrorCode},
		{"messagestruncated", &truncated},
		{"offsettruncatedto", &offset},
		{"linkname", nil},
		{"partition", nil},
		{"partitionmirrorlag", nil},
		{"lastsourcefetchoffset", nil},
	})
	at := &d
	lag, ok := r.lag()
	if n := len(l.Altered); n > 0 && ok && continuesAnswer(&l.Altered[n-1], &d, lag.Partition) {
		at = &l.Altered[n-1]
	}
	if ok && lag.Partition >= 0 {
		at.MirrorLags = append(at.MirrorLags, lag)
	}
	if n, err := strconv.ParseInt(truncated, 10, 64); err == nil {
		to, _ := strconv.ParseInt(offset, 10, 64)
		at.Partitions = append(at.Partitions, link.PartitionTruncation{PartitionID: lag.Partition, OffsetTruncatedTo: to, MessagesTruncated: n})
		sum := n
		if at.MessagesTruncated != nil {
			sum += *at.MessagesTruncated
		}
		at.MessagesTruncated = &sum
	}
	if at == &d {
		l.Altered = append(l.Altered, d)
	}
}

// continuesAnswer reports whether a row is about another partition of the answer before it. If a partition comes again,
// it is the answer to another request, and the numbers must not be added.
func continuesAnswer(before, row *link.AlterMirrorData, partition int) bool {
	if before.MirrorTopicName != row.MirrorTopicName || before.Failed() || row.Failed() || len(before.MirrorLags) == 0 {
		return false
	}
	return before.MirrorLags[0].Partition != partition
}
