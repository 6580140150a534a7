package listing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// json reads an answer of the REST API: a list or one item of links, configs or mirror
// topics, the answer to a verb, or an error; and the lists of the confluent command.
// The type of an answer follows from its kind or else from the members of its first
// item; a list may be the bare array of its items.
func (l *Listing) json(document []byte) error {
	items, kind, pages, err := itemsOf(document)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	for _, page := range pages {
		l.setClusterFrom(page.Self)
		if page.Self != "" || page.Next != "" {
			l.Pages = append(l.Pages, page)
		}
	}
	if len(items) == 0 && (kind == "" || kind == link.KindMirror) {
		l.hasEmptyList = true
	}
	if document[0] == '[' {
		l.endDescription()
		defer l.endDescription()
	}

	firstMirror := len(l.Mirrors)
	for i, item := range items {
		items[i] = nil                              // so that the text of a long list is freed as it is read
		if i == 1 && len(l.Mirrors) > firstMirror { // each growth would copy them all
			l.Mirrors = slices.Grow(l.Mirrors, min(len(items), len(document)/shortestMirror))
		}

		k := kind
		if k == "" {
			k = kindByMembers(item)
		}
		switch k {
		case link.KindLink:
			err = decode(&l.Links, item)
		case link.KindLinkConfig:
			if err = decode(&l.Configs, item); err == nil && l.LocalCluster == "" {
				l.LocalCluster = l.Configs[len(l.Configs)-1].ClusterID
			}
		case link.KindMirror:
			l.endDescription()
			err = decode(&l.Mirrors, item)
		case link.KindAlterMirror:
			err = decode(&l.Altered, item)
		case kindError:
			err = decode(&l.Errors, item)
		case kindErrors:
			var failure struct{ Errors []link.ErrorBody }
			err = json.Unmarshal(item, &failure)
			l.Errors = append(l.Errors, failure.Errors...)
		default: // output of the confluent command, whose members have the names of its table columns
			var members map[string]any
			exact := json.NewDecoder(bytes.NewReader(item))
			exact.UseNumber()
			if exact.Decode(&members) != nil {
				return errOther
			}
			err = l.object(members)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// shortestMirror is less than the length of any mirror topic in JSON.
const shortestMirror = len(`{"mirror_topic_name":"","mirror_status":""}`)

// The kinds that this package uses for an error body and for an object with a list of them, which have none.
const (
	kindError  = "error"
	kindErrors = "errors"
)

// lists maps the kind of a list to the kind of its items.
var lists = map[string]string{
	link.KindLinkList: link.KindLink, link.KindLinkConfigList: link.KindLinkConfig,
	link.KindMirrorList: link.KindMirror, link.KindAlterMirrorsList: link.KindAlterMirror,
}

// itemsOf splits a document into its items. It also returns their kind, which is empty if the document does not have
// it, and the addresses of its answers.
func itemsOf(document []byte) (items []json.RawMessage, kind string, pages []Page, err error) {
	type answer struct {
		Kind     string
		Metadata Page
		Data     []json.RawMessage
	}
	var head answer
	if document[0] == '[' {
		if err = json.Unmarshal(document, &items); err == nil && len(items) > 0 {
			_ = json.Unmarshal(items[0], &head) // an item that is no object has no kind
		}
		if head.Data == nil {
			return items, "", []Page{head.Metadata}, err
		}
		var answers []answer // jq puts them in a list
		err = json.Unmarshal(document, &answers)
		items = nil
		for _, a := range answers {
			items, pages = append(items, a.Data...), append(pages, a.Metadata)
		}
		return items, lists[head.Kind], pages, err
	}
	if err := json.Unmarshal(document, &head); err != nil {
		return nil, "", nil, err
	}
	if item, ok := lists[head.Kind]; ok || head.Data != nil {
		return head.Data, item, []Page{head.Metadata}, nil
	}
	return []json.RawMessage{document}, head.Kind, []Page{head.Metadata}, nil
}

// kindByMembers infers the kind of an item from its members. It is empty if the item is not
// from the API.
func kindByMembers(item []byte) string {
	var members map[string]json.RawMessage
	if json.Unmarshal(item, &members) != nil {
		return ""
	}
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { _, ok := members[name]; return ok })
	}
	switch {
	case isError(members):
		return kindError
	case len(members) == 1 && isListOfErrors(members["errors"]):
		return kindErrors
	case has("mirror_topic_name") && has("error_code") && !has("partition") && !bytes.HasPrefix(members["error_code"], []byte(`"`)):
		// The confluent command has a row for each partition, or totals whose code is a string.
		return link.KindAlterMirror
	case has("mirror_topic_name") && has("mirror_lags", "mirror_status") && !has("status_time_ms", "status_time", "num_partition"):
		return link.KindMirror
	case has("name") && has("value", "is_default", "source"):
		return link.KindLinkConfig
	case has("link_name") && (len(members) == 1 || has("cluster_link_id", "topic_names", "topics_names")):
		return link.KindLink
	}
	return ""
}

// isError reports whether an object is an error of the API. All its members are optional. The error of a task or of a
// mirror topic differs by its error_message.
func isError(members map[string]json.RawMessage) bool {
	has := func(name string) bool { return members[name] != nil }
	if has("error_code") && has("message") {
		return true
	}

	for name := range members {
		if !slices.Contains([]string{"id", "status", "code", "title", "detail", "source", "error_code", "message", "type", "instance"}, name) {
			return false
		}
	}
	if status, err := strconv.Atoi(strings.Trim(string(members["status"]), `"`)); err == nil {
		return status >= 400
	}
	_, err := strconv.Atoi(string(members["error_code"]))
	return err == nil || !has("status") && (has("title") || has("detail"))
}

func isListOfErrors(value json.RawMessage) bool {
	var list []map[string]json.RawMessage
	return json.Unmarshal(value, &list) == nil && slices.ContainsFunc(list, isError)
}

// decode appends an item of the API.
func decode[T any, P interface {
	*T
	json.Unmarshaler
}](to *[]T, item []byte) error {
	var one T
	if err := P(&one).UnmarshalJSON(item); err != nil {
		return err
	}
	*to = append(*to, one)
	return nil
}

// object adds an item whose members have no fixed order.
func (l *Listing) object(members map[string]any) error {
	var r record
	for _, name := range slices.Sorted(maps.Keys(members)) {
		r = append(r, newField(name, scalar(members[name])))
	}
	if !l.add(r) {
		return errOther
	}
	return nil
}

// scalar is a value as text; a list is joined with commas.
func scalar(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case string:
		return v
	case float64:
		return fmt.Sprintf("%.0f", v)
	case json.Number:
		if f, err := v.Float64(); err == nil && strings.ContainsAny(v.String(), ".eE") { // jq writes large numbers so
			return scalar(f)
		}
	case []any:
		var parts []string
		for _, e := range v {
			parts = append(parts, scalar(e))
		}
		return strings.Join(parts, ",")
	case map[string]any: // an error of a task, written as in a table
		if code, ok := v["error_code"]; ok {
			return scalar(code) + ": " + strconv.Quote(scalar(v["error_message"]))
		}
	}
	return fmt.Sprint(v)
}
