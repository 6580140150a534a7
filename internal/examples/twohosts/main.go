// Command twohosts is a cluster in a process of its own, with links to other such processes. It shows how a real
// transport carries [host.Copier.Source], [host.ServePeer] and the reads of [host.Tasks] (calls.go, tasks.go), how an
// INBOUND half gets its connection (network.go), and how a server survives its own deployment (postgres.go).
//
//	twohosts CLUSTER-ID PASSWORD
//
// This form keeps its data in memory. It listens on two free ports of 127.0.0.1, and prints the URL of its API and the
// address for bootstrap.servers of other clusters. Their links must have the password in sasl.jaas.config. It ends when
// its standard input does.
//
//	TWOHOSTS_POSTGRES=URL TWOHOSTS_PASSWORD=… TWOHOSTS_KEY=… twohosts [-api ADDRESS] [-clusters ADDRESS] CLUSTER-ID
//
// This form keeps its data in PostgreSQL, and ends at SIGTERM. One process of a cluster is active, and the others are
// standbys. README.md has the details.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"os"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// hostName is the same in all processes of a cluster, so the library takes a takeover for a restart.
const hostName = "broker-1"

// freePort is the default address of both listeners.
const freePort = "127.0.0.1:0"

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(args []string) error {
	if _, isSet := os.LookupEnv(urlVariable); isSet {
		c, err := readConfig(args)
		if err != nil {
			return err
		}
		return runOnPostgres(c)
	}

	if len(args) != 2 {
		return errors.New("usage: twohosts CLUSTER-ID PASSWORD")
	}
	return runInMemory(args[0], newBroker(&memoryStorage{}, args[1]))
}

func runInMemory(clusterID string, b *broker) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		io.Copy(io.Discard, os.Stdin)
		cancel()
	}()

	h, err := host.New(clusterID, hostName, memstore.New(nil), b, nil)
	if err != nil {
		return err
	}
	b.use(h.Cluster())

	s := &server{clusterID: clusterID}
	s.activate(b, h.Monitor())
	if err := s.listen(freePort, freePort); err != nil {
		return err
	}
	return b.run(ctx, h)
}
