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
	Conflict       = errors.New("kv: conflict")
	TooLarge       = errors.New("kv: too large")
	UnknownOutcome = errors.New("kv: unknown outcome")
	Misuse         = errors.New("kv: misuse")
	Compacted      = errors.New("kv: compacted")
	Closed         = errors.New("kv: closed")
	Failed         = errors.New("kv: failed until opened again")
)

// The errors of package store.
var (
	Stale           = fmt.Errorf("%w with IfRevision", Conflict)
	Record          = errors.New("store: record")
	Sealed          = errors.New("store: sealed")
	InvalidRequest  = errors.New("store: invalid request")
	LinkNotFound    = errors.New("store: link not found")
	LinkExists      = errors.New("store: link already exists")
	ConfigNotFound  = errors.New("store: config not found")
	MirrorNotFound  = errors.New("store: mirror topic not found")
	TopicExists     = errors.New("store: topic already exists")
	PrefixExists    = errors.New("store: prefix already exists")
	LinkInUse       = errors.New("store: link has live mirror topics")
	RemoteInvalid   = errors.New("store: remote cluster does not fit the link")
	PeerUnreachable = errors.New("store: peer unreachable")
	PeerRefused     = errors.New("store: peer refused the credentials")
	Limit           = errors.New("store: limit reached")
	Unauthorized    = errors.New("store: not authorized")
	ClusterNotFound = errors.New("store: no such cluster")
	Unauthenticated = errors.New("store: not authenticated")
	NotYet          = errors.New("store: not yet")
	BodyTooLarge    = errors.New("store: request body too large")
)

// The errors of packages link, validate and fsm.
var (
	Response        = errors.New("link: response")
	Invalid         = errors.New("validate: invalid")
	RequestConflict = errors.New("validate: conflict")
	Rejected        = errors.New("fsm: event rejected")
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
	{UnknownOutcome, 500, 50003, "The outcome of the request is unknown.", true},
	{context.DeadlineExceeded, 408, 408, textTimeout, true},
	{context.Canceled, 408, 408, textTimeout, true},
	{Stale, 412, 412, "The resource is at another revision than the request demands.", false},
	{Conflict, 500, 50003, "The resource was changed by another request.", true},
	{Closed, 503, 50302, "The server is shutting down.", true},
	{Failed, 500, 500, "The store of the server has failed. Restart the server.", false},
	{TooLarge, 400, 40002, "The request is too large to be stored.", false},
	{Compacted, 400, 40002, "The revision is no longer kept.", false},
	{Misuse, 500, 500, textInternal, false},
	{Record, 500, 500, textInternal, false},
	{Sealed, 500, 500, textInternal, false},

	{LinkNotFound, 404, 404, "The cluster link doesn't exist", false},
	{LinkExists, 400, 400, "A cluster link " + phrase.AlreadyExists + " with the provided link name", false},
	{ConfigNotFound, 400, 400, "Invalid Config Name.", false},
	{MirrorNotFound, 404, 404, "The mirror topic doesn't exist", false},
	{TopicExists, 400, 40002, "The topic " + phrase.AlreadyExists + ".", false},
	{PrefixExists, 400, 40002, "prefix already exists", false},
	{LinkInUse, 403, 403, "The cluster link has mirror topics that are not stopped.", false},
	{NotYet, 400, 400, "The other cluster is not ready yet.", true},
	{RemoteInvalid, 400, 40002, TextUnvalidated + "The provided cluster is invalid.", false},
	{PeerUnreachable, 400, 400, "Invalid Cluster Link: Invalid cluster link. Link error code: BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR. " +
		"Link error message: Failed to create a TCP connection to the remote cluster. Error message: " + TextUnvalidated + "The provided cluster is invalid.", true},
	{PeerRefused, 401, 40101, TextUnvalidated + "Authentication failed.", false},
	{Limit, 400, 40002, "A limit is reached.", false},
	{Unauthorized, 401, 401, "Not authorized: the authenticated user didn't have the right access to the resource", false}, // observed (TF issue #287)
	{ClusterNotFound, 404, 404, "The cluster cannot be found.", false},
	{Unauthenticated, 401, 40101, "Authentication failed", false}, // documented (OAS 19371)
	{BodyTooLarge, 413, 413, "The request body is too large.", false},
	{InvalidRequest, 400, 40002, "The request is invalid.", false},
	{Invalid, 400, 40002, "The request is invalid.", false},
	{RequestConflict, 400, 40002, "The request does not fit the existing links.", false},
	{Response, 400, 40002, "The document is no answer of the API.", false}, // from callers that read an answer
	{Rejected, 400, 400, "The request is not allowed now.", false},
}
