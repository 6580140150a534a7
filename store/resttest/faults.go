package resttest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// errNoFault is for the id of a fault that there is not.
var errNoFault = errors.New("there is no fault with this id")

// Text returns the fault for people.
func (i injected) Text() string {
	text, _ := json.Marshal(i.Fault) // texts and numbers: it can't fail
	if i.RealDelay != "" {
		return string(text) + ", answers " + i.RealDelay + " late"
	}
	return string(text)
}

// faults are the faults that clients injected.
type faults struct {
	mu   sync.Mutex
	last int
	list []injected
}

type injected struct {
	ID    string            `json:"id"`
	Fault clustertest.Fault `json:"fault"`
	// RealDelay is how long the client waits for the answer.
	RealDelay string `json:"real_delay,omitempty"`
	Hits      int    `json:"hits"`

	late   time.Duration
	handle *clustertest.Handle
}

// maxRealDelay is the longest time by which an answer can be late.
const maxRealDelay = time.Hour

// readFault reads a fault, which may have a real_delay besides the members of a [clustertest.Fault].
func readFault(text []byte) (one injected, err error) {
	members := map[string]json.RawMessage{}
	if err = json.Unmarshal(text, &members); err != nil {
		return one, plainJSON(err)
	}
	if members == nil {
		return one, errors.New("the body is null, want an object")
	}
	if value, ok := members["real_delay"]; ok {
		_ = json.Unmarshal(value, &one.RealDelay) // another type is reported as a wrong text
		late, err := time.ParseDuration(one.RealDelay)
		if err != nil || late <= 0 || late > maxRealDelay {
			return one, fmt.Errorf("real_delay is %s, want a text such as \"500ms\" or \"5s\", at most 1h", value)
		}
		delete(members, "real_delay")
		text, _ = json.Marshal(members) // can't fail: it was read from JSON
		one.late = late
	}
	if err = json.Unmarshal(text, &one.Fault); err != nil {
		return one, plainJSON(err)
	}
	if one.Fault.Delay > maxTime {
		return one, fmt.Errorf("delay is %v, want at most %d minutes", one.Fault.Delay, maxNumber)
	}
	if one.Fault.Count == 0 && one.Fault.Chance > 0 {
		one.Fault.Count = -1 // a probability is for all requests
	}
	one.Fault.On.What = actionOf(one.Fault.On.What)
	if f := &one.Fault; f.On.What == "" && f.On.From == "" && f.Err == nil && !f.Twice && !f.Overtaken {
		f.On.What = clustertest.Request // without it, the clusters' own work could meet the fault first
	}
	return one, nil
}

// actionOf returns the action that an operation of the API's specification is, such as promote for
// updateKafkaMirrorTopicsPromote. Other names are returned as they are.
func actionOf(operation string) string {
	if operation == "listKafkaMirrorTopicsUnderLink" {
		return string(link.OpListMirrors)
	}
	if name, ok := strings.CutPrefix(operation, "updateKafkaMirrorTopics"); ok {
		for _, verb := range link.Verbs() {
			if strings.HasPrefix(strings.ToLower(name), strings.ReplaceAll(string(verb), "-", "")) {
				return string(verb)
			}
		}
	}
	return operation
}

// add adds the fault in a request's body.
func (f *faults) add(world *clustertest.World, body io.Reader) (any, error) {
	text, err := io.ReadAll(io.LimitReader(body, 1<<20))
	if err != nil {
		return nil, err
	}
	one, err := readFault(text)
	if err != nil {
		return nil, err
	}
	if one.handle, err = world.Fault(one.armed()); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.last++
	one.ID = strconv.Itoa(f.last)
	f.list = append(f.list, one)
	return object{"id": one.ID}, nil
}

func (f *faults) all() []injected {
	f.mu.Lock()
	defer f.mu.Unlock()
	list := make([]injected, len(f.list))
	for i, one := range f.list {
		one.Hits = one.handle.Hits()
		list[i] = one
	}
	return list
}

// remove removes one fault, or all if the id is empty.
func (f *faults) remove(id string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	kept := f.list[:0:0]
	for _, one := range f.list {
		if id == "" || one.ID == id {
			one.handle.Remove()
		} else {
			kept = append(kept, one)
		}
	}
	if id != "" && len(kept) == len(f.list) {
		return errNoFault
	}
	f.list = kept
	return nil
}

// forget is for a world that was restored, which removes all faults.
func (f *faults) forget() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = nil
}

// restart is forget for a reset: the next fault gets the first id.
func (f *faults) restart() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = nil
	f.last = 0
}
