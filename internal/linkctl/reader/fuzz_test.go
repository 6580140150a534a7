package reader

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// checkItem asserts what holds for whatever was read.
func checkItem(t *testing.T, i *Item, data []byte) {
	t.Helper()
	if i.Request == nil {
		t.Fatal("no request")
	}
	offsets := make([]link.Offset, 0, len(i.Findings)+3*len(i.Request.Configs))
	for k, f := range i.Findings {
		if !f.Pointer.Valid() || f.Code == "" || f.Detail == "" {
			t.Errorf("finding %+v", f)
		}
		if k > 0 && f.Offset < i.Findings[k-1].Offset {
			t.Errorf("finding %+v comes after %+v", f, i.Findings[k-1])
		}
		if f.Offset.IsValid() || len(strings.TrimSpace(string(data))) > 0 {
			offsets = append(offsets, f.Offset)
		}
	}
	for k := range i.Request.Configs {
		c := &i.Request.Configs[k]
		offsets = append(offsets, i.Request.Offset(c.Pointer()), c.NameOffset)
		if !c.Null {
			offsets = append(offsets, c.ValueOffset)
		}
	}
	for _, o := range offsets {
		if !o.IsValid() || o.Index() > len(data) {
			t.Errorf("offset %d of %d bytes", o, len(data))
		} else if line, column := i.Position(o); line < 1 || column < 1 {
			t.Errorf("offset %d is at %d, %d", o, line, column)
		}
	}
}

func FuzzReadJSON(f *testing.F) {
	for _, s := range []string{
		"", "[]", `{"configs":[{"name":"x","value":"1"}]}`, `{"link_name":"l","request":{"configs":[{"name":"x"}]}}`,
		`{"query":{"link_name":"q"},"request":{"x":[1,{}]},"request":{}}`, "{\"link_name\":5,\n\"request\":{\"configs\":[{\"value\":tru", `{"request":{}} {}`,
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		file := ReadFile("f.json", data, JSON)
		i := file.Links()[0]
		data = file.Kept()
		checkItem(t, &i, data)
		malformed := false
		for _, x := range i.Findings {
			malformed = malformed || strings.HasPrefix(string(x.Code), "malformed")
		}
		d := json.NewDecoder(bytes.NewReader(data)) // of one value or several
		var err error
		for err == nil {
			err = d.Decode(new(json.RawMessage))
		}
		if !malformed && !errors.Is(err, io.EOF) {
			t.Errorf("%q is not JSON and not malformed", data)
		}
	})
}

func FuzzReadProperties(f *testing.F) {
	for _, s := range []string{
		"", "a=1", "a : \\\n 1\r\n# c\nb", `\u00e4=\uD83D\uDE00`, `a=\u12`, "a\\ b=\\\\\\\n", "\xff", "=", "\\", "a=\xc3\\\xa4", "a 0\\0\nb \\0",
		"\xc8\n\xe3",
	} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		file := ReadFile("f.properties", data, Properties)
		i := file.Links()[0]
		checkItem(t, &i, file.Kept())
		// Each config may have lost a backslash, and have a misread letter; beyond that, one fault ends the reading.
		counts := map[link.Code]int{}
		for _, x := range i.Findings {
			counts[x.Code]++
		}
		lost, misread := counts[codes.BackslashLost], counts[codes.LetterMisread]
		if max(lost, misread) > len(i.Request.Configs) || len(i.Findings)-lost-misread > 1 {
			t.Errorf("%d configs have the findings %v", len(i.Request.Configs), counts)
		}
		for k, c := range i.Request.Configs {
			if c.Index != k || c.Null || !utf8.ValidString(c.Name) || !utf8.ValidString(c.Value.Reveal()) {
				t.Errorf("config %d: index %d, null %v", k, c.Index, c.Null)
			}
			if p := link.ConfigsPointer.Index(k); c.Pointer() != p {
				t.Errorf("pointer %s", c.Pointer())
			}
		}
	})
}
