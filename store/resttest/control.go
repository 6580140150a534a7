package resttest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// maxSnapshot is the greatest length of a snapshot that is restored, in bytes.
const maxSnapshot = 1 << 30

// control is an action on the world that a client can request, as GET /control lists
// it.
type control struct {
	Method string `json:"method"`
	Path   string `json:"path"` // with examples of its parameters
	Does   string `json:"does"`
}

// controls are for tests in any language. Parameters are in the query, in a form or in a JSON object,
// answers are JSON, and an error has a "message".
type controls struct {
	mux  *http.ServeMux
	list []control
	// wrap is applied to the handler of each control that is added.
	wrap func(http.Handler) http.Handler
}

// add serves a control: its path below /control/ with examples of its parameters, and a description.
func (c *controls) add(method, path, does string, run func(req *http.Request) (any, error)) {
	_, example, _ := strings.Cut(path, "?")
	known, _ := url.ParseQuery(example) // can't fail: tests call each control
	c.addHandler(method, path, does, func(w http.ResponseWriter, req *http.Request) {
		var answer any
		err := readParameters(w, req, known)
		if err == nil {
			answer, err = run(req)
		}
		if err != nil {
			status := http.StatusBadRequest
			if errors.Is(err, errNoFault) {
				status = http.StatusNotFound
			}
			sendJSON(w, status, object{"error_code": status, "message": plain.Message(err)})
			return
		}
		if answer == nil {
			answer = object{}
		}
		sendJSON(w, http.StatusOK, answer)
	})
}

func (c *controls) addHandler(method, path, does string, handle http.HandlerFunc) {
	path = "/control/" + path
	c.list = append(c.list, control{method, path, does})
	pattern, _, _ := strings.Cut(path, "?")
	c.mux.Handle(method+" "+pattern, c.wrap(handle))
}

// control serves the controls.
func (s *server) control() http.Handler {
	c := &controls{mux: http.NewServeMux(), wrap: s.untilReset}
	c.mux.HandleFunc("GET /control", func(w http.ResponseWriter, _ *http.Request) { sendJSON(w, http.StatusOK, object{"controls": c.list}) })
	s.changes(c)
	s.logs(c)
	s.network(c)
	s.injections(c)
	s.views(c)
	c.wrap = func(h http.Handler) http.Handler { return h } // a reset does not interrupt itself
	s.resets(c)
	return unknownPaths(c.mux, ": GET /control lists the controls")
}

// changes adds the controls of time, records and consumer groups.
func (s *server) changes(c *controls) {
	c.add("POST", "step?n=3", "lets n minutes pass", func(req *http.Request) (any, error) {
		n, err := count(req)
		if err != nil {
			return nil, err
		}
		actions, err := s.world.Advance(req.Context(), time.Duration(n)*time.Minute)
		return object{"actions": listOf(actions, clustertest.Action.String)}, err
	})
	c.add("POST", "settle", "lets time pass until nothing changes any more", func(req *http.Request) (any, error) {
		actions, err := s.world.Settle(req.Context())
		return object{"actions": listOf(actions, clustertest.Action.String)}, err
	})
	c.add("POST", "advance?by=1h30m", "lets that time pass", func(req *http.Request) (any, error) {
		by, err := time.ParseDuration(req.FormValue("by"))
		if err != nil || by <= 0 {
			return nil, fmt.Errorf("by is %q, not a duration such as 90s or 1h30m", req.FormValue("by"))
		}
		if by > maxTime {
			return nil, fmt.Errorf("by is %v, want at most %d minutes", by, maxNumber)
		}
		actions, err := s.world.Advance(req.Context(), by)
		return object{"actions": listOf(actions, clustertest.Action.String)}, err
	})
	c.add("POST", "produce?cluster=A&topic=T&n=10", "appends records to a topic", func(req *http.Request) (any, error) {
		n, err := count(req)
		if err != nil {
			return nil, err
		}
		return nil, s.world.Produce(req.Context(), req.FormValue("cluster"), req.FormValue("topic"), n)
	})
	c.add("POST", "fetch-max?n=5000", "lets a link copy at most n records of a partition in a step, or any number with n=0", func(req *http.Request) (any, error) {
		n, err := strconv.Atoi(req.FormValue("n"))
		if err != nil || n < 0 || n > maxNumber {
			return nil, fmt.Errorf("n is %q, not a number from 0 to %d", req.FormValue("n"), maxNumber)
		}
		s.world.SetFetchMax(n)
		return nil, nil
	})
	c.add("POST", "group?cluster=A&group=G&topic=T&active=true", "starts a consumer group that has read the topic, or stops it with active=false", func(req *http.Request) (any, error) {
		cluster, group, topic := req.FormValue("cluster"), req.FormValue("group"), req.FormValue("topic")
		active, err := yes(req, "active")
		if err == nil {
			err = s.world.CommitOffsets(cluster, group, topic, s.world.EndOffsets(cluster, topic)...)
		}
		if err == nil {
			err = s.world.SetGroupActive(cluster, group, active)
		}
		return nil, err
	})
	records := func(req *http.Request) (any, error) {
		cluster := req.FormValue("cluster")
		if s.world.Cluster(cluster) == nil {
			return nil, fmt.Errorf("there is no cluster %q", cluster)
		}
		return object{"end_offsets": append([]int64{}, s.world.EndOffsets(cluster, req.FormValue("topic"))...)}, nil
	}
	c.add("GET", "records?cluster=A&topic=T", "returns the end offset of each partition, none if there is no such topic", records)
	c.add("POST", "records?cluster=A&topic=T", "does the same", records)
}

