package storetest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// This file makes the calls of a client, with their mishaps.

var (
	errMishap   = errors.New("storetest: the call has failed")
	errNoAnswer = errors.New("storetest: the request got no answer")
)

// beginCall counts a call of these kinds, and makes the mishaps that come before it. It returns the one that affects the call
// itself, or the zero Mishap. ok is false if the client was killed.
func (r *run) beginCall(what string, kinds ...string) (affects Mishap, ok bool) {
	r.callsSinceWait++
	if r.callsSinceWait > 100+10*len(r.applications) { // the client polls without a sleep
		r.wait(0)
	}

	for _, kind := range kinds {
		earlier := r.calls[kind]
		r.calls[kind]++
		for _, m := range r.scenario.Mishaps {
			if m.At != kind || earlier < m.Skip || earlier >= m.Skip+max(m.Times, 1) || r.env.isKilled {
				continue
			}
			if r.isCured() {
				if m.What == playMoves || m.What == killPrimary {
					continue
				}
				r.curedAt, r.waits = r.world.Now(), 0 // the client's time begins again
			}

			switch m.What {
			case restartBefore:
				r.note("the client is killed before: %s", what)
				r.kill()
			case playMoves:
				r.play(m.Moves)
			case killPrimary:
				r.killPrimary()
			default:
				affects = m
			}
		}
	}
	return affects, !r.env.isKilled
}

func (r *run) endCall(m Mishap) {
	if m.What == restartAfter {
		r.note("the client is killed")
		r.kill()
	}
}

// killPrimary turns a planned procedure into a failover.
func (r *run) killPrimary() {
	if r.procedure == Failover || r.scenario.hasWrongDirection() { // there, From is no primary
		return
	}
	r.note("%s dies, and the client is killed", r.from)
	r.must(r.world.Crash(r.from))
	for _, a := range r.applications {
		if r.awaitsRestore(a) {
			a.wasUnrestored = true
			a.hasArrived = r.isWritable(r.to, a)
		}
		a.mayLookUnrestored = r.isRestored(a) && !a.hasSavedRestored
	}
	r.procedure, r.maxLoss = Failover, 0
	r.kill()
}

// call makes a call that is no request.
func (r *run) call(kind, what string, do func()) error {
	m, ok := r.beginCall(what, kind)
	switch {
	case !ok:
		return errKilled
	case m.What == failCall:
		r.noteOnce("%s: fails", what)
		return errMishap
	case m.What == loseAnswer:
		r.noteOnce("%s: fails after its effect", what)
		do()
		return errMishap
	}

	r.noteOnce("%s", what)
	do()
	r.endCall(m)
	return nil
}

// save stores the value of the client.
func (r *run) save(value []byte) {
	r.saved = bytes.Clone(value)
	for _, a := range r.applications {
		a.hasSavedRestored = a.wasShownRestored
	}
}

// request is a request of the client.
type request struct {
	*http.Request
	cluster string
	body    []byte
	// verb is empty unless the request is for one, and topics are the names in its body.
	verb     link.Verb
	topics   []string
	isDryRun bool
}

func newRequest(cluster string, req *http.Request, body []byte) *request {
	q := &request{Request: req, cluster: cluster, body: body, isDryRun: strings.EqualFold(req.URL.Query().Get(link.ParamValidateOnly), "true")}
	if _, verb, ok := strings.Cut(req.URL.Path, "/mirrors:"); ok {
		q.verb, q.topics = link.Verb(verb), link.DecodeAlterMirrorsRequest(body).Names
	}
	return q
}

func (q *request) kinds() []string {
	switch {
	case q.Method == http.MethodGet && strings.Contains(q.URL.Path, "/mirrors"):
		return []string{atRequest, atList}
	case q.Method == http.MethodGet:
		return []string{atRequest}
	case q.isDryRun:
		return []string{atRequest, atDryRun}
	}
	return []string{atRequest, atChange}
}

func (q *request) String() string {
	return strings.TrimSpace(q.Method + " " + strings.TrimPrefix(q.URL.RequestURI(), resttest.Prefix) + " " + someOf(q.topics))
}

// answer is what the clusters' handler has written.
type answer struct {
	*httptest.ResponseRecorder
	isDropped bool
}

// SetWriteDeadline is how the handler ends a request without an answer.
func (a *answer) SetWriteDeadline(time.Time) error {
	a.isDropped = true
	return nil
}

