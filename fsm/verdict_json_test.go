package fsm_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
)

func TestVerdictReadsItsJSON(t *testing.T) {
	for _, table := range tables() {
		for _, r := range table.Rows() {
			want := table.Next(r.From, r.On, r.Guard.Need)
			text, err := json.Marshal(want)
			if err != nil {
				t.Fatal(err)
			}

			var got fsm.Verdict
			want.Text, want.Row = "", "" // they are not written
			if err := json.Unmarshal(text, &got); err != nil || got != want {
				t.Fatalf("%s: %+v, %v", text, got, err)
			}
		}
	}
}

func TestAGuardWithAnUnknownFactIsAnError(t *testing.T) {
	var g fsm.Guard
	if err := g.UnmarshalText([]byte("force & !sunny")); err == nil || !strings.Contains(err.Error(), "sunny") {
		t.Errorf("the guard is read as %q; want an error that names the fact, got %v", g, err)
	}
}

func FuzzGuardText(f *testing.F) {
	for _, text := range []string{"", "live-mirrors & !force", "sunny", "force & ", "!"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		g, again := fsm.Guard{Need: fsm.Force}, fsm.Guard{} // the text replaces an earlier guard
		if err := g.UnmarshalText([]byte(text)); err != nil {
			return
		}
		if (g == fsm.Guard{}) != (text == "") {
			t.Errorf("%q is read as %q", text, g)
		}
		if err := again.UnmarshalText([]byte(g.String())); err != nil || again != g {
			t.Errorf("%q is read as %q, then as %q: %v", text, g, again, err)
		}
	})
}
