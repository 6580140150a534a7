package script_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestParse(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"do R create # fine\r\n\n\t settle\t\n", ""},
		{"dance", "f:1: dance: unknown command"},
		{`"ssl.key.password": "hunter2"`, `f:1: "ssl.key.password":: unknown command`},
		{"MIIEvQIBADANBgkqhkiG9w0 \\", "f:1: [redacted]: unknown command"},
		{"\ndo R", "f:2: do R: want do SIDE EVENT"},
		{"step L", "f:1: step L: want step"},
		{"write X", `f:1: write X: side "X" is neither L nor R`},
		{"do R drained", `there is no event "drained": want create, delete-topic, promote`},
		{"link R promote", `there is no event "promote": want create, delete, pause`},
		{"deny R promote stopped", `no event is refused with the code "stopped"`},
		{"set weather on", `there is no setting "weather": want net, group`},
		{"set net maybe", `"maybe" is neither on nor off`},
		{"expect ACTIVE", "want a status on the left and one on the right"},
		{"expect REGULAR:LIVE", `there is no status "LIVE"`},
		{"pass LIVE:REGULAR", `there is no status "LIVE"`},
		{"expect-link ACTIVE:STOPPED", `there is no state "STOPPED"`},
	} {
		_, wrong := script.Parse(c.text)
		switch {
		case c.want == "" && len(wrong) > 0, c.want != "" && len(wrong) != 1:
			t.Errorf("%q: %v", c.text, wrong)
		case c.want != "" && !strings.Contains(wrong[0].In("f"), c.want):
			t.Errorf("%q: %s", c.text, wrong[0].In("f"))
		}
	}
	s, wrong := script.Parse("dance\nwrite L\nsing\nsettle")
	if got := s.Commands(); len(wrong) != 2 || len(got) != 2 || got[0].Line != 2 || got[1].String() != "settle" {
		t.Errorf("%v, %v", got, wrong)
	}
}

// deaf is a pair that can't do much: it refuses without saying why.
type deaf struct {
	script.Clusters
	reset error
}

func (d deaf) Reset() error { return d.reset }

func (deaf) Set(string, bool) error { return script.ErrCannot }

func (deaf) Do(script.Half, fsm.Event) (link.Code, error) { return script.AnyCode, nil }

func TestRun(t *testing.T) {
	broken := errors.New("broken")
	for _, c := range []struct {
		text string
		pair script.Clusters
		want error
		says string
	}{
		{"deny R promote already-stopped", deaf{}, nil, ""},
		{"do R promote", deaf{}, nil, "script: line 1: do R promote: it was refused with *"},
		{"deny R promote no-such-mirror\nset net off\nwrite L", deaf{}, script.ErrCannot, "line 2"},
		{"write L", deaf{reset: broken}, broken, "reset"},
	} {
		s, wrong := script.Parse(c.text)
		if len(wrong) > 0 {
			t.Fatal(wrong)
		}
		ran := 0
		err := s.Run(c.pair, func(script.Command, error) { ran++ })
		if (err == nil) != (c.says == "") || c.want != nil && !errors.Is(err, c.want) {
			t.Errorf("%q: %v", c.text, err)
		}
		if err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q: %v, want %q", c.text, err, c.says)
		}
		if ran > 2 {
			t.Errorf("%q: went on behind a failure", c.text)
		}
	}
}

// TestStories: what a pair takes note of leads from state to state, and ends
// with what it shows.
func TestStories(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("..", "fsmtest", "scripts", "*.txt"))
	if err != nil || len(files) < 20 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, wrong := script.Parse(string(text))
		if len(wrong) > 0 {
			t.Fatal(file, wrong)
		}
		h := script.NewHalves(fsm.Policy{})
		at := [2]fsm.State{fsm.State(fsm.Regular), fsm.State(fsm.Absent)}
		h.Note = func(e script.Taken) {
			if e.Link {
				return
			}
			if e.From != at[e.At] {
				t.Errorf("%s: %s of %s from %s, it was in %s", file, e.Event, e.At, e.From, at[e.At])
			}
			at[e.At] = e.Verdict.To
		}
		err = s.Run(h, func(c script.Command, _ error) {
			for i, side := range []script.Half{script.Left, script.Right} {
				fences := func(d fsm.Duty) bool { return d.Kind == fsm.Fence }
				if slices.ContainsFunc(h.Duties(side), fences) && at[i] != fsm.State(link.MirrorPendingMirror) {
					t.Errorf("%s:%d: %s must fence in %s", file, c.Line, side, at[i])
				}
			}
		})
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"do R create\nexpect REGULAR:ACTIVE", "deny R promote already-stopped # x", "set net off", ":", "pass :"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, wrong := script.Parse(text)
		if len(text) > 200 {
			return
		}
		// A script that can be read can be played: it comes true or says why not.
		err := s.Run(script.NewHalves(fsm.Policy{}), nil)
		var at *script.Error
		if err != nil && !errors.As(err, &at) {
			t.Errorf("%q: %v (%v)", text, err, wrong)
		}
	})
}