// hideLastStatus replaces the status of the last mirror topic by UNKNOWN.
func (a *answer) hideLastStatus() {
	const member = `"mirror_status":"`
	before, rest, ok := strings.CutLast(a.Body.String(), member)
	if ok {
		_, after, _ := strings.Cut(rest, `"`)
		a.Body = bytes.NewBufferString(before + member + string(link.MirrorUnknown) + `"` + after)
	}
}

func (e *Env) send(cluster string, req *http.Request, body []byte) (reply *answer, _ error) {
	err := e.locked(req.Context(), func(r *run) (err error) {
		reply, err = r.send(newRequest(cluster, req, body))
		return err
	})
	return reply, err
}

func (r *run) send(q *request) (*answer, error) {
	if r.world.Cluster(q.cluster) == nil {
		return nil, fmt.Errorf("storetest: there is no cluster %q", q.cluster)
	}
	m, ok := r.beginCall(q.String(), q.kinds()...)
	if !ok {
		return nil, errKilled
	}
	if r.scenario.Slow && !r.isCured() {
		r.advance(time.Second)
	}
	r.writeBefore(q)
	r.checkLag(q)

	checkDeletion := r.watchDeletion(q)
	reply := r.serve(q, m)
	switch {
	case reply.isDropped:
		r.noteRequest(q, "no answer")
	case m.What == unknownStatus:
		reply.hideLastStatus()
		r.mayHaveHiddenRestore = true
		r.noteRequest(q, describe(q, reply)+", with the status UNKNOWN for its last topic, if any")
	default:
		r.noteRequest(q, describe(q, reply))
	}
	r.observe()
	r.noteLags(q, reply) // after observe, which learns of new topics
	r.noteShownRestores(q, reply, m)
	checkDeletion()

	r.endCall(m)
	if reply.isDropped {
		return nil, errNoAnswer
	}
	return reply, nil
}

// serve lets the clusters answer a request, which a mishap may affect.
func (r *run) serve(q *request, m Mishap) *answer {
	reply := &answer{ResponseRecorder: httptest.NewRecorder()}
	if rest, ok := strings.CutPrefix(q.URL.Path, resttest.Prefix+"/clusters/"); ok && !strings.HasPrefix(rest+"/", q.cluster+"/") {
		reply.WriteHeader(http.StatusNotFound)
		fmt.Fprintf(reply, `{"error_code":404,"message":"This is the address of cluster %s."}`, q.cluster)
		return reply
	}

	if f, ok := faultOf(m); ok {
		handle, err := r.world.Fault(f)
		r.must(err)
		if err == nil {
			defer handle.Remove()
		}
	}
	req := q.Clone(q.Context()) // the handler changes it
	req.Body = io.NopCloser(bytes.NewReader(q.body))
	r.handler.ServeHTTP(reply, req)
	return reply
}

// faultOf returns the fault that makes a mishap of a request.
func faultOf(m Mishap) (f clustertest.Fault, ok bool) {
	f.On.What, f.After = clustertest.Request, m.What == loseAnswer
	f.On.When = func(a clustertest.Action) bool {
		return a.Actor != clustertest.Actor && (m.What != failTopic || a.Topic != "")
	}
	switch {
	case m.What == failTopic:
		f.Err = clustertest.HTTPStatus(cmp.Or(m.Status, http.StatusInternalServerError))
	case m.Status == 0:
		f.Err = clustertest.ErrDropped
	case m.Status == http.StatusTooManyRequests:
		f.Err = clustertest.HTMLStatus(m.Status) // as in the API's specification
	default:
		f.Err = clustertest.HTTPStatus(m.Status)
	}
	return f, m.What == failCall || m.What == loseAnswer || m.What == failTopic
}

// server returns the HTTP server of a cluster. Its requests count as those of the client's present process.
func (r *run) server(cluster string) *httptest.Server {
	if r.servers[cluster] != nil {
		return r.servers[cluster]
	}

	r.servers[cluster] = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r.mu.Lock()
		env := r.env
		r.mu.Unlock()

		body, err := io.ReadAll(req.Body)
		if err != nil {
			hangUp(w)
			return
		}
		reply, err := env.send(cluster, req, body)
		if err != nil {
			hangUp(w)
			return
		}
		maps.Copy(w.Header(), reply.Header())
		w.WriteHeader(reply.Code)
		_, _ = w.Write(reply.Body.Bytes()) // it fails if the client is gone
	}))
	return r.servers[cluster]
}

// hangUp ends a connection without an answer.
func hangUp(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	_ = conn.Close() // the client gets no answer
}
