package link

import (
	"cmp"
	"encoding/json"
	"iter"
	"maps"
	"slices"
)

// extra writes unknown members.
func (o *objectWriter) extra(members map[string]json.RawMessage) {
	if len(members) == 0 {
		return // the usual case, without allocations
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		quoted := appendString(nil, name)
		o.name(string(quoted[1 : len(quoted)-1]))
		o.dst = append(o.dst, members[name]...)
	}
}

// count writes a number of records, or null.
func (o *objectWriter) count(name string, n int64, isUnknown bool) {
	if isUnknown {
		o.null(name)
		return
	}
	o.number(name, n)
}

// head writes the first members of every item.
func (o *objectWriter) head(kind string, m *Metadata) {
	o.text("kind", kind)
	o.object("metadata", func(o *objectWriter) {
		o.text("self", m.Self)
		o.optional("resource_name", m.ResourceName)
		o.extra(m.Extra)
	})
}

// AppendJSON appends the JSON of l to dst.
func (l *List[Item]) AppendJSON(dst []byte) []byte {
	kind := ""
	switch any(l).(type) {
	case *List[LinkData]:
		kind = KindLinkList
	case *List[LinkConfigData]:
		kind = KindLinkConfigList
	case *List[MirrorData]:
		kind = KindMirrorList
	case *List[AlterMirrorData]:
		kind = KindAlterMirrorsList
	}
	return appendObject(dst, func(o *objectWriter) {
		o.text("kind", cmp.Or(l.Kind, kind))
		o.object("metadata", func(o *objectWriter) {
			o.text("self", l.Metadata.Self)
			o.nullable("next", l.Metadata.Next)
			o.optional("resource_name", l.Metadata.ResourceName)
			o.extra(l.Metadata.Extra)
		})
		writeItems(o, "data", l.Data, func(dst []byte, item *Item) []byte {
			return any(item).(interface{ AppendJSON([]byte) []byte }).AppendJSON(dst)
		})
		o.extra(l.Extra)
	})
}

// AppendJSON appends the JSON of d to dst.
func (d *LinkData) AppendJSON(dst []byte) []byte {
	return d.AppendJSONTopics(dst, slices.Values(d.TopicNames))
}

// AppendJSONTopics is [LinkData.AppendJSON] with topics in the place of TopicNames, for
// links with too many to keep in memory. It iterates once; nil means none.
func (d *LinkData) AppendJSONTopics(dst []byte, topics iter.Seq[string]) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.head(cmp.Or(d.Kind, KindLink), &d.Metadata)
		o.nullable("source_cluster_id", d.SourceClusterID)
		o.nullable("destination_cluster_id", d.DestinationClusterID)
		o.nullable("remote_cluster_id", d.RemoteClusterID)
		o.text("link_name", d.LinkName)
		o.optional("link_id", d.LinkID)
		o.text("cluster_link_id", d.ClusterLinkID)
		o.texts("topic_names", topics)
		if d.LinkError != "" || d.LinkErrorMessage != "" {
			o.optional("link_error", string(d.LinkError))
			o.text("link_error_message", d.LinkErrorMessage)
		}
		o.optional("link_state", string(d.LinkState))
		if d.Tasks != nil {
			writeItems(o, "tasks", d.Tasks, appendTask)
		}
		if d.CategoryCounts != nil {
			writeItems(o, "category_counts", d.CategoryCounts, appendCategory)
		}
		o.extra(d.Extra)
	})
}

func appendTask(dst []byte, t *LinkTask) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.text("task_name", string(t.TaskName))
		o.text("state", string(t.State))
		writeItems(o, "errors", t.Errors, appendTaskError)
		o.extra(t.Extra)
	})
}

func appendTaskError(dst []byte, e *LinkTaskError) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.text("error_code", string(e.ErrorCode))
		o.text("error_message", e.ErrorMessage)
		o.extra(e.Extra)
	})
}

func appendCategory(dst []byte, c *LinkCategory) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.text("state_category", string(c.StateCategory))
		o.number("count", int64(c.Count))
		o.extra(c.Extra)
	})
}

