package testutil

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"sync/atomic"
)

// These ports are below the ephemeral range, and a process uses each once. No outgoing connection can then take a port
// before its server starts, or while the server restarts.
const firstPort, ports = 12_000, 20_000

var (
	portOffset = rand.N(ports)
	usedPorts  atomic.Int64
)

// TB is the part of a test that [FreeURL] needs.
type TB interface {
	Helper()
	Fatal(args ...any)
}

// FreeURL returns a URL with an unused port of 127.0.0.1.
func FreeURL(tb TB) url.URL {
	tb.Helper()
	address, err := FreeAddress()
	if err != nil {
		tb.Fatal(err)
	}
	return url.URL{Scheme: "http", Host: address}
}

// FreeAddress returns 127.0.0.1 with an unused port.
func FreeAddress() (string, error) {
	var err error
	for range 100 {
		address := fmt.Sprint("127.0.0.1:", firstPort+(portOffset+int(usedPorts.Add(1)))%ports)
		var l net.Listener
		if l, err = net.Listen("tcp", address); err == nil {
			return address, l.Close()
		}
	}
	return "", err
}
