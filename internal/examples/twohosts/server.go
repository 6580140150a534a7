package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
)

var errNotActive = errors.New("this process is not active")

// server has the listeners of a process. It always answers health checks, but clients and other clusters only while the
// process is active.
type server struct {
	clusterID string
	// checkStandby is the health check before activate.
	checkStandby func(context.Context) error

	api      *http.Server
	clusters net.Listener
	service  atomic.Pointer[service] // nil in a standby
}

// service is what a process has once it owns the storage.
type service struct {
	broker  *broker
	monitor *host.Monitor
	routes  http.Handler
}

func (s *server) activate(b *broker, monitor *host.Monitor) {
	s.service.Store(&service{broker: b, monitor: monitor, routes: routes(s.clusterID, b)})
}

func (s *server) isActive() bool {
	service := s.service.Load()
	return service != nil && service.broker.log.IsActive()
}

// listen begins to serve, and prints the addresses.
func (s *server) listen(apiAddress, clustersAddress string) error {
	clients, err := net.Listen("tcp", apiAddress)
	if err != nil {
		return err
	}
	s.clusters, err = net.Listen("tcp", clustersAddress)
	if err != nil {
		return errors.Join(err, clients.Close())
	}

	mux := http.NewServeMux()
	mux.Handle("GET /live", check(s.checkLive))
	mux.Handle("GET /active", check(s.checkActive))
	mux.Handle("GET /health", check(s.checkHealth))
	mux.HandleFunc("/", s.serveClient)
	s.api = &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute}

	go func() {
		if err := s.api.Serve(clients); !errors.Is(err, http.ErrServerClosed) {
			log.Fatal(err)
		}
	}()
	go func() {
		if err := acceptAll(s.clusters, s.serveCluster); !errors.Is(err, net.ErrClosed) {
			log.Fatal(err)
		}
	}()
	fmt.Printf("http://%s %s\n", clients.Addr(), s.clusters.Addr())
	return nil
}

// close closes the listeners, and gives the requests of clients a second to end. No process serves meanwhile.
func (s *server) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := errors.Join(s.clusters.Close(), s.api.Shutdown(ctx)); err != nil {
		slog.Warn("connections of clients are cut off", "error", errors.Join(err, s.api.Close()))
	}
}

func (s *server) serveClient(w http.ResponseWriter, r *http.Request) {
	if !s.isActive() {
		http.Error(w, errNotActive.Error(), http.StatusServiceUnavailable)
		return
	}
	s.service.Load().routes.ServeHTTP(w, r)
}

// serveCluster hangs up unless the process is active, so the other cluster uses its other addresses. To reject the
// greeting would tell it that its password is wrong.
func (s *server) serveCluster(conn net.Conn) error {
	if !s.isActive() {
		return conn.Close()
	}
	return s.service.Load().broker.network.accept(activeConn{conn, s})
}

// activeConn closes itself when the process is no longer active. A process that is cut off from its database still
// answers pings, so the other cluster would never look for the successor.
type activeConn struct {
	net.Conn
	server *server
}

func (c activeConn) Write(p []byte) (int, error) {
	if !c.server.isActive() {
		return 0, errors.Join(errNotActive, c.Close())
	}
	return c.Conn.Write(p)
}

// check answers a health check with 200, or with 503 and the error.
type check func(context.Context) error

func (c check) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if err := c(r.Context()); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// checkLive is for deployments and restarts. A standby passes.
func (s *server) checkLive(context.Context) error {
	if service := s.service.Load(); service != nil {
		return service.monitor.Status().Liveness()
	}
	return nil
}

// checkActive is for routing.
func (s *server) checkActive(context.Context) error {
	if !s.isActive() {
		return errNotActive
	}
	return nil
}

// checkHealth is for alerts.
func (s *server) checkHealth(ctx context.Context) error {
	service := s.service.Load()
	if service == nil {
		return s.checkStandby(ctx)
	}

	if !s.isActive() {
		return errors.New("this process can't renew its lease")
	}
	return service.monitor.Status().Err()
}
