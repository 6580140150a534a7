// Command service is a server for one cluster that keeps cluster links, and stores no records. internal/docs/LINKS.md
// explains it.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/host"
)

var edition = link.Edition{Product: link.Platform}

func main() {
	c, err := readConfig(flag.CommandLine, os.Args[1:], os.Getenv)
	if err != nil {
		log.Fatal(err)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err = run(ctx, c)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// run serves the cluster until ctx is done, or one of its three jobs fails.
func run(ctx context.Context, c *config) (err error) {
	file, err := boltstore.Open(filepath.Join(c.dir, c.cluster+".db"), nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	peers := newNetwork(c)
	h, err := host.New(c.cluster, "service", file, host.LinksOnly(peers), &store.Options{
		Edition:   edition,
		BaseURL:   "http://" + c.listen + apiPrefix,
		Keyring:   store.FixedKeys("key-1", map[string][]byte{"key-1": c.key}),
		AdmitLink: admit,
	})
	if err != nil {
		return err
	}
	peers.local = h.Cluster()

	jobs, ctx := errgroup.WithContext(ctx)
	jobs.Go(func() error { return h.Run(ctx, &host.Options{LinkTasks: peers.offer}) })
	jobs.Go(func() error { return writeAudit(ctx, h.Cluster(), filepath.Join(c.dir, c.cluster+".audit")) })
	jobs.Go(func() error { return serve(ctx, c.listen, newHandler(c, h, peers)) })
	return jobs.Wait()
}

// serve answers HTTP until ctx is done. That cancels the requests, and serve waits for their answers.
func serve(ctx context.Context, address string, handler http.Handler) error {
	server := &http.Server{
		Addr: address, Handler: handler, ReadTimeout: time.Minute,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()

	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	return server.Shutdown(grace)
}
