package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/rpc"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The kernel keeps the connections of a frozen process open. So the side that sends requests also sends pings, and drops
// a connection on which nothing arrives.
const (
	pingPeriod = time.Second
	maxSilence = 5 * time.Second
)

// network has the connections to other clusters. It is for one machine: a real server needs TLS.
type network struct {
	login  [sha256.Size]byte
	server *rpc.Server
	dial   func(ctx context.Context, network, address string) (net.Conn, error)

	mu       sync.Mutex
	opened   map[destination]*rpc.Client
	accepted map[link.ID]*rpc.Client // for INBOUND halves
}

type destination struct {
	addresses string // separated by commas
	login     [sha256.Size]byte
}

// greeting is the first message of a connection. The answer is whether the login is accepted.
type greeting struct {
	Login [sha256.Size]byte
	// Serves is zero if the side that connects will send requests. Otherwise it will answer those of the
	// INBOUND half with this id.
	Serves link.ID
}

func newNetwork(b *broker, password string) *network {
	n := &network{
		login: sha256.Sum256([]byte(password)), server: rpc.NewServer(), dial: new(net.Dialer).DialContext,
		opened: map[destination]*rpc.Client{}, accepted: map[link.ID]*rpc.Client{},
	}
	if err := n.server.Register(Cluster{b}); err != nil {
		panic(err) // the methods of Cluster have the wrong form
	}
	return n
}

// clientOf returns the connection that an OUTBOUND half opens, or that an INBOUND half has accepted.
func (n *network) clientOf(ctx context.Context, l *store.Link) (*rpc.Client, error) {
	to := destinationOf(l)
	n.mu.Lock()
	accepted, opened := n.accepted[l.ID], n.opened[to]
	n.mu.Unlock()

	switch {
	case l.ConnectionMode == link.ConnectionInbound && accepted == nil:
		return nil, fmt.Errorf("%w: the other half has not connected", store.ErrPeerUnreachable)
	case l.ConnectionMode == link.ConnectionInbound:
		return accepted, nil
	case opened != nil:
		return opened, nil
	}

	conn, _, err := n.openAny(ctx, to)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.opened[to] == nil {
		n.opened[to] = n.newClient(conn)
	} else {
		conn.Close() // another call was faster
	}
	return n.opened[to], nil
}

// newClient returns a client that is forgotten when its connection breaks or is silent.
func (n *network) newClient(conn net.Conn) *rpc.Client {
	client := rpc.NewClient(watchedConn{conn})
	go func() {
		err := pingUntilLost(client)
		slog.Debug("a connection has ended", "address", conn.RemoteAddr(), "error", err)
		n.forget(client)
	}()
	return client
}

// pingUntilLost calls a method that does not exist. Package rpc rejects it at once, even while the other cluster's
// storage is slow, and that answer shows that the process runs.
func pingUntilLost(client *rpc.Client) error {
	for {
		if err := client.Call("Connection.Ping", struct{}{}, nil); !isAnswer(err) {
			return err
		}
		time.Sleep(pingPeriod)
	}
}

// watchedConn closes itself if no byte arrives for maxSilence. A large answer may take any time.
type watchedConn struct{ net.Conn }

func (c watchedConn) Read(p []byte) (n int, err error) {
	if err = c.SetReadDeadline(time.Now().Add(maxSilence)); err == nil {
		n, err = c.Conn.Read(p)
	}
	if err != nil {
		c.Close() // a blocked write would keep the client from failing its calls
	}
	return n, err
}

// forget closes a connection that has failed, so that the next call opens or awaits another.
func (n *network) forget(closed *rpc.Client) {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.opened, func(_ destination, c *rpc.Client) bool { return c == closed })
	maps.DeleteFunc(n.accepted, func(_ link.ID, c *rpc.Client) bool { return c == closed })
	closed.Close()
}

