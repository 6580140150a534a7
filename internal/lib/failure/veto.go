package failure

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// IsErrorStatus reports whether an HTTP status says that a request has failed.
func IsErrorStatus(status int) bool { return status >= 400 && status <= 599 }

// IsVetoStatus reports whether a veto may be answered with an HTTP status. With another status, a client would conclude
// that its request has succeeded, or that the link is gone.
func IsVetoStatus(status int) bool { return IsErrorStatus(status) && status != 404 }

// IsVetoAnswer is [IsVetoStatus] for a whole answer. From another error_code or message, a client would conclude that the
// link is gone, or that it exists already.
func IsVetoAnswer(status, code int, message string) bool {
	isNotFound := code == 404 || code/100 == 404
	return IsVetoStatus(status) && !isNotFound && !strings.HasPrefix(message, AnswerTo(LinkExists).Message)
}

// Veto returns the answer to an ordinary veto, which has the text of its error.
func Veto(err error) Answer {
	a := AnswerTo(InvalidRequest)
	a.Message = text.Sprintf("The server's policy rejects the request: %s", err.Error())
	return a
}
