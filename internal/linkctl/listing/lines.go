package listing

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

var (
	// linkField is a field of kafka-cluster-links: name: 'value'. Only its topics have no quotes.
	linkField = regexp.MustCompile(`([A-Za-z][A-Za-z ]*): ?(?:'([^']*)'|\[([^\]]*)\])`)
	// mirrorField is a field of kafka-mirrors: Name: value. Tabs or spaces separate the
	// fields, and a time contains a space.
	mirrorField = regexp.MustCompile(`([A-Za-z]+): (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d|\S*)`)
	// toolLine matches the beginning of a line of kafka-cluster-links, kafka-mirrors, kafka-configs or kafka-replica-status.
	toolLine = regexp.MustCompile(`^(?:Link name: '|Topic: |(?:Dynamic |All )?[Cc]onfigs for cluster-links? |Topic\s+Partition\s+Replica\s+ClusterLink\s)`)
	// configsTitle is the line above the configs that kafka-configs --describe prints; configLine is one config.
	configsTitle = regexp.MustCompile(`^(?:Dynamic |All )?[Cc]onfigs for cluster-links? (\S+) are:$`)
	configLine   = regexp.MustCompile(`^([A-Za-z][\w.-]*)=(.*) sensitive=(true|false) synonyms=\{(?:([A-Z_]+):)?.*\}$`)
	// remoteState is what newer versions say of the other half of a bidirectional link.
	remoteState = regexp.MustCompile(`^Remote link state: '?([A-Z_]+)`)
	// configBegin matches the name of a config in the line of all configs that kafka-cluster-links --describe prints.
	configBegin = regexp.MustCompile(`(?:^|,)([a-z][\w.-]*\.[\w.-]*)=`)
)

// lines reads what kafka-cluster-links, kafka-mirrors --describe, kafka-configs --describe and
// kafka-replica-status print: a line for each link, for each mirror topic with one
// for each partition under it, for each config and for each replica. Other lines, such as warnings of
// the Java runtime, are recorded as skipped.
func (l *Listing) lines(text string) error {
	configsOf, before := "", len(l.Links)+len(l.Mirrors)+len(l.Configs)
	var replicas replicaTable
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		trimmed := strings.TrimSpace(line)
		if replicas.add(l, trimmed) {
			continue
		}
		switch {
		case trimmed == "":
		case nothingFound.MatchString(trimmed):
			l.hasEmptyList = true
		case strings.HasPrefix(trimmed, "Link name: '"):
			r := fields(linkField, line)
			if !l.add(r) {
				return fmt.Errorf("%w: a line of kafka-cluster-links that has only a name", ErrUnknown)
			}
			configsOf = r[0].value
		case remoteState.MatchString(trimmed) && len(l.Links) > 0:
			l.Links[len(l.Links)-1].Tasks = remoteTask(remoteState.FindStringSubmatch(trimmed)[1])
		case strings.HasPrefix(trimmed, "Configs: ") && configsOf != "":
			l.allConfigs(configsOf, strings.TrimPrefix(trimmed, "Configs: "))
		case strings.HasPrefix(trimmed, "Topic: "):
			r := fields(mirrorField, line)
			if !r.has("linkname") { // from kafka-topics
				l.skip("a topic that is no mirror topic")
				continue
			}
			l.mirror(r)
		case strings.HasPrefix(trimmed, "Partition: ") && len(l.Mirrors) > 0:
			m := &l.Mirrors[len(l.Mirrors)-1]
			if lag, ok := fields(mirrorField, line).lag(); ok {
				m.MirrorLags = append(m.MirrorLags, lag)
				m.NumPartitions++
			}
		case configsTitle.MatchString(trimmed):
			configsOf = configsTitle.FindStringSubmatch(trimmed)[1]
		case configLine.MatchString(trimmed): // without a title, somebody searched for them
			m := configLine.FindStringSubmatch(trimmed)
			l.toolConfig(configsOf, m[1], m[2], m[3], m[4])
		default:
			l.skip("a line that is not about a link or a mirror topic")
		}
	}
	if len(l.Links)+len(l.Mirrors)+len(l.Configs) == before && configsOf == "" && replicas.columns == nil {
		return errOther
	}
	return nil
}

// remoteTask returns a task for the state of the other half of a link: the error if it is missing.
func remoteTask(state string) []link.LinkTask {
	if !strings.HasPrefix(state, "REMOTE_LINK_NOT_FOUND") {
		return nil
	}
	return []link.LinkTask{{State: link.TaskActive, Errors: []link.LinkTaskError{{ErrorCode: link.TaskRemoteLinkNotFound}}}}
}

func (l *Listing) toolConfig(linkName, name, value, sensitive, source string) {
	l.config(record{
		newField("linkname", linkName), newField("configname", name), newField("configvalue", value),
		newField("sensitive", sensitive), newField("source", cmp.Or(source, string(link.SourceDynamicClusterLink))),
	})
}

// allConfigs reads the line of configs of a described link. Commas separate them, and are also in values.
func (l *Listing) allConfigs(linkName, text string) {
	names := configBegin.FindAllStringSubmatchIndex(text, -1)
	for i, m := range names {
		end := len(text)
		if i+1 < len(names) {
			end = names[i+1][0]
		}
		key, known := link.LookupKey(text[m[2]:m[3]])
		l.toolConfig(linkName, text[m[2]:m[3]], text[m[1]:end], strconv.FormatBool(!known || key.Sensitive), "")
	}
}

func fields(pattern *regexp.Regexp, line string) record {
	var r record
	for _, m := range pattern.FindAllStringSubmatch(line, -1) {
		r = append(r, newField(strings.TrimSpace(m[1]), strings.Join(m[2:], "")))
	}
	return r
}

// replicaTable is a table of kafka-replica-status. With --include-mirror it has the replicas of the source
// topic as well, under the name of the link.
type replicaTable struct {
	columns []string
	// ends has the end of the local log of each partition.
	ends map[string]int64
}

// add reads a line of the table, and reports whether it is one.
func (t *replicaTable) add(l *Listing, line string) bool {
	cells := strings.Fields(line)
	if len(cells) > 4 && cells[3] == "ClusterLink" {
		t.columns, t.ends = cells, map[string]int64{}
		l.endDescription()
		return true
	}
	if t.columns == nil || len(cells) != len(t.columns) {
		return false
	}
	values := map[string]string{}
	for i, name := range t.columns {
		values[column(name)] = cells[i]
	}
	end, err := strconv.ParseInt(values["logendoffset"], 10, 64)
	if err != nil || values["isleader"] != "true" {
		return true
	}
	partition := values["topic"] + "/" + values["partition"]
	if linkName := values["clusterlink"]; linkName == "-" {
		t.ends[partition] = end
	} else if local, known := t.ends[partition]; known {
		l.mirror(record{
			newField("linkname", linkName), newField("mirrortopic", values["topic"]), newField("partition", values["partition"]),
			newField("lag", strconv.FormatInt(max(0, end-local), 10)), newField("lastfetchsourcehighwatermark", strconv.FormatInt(end, 10)),
		})
	}
	return true
}