// offerConnection connects to the other half of a link, which may be INBOUND, and answers its requests.
func (n *network) offerConnection(ctx context.Context, l store.Link) error {
	if l.ConnectionMode == link.ConnectionInbound || l.Mode == link.ModeDestination {
		return nil
	}

	// This side can't send pings on the offered connection, and a half without work may send nothing. So a second
	// connection watches the process. It is opened first: after a takeover between the two, it ends with the old process.
	to := destinationOf(&l)
	watched, address, err := n.openAny(ctx, to)
	if err != nil {
		return err
	}
	defer watched.Close()
	offered, err := n.open(ctx, address, greeting{to.login, l.ID})
	if err != nil {
		return err
	}
	defer offered.Close()

	ended := make(chan error, 2)
	go func() { ended <- pingUntilLost(rpc.NewClient(watchedConn{watched})) }()
	go func() {
		n.server.ServeConn(offered)
		ended <- errors.New("the other cluster has closed the connection")
	}()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-ended:
		return fmt.Errorf("the connection to %s is lost: %w", address, err)
	}
}

func destinationOf(l *store.Link) destination {
	_, login, _ := validate.ParseJAAS(l.Value("sasl.jaas.config")) // without a login, the other cluster refuses
	return destination{l.Value("bootstrap.servers"), sha256.Sum256([]byte(login["password"]))}
}

// openAny returns a connection for requests to the first address that accepts the login. It tries all at once, because a
// frozen process would use up the caller's time. The error matches [store.ErrPeerRefused] if a process has rejected the
// login, and otherwise [store.ErrPeerUnreachable].
func (n *network) openAny(ctx context.Context, to destination) (_ net.Conn, address string, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	addresses := strings.Split(to.addresses, ",")
	conns, errs := make([]net.Conn, len(addresses)), make([]error, len(addresses))
	var attempts sync.WaitGroup
	for i := range addresses {
		addresses[i] = strings.TrimSpace(addresses[i])
		attempts.Go(func() {
			conns[i], errs[i] = n.open(ctx, addresses[i], greeting{Login: to.login})
			if errs[i] == nil {
				cancel()
			}
		})
	}
	attempts.Wait()

	chosen := slices.Index(errs, nil)
	for i, conn := range conns {
		if conn != nil && i != chosen {
			conn.Close()
		}
	}
	switch err := errors.Join(errs...); {
	case chosen >= 0:
		return conns[chosen], addresses[chosen], nil
	case errors.Is(err, store.ErrPeerRefused):
		return nil, "", store.ErrPeerRefused
	default:
		return nil, "", err
	}
}

// open connects and logs in. The error matches [store.ErrPeerUnreachable] or [store.ErrPeerRefused].
func (n *network) open(ctx context.Context, address string, g greeting) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	conn, err := n.dial(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	}
	keepOpen := context.AfterFunc(ctx, func() { conn.Close() })

	var welcome bool
	err = binary.Write(conn, binary.BigEndian, g)
	if err == nil {
		err = binary.Read(conn, binary.BigEndian, &welcome)
	}
	if !keepOpen() {
		err = ctx.Err()
	}

	switch {
	case err != nil:
		conn.Close()
		return nil, fmt.Errorf("%w: %s does not answer the greeting: %w", store.ErrPeerUnreachable, address, err)
	case !welcome:
		conn.Close()
		return nil, store.ErrPeerRefused
	}
	return conn, nil
}

// acceptAll passes each connection of another cluster to accept, until the listener fails or is closed.
func acceptAll(l net.Listener, accept func(net.Conn) error) error {
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			if err := accept(conn); err != nil {
				slog.Warn("a connection is not accepted", "error", err)
				conn.Close()
			}
		}()
	}
}

func (n *network) accept(conn net.Conn) error {
	var g greeting
	timeout := time.AfterFunc(maxSilence, func() { conn.Close() })
	err := binary.Read(conn, binary.BigEndian, &g)
	timeout.Stop()
	if err != nil {
		return fmt.Errorf("no greeting: %w", err)
	}

	welcome := subtle.ConstantTimeCompare(g.Login[:], n.login[:]) == 1
	if err := binary.Write(conn, binary.BigEndian, welcome); err != nil || !welcome {
		return cmp.Or(err, errors.New("the password is wrong"))
	}

	if g.Serves.IsZero() {
		n.server.ServeConn(conn)
		return nil
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if earlier := n.accepted[g.Serves]; earlier != nil {
		earlier.Close()
	}
	n.accepted[g.Serves] = n.newClient(conn)
	return nil
}
