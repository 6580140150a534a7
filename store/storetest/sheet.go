package storetest

import (
	"errors"
	"fmt"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Check returns an error if the calls of all clients are not linearizable, or if the check takes
// too long. Linearizable means that the results are possible if each call takes effect in a
// single moment between its begin and its end. A call with an unknown outcome may take effect
// at any later time, or never. Each link is checked separately, and the error names a wrong one.
//
// The expected answers do not come from package store, but from a simple model of one link
// and its mirrors.
func (m Mix) Check(calls []LinkCall, timeout time.Duration) error {
	if len(calls) == 0 {
		return errors.New("storetest: nothing was checked: there are no calls")
	}

	byLink := map[string][]porcupine.Operation{}
	for _, c := range calls {
		if c.Answer == mixNothing {
			continue
		}
		op := porcupine.Operation{ClientId: c.Client, Input: c, Call: c.Begin, Return: c.End}
		if c.Answer == mixUnknown {
			op.Return = neverReturns
		}
		byLink[c.Link] = append(byLink[c.Link], op)
	}
	if err := checkLinearizable(byLink, timeout); err != nil {
		return fmt.Errorf("storetest: %w", err)
	}
	return nil
}

type sheet struct {
	exists, paused bool
	value          string
	// mirrors has the state of each topic as a letter, see letters.
	mirrors [mixTopics]byte
	// rev is the link's revision. If vague is set, it is unknown because the answer to the
	// last write was lost; then it is later than newest.
	rev, newest kv.Revision
	vague       bool
}

// letters maps each letter to the status of a mirror topic while its link runs. Two letters
// stand for a pending stop: one from failover, which needs no source, and one from promote.
var letters = map[byte]string{
	'a': "ACTIVE", 'z': "PAUSED", 'p': "PENDING_STOPPED", 'f': "PENDING_STOPPED", 's': "STOPPED", 'x': "FAILED",
}

// moves maps an operation to the letters that allow it, each with the letter that follows.
var moves = map[string]map[byte]byte{
	"create-mirror": {0: 'a'},
	"pause":         {'a': 'z', 'z': 'z'},
	"resume":        {'z': 'a', 'a': 'a'},
	"promote":       {'a': 'p', 'z': 'p', 'p': 'p'},
	"failover":      {'a': 'f', 'z': 'f', 'p': 'f', 'f': 'f', 'x': 'f'},
	"drained":       {'p': 's', 'f': 's', 's': 's'},
	"source-failed": {'a': 'x', 'z': 'z', 'p': 'x', 'f': 'f', 's': 's', 'x': 'x'},
	"delete-topic":  {0: 0, 'a': 0, 'z': 0, 'p': 0, 'f': 0, 's': 0, 'x': 0},
	"get-mirror":    {'a': 'a', 'z': 'z', 'p': 'p', 'f': 'f', 's': 's', 'x': 'x'},
}

func (s sheet) shows(letter byte) string {
	if s.paused && (letter == 'a' || letter == 'p' || letter == 'f') {
		return "LINK_PAUSED"
	}
	return letters[letter]
}

func (s sheet) text() string {
	if s.paused {
		return "PAUSED " + s.value
	}
	return "ACTIVE " + s.value
}

// does returns the model's answer to a call, the result if the call succeeds, and the state
// after it. It ignores revisions.
func (s sheet) does(c LinkCall) (answer, got string, after sheet) {
	after = s
	switch {
	case c.Op == "create-link" && s.exists:
		return mixTaken, "", s
	case c.Op == "create-link":
		after = sheet{exists: true, value: "default", newest: s.newest}
		return mixDone, after.text(), after
	case !s.exists:
		return mixNoLink, "", s
	}
	switch c.Op {
	case "get-link":
	case "set", "set-if":
		after.value = c.Value
	case "pause-link", "resume-link":
		after.paused = c.Op == "pause-link"
	case "delete-link", "force-delete-link":
		for _, letter := range s.mirrors {
			if c.Op == "delete-link" && letter != 0 && letter != 's' {
				return mixInUse, "", s
			}
		}
		return mixDone, "", sheet{newest: max(s.newest, s.rev)}
	default:
		return s.doesMirror(c)
	}
	return mixDone, after.text(), after
}

func (s sheet) doesMirror(c LinkCall) (answer, got string, after sheet) {
	i := int(c.Topic[1] - '0')
	letter, allowed := moves[c.Op][s.mirrors[i]]
	switch {
	case allowed:
		after = s
		after.mirrors[i] = letter
		return mixDone, s.shows(letter), after
	case c.Op == "create-mirror":
		return mixTaken, "", s
	case c.Op == "get-mirror":
		return mixNoMirror, "", s
	}
	return mixRefused, "", s
}

// step returns the possible states of the model after a call; none if its answer is wrong.
func (s sheet) step(c LinkCall) []any {
	answer, got, after := s.does(c)
	mayFail := false
	if c.IfRevision != 0 && s.exists {
		mayFail = s.vague || s.rev != c.IfRevision
		if s.rev != c.IfRevision && !(s.vague && c.IfRevision > s.newest) {
			answer = mixStale
		}
	}
	wrote := answer == mixDone && (after.exists != s.exists || after.paused != s.paused || after.value != s.value)
	if c.Answer == mixUnknown {
		if answer == mixDone && after != s {
			if wrote {
				after.rev, after.vague = 0, after.exists
			}
			return []any{s, after}
		}
		return []any{s}
	}
	if c.Answer == mixStale && mayFail {
		return []any{s}
	}
	if c.Answer != answer || answer == mixDone && c.Got != got {
		return nil
	}
	if answer != mixDone || c.Revision == 0 { // the answer has no revision
		return []any{after}
	}
	if wrote || s.vague {
		if c.Revision <= max(s.newest, s.rev) {
			return nil
		}
		after.rev, after.newest, after.vague = c.Revision, c.Revision, false
	}
	if c.Revision != after.rev {
		return nil
	}
	return []any{after}
}
