package resttest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/clusterlink-go/clusterlink/store"
)

// cloudLogin serves the requests with which the confluent command logs in to Confluent Cloud. They are those of its
// version 4.56.0, and belong to no documented API.
func (s *server) cloudLogin(api *http.ServeMux) {
	api.HandleFunc("POST /api/sessions", s.beginSession)
	api.HandleFunc("DELETE /api/sessions", func(w http.ResponseWriter, _ *http.Request) { sendJSON(w, http.StatusOK, object{}) })
	api.HandleFunc("GET /api/me", s.inSession(func(l *Login) object {
		environment := object{"id": "env-simulated", "name": "simulated"}
		return object{
			"user":         object{"id": 1, "resource_id": "u-simulated", "email": l.User},
			"organization": object{"id": 1, "resource_id": "simulated", "name": "simulated"},
			"account":      environment, "accounts": []object{environment},
		}
	}))
	// The command takes an address for one of Confluent Cloud if it ends with that name. Only this request keeps the path.
	api.HandleFunc("POST /confluent.cloud/api/access_tokens", s.inSession(func(l *Login) object { return object{"token": l.sessionToken()} }))
}

// beginSession exchanges the user and password of a [Login] for a token.
func (s *server) beginSession(w http.ResponseWriter, req *http.Request) {
	var body struct {
		Email    string `json:"email"`
		Password string `json:"password"`
	}
	if !read(w, req, &body) {
		return
	}

	req.SetBasicAuth(body.Email, body.Password)
	s.inSession(func(l *Login) object { return object{"token": l.sessionToken()} })(w, req)
}

// inSession returns a handler that answers for the login of a request. A client certificate is no such login.
func (s *server) inSession(answer func(*Login) object) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		logins := s.opts.Logins
		if len(logins) == 0 {
			logins = []Login{{}}
		}
		for i := range logins {
			if logins[i].isIn(req) {
				sendJSON(w, http.StatusOK, answer(&logins[i]))
				return
			}
		}
		fail(w, store.ErrUnauthenticated)
	}
}

// sessionEnd is the first second of 2100. A token is always the same, so a session outlasts a restart of the server.
const sessionEnd = 4102444800

// sessionToken returns a bearer token that is as good as l. It is a JSON Web Token, because the confluent command reads
// its end.
func (l *Login) sessionToken() string {
	encode := base64.RawURLEncoding.EncodeToString
	claims, _ := json.Marshal(object{"sub": l.User, "exp": sessionEnd}) // a text and a number: it can't fail
	signed := encode([]byte(`{"alg":"HS256","typ":"JWT"}`)) + "." + encode(claims)

	mac := hmac.New(sha256.New, []byte(l.Password+"\x00"+l.Token))
	mac.Write([]byte(signed))
	return signed + "." + encode(mac.Sum(nil))
}
