package main

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

const apiPrefix = "/kafka/v3"

func newHandler(c *config, h *host.Host, peers *network) http.Handler {
	mux := http.NewServeMux()
	mux.Handle(apiPrefix+"/", c.forUsers(serveAPI(c.cluster, h.Cluster())))
	mux.Handle("GET /health", c.forUsers(serveHealth(h.Monitor())))
	mux.Handle("POST /peer", c.forClusters(peers.servePeer))
	mux.Handle("POST /offer/{id}", c.forClusters(peers.acceptOffer))
	return mux
}

// serveAPI answers all operations of the API. The context of a request has the name of its user.
func serveAPI(id string, cluster *store.Cluster) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, link.MaxBytes))
		if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
			writeError(w, store.ErrBodyTooLarge)
			return
		}
		if err != nil {
			writeError(w, &store.Refusal{Kind: store.ErrInvalidRequest, Message: "The body is incomplete."})
			return
		}

		path := strings.TrimPrefix(r.URL.RequestURI(), apiPrefix)
		status, answer, err := cluster.Send(r.Context(), id, r.Method, path, body)
		if err != nil {
			writeError(w, err)
			return
		}
		writeJSON(w, status, answer)
	}
}

// serveHealth answers with status 503 while a link is UNAVAILABLE, or the host fails. The body names the cause.
func serveHealth(monitor *host.Monitor) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		status := monitor.Status()
		body, err := json.Marshal(status)
		switch {
		case err != nil:
			writeError(w, err)
		case status.Err() != nil:
			writeJSON(w, http.StatusServiceUnavailable, body)
		default:
			writeJSON(w, http.StatusOK, body)
		}
	}
}

// forUsers accepts a request with the password of a user, whose name the hooks then get as the actor.
func (c *config) forUsers(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		name, password, _ := r.BasicAuth()
		if want, isKnown := c.passwords[name]; !isSame(password, want) || !isKnown {
			w.Header().Set("WWW-Authenticate", `Basic realm="links"`)
			writeError(w, store.ErrUnauthenticated)
			return
		}
		next(w, r.WithContext(store.WithActor(r.Context(), name)))
	}
}

// forClusters accepts a request with the token of the clusters.
func (c *config) forClusters(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isSame(r.Header.Get("Authorization"), "Bearer "+c.token) {
			writeError(w, store.ErrUnauthenticated)
			return
		}
		next(w, r)
	}
}

// isSame compares two secrets in a time that tells nothing about them.
func isSame(a, b string) bool {
	hashA, hashB := sha256.Sum256([]byte(a)), sha256.Sum256([]byte(b))
	return subtle.ConstantTimeCompare(hashA[:], hashB[:]) == 1
}

func writeError(w http.ResponseWriter, err error) {
	answer := store.APIError(err, edition)
	if answer.Status == http.StatusInternalServerError { // such an answer does not tell its cause
		slog.Error("a request has failed", "error", err)
	}
	writeJSON(w, answer.Status, answer.Body.AppendJSON(nil))
}

func writeJSON(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("Content-Type", "application/json") // or generated clients read nothing
	w.WriteHeader(status)
	if _, err := w.Write(body); err != nil {
		slog.Debug("a client has not received its answer", "error", err)
	}
}
