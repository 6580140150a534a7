package pglog

import (
	"context"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	// silenceLimit is how long the database's machine may acknowledge nothing. Linux would wait for a quarter of an hour.
	silenceLimit = 10 * time.Second

	// tcpUserTimeout is the socket option TCP_USER_TIMEOUT, which package syscall lacks on some architectures.
	tcpUserTimeout = 18
)

// limitSilence makes the kernel end the TCP connections of dial after silenceLimit. A slow statement goes on, because
// the other kernel acknowledges for PostgreSQL.
func limitSilence(dial pgconn.DialFunc) pgconn.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		tcp, isTCP := conn.(*net.TCPConn)
		if err != nil || !isTCP {
			return conn, err
		}

		if err := setSilenceLimit(tcp); err != nil {
			return nil, errors.Join(fmt.Errorf("limiting the silence of a connection: %w", err), conn.Close())
		}
		return conn, nil
	}
}

func setSilenceLimit(conn *net.TCPConn) error {
	// A call that waits for its answer sends nothing, so probes must ask for an acknowledgement. Several fit into the
	// limit, because one can be lost.
	probes := net.KeepAliveConfig{Enable: true, Idle: silenceLimit / 2, Interval: time.Second}
	if err := conn.SetKeepAliveConfig(probes); err != nil {
		return err
	}

	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var rejected error
	err = raw.Control(func(fd uintptr) {
		rejected = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, int(silenceLimit.Milliseconds()))
	})
	return errors.Join(err, rejected)
}
