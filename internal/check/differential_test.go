package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestChangesAreWellFormed(t *testing.T) {
	if _, err := readChanges("../../"+changesFile, ""); err != nil {
		t.Error(err)
	}
}

// output returns an observer's output for one scenario, with a step for each object.
func output(scenario string, seen ...string) string {
	var text strings.Builder
	for _, s := range seen {
		fmt.Fprintf(&text, `{"scenario":%q,"operation":"op","seen":{%s}}`+"\n", scenario, s)
	}
	return text.String()
}

func TestComparison(t *testing.T) {
	const (
		one, two  = `"/a":"1"`, `"/a":"2"`
		added     = `"/a":"1","/new":"x"`
		addition  = "@1dc6ab9 addition: a new member\n\top /new: - -> x\n"
		corrected = "@1dc6ab9 corrected: one was wrong\n\top /a: 1 -> 2\n"
	)
	before := output("s/0", one, one, one)

	for name, tc := range map[string]struct{ changes, today, err string }{
		"the same":                      {today: before},
		"a new kind of scenario":        {today: output("new/0", two) + before},
		"a missing scenario":            {today: output("s/1", one), err: "lacks the scenario s/0"},
		"another value":                 {today: output("s/0", one, one, two), err: "s/0, step 3: \n\top /a: 1 -> 2"},
		"a lost member":                 {today: output("s/0", one, one, ""), err: "op /a: 1 -> -"},
		"a lost step":                   {today: output("s/0", one, one), err: "op: is now end"},
		"a new member":                  {today: output("s/0", one, one, added), err: "op /new: - -> x"},
		"a listed addition":             {changes: addition, today: output("s/0", added, added, one)},
		"a break after an addition":     {changes: addition, today: output("s/0", added, one, two), err: "op /a: 1 -> 2"},
		"consequences of a correction":  {changes: corrected, today: output("s/0", one, two+`,"/b":"1"`, "")},
		"corrections hide most steps":   {changes: corrected, today: output("s/0", two, one, one), err: "only 1 of 3 steps"},
		"a change that does not occur":  {changes: corrected, today: before, err: "not seen: one was wrong"},
		"a change since another commit": {changes: strings.Replace(corrected, "1dc6ab9", "0f34ed4", 1), today: output("s/0", one, one, two), err: "op /a: 1 -> 2"},
		"a change without a reason":     {changes: "@1dc6ab9 corrected:\n", err: ":1: want"},
	} {
		t.Run(name, func(t *testing.T) {
			g := &gate{root: t.TempDir()}
			write(t, g, map[string]string{changesFile: tc.changes})

			changes, err := readChanges(g.path(changesFile), "1dc6ab9")
			c := comparison{changes: changes}
			if err == nil {
				err = c.run(strings.NewReader(before), strings.NewReader(tc.today))
			}
			if err == nil {
				err = c.err()
			}
			if (err != nil) != (tc.err != "") || (err != nil && !strings.Contains(err.Error(), tc.err)) {
				t.Errorf("error %v, want %q", err, tc.err)
			}
		})
	}
}
