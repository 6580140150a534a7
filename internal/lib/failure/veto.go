package failure

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// IsErrorStatus reports whether an HTTP status says that a request has failed.
func IsErrorStatus(status int) bool { return status >= 400 && status <= 599 }

// IsVetoAnswer reports whether a veto may have this answer. From another one, a client would conclude that its request has
// succeeded, that the link is gone, or that it exists already.
func IsVetoAnswer(status, code int, message string) bool {
	isNotFound := status == 404 || code == 404 || code/100 == 404
	return IsErrorStatus(status) && !isNotFound && !strings.HasPrefix(message, AnswerTo(ErrLinkExists).Message)
}

// Veto returns the answer to an ordinary veto, which has the text of its error. It rewords [phrase.AlreadyExists],
// because the API has no code for a link that exists, so clients look for these words.
func Veto(err error) Answer {
	a := AnswerTo(ErrInvalidRequest)
	a.Message = text.Sprintf("The server's policy rejects the request: %s", strings.ReplaceAll(err.Error(), phrase.AlreadyExists, "exists already"))
	return a
}
