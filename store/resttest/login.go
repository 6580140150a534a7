package resttest

import (
	"crypto/subtle"
	"net/http"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/store"
)

// Login has credentials that a client may send with its requests. A Login without a
// User and a Token accepts every client. A certificate of the client that the server has
// verified is as good as each Login.
type Login struct {
	// Cluster is the only cluster that the login is for and that a listing of the clusters
	// shows; empty means all.
	Cluster string
	// User and Password are for basic authentication, and for the login of the confluent command.
	User, Password string
	// Token is for bearer authentication.
	Token string
}

// login rejects requests without one of the logins.
func (s *server) login(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		cluster, _, _ := strings.Cut(strings.TrimPrefix(req.URL.Path, Prefix+"/clusters/"), "/")
		if !s.accepts(req, cluster) {
			w.Header().Set("WWW-Authenticate", `Basic realm="Kafka"`) // some clients send their login only when asked
			fail(w, store.ErrUnauthenticated)
			return
		}
		next.ServeHTTP(w, req.WithContext(store.WithActor(req.Context(), s.userOf(req))))
	})
}

// userOf returns the user that a request names, or whose session it has.
func (s *server) userOf(req *http.Request) string {
	if user, _, ok := req.BasicAuth(); ok {
		return user
	}
	for _, l := range s.opts.Logins {
		if l.hasSession(req) {
			return l.User
		}
	}
	return ""
}

// controlLogin rejects requests without the login for the controls, if there is one.
func (s *server) controlLogin(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if l := s.opts.ControlLogin; l != nil && !l.isIn(req) {
			w.Header().Set("WWW-Authenticate", `Basic realm="Controls"`)
			sendJSON(w, http.StatusUnauthorized, object{"error_code": http.StatusUnauthorized, "message": "The controls need their own login."})
			return
		}
		next.ServeHTTP(w, req)
	})
}

// clustersOf returns the Cluster of each login that a request has. A client certificate that the server has
// verified is as good as any login.
func (s *server) clustersOf(req *http.Request) []string {
	verified := req.TLS != nil && len(req.TLS.VerifiedChains) > 0
	var clusters []string
	for _, l := range s.opts.Logins {
		if verified || l.isIn(req) {
			clusters = append(clusters, l.Cluster)
		}
	}
	return clusters
}

// accepts reports whether a request has a login for the cluster, or for any if the cluster is
// empty.
func (s *server) accepts(req *http.Request, cluster string) bool {
	return len(s.opts.Logins) == 0 || slices.ContainsFunc(s.clustersOf(req), func(own string) bool {
		return own == "" || cluster == "" || own == cluster
	})
}

// isIn reports whether a request has the credentials of l.
func (l *Login) isIn(req *http.Request) bool {
	if user, password, ok := req.BasicAuth(); ok && l.User != "" {
		return same(user+"\x00"+password, l.User+"\x00"+l.Password)
	}
	if token, ok := bearerToken(req); ok && l.Token != "" && same(token, l.Token) {
		return true
	}
	return l.User == "" && l.Token == "" || l.hasSession(req)
}

func (l *Login) hasSession(req *http.Request) bool {
	token, ok := bearerToken(req)
	return ok && same(token, l.sessionToken())
}

func bearerToken(req *http.Request) (token string, ok bool) {
	scheme, token, _ := strings.Cut(req.Header.Get("Authorization"), " ")
	return strings.TrimLeft(token, " "), strings.EqualFold(scheme, "Bearer")
}

func same(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// token serves a bearer token of a [Login], as Confluent Platform's metadata service does. The token never opens
// a cluster that the client's own login does not open.
func (s *server) token(w http.ResponseWriter, req *http.Request) {
	clusters := s.clustersOf(req)
	logins := s.opts.Logins
	i := slices.IndexFunc(logins, func(l Login) bool { return l.Token != "" && slices.Contains(clusters, l.Cluster) })
	if i < 0 && slices.Contains(clusters, "") {
		i = slices.IndexFunc(logins, func(l Login) bool { return l.Token != "" })
	}
	if i < 0 {
		fail(w, &store.Refusal{Kind: store.ErrInvalidRequest, Status: 404, Code: 404, Message: "This server has no login with a token for the clusters of this client."})
		return
	}
	sendJSON(w, http.StatusOK, object{"auth_token": logins[i].Token, "token_type": "Bearer", "expires_in": 3600})
}
