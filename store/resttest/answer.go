package resttest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// heldAnswer is an answer that is sent only if no fault or reset prevents it.
type heldAnswer struct {
	http.ResponseWriter
	status int // 0 means 200
	body   []byte
	// hijacked is set if a fault took the connection, to close it.
	hijacked bool
}

func (a *heldAnswer) WriteHeader(status int) { a.status = status }

func (a *heldAnswer) Write(p []byte) (int, error) {
	a.body = append(a.body, p...)
	return len(p), nil
}

// Hijack implements [http.Hijacker].
func (a *heldAnswer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffer, err := http.NewResponseController(a.ResponseWriter).Hijack()
	a.hijacked = err == nil
	return conn, buffer, err
}

func (a *heldAnswer) send() {
	a.ResponseWriter.WriteHeader(cmp.Or(a.status, http.StatusOK))
	_, _ = a.ResponseWriter.Write(a.body) // it fails if the client is gone
}

// answerFault is what a fault does to the answer to a request that has had its effect.
type answerFault struct {
	late time.Duration
	err  error
}

// answerKey is the context key of the *answerFault of a request.
type answerKey struct{}

// armed returns the fault for the world. What the fault does to answers is left to failAnswer, because the world
// can't make a request fail that changed nothing, or a verb, whose answer has a result for each topic.
func (i *injected) armed() clustertest.Fault {
	f, effect := i.Fault, answerFault{late: i.late}
	isRequest := f.On.What == clustertest.Request || slices.ContainsFunc(link.Routes(), func(r link.Route) bool { return string(r.Operation) == f.On.What })
	switch {
	case f.After && isRequest:
		effect.err = cmp.Or(f.Err, clustertest.ErrFault)
		f.After, f.Err = false, nil
	case errors.Is(f.Err, clustertest.ErrDropped): // also if only one topic of a verb meets the fault
		effect.err = f.Err
	}
	if effect.late > 0 || effect.err != nil {
		f.Do = func(ctx context.Context) error {
			if answer, ok := ctx.Value(answerKey{}).(*answerFault); ok {
				*answer = effect
			}
			return nil
		}
	}
	return f
}

// failAnswer applies the effect of a fault on the answer to a request, and reports whether the client has got an
// error.
func failAnswer(w http.ResponseWriter, req *http.Request) bool {
	effect, ok := req.Context().Value(answerKey{}).(*answerFault)
	if !ok {
		return false
	}
	if effect.late > 0 {
		select {
		case <-time.After(effect.late):
		case <-req.Context().Done(): // the client is gone
		}
	}
	if effect.err != nil {
		refuse(w, effect.err)
	}
	return effect.err != nil
}
