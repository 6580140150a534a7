package link

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"unicode/utf8"
)

// The methods of this file have the form that all common YAML libraries call, so that the
// package needs none of them.

// MarshalYAML lets YAML libraries write the members of [CreateRequest.MarshalJSON].
func (r CreateRequest) MarshalYAML() (any, error) { return toYAML(r) }

// UnmarshalYAML lets YAML libraries read a request like [CreateRequest.UnmarshalJSON]. Its offsets
// are not positions in the YAML text.
func (r *CreateRequest) UnmarshalYAML(read func(any) error) error { return fromYAML(read, r) }

// MarshalYAML lets YAML libraries write the members of [AlterConfigsRequest.MarshalJSON].
func (r AlterConfigsRequest) MarshalYAML() (any, error) { return toYAML(r) }

// UnmarshalYAML lets YAML libraries read a request like [AlterConfigsRequest.UnmarshalJSON]. Its offsets
// are not positions in the YAML text.
func (r *AlterConfigsRequest) UnmarshalYAML(read func(any) error) error { return fromYAML(read, r) }

// MarshalYAML lets YAML libraries write the members of [CreateMirrorRequest.MarshalJSON].
func (r CreateMirrorRequest) MarshalYAML() (any, error) { return toYAML(r) }

// UnmarshalYAML lets YAML libraries read a request like [CreateMirrorRequest.UnmarshalJSON]. Its offsets
// are not positions in the YAML text.
func (r *CreateMirrorRequest) UnmarshalYAML(read func(any) error) error { return fromYAML(read, r) }

// MarshalYAML lets YAML libraries write the members of [AlterMirrorsRequest.MarshalJSON].
func (r AlterMirrorsRequest) MarshalYAML() (any, error) { return toYAML(r) }

// UnmarshalYAML lets YAML libraries read a request like [AlterMirrorsRequest.UnmarshalJSON]. Its offsets
// are not positions in the YAML text.
func (r *AlterMirrorsRequest) UnmarshalYAML(read func(any) error) error { return fromYAML(read, r) }

// toYAML returns a request as maps, slices and plain values.
func toYAML(r json.Marshaler) (value any, err error) {
	text, err := r.MarshalJSON()
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(text, &value)
	return value, err
}

func fromYAML(read func(any) error, r json.Unmarshaler) error {
	var value any
	if err := read(&value); err != nil {
		return err
	}

	value = withTextKeys(value)
	if !isPlain(value) {
		return errors.New("link: the request has a date or binary data, which JSON would change; put the text in quotes")
	}

	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("link: the request can't be written as JSON: %w", err)
	}
	return r.UnmarshalJSON(text)
}

// withTextKeys replaces the maps that some YAML libraries return by those that JSON accepts.
func withTextKeys(value any) any {
	switch v := value.(type) {
	case map[any]any:
		members := make(map[string]any, len(v))
		for name, member := range v {
			members[fmt.Sprint(name)] = withTextKeys(member)
		}
		return members
	case map[string]any:
		for name, member := range v {
			v[name] = withTextKeys(member)
		}
	case []any:
		for i, item := range v {
			v[i] = withTextKeys(item)
		}
	}
	return value
}

// isPlain reports whether JSON keeps the texts of a value. YAML reads 2024-01-01 as a time, which JSON would
// write as 2024-01-01T00:00:00Z.
func isPlain(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return isPlain(slices.Collect(maps.Values(v)))
	case []any:
		return !slices.ContainsFunc(v, func(item any) bool { return !isPlain(item) })
	case string:
		return utf8.ValidString(v)
	case []byte, encoding.TextMarshaler:
		return false
	}
	return true
}