// AppendJSON appends the JSON of d to dst.
func (d *LinkConfigData) AppendJSON(dst []byte) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.head(cmp.Or(d.Kind, KindLinkConfig), &d.Metadata)
		o.text("cluster_id", d.ClusterID)
		o.text("name", d.Name)
		hidden := d.hidden()
		if d.Value == nil || hidden {
			o.null("value")
		} else {
			o.text("value", *d.Value)
		}
		o.boolean("is_default", d.IsDefault)
		o.boolean("is_read_only", d.IsReadOnly)
		o.boolean("is_sensitive", d.IsSensitive)
		if d.OldNames {
			o.boolean("default", d.IsDefault)
			o.boolean("read_only", d.IsReadOnly)
			o.boolean("sensitive", d.IsSensitive)
		}
		o.text("source", string(d.Source))
		o.texts("synonyms", slices.Values(d.Synonyms))
		o.text("link_name", d.LinkName)
		if !hidden {
			o.extra(d.Extra)
		}
	})
}

// AppendJSON appends the JSON of d to dst.
func (d *MirrorData) AppendJSON(dst []byte) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.head(cmp.Or(d.Kind, KindMirror), &d.Metadata)
		o.text("link_name", d.LinkName)
		o.text("mirror_topic_name", d.MirrorTopicName)
		o.text("source_topic_name", d.SourceTopicName)
		o.number("num_partitions", int64(d.NumPartitions))
		writeItems(o, "mirror_lags", d.MirrorLags, appendLag)
		o.text("mirror_status", string(d.MirrorStatus))
		o.optional("mirror_topic_error", string(d.MirrorTopicError))
		o.number("state_time_ms", d.StateTimeMS)
		if d.TransitionErrors != nil {
			writeItems(o, "mirror_state_transition_errors", d.TransitionErrors, appendTaskError)
		}
		o.extra(d.Extra)
	})
}

func appendLag(dst []byte, l *MirrorLag) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.number("partition", int64(l.Partition))
		o.count("lag", l.Lag, l.Unknown)
		o.number("last_source_fetch_offset", l.LastSourceFetchOffset)
	})
}

// AppendJSON appends the JSON of d to dst.
func (d *AlterMirrorData) AppendJSON(dst []byte) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.head(cmp.Or(d.Kind, KindAlterMirror), &d.Metadata)
		o.text("mirror_topic_name", d.MirrorTopicName)
		o.nullable("error_message", d.ErrorMessage)
		if d.ErrorCode == 0 {
			o.null("error_code")
		} else {
			o.number("error_code", int64(d.ErrorCode))
		}
		writeItems(o, "mirror_lags", d.MirrorLags, appendLag)
		if d.MessagesTruncated == nil {
			o.null("messages_truncated")
		} else {
			o.number("messages_truncated", *d.MessagesTruncated)
		}
		writeItems(o, "partition_level_truncation_data", d.Partitions, appendTruncation)
		o.extra(d.Extra)
	})
}

func appendTruncation(dst []byte, p *PartitionTruncation) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.number("partition_id", int64(p.PartitionID))
		o.number("offset_truncated_to", p.OffsetTruncatedTo)
		o.count("messages_truncated", p.MessagesTruncated, p.Unknown)
	})
}

// AppendJSON appends the JSON of b to dst.
func (b *ErrorBody) AppendJSON(dst []byte) []byte {
	return appendObject(dst, func(o *objectWriter) {
		o.optional("id", b.ID)
		o.optional("status", b.Status)
		o.optional("code", b.Code)
		o.optional("title", b.Title)
		o.optional("detail", b.Detail)
		if b.Pointer != "" || b.Parameter != "" {
			o.object("source", func(o *objectWriter) {
				o.optional("pointer", string(b.Pointer))
				o.optional("parameter", b.Parameter)
			})
		}
		o.number("error_code", int64(b.ErrorCode))
		o.nullable("message", b.Message)
		o.extra(b.Extra)
	})
}

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (l List[Item]) MarshalJSON() ([]byte, error) { return l.AppendJSON(nil), nil }

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (d LinkData) MarshalJSON() ([]byte, error) { return d.AppendJSON(nil), nil }

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (d LinkConfigData) MarshalJSON() ([]byte, error) { return d.AppendJSON(nil), nil }

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (d MirrorData) MarshalJSON() ([]byte, error) { return d.AppendJSON(nil), nil }

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (d AlterMirrorData) MarshalJSON() ([]byte, error) { return d.AppendJSON(nil), nil }

// MarshalJSON implements [json.Marshaler]; the error is always nil.
func (b ErrorBody) MarshalJSON() ([]byte, error) { return b.AppendJSON(nil), nil }
