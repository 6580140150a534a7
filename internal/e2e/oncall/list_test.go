package oncall

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// read prints the answer to a request that only reads.
func (c *call) read(out io.Writer) error {
	path := c.link()
	switch c.Words {
	case "kafka link list":
		path = "/links"
	case "kafka link configuration list":
		path += "/configs"
	case "kafka link task list":
		path += "?include_tasks=true"
	case "kafka mirror list":
		path += "/mirrors"
	case "kafka mirror describe":
		path += "/mirrors/" + url.PathEscape(c.args[0])
	case "kafka mirror state-transition-error list":
		path += "/mirrors/" + url.PathEscape(c.args[0]) + "?include_state_transition_errors=true"
	}
	answer, err := c.request("GET", path, nil)
	if err != nil {
		return err
	}
	var rows []object
	switch c.Words {
	case "kafka link list":
		var list link.List[link.LinkData]
		if err := list.UnmarshalJSON(answer); err != nil {
			return err
		}
		for i := range list.Data {
			rows = append(rows, linkRow(&list.Data[i]))
		}
	case "kafka link describe", "kafka link task list":
		var d link.LinkData
		if err := d.UnmarshalJSON(answer); err != nil {
			return err
		}
		if c.Words == "kafka link describe" {
			d.ClusterLinkID = ""
			return printJSON(out, append(linkRow(&d), countMembers(&d)...))
		}
		for _, t := range d.Tasks {
			rows = append(rows, object{{"task_name", t.TaskName}, {"state", t.State}, {"errors", errorRows(t.Errors)}})
		}
	case "kafka link configuration list":
		var list link.List[link.LinkConfigData]
		if err := list.UnmarshalJSON(answer); err != nil {
			return err
		}
		for _, d := range list.Data {
			value := ""
			if d.Value != nil {
				value = *d.Value
			}
			rows = append(rows, object{{"config_name", d.Name}, {"config_value", value}, {"read_only", d.IsReadOnly}, {"sensitive", d.IsSensitive}, {"source", d.Source}, {"synonyms", append([]string{}, d.Synonyms...)}})
		}
		rows = append(rows, object{{"config_name", "dest.cluster.id"}, {"config_value", c.cluster()}, {"read_only", true}, {"sensitive", true}, {"source", ""}, {"synonyms", nil}})
	case "kafka mirror list":
		var list link.List[link.MirrorData]
		if err := list.UnmarshalJSON(answer); err != nil {
			return err
		}
		for _, d := range list.Data {
			if status := c.flag("--mirror-status"); status != "" && status != string(d.MirrorStatus) {
				continue
			}
			most := int64(0)
			for _, lag := range d.MirrorLags {
				most = max(most, lag.Lag)
			}
			rows = append(rows, object{
				{"link_name", d.LinkName},
				{"mirror_topic_name", d.MirrorTopicName},
				{"source_topic_name", d.SourceTopicName},
				{"mirror_status", d.MirrorStatus},
				{"status_time_ms", d.StateTimeMS},
				{"num_partition", d.NumPartitions},
				{"max_per_partition_mirror_lag", most},
			})
		}
	default:
		var d link.MirrorData
		if err := d.UnmarshalJSON(answer); err != nil {
			return err
		}
		if c.Words != "kafka mirror describe" {
			return c.print(out, errorRows(d.TransitionErrors))
		}
		for _, lag := range d.MirrorLags {
			rows = append(rows, object{
				{"link_name", d.LinkName},
				{"mirror_topic_name", d.MirrorTopicName},
				{"source_topic_name", d.SourceTopicName},
				{"mirror_status", d.MirrorStatus},
				{"mirror_topic_error", d.MirrorTopicError},
				{"status_time_ms", d.StateTimeMS},
				{"partition", lag.Partition},
				{"partition_mirror_lag", lag.Lag},
				{"last_source_fetch_offset", lag.LastSourceFetchOffset},
			})
		}
	}
	return c.print(out, rows)
}

func linkRow(d *link.LinkData) object {
	problem, message := d.LinkError, d.LinkErrorMessage
	if problem.Healthy() { // the command hides NO_ERROR
		problem, message = "", ""
	}
	row := object{
		{"link_name", d.LinkName},
		{"link_id", d.ClusterLinkID},
		{"source_cluster", d.SourceClusterID},
		{"destination_cluster", d.DestinationClusterID},
		{"remote_cluster", d.RemoteClusterID},
		{"state", d.LinkState},
		{"error", problem},
		{"error_message", message},
	}
	return slices.DeleteFunc(row, func(member [2]any) bool {
		return fmt.Sprint(member[1]) == "" && member[0] != "link_name" && member[0] != "state"
	})
}

// countMembers returns the member with the numbers of mirror topics in each category, if there are any.
func countMembers(d *link.LinkData) object {
	var counts []string
	for _, c := range d.CategoryCounts {
		counts = append(counts, fmt.Sprintf("%s: %d", c.StateCategory, c.Count))
	}
	if counts == nil {
		return nil
	}
	return object{{"mirror_partition_states_count", strings.Join(counts, ", ")}}
}

func errorRows(errors []link.LinkTaskError) []object {
	rows := []object{}
	for _, e := range errors {
		rows = append(rows, object{{"error_code", e.ErrorCode}, {"error_message", e.ErrorMessage}})
	}
	return rows
}
