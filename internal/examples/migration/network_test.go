package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// network is a proxy in front of one broker. It limits and counts what crosses it.
type network struct {
	net.Listener
	broker string // its address
	// bytesPerSecond is shared by the answers of all connections; 0 means no limit.
	bytesPerSecond atomic.Int64
	roundTrip      atomic.Int64 // a time.Duration

	answerBytes, requestBytes, requests, fetches, connections atomic.Int64

	mu     sync.Mutex
	freeAt time.Time // when the line has carried what it was given
}

func newNetwork(t testing.TB, bytesPerSecond int64) *network {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })

	n := &network{Listener: listener}
	n.bytesPerSecond.Store(bytesPerSecond)
	return n
}

func (n *network) address() string { return n.Addr().String() }

// toFake makes a fake broker advertise the network.
func (n *network) toFake() kfake.Opt {
	return kfake.ListenFn(func(network, address string) (net.Listener, error) {
		listener, err := net.Listen(network, address)
		if err != nil {
			return nil, err
		}
		n.broker = listener.Addr().String()
		go n.serve()
		return advertising{listener, n.Addr()}, nil
	})
}

type advertising struct {
	net.Listener
	address net.Addr
}

func (l advertising) Addr() net.Addr { return l.address }

// newKafkaBehind starts Apache Kafka with one broker, and a listener behind each network.
func newKafkaBehind(t testing.TB, networks map[string]*network, settings ...string) *kafka.Cluster {
	opts := &kafka.Options{Listeners: map[string]string{}, Advertised: map[string]string{}, Settings: settings}
	for name, n := range networks {
		opts.Listeners[name], opts.Advertised[name] = "PLAINTEXT", n.address()
	}
	cluster := kafka.NewForTest(t, opts)
	for name, n := range networks {
		n.broker = cluster.Addresses(name)[0]
		go n.serve()
	}
	return cluster
}

// serve returns when the listener is closed. Each error closes a connection, which is all that its client needs to know.
func (n *network) serve() {
	for client, err := n.Accept(); err == nil; client, err = n.Accept() {
		go func() {
			defer client.Close()
			server, err := net.Dial("tcp", n.broker)
			if err != nil {
				return
			}
			defer server.Close()
			n.connections.Add(1)
			defer n.connections.Add(-1)

			ended := make(chan struct{}, 2)
			go n.carry(server, n.readRequests(client), ended)
			go n.carry(client, n.readAnswers(server), ended)
			<-ended
		}()
	}
}

// packet is sent on half a round trip after it was read.
type packet struct {
	data   []byte
	readAt time.Time
}

func (n *network) carry(to net.Conn, packets <-chan packet, ended chan<- struct{}) {
	var err error
	for p := range packets {
		if err == nil {
			time.Sleep(time.Until(p.readAt.Add(time.Duration(n.roundTrip.Load()) / 2)))
			if _, err = to.Write(p.data); err != nil {
				to.Close()
			}
		}
	}
	ended <- struct{}{}
}

func (n *network) readRequests(client net.Conn) <-chan packet {
	packets := make(chan packet, 100)
	go func() {
		defer close(packets)
		for reader := bufio.NewReader(client); ; {
			header, err := reader.Peek(6) // the size and the key
			if err != nil {
				return
			}
			frame := make([]byte, 4+binary.BigEndian.Uint32(header))
			if _, err := io.ReadFull(reader, frame); err != nil {
				return
			}

			n.requests.Add(1)
			n.requestBytes.Add(int64(len(frame)))
			if kmsg.Key(binary.BigEndian.Uint16(frame[4:])) == kmsg.Fetch {
				n.fetches.Add(1)
			}
			packets <- packet{frame, time.Now()}
		}
	}()
	return packets
}

func (n *network) readAnswers(server net.Conn) <-chan packet {
	packets := make(chan packet, 1000)
	go func() {
		defer close(packets)
		for {
			data := make([]byte, 32<<10)
			size, err := server.Read(data)
			if err != nil {
				return
			}
			time.Sleep(time.Until(n.reserve(size)))
			n.answerBytes.Add(int64(size))
			packets <- packet{data[:size], time.Now()}
		}
	}()
	return packets
}

// reserve returns when the line has carried some more bytes. It makes up for a late timer, but not for an idle time.
func (n *network) reserve(size int) time.Time {
	speed := n.bytesPerSecond.Load()
	if speed == 0 {
		return time.Time{}
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if oldest := time.Now().Add(-10 * time.Millisecond); n.freeAt.Before(oldest) {
		n.freeAt = oldest
	}
	n.freeAt = n.freeAt.Add(time.Duration(size) * time.Second / time.Duration(speed))
	return n.freeAt
}
