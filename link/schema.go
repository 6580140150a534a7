package link

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"regexp"
	"strings"
)

// schema is a JSON Schema or a part of one.
type schema map[string]any

// CreateRequestSchema returns a JSON Schema (draft 2020-12) of the create request with
// all config keys, for editors and for other languages. It finds less than package
// validate, because a schema can't check which keys work together. Like the service, it
// accepts unknown keys.
func CreateRequestSchema() []byte {
	text := schema{"type": "string"}
	var keys []schema
	var names []string
	for _, k := range Keys() {
		keys = append(keys, k.schema())
		if !strings.HasSuffix(k.Name, family) {
			names = append(names, k.Name)
		}
	}
	members := schema{"configs": schema{"type": "array", "items": schema{
		"type": "object", "required": []string{"name", "value"},
		"properties": schema{"name": schema{"type": "string", "examples": names}, "value": schema{"type": []string{"string", "null"}}},
		"allOf":      keys,
	}}}
	for _, name := range createMembers.names[:memberConfigs] {
		members[name] = text
	}
	// Marshal can't fail on maps, slices, strings and booleans.
	data, _ := jsonv2.Marshal(schema{
		"$schema": "https://json-schema.org/draft/2020-12/schema",
		"title":   "CreateLinkRequestData", "type": "object", "properties": members,
	}, jsonv2.Deterministic(true), jsontext.WithIndent("  "))
	return append(data, '\n')
}

// schema returns the schema of one key: if the name matches, the value must match too.
func (k *Key) schema() schema {
	name, value := schema{"const": k.Name}, schema{"description": k.Doc}
	if prefix, ok := strings.CutSuffix(k.Name, family); ok {
		name = schema{"pattern": "^" + regexp.QuoteMeta(prefix) + "."}
	}
	if pattern, message := k.schemaPattern(); pattern != "" {
		value["pattern"], value["patternErrorMessage"] = pattern, k.Name+" must be "+message+"." // editors show it
	}
	if values := k.schemaExamples(); len(values) > 0 {
		value["examples"] = values
	}
	if k.HasDefault {
		value["default"] = k.Default
	}
	if k.Sensitive {
		value["writeOnly"] = true
	}
	return schema{
		"if":   schema{"required": []string{"name"}, "properties": schema{"name": name}},
		"then": schema{"properties": schema{"value": value}},
	}
}

// schemaExamples returns the values that editors offer.
func (k *Key) schemaExamples() []string {
	switch example := k.Example(); {
	case len(k.Values) > 0:
		return k.Values
	case k.Type == TypeBoolean:
		return []string{"true", "false"}
	case example != "" && example != k.Default:
		return []string{example}
	}
	return nil
}

// schemaPattern returns a pattern for the whole value if the type has one, and its
// description. It allows whitespace at the ends, which the service removes, and
// placeholders, which can have any value.
func (k *Key) schemaPattern() (pattern, message string) {
	switch k.Type {
	case TypeBoolean:
		pattern, message = `[Tt][Rr][Uu][Ee]|[Ff][Aa][Ll][Ss][Ee]`, "true or false"
	case TypeShort, TypeInt, TypeLong:
		pattern, message = `[+-]?[0-9]+`, "a whole number"
	case TypeEnum:
		// Java's security providers add types of stores.
		if !k.OpenValues && !k.FoldCase && !strings.HasSuffix(k.Name, "store.type") {
			pattern = strings.ReplaceAll(regexp.QuoteMeta(strings.Join(k.Values, " ")), " ", "|") // no value has a space
			message = "one of " + strings.Join(k.Values, ", ")
		}
	}
	if pattern == "" {
		return "", ""
	}
	return `^\s*(` + pattern + `)\s*$|[<$%@{\[]`, message
}
