package link

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
)

// LinkConfigData is one config of a link in an answer of the API.
type LinkConfigData struct {
	_ struct{}

	// Kind is written as [KindLinkConfig] if it is empty.
	Kind     string   `json:"kind"`
	Metadata Metadata `json:"metadata"`

	ClusterID string `json:"cluster_id"`
	Name      string `json:"name"`
	// Value is nil for null: the config is sensitive, or it is not set and has no
	// default. Sensitive values are neither read nor written, and then neither is
	// Extra.
	Value       *string      `json:"value"`
	IsDefault   bool         `json:"is_default"`
	IsReadOnly  bool         `json:"is_read_only"`
	IsSensitive bool         `json:"is_sensitive"`
	Source      ConfigSource `json:"source"`
	Synonyms    []string     `json:"synonyms"`
	LinkName    string       `json:"link_name"`

	// OldNames also writes the flags under their former names default, read_only and
	// sensitive, which Confluent Platform's specification has and older clients read.
	// Reading sets it if it finds them.
	OldNames bool `json:"-"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// linkConfigData is a LinkConfigData without methods.
type linkConfigData LinkConfigData

func readLinkConfig(dec *jsontext.Decoder, d *LinkConfigData) error {
	wire := struct {
		linkConfigData
		IsDefault   *bool `json:"is_default"`
		IsReadOnly  *bool `json:"is_read_only"`
		IsSensitive *bool `json:"is_sensitive"`
		Default     *bool `json:"default"` // the former names (CPOAS, CPSDK)
		ReadOnly    *bool `json:"read_only"`
		Sensitive   *bool `json:"sensitive"`
	}{}
	err := jsonv2.UnmarshalDecode(dec, &wire)
	*d = LinkConfigData(wire.linkConfigData)
	flag := func(now, old *bool) bool {
		d.OldNames = d.OldNames || old != nil
		value := cmp.Or(now, old)
		return value != nil && *value
	}
	d.IsDefault = flag(wire.IsDefault, wire.Default)
	d.IsReadOnly = flag(wire.IsReadOnly, wire.ReadOnly)
	d.IsSensitive = flag(wire.IsSensitive, wire.Sensitive)
	if d.hidden() {
		d.Value, d.Extra = nil, nil
	}
	return err
}

// hidden reports whether the value must not be shown.
func (d *LinkConfigData) hidden() bool {
	k, known := LookupKey(d.Name)
	return d.IsSensitive || known && k.Sensitive
}

// UnmarshalJSON implements [json.Unmarshaler]. It replaces d. The error is a [*ResponseError].
func (d *LinkConfigData) UnmarshalJSON(data []byte) error { return readResponse(data, d) }
