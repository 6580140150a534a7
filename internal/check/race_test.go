package main

import (
	"slices"
	"testing"
)

func TestConcurrentPackages(t *testing.T) {
	g := &gate{root: t.TempDir()}
	write(t, g, map[string]string{
		"pure/a.go":         "package a\n\n// go f() and sync are only words here.\n",
		"pure/a_test.go":    "package a\n",
		"starts/a.go":       "package a\n\nfunc f() { go f() }\n",
		"starts/a_test.go":  "package a\n",
		"tested/a_test.go":  "package a\n\nimport \"sync\"\n\nvar wg sync.WaitGroup\n",
		"lazy/a_test.go":    "package a\n\nimport \"sync\"\n\nvar once sync.Once\n",
		"counts/a_test.go":  "package a\n\nimport \"sync/atomic\"\n",
		"without_test/a.go": "package a\n\nimport \"sync/atomic\"\n",
	})

	got, err := findPackages(g.root, isConcurrent)
	if want := []string{"./counts", "./starts", "./tested"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v, want %q", got, err, want)
	}
}

func TestTheGateAndNightlyShareTheRootsConcurrentPackages(t *testing.T) {
	const concurrent = "package a\n\nimport \"sync/atomic\"\n"
	g := &gate{root: t.TempDir()}
	write(t, g, map[string]string{
		"link/a_test.go":                "package a\n",
		"store/host/a_test.go":          concurrent,
		"store/host/hosttest/a_test.go": concurrent,
	})

	got, err := findPackages(g.root, racesInGate)
	if want := []string{"./store/host"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the gate has %q, %v, want %q", got, err, want)
	}
	got, err = findPackages(g.root, racesAtNight)
	if want := []string{"./store/host/hosttest"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("nightly has %q, %v, want %q", got, err, want)
	}
}

func TestOnlyNightlyRacesNestedModules(t *testing.T) {
	g := &gate{root: t.TempDir(), modules: []string{benchModule, "store/pgstore"}}
	for job, tt := range map[string]struct {
		steps []step
		want  []string
	}{
		"gate":    {g.steps(), []string{"race/root"}},
		"nightly": {g.nightlySteps(), []string{"race/root", "race/store/pgstore"}},
	} {
		t.Run(job, func(t *testing.T) {
			steps, err := choose(tt.steps, []string{"race"})
			var got []string
			for _, s := range steps {
				got = append(got, s.name)
			}
			if err != nil || !slices.Equal(got, tt.want) {
				t.Errorf("the race detector's steps are %q, %v, want %q", got, err, tt.want)
			}
		})
	}
}
