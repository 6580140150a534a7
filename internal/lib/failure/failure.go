// Package failure has the errors of the library that carry no answer of their own, and the API's answer to each. The
// public packages export them. They are defined here because link.AnswerTo must know them all, and link imports none of
// those packages.
package failure

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
)

// The errors of package kv.
var (
	ErrConflict       = errors.New("kv: conflict")
	ErrTooLarge       = errors.New("kv: too large")
	ErrUnknownOutcome = errors.New("kv: unknown outcome")
	ErrMisuse         = errors.New("kv: misuse")
	ErrCompacted      = errors.New("kv: compacted")
	ErrClosed         = errors.New("kv: closed")
	ErrFailed         = errors.New("kv: failed until opened again")
)

// The errors of package store.
var (
	ErrStale           = fmt.Errorf("%w with IfRevision", ErrConflict)
	ErrRecord          = errors.New("store: record")
	ErrSealed          = errors.New("store: sealed")
	ErrInvalidRequest  = errors.New("store: invalid request")
	ErrLinkNotFound    = errors.New("store: link not found")
	ErrLinkExists      = errors.New("store: link already exists")
	ErrConfigNotFound  = errors.New("store: config not found")
	ErrMirrorNotFound  = errors.New("store: mirror topic not found")
	ErrTopicExists     = errors.New("store: topic already exists")
	ErrPrefixExists    = errors.New("store: prefix already exists")
	ErrLinkInUse       = errors.New("store: link has live mirror topics")
	ErrRemoteInvalid   = errors.New("store: remote cluster does not fit the link")
	ErrPeerUnreachable = errors.New("store: peer unreachable")
	ErrPeerRefused     = errors.New("store: peer refused the credentials")
	ErrLimit           = errors.New("store: limit reached")
	ErrUnauthorized    = errors.New("store: not authorized")
	ErrClusterNotFound = errors.New("store: no such cluster")
	ErrUnauthenticated = errors.New("store: not authenticated")
	ErrNotYet          = errors.New("store: not yet")
	ErrBodyTooLarge    = errors.New("store: request body too large")
)

// The errors of packages link, validate and fsm.
var (
	ErrResponse        = errors.New("link: response")
	ErrInvalid         = errors.New("validate: invalid")
	ErrRequestConflict = errors.New("validate: conflict")
	ErrRejected        = errors.New("fsm: event rejected")
)

// Answer is the API's answer to the errors that match Kind.
type Answer struct {
	Kind         error
	Status, Code int
	Message      string
	// Retryable reports whether the same request may succeed a little later.
	Retryable bool
}

// AnswerTo returns the answer of the first kind that err matches, or else the service's 500.
func AnswerTo(err error) Answer {
	for _, row := range Answers {
		if errors.Is(err, row.Kind) {
			return row
		}
	}
	return Answer{Status: 500, Code: 500, Message: textInternal}
}

// IsKind reports whether err itself is one of the errors that have an answer.
func IsKind(err error) bool {
	return slices.ContainsFunc(Answers[:], func(row Answer) bool { return row.Kind == err })
}

const (
	textInternal = "Internal Server Error"
	textTimeout  = "The server received the request, but the operation timed out"
	// TextUnvalidated is how the service begins its answer to a half that does not fit the other cluster.
	TextUnvalidated = "Unable to validate cluster link due to error: "
)

// Answers are searched in order. The API does not know backends: the rows of their errors are this project's reading.
var Answers = [...]Answer{
	{ErrUnknownOutcome, 500, 50003, "The outcome of the request is unknown.", true},
	{context.DeadlineExceeded, 408, 408, textTimeout, true},
	{context.Canceled, 408, 408, textTimeout, true},
	{ErrStale, 412, 412, "The resource is at another revision than the request demands.", false},
	{ErrConflict, 500, 50003, "The resource was changed by another request.", true},
	{ErrClosed, 503, 50302, "The server is shutting down.", true},
	{ErrFailed, 500, 500, "The store of the server has failed. Restart the server.", false},
	{ErrTooLarge, 400, 40002, "The request is too large to be stored.", false},
	{ErrCompacted, 400, 40002, "The revision is no longer kept.", false},
	{ErrMisuse, 500, 500, textInternal, false},
	{ErrRecord, 500, 500, textInternal, false},
	{ErrSealed, 500, 500, textInternal, false},

	{ErrLinkNotFound, 404, 404, "The cluster link doesn't exist", false},
	{ErrLinkExists, 400, 400, "A cluster link " + phrase.AlreadyExists + " with the provided link name", false},
	{ErrConfigNotFound, 400, 400, "Invalid Config Name.", false},
	{ErrMirrorNotFound, 404, 404, "The mirror topic doesn't exist", false},
	{ErrTopicExists, 400, 40002, "The topic " + phrase.AlreadyExists + ".", false},
	{ErrPrefixExists, 400, 40002, "prefix already exists", false},
	{ErrLinkInUse, 403, 403, "The cluster link has mirror topics that are not stopped.", false},
	{ErrNotYet, 400, 400, "The other cluster is not ready yet.", true},
	{ErrRemoteInvalid, 400, 40002, TextUnvalidated + "The provided cluster is invalid.", false},
	{ErrPeerUnreachable, 400, 400, "Invalid Cluster Link: Invalid cluster link. Link error code: BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR. " +
		"Link error message: Failed to create a TCP connection to the remote cluster. Error message: " + TextUnvalidated + "The provided cluster is invalid.", true},
	{ErrPeerRefused, 401, 40101, TextUnvalidated + "Authentication failed.", false},
	{ErrLimit, 400, 40002, "A limit is reached.", false},
	{ErrUnauthorized, 401, 401, "Not authorized: the authenticated user didn't have the right access to the resource", false}, // observed (TF issue #287)
	{ErrClusterNotFound, 404, 404, "The cluster cannot be found.", false},
	{ErrUnauthenticated, 401, 40101, "Authentication failed", false}, // documented (OAS 19371)
	{ErrBodyTooLarge, 413, 413, "The request body is too large.", false},
	{ErrInvalidRequest, 400, 40002, "The request is invalid.", false},
	{ErrInvalid, 400, 40002, "The request is invalid.", false},
	{ErrRequestConflict, 400, 40002, "The request does not fit the existing links.", false},
	{ErrResponse, 400, 40002, "The document is no answer of the API.", false}, // from callers that read an answer
	{ErrRejected, 400, 400, "The request is not allowed now.", false},
}
