package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/rpc"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// network carries the requests between clusters. It is for one machine: a real server needs TLS, and logs in with the
// credentials of each link.
//
// An OUTBOUND half posts its requests to the other process. It also offers that process a connection, because an INBOUND
// half opens none, and sends its requests over the offered one.
type network struct {
	config    *config
	local     *store.Cluster
	transport *http.Transport
	offered   sync.Map // an *rpc.Client for each link.ID
}

func newNetwork(c *config) *network {
	return &network{config: c, transport: &http.Transport{ResponseHeaderTimeout: 30 * time.Second}}
}

// Dial implements store.Dialer. Each call of the Peer makes a round trip, so a probe notices an outage.
func (n *network) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		if l.ConnectionMode == link.ConnectionInbound {
			return n.callOffered(ctx, l.ID, request)
		}

		response, err := n.post(ctx, &l, "/peer", http.Header{}, request) // checks the status
		if err != nil {
			return nil, err
		}
		defer response.Body.Close()
		return io.ReadAll(io.LimitReader(response.Body, host.MaxPeerBytes))
	}), nil
}

// servePeer answers the request of another cluster's OUTBOUND half.
func (n *network) servePeer(w http.ResponseWriter, r *http.Request) {
	request, err := io.ReadAll(http.MaxBytesReader(w, r.Body, host.MaxPeerBytes))
	if err != nil {
		writeError(w, err)
		return
	}
	response, err := host.ServePeer(r.Context(), n.local, request)
	if err != nil {
		writeError(w, err)
		return
	}
	writeJSON(w, http.StatusOK, response)
}

// post sends a request to the process of an OUTBOUND half. The caller closes the body of the response.
func (n *network) post(ctx context.Context, l *store.Link, path string, header http.Header, body []byte) (*http.Response, error) {
	address, err := n.processOf(l)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = header
	request.Header.Set("Authorization", "Bearer "+n.config.token)

	response, err := n.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	switch response.StatusCode {
	case http.StatusOK, http.StatusSwitchingProtocols:
		return response, nil
	case http.StatusUnauthorized:
		err = store.ErrPeerRefused
	default:
		err = fmt.Errorf("%s answers %s", address, response.Status)
	}
	return nil, errors.Join(err, response.Body.Close())
}

// processOf returns the process of the first bootstrap server that has one. So a request can't name an address of its own.
func (n *network) processOf(l *store.Link) (address string, _ error) {
	for server := range strings.SplitSeq(l.Value("bootstrap.servers"), ",") {
		if address, ok := n.config.processes[strings.TrimSpace(server)]; ok {
			return address, nil
		}
	}
	return "", errors.New("no flag -peer names a bootstrap server of the link")
}

// offer keeps a connection to the other half of a link open, and answers the requests that arrive on it. The host calls
// it for each ACTIVE link, and again after an error.
func (n *network) offer(ctx context.Context, l store.Link) error {
	if l.ConnectionMode == link.ConnectionInbound || l.Mode == link.ModeDestination { // the other half can't be INBOUND
		return nil
	}

	server := rpc.NewServer()
	if err := server.RegisterName("Peer", peerFunc(func(request []byte) ([]byte, error) { return host.ServePeer(ctx, n.local, request) })); err != nil {
		return err
	}
	response, err := n.post(ctx, &l, "/offer/"+l.ID.String(), http.Header{"Connection": {"Upgrade"}, "Upgrade": {"rpc"}}, nil)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	conn, ok := response.Body.(io.ReadWriteCloser)
	if !ok {
		return errors.New("the other cluster has not accepted the offered connection")
	}

	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	server.ServeConn(conn)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.New("the other cluster has closed the offered connection")
}

// peerFunc has the form of method that package rpc calls.
type peerFunc func(request []byte) ([]byte, error)

func (f peerFunc) Call(request []byte, response *[]byte) (err error) {
	*response, err = f(request)
	return err
}

// acceptOffer remembers the connection of an OUTBOUND half by the id of its link, until the connection ends.
func (n *network) acceptOffer(w http.ResponseWriter, r *http.Request) {
	id, err := link.ParseID(r.PathValue("id"))
	if err != nil {
		writeError(w, &store.Refusal{Kind: store.ErrInvalidRequest, Message: "The path must end with the id of a link."})
		return
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		writeError(w, err)
		return
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: rpc\r\n\r\n"); err != nil {
		slog.Warn("an offered connection is lost", "link_id", id, "error", err)
		return
	}

	open, end := context.WithCancel(r.Context())
	defer end()
	client := rpc.NewClient(watchedConn{conn, end})
	if earlier, ok := n.offered.Swap(id, client); ok {
		earlier.(*rpc.Client).Close()
	}
	<-open.Done()
	n.offered.CompareAndDelete(id, client)
}

// watchedConn calls end when the connection is closed or broken.
type watchedConn struct {
	net.Conn
	end func()
}

func (c watchedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err != nil {
		c.end()
	}
	return n, err
}

// callOffered sends the request of an INBOUND half. It closes a connection that is silent, so that the other half offers
// a new one.
func (n *network) callOffered(ctx context.Context, id link.ID, request []byte) (response []byte, err error) {
	offered, ok := n.offered.Load(id)
	if !ok {
		return nil, errors.New("the OUTBOUND half has not connected")
	}
	client := offered.(*rpc.Client)

	stop := context.AfterFunc(ctx, func() { client.Close() })
	defer stop()
	err = client.Call("Peer.Call", request, &response)
	return response, err
}