// network adds the controls of the connections between clusters.
func (s *server) network(c *controls) {
	between := func(path, does string, change func(from, to string, req *http.Request) error) {
		c.add("POST", path, does, func(req *http.Request) (any, error) {
			return nil, change(req.FormValue("from"), req.FormValue("to"), req)
		})
	}
	between("cut?from=A&to=B", "cuts the network between two clusters", func(from, to string, _ *http.Request) error { return s.world.Cut(from, to) })
	between("heal?from=A&to=B", "repairs it", func(from, to string, _ *http.Request) error { return s.world.Heal(from, to) })
	between("refuse?from=A&to=B&refused=true", "lets B reject the credentials of A's links, or accept them with refused=false", func(from, to string, req *http.Request) error {
		refused, err := yes(req, "refused")
		if err != nil {
			return err
		}
		return s.world.SetRefused(from, to, refused)
	})
}

// injections adds the controls of faults.
func (s *server) injections(c *controls) {
	c.add("POST", "faults", "adds the fault in the body and returns its id", func(req *http.Request) (any, error) { return s.faults.add(s.world, req.Body) })
	c.add("GET", "faults", "lists the faults, with the number of requests that each hit", func(*http.Request) (any, error) { return object{"faults": s.faults.all()}, nil })
	c.add("DELETE", "faults", "removes all faults", func(*http.Request) (any, error) { return nil, s.faults.remove("") })
	c.add("DELETE", "faults/{id}", "removes one fault", func(req *http.Request) (any, error) { return nil, s.faults.remove(req.PathValue("id")) })
}

// views adds the controls that show the state of the world.
func (s *server) views(c *controls) {
	c.add("GET", "state", "returns clusters, links, topics and the last calls, as the page shows them", func(req *http.Request) (any, error) { return s.state(req.Context()), nil })
	c.add("GET", "calls", "returns the last 1000 calls of clients since the last reset, the newest first", func(*http.Request) (any, error) { return object{"calls": s.calls.last()}, nil })
	c.addHandler("GET", "snapshot", "returns the whole state, with the passwords of links", func(w http.ResponseWriter, req *http.Request) {
		text, err := s.world.Snapshot(req.Context())
		if err != nil {
			fail(w, err)
			return
		}
		send(w, http.StatusOK, text)
	})
}

// resets adds the controls that replace the state of the world.
func (s *server) resets(c *controls) {
	beginning, lost := s.world.Snapshot(context.Background())
	c.add("PUT", "snapshot", "replaces the state by such a snapshot", func(req *http.Request) (any, error) {
		text, err := io.ReadAll(http.MaxBytesReader(nil, req.Body, maxSnapshot))
		if err != nil {
			return nil, err
		}
		return nil, s.restore(req.Context(), text)
	})
	c.add("POST", "reset", "returns to the state of a new server; running requests end with status 409", func(req *http.Request) (any, error) {
		if lost != nil {
			return nil, fmt.Errorf("the state of the new server could not be kept: %w", lost)
		}
		return nil, s.reset(req.Context(), beginning)
	})
}
