package link

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
)

// LinkData is a link in an answer of the API. Empty cluster ids are written
// as null.
type LinkData struct {
	_ struct{}

	// Kind is written as [KindLink] if it is empty.
	Kind     string   `json:"kind"`
	Metadata Metadata `json:"metadata"`

	SourceClusterID      string `json:"source_cluster_id"`
	DestinationClusterID string `json:"destination_cluster_id"`
	RemoteClusterID      string `json:"remote_cluster_id"`
	// LinkName is empty for a remnant, whose state is UNMANAGED_SOURCE.
	LinkName string `json:"link_name"`
	// LinkID and ClusterLinkID are the same id, see [ID.UUID] and [ID.String]. LinkID
	// is deprecated and omitted if it is empty.
	LinkID        string `json:"link_id"`
	ClusterLinkID string `json:"cluster_link_id"`
	// TopicNames are the names of the mirror topics.
	TopicNames []string `json:"topic_names"`
	// LinkError and LinkState are omitted if they are empty; LinkErrorMessage is
	// omitted if it and LinkError are empty.
	LinkError        LinkError `json:"link_error"`
	LinkErrorMessage string    `json:"link_error_message"`
	LinkState        LinkState `json:"link_state"`
	// Tasks are nil if the request did not ask for them.
	Tasks []LinkTask `json:"tasks"`
	// CategoryCounts are nil if the server does not send them.
	CategoryCounts []LinkCategory `json:"category_counts"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// LinkTask is one task of a link.
type LinkTask struct {
	_ struct{}

	TaskName TaskName        `json:"task_name"`
	State    TaskState       `json:"state"`
	Errors   []LinkTaskError `json:"errors"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// LinkTaskError is the error of a task, or the reason why a mirror topic stays in its
// status.
type LinkTaskError struct {
	_ struct{}

	ErrorCode    TaskErrorCode `json:"error_code"`
	ErrorMessage string        `json:"error_message"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// LinkCategory is the number of mirror topics in one category.
type LinkCategory struct {
	_ struct{}

	StateCategory StateCategory `json:"state_category"`
	Count         int           `json:"count"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// linkData is a LinkData without methods.
type linkData LinkData

func readLink(dec *jsontext.Decoder, d *LinkData) error {
	wire := struct {
		linkData
		TopicsNames []string `json:"topics_names"` // a typing error in the first specification
	}{}
	err := jsonv2.UnmarshalDecode(dec, &wire)
	if *d = LinkData(wire.linkData); d.TopicNames == nil {
		d.TopicNames = wire.TopicsNames
	}
	return err
}

// UnmarshalJSON implements [json.Unmarshaler]. It replaces d. The error is a [*ResponseError].
func (d *LinkData) UnmarshalJSON(data []byte) error { return readResponse(data, d) }
