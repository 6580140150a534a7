package link_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestNewCreateRequest(t *testing.T) {
	r := link.NewCreateRequest("a", "1", "b", " 2 ", "a", "3", "n")
	if len(r.Configs) != 4 || r.Configs[3].Index != 3 || !r.Configs[3].Null || r.Configs[0].Null {
		t.Fatalf("configs %v", r.Configs)
	}
	for _, tc := range []struct {
		name, value string
		ok          bool
	}{
		{"a", "3", true},
		{"b", "2", true},
		{"n", "", false},
		{"x", "", false},
	} {
		if v, ok := r.Value(tc.name); v != tc.value || ok != tc.ok {
			t.Errorf("%s: %q, %v", tc.name, v, ok)
		}
	}
	if r.Lookup("a") != &r.Configs[2] || r.Lookup("x") != nil {
		t.Error("Lookup does not give the last entry")
	}
	c := r.Lookup("a")
	if c.Pointer() != "/configs/2" || c.NamePointer() != "/configs/2/name" || c.ValuePointer() != "/configs/2/value" {
		t.Errorf("pointers %s %s %s", c.Pointer(), c.NamePointer(), c.ValuePointer())
	}
}

func TestModes(t *testing.T) {
	for _, tc := range []struct {
		pairs []string
		mode  link.Mode
		conn  link.ConnectionMode
	}{
		{nil, "DESTINATION", "OUTBOUND"},
		{[]string{"link.mode", "", "connection.mode", " "}, "DESTINATION", "OUTBOUND"},
		{[]string{"link.mode", " SOURCE ", "connection.mode", "INBOUND"}, "SOURCE", "INBOUND"},
		{[]string{"link.mode", "source", "connection.mode", "new"}, "source", "new"},
		{[]string{"connection.mode", "INBOUND", "link.mode"}, "DESTINATION", "INBOUND"},
	} {
		r := link.NewCreateRequest(tc.pairs...)
		if r.Mode() != tc.mode || r.ConnectionMode() != tc.conn {
			t.Errorf("%q: %s, %s", tc.pairs, r.Mode(), r.ConnectionMode())
		}
	}
}

func TestClone(t *testing.T) {
	var d link.Decoder
	r := d.Decode([]byte(`{"source_cluster_id":"a","configs":[{"name":"x","value":"1"}]}`))
	c := r.Clone()
	d.Decode([]byte(`{"source_cluster_id":"b","configs":[{"name":"y","value":"2"}]}`))
	if c.SourceClusterID != "a" || c.Configs[0].Name != "x" || c.Configs[0].Value.Reveal() != "1" || c.Offset("/source_cluster_id") == 0 {
		t.Errorf("clone %+v", c)
	}
	c.Configs[0].Name = "z"
	if r.Configs[0].Name != "y" {
		t.Error("a clone shares its configs")
	}
}

// Entries are found by their place in the document, in a request that somebody made
// in another order too.
func TestOffsetByIndex(t *testing.T) {
	for _, order := range [][]int{{0, 1, 2, 3}, {1, 3, 4, 9}, {3, 0, 2, 1}, {9, 4}} {
		r := &link.CreateRequest{}
		for _, index := range order {
			r.Configs = append(r.Configs, link.Config{Index: index, NameOffset: link.OffsetAt(index)})
		}
		for index := range 11 {
			var want link.Offset
			if slices.Contains(order, index) {
				want = link.OffsetAt(index)
			}
			if got := r.Offset(link.ConfigsPointer.Index(index).Append("name")); got != want {
				t.Errorf("%v: entry %d is at %d, want %d", order, index, got, want)
			}
		}
	}
}

func TestRemote(t *testing.T) {
	for _, tc := range []struct{ name, mode, source, destination, remote, want string }{
		{name: "destination half", mode: "DESTINATION", source: "s", destination: "d", remote: "r", want: "s"},
		{name: "source half", mode: "SOURCE", source: "s", destination: "d", remote: "r", want: "d"},
		{name: "bidirectional half", mode: "BIDIRECTIONAL", source: "s", destination: "d", remote: "r", want: "r"},
		{name: "only in another member", mode: "DESTINATION", destination: "d", want: "d"},
		{name: "own id in another member", mode: "DESTINATION", destination: "here"},
		{name: "own id in the mode's member", mode: "DESTINATION", source: "here", destination: "d", want: "here"},
		{name: "no id", mode: "SOURCE"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := link.NewCreateRequest("link.mode", tc.mode)
			r.SourceClusterID = tc.source
			r.DestinationClusterID = tc.destination
			r.RemoteClusterID = tc.remote

			if got := r.Remote("here"); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
