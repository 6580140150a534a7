package resttest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"net"
	"net/http"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/internal/answerfault"
)

// heldAnswer is an answer that is sent only if no fault or reset prevents it.
type heldAnswer struct {
	http.ResponseWriter
	status int // 0 means 200
	body   []byte
	// dropped is set if a fault has ended the connection or the stream.
	dropped bool
}

func (a *heldAnswer) WriteHeader(status int) { a.status = status }

func (a *heldAnswer) Write(p []byte) (int, error) {
	a.body = append(a.body, p...)
	return len(p), nil
}

// Hijack implements [http.Hijacker].
func (a *heldAnswer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffer, err := http.NewResponseController(a.ResponseWriter).Hijack()
	a.dropped = err == nil
	return conn, buffer, err
}

// SetWriteDeadline is for [http.ResponseController]. Only a fault calls it, with a time in the past.
func (a *heldAnswer) SetWriteDeadline(deadline time.Time) error {
	err := http.NewResponseController(a.ResponseWriter).SetWriteDeadline(deadline)
	a.dropped = err == nil
	return err
}

func (a *heldAnswer) send() {
	a.ResponseWriter.WriteHeader(cmp.Or(a.status, http.StatusOK))
	_, _ = a.ResponseWriter.Write(a.body) // it fails if the client is gone
}

// armed returns the fault for the world.
func (i *injected) armed() clustertest.Fault {
	f := i.Fault
	if i.late == 0 {
		return f
	}

	if f.After { // a fault with Do has no default error
		f.Err = cmp.Or(f.Err, clustertest.ErrFault)
	}
	late := i.late
	f.Do = func(ctx context.Context) error {
		if effect := answerfault.Of(ctx); effect != nil {
			effect.Delay(late)
		}
		return nil
	}
	return f
}

// awaitAnswer waits while a fault delays the answer to a request, and returns the error that replaces it, or nil.
func awaitAnswer(ctx context.Context) error {
	late, err := answerfault.Of(ctx).Get()
	if late > 0 {
		select {
		case <-time.After(late):
		case <-ctx.Done(): // the client is gone
		}
	}
	return err
}

// errorReply returns the answer of the service to an error.
func errorReply(err error) store.Reply {
	a := store.APIError(err, link.Edition{})
	body := a.Body.AppendJSON(nil)
	if errors.Is(err, answerfault.ErrHTML) {
		body = fmt.Appendf(nil, errorPage, a.Status, http.StatusText(a.Status), html.EscapeString(a.Body.Message))
	}
	return store.Reply{Status: a.Status, Body: body, Err: err, Retryable: a.Retryable}
}

// errorPage is the format of an error in HTML. Its arguments are the status, the status's name, and the message.
const errorPage = `<!DOCTYPE html>
<html lang="en">
<head><title>%[1]d %[2]s</title></head>
<body><h1>%[1]d %[2]s</h1><p>%[3]s</p></body>
</html>
`
