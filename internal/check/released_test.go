package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestRemovedNamesNeedAStep(t *testing.T) {
	const (
		list = "internal/check/apitest/testdata/fsm_work.txt"
		api  = "func New() *Worker\ntype Worker struct\nfield Worker.Limit int\n" +
			"method (*Worker) Request() error\ntype DB interface{ Get() error; Put() error }\n"
	)
	released := files{list: []byte(api)}

	for name, tc := range map[string]struct {
		removed   []string
		changelog string
		want      []string
	}{
		"nothing":                      {},
		"a function":                   {removed: []string{"func New() *Worker"}, want: []string{"fsm/work.New"}},
		"a function with its step":     {removed: []string{"func New() *Worker"}, changelog: "- `work.New` is gone. Call `Open`."},
		"a step of several lines":      {removed: []string{"func New() *Worker"}, changelog: "- Call `Open`\n  in place of `work.New`."},
		"prose after a list":           {removed: []string{"func New() *Worker"}, changelog: "- Call `Open`.\n\nSee `work.New`.", want: []string{"fsm/work.New"}},
		"a longer name":                {removed: []string{"func New() *Worker"}, changelog: "- `work.NewPool` is gone.", want: []string{"fsm/work.New"}},
		"the step of a namesake":       {removed: []string{"func New() *Worker"}, changelog: "- `host.New`\n- `work.Open`", want: []string{"fsm/work.New"}},
		"the advice of another step":   {removed: []string{"func New() *Worker"}, changelog: "- `work.Open` is gone. Call `New`.", want: []string{"fsm/work.New"}},
		"a name that is no code":       {removed: []string{"func New() *Worker"}, changelog: "- work.New is gone.", want: []string{"fsm/work.New"}},
		"a step of an earlier release": {removed: []string{"func New() *Worker"}, changelog: "\n## Earlier\n- `work.New`", want: []string{"fsm/work.New"}},
		"a method":                     {removed: []string{"method (*Worker) Request() error"}, want: []string{"fsm/work.Worker.Request"}},
		"a field with its step":        {removed: []string{"field Worker.Limit int"}, changelog: "- Remove `work.Worker.Limit`."},
		"a field":                      {removed: []string{"field Worker.Limit int"}, want: []string{"fsm/work.Worker.Limit"}},
		"a method of an interface":     {removed: []string{"; Put() error"}, want: []string{"fsm/work.DB.Put"}},
		"a type with its members": {
			removed: []string{"type Worker struct", "field Worker.Limit int", "method (*Worker) Request() error"},
			want:    []string{"fsm/work.Worker"},
		},
		"the package":               {removed: []string{api}, want: []string{"fsm/work"}},
		"the package with its step": {removed: []string{api}, changelog: "- Replace `fsm/work`."},
	} {
		t.Run(name, func(t *testing.T) {
			left := api
			for _, text := range tc.removed {
				left = strings.Replace(left, text, "", 1)
			}
			today := files{changelogFile: []byte("# Changelog\n\n## Latest\n\n### Steps\n" + tc.changelog)}
			if left != "" {
				today[list] = []byte(left)
			}

			var got []string
			for _, line := range removedWithoutStep(released, today) {
				got = append(got, strings.Fields(line)[0])
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("the names without a step are %q, want %q", got, tc.want)
			}
		})
	}
}

func TestOnlySingleTestsAreExcused(t *testing.T) {
	got, err := parseExcused("# a comment\n\nserver TestA: why\r\nserver TestB/case: why\n")
	if want := map[string][]string{"server": {"TestA", "TestB/case"}}; err != nil || !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}

	for _, line := range []string{"server: all of it", "server TestA", "twohosts TestA: it is not run"} {
		if _, err := parseExcused(line); err == nil {
			t.Errorf("%q is accepted", line)
		}
	}
}