// The cases are rows of the table "Ways out" in STATES.md, and what may follow a withdrawal.
func TestHalvesHaveTheWaysOut(t *testing.T) {
	const (
		mirrored     = "write L; do R create; settle; "
		synchronizes = mirrored + "do R reverse-and-start-mirror; pass PENDING_MIRROR:PENDING_SYNCHRONIZE; "
		drains       = synchronizes + "pass PENDING_MIRROR:PENDING_STOPPED; "
		restores     = mirrored + "do R failover; settle; do L truncate-and-restore; deny L failover mid-restore; "
		cut          = "set net off; settle; "
		losesLeft    = "set force on; link L delete; settle; "
		losesRight   = "set force on; link R delete; settle; "
		givesUp      = "deny R failover mid-reverse; do R pause; do R failover; settle; write R; "
		withdraws    = "do L failover; settle; expect-link "
		withdrawn    = restores + cut + "do L failover; settle; set net on; settle; "
	)
	for name, text := range map[string]string{
		"a reversal, other cluster dead":      synchronizes + "deny R pause mirror-pending; " + cut + givesUp,
		"a reversal, other half deleted":      synchronizes + losesLeft + givesUp,
		"a drain, other cluster dead":         drains + cut + givesUp,
		"a drain, other half deleted":         drains + losesLeft + givesUp,
		"a drain behind a group":              drains + "set group on; settle; do R pause; settle; write L",
		"a reversal whose half is back":       mirrored + "do R reverse-and-start-mirror; " + losesLeft + "link L create; settle; expect ACTIVE:STOPPED",
		"a fenced source, other cluster dead": synchronizes + cut + "deny L failover mid-reverse; " + losesLeft + "write L",
		"a fenced source, other half deleted": synchronizes + losesRight + "write L",
		"a fenced source, topic deleted":      synchronizes + "do R delete-topic; settle; write L",
		"a restore, other cluster dead":       restores + cut + withdraws + "UNAVAILABLE:UNAVAILABLE; write L",
		"a restore, other half deleted":       restores + losesRight + withdraws + "ACTIVE:ABSENT; write L",
		"a restore, other topic deleted":      restores + "do R delete-topic; settle; " + withdraws + "ACTIVE:ACTIVE; write L",
		"a change of mind":                    withdrawn + "do L truncate-and-restore; settle; expect ACTIVE:STOPPED",
		"no restore after new records":        withdrawn + "write L; deny L truncate-and-restore written-again",
	} {
		t.Run(name, func(t *testing.T) { runUnderBothPolicies(t, text) })
	}
}

func TestHalvesWithADeletedOrPausedLink(t *testing.T) {
	const (
		mirrored = "write L; do R create; settle; "
		promoted = mirrored + "do R promote; settle; "
		forced   = mirrored + "set force on; link R delete; "
		reverses = mirrored + "do R reverse-and-start-mirror; "
	)
	for name, text := range map[string]string{
		"no restore":       promoted + "link L delete; deny L truncate-and-restore no-such-link; settle; write L",
		"no creation":      "link R delete; deny R create no-such-link; expect REGULAR:ABSENT",
		"no verb":          forced + "deny R failover no-such-link; expect REGULAR:STOPPED",
		"a deleted topic":  forced + "do R delete-topic; settle; expect REGULAR:ABSENT",
		"force and step":   forced + "expect REGULAR:STOPPED; write R; step; expect REGULAR:REGULAR",
		"force and settle": forced + "settle; expect REGULAR:REGULAR",
		"a new half inherits no topic": forced + "link R create; deny L truncate-and-restore peer-not-stopped; " +
			"deny R promote not-a-mirror",
		"a stop needs its link until it is told": reverses + "pass PENDING_MIRROR:STOPPED; " +
			"deny-link R delete live-mirrors; settle; link R delete",
		"no reversal ends over a released source": reverses + "pass PENDING_MIRROR:PENDING_STOPPED; " +
			"set force on; link L delete; link L create; settle; write L; deny-write R; do R pause",
		"a paused half withdraws its restore": promoted + "do L truncate-and-restore; link L pause; " +
			"link R delete; settle; do L failover; settle; write L",
		"a paused half does not follow a failover": reverses + "set group on; settle; link L pause; do R pause; " +
			"do R failover; settle; deny L failover mid-reverse",
	} {
		t.Run(name, func(t *testing.T) { runUnderBothPolicies(t, text) })
	}
}

// runUnderBothPolicies runs commands that are separated by semicolons.
func runUnderBothPolicies(t *testing.T, text string) {
	t.Helper()
	s, wrong := script.Parse(strings.ReplaceAll(text, "; ", "\n"))
	if len(wrong) > 0 {
		t.Fatal(wrong)
	}
	for _, policy := range []fsm.Policy{{}, fsm.SafePolicy()} {
		if err := s.Run(script.NewHalves(policy), nil); err != nil {
			t.Errorf("under %+v: %v", policy, err)
		}
	}
}

func TestParseSkipsAByteOrderMark(t *testing.T) {
	for _, text := range []string{"do L create\r\n", "# a comment\ndo L create\n"} {
		if _, wrong := script.Parse("\ufeff" + text); len(wrong) > 0 {
			t.Errorf("%q after the mark: %v", text, wrong)
		}
	}
}
