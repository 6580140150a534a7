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
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// network has the connections to other clusters. It is for one machine: a real server needs TLS.
type network struct {
	login  [sha256.Size]byte
	server *rpc.Server

	mu       sync.Mutex
	opened   map[destination]*rpc.Client
	accepted map[link.ID]*rpc.Client // for INBOUND halves
}

type destination struct {
	address string
	login   [sha256.Size]byte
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
		login: sha256.Sum256([]byte(password)), server: rpc.NewServer(),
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

	conn, err := open(ctx, to, link.ID{})
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.opened[to] == nil {
		n.opened[to] = rpc.NewClient(conn)
	} else {
		conn.Close() // another call was faster
	}
	return n.opened[to], nil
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

	conn, err := open(ctx, destinationOf(&l), l.ID)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	n.server.ServeConn(conn)
	return errors.New("the other cluster has closed the connection")
}

func destinationOf(l *store.Link) destination {
	address, _, _ := strings.Cut(l.Value("bootstrap.servers"), ",")
	_, login, _ := validate.ParseJAAS(l.Value("sasl.jaas.config")) // without a login, the other cluster refuses
	return destination{address, sha256.Sum256([]byte(login["password"]))}
}

// open connects and logs in. The error matches [store.ErrPeerUnreachable] or [store.ErrPeerRefused].
func open(ctx context.Context, to destination, serves link.ID) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", to.address)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()

	var welcome bool
	err = binary.Write(conn, binary.BigEndian, greeting{to.login, serves})
	if err == nil {
		err = binary.Read(conn, binary.BigEndian, &welcome)
	}
	switch {
	case err != nil:
		conn.Close()
		return nil, fmt.Errorf("%w: %w", store.ErrPeerUnreachable, err)
	case !welcome:
		conn.Close()
		return nil, store.ErrPeerRefused
	}
	return conn, nil
}

// listen accepts the connections of other clusters.
func (n *network) listen(l net.Listener) error {
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			if err := n.accept(conn); err != nil {
				slog.Warn("a connection is not accepted", "error", err)
				conn.Close()
			}
		}()
	}
}

func (n *network) accept(conn net.Conn) error {
	var g greeting
	if err := binary.Read(conn, binary.BigEndian, &g); err != nil {
		return err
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
	n.accepted[g.Serves] = rpc.NewClient(conn)
	return nil
}
