package validatetest

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
)

// spoil returns a JSON document with one mistake in one of its objects, at any depth and in any entry of a list.
func spoil(t *rapid.T, document []byte) []byte {
	var root any
	if err := json.Unmarshal(document, &root); err != nil {
		t.Fatalf("validatetest: %v", err)
	}

	object := uniform.Pick(t, "object", objectsIn(root)...)
	if len(object) == 0 || uniform.Pick(t, "unknown member", false, false, true) {
		object[uniform.Pick(t, "member", "comment", "Name", "", "0", "example.com/owner", "~1", `a"b`, "größe")] = "x"
		return marshal(t, root)
	}

	member := uniform.Pick(t, "member", slices.Sorted(maps.Keys(object))...)
	if uniform.Pick(t, "missing", false, false, false, true) {
		delete(object, member)
		return marshal(t, root)
	}

	wrong := []any{nil, "", 7, true, []any{object[member]}, map[string]any{}}
	if text, ok := object[member].(string); ok {
		wrong = append(wrong, text+"x", text+"*", text+" ", strings.ToLower(text))
	}
	object[member] = uniform.Pick(t, "value", wrong...)
	return marshal(t, root)
}

// objectsIn lists the objects of a decoded document, in the same order each time.
func objectsIn(value any) (objects []map[string]any) {
	switch value := value.(type) {
	case map[string]any:
		objects = append(objects, value)
		for _, member := range slices.Sorted(maps.Keys(value)) {
			objects = append(objects, objectsIn(value[member])...)
		}
	case []any:
		for _, entry := range value {
			objects = append(objects, objectsIn(entry)...)
		}
	}
	return objects
}
