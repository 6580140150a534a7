package boltstore_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A server keeps its links in a file. It starts four times, and each start finds what the last one has stored.
func Example() {
	dir, err := os.MkdirTemp("", "links-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	east, err := store.New("east", memstore.New(nil), nil) // stands for the other cluster
	if err != nil {
		log.Fatal(err)
	}

	key := []byte("32 random bytes, from your safe.")
	for _, serve := range []func(context.Context, *store.Cluster) error{createLink, failAndRepair, deleteLink, printHistory} {
		if err := run(context.Background(), filepath.Join(dir, "links.db"), key, dialerOf{east}, serve); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// changed: alice dr {create ABSENT ACTIVE}
	// dr ACTIVE east
	// changed:  dr {failed ACTIVE FAILED}
	// changed:  dr {repaired FAILED ACTIVE}
	// 400 The server's policy rejects the request: only the on-call engineer may delete a link
	// changed: oncall dr {delete ACTIVE ABSENT}
	// dr {create ABSENT ACTIVE}
	// dr {failed ACTIVE FAILED}
	// dr {repaired FAILED ACTIVE}
	// dr {delete ACTIVE ABSENT}
}

// run opens west's store in a file, and probes the links until serve returns.
func run(ctx context.Context, path string, key []byte, dialer store.Dialer, serve func(context.Context, *store.Cluster) error) (err error) {
	file, err := boltstore.Open(path, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	west, err := host.New("west", "server-1", file, host.LinksOnly(dialer), &store.Options{
		Edition:   link.Edition{Product: link.Platform},
		Keyring:   store.FixedKeys("key-1", map[string][]byte{"key-1": key}), // 32 random bytes
		AdmitLink: admitLink,
		Changed:   logChange,
	})
	if err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	served := make(chan error, 1)
	go func() {
		defer stop()
		served <- serve(ctx, west.Cluster())
	}()
	err = west.Run(ctx, nil)
	stop() // a server must not serve clients without its host
	return errors.Join(err, <-served)
}

func createLink(ctx context.Context, west *store.Cluster) error {
	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092")
	if _, err := west.CreateLink(store.WithActor(ctx, "alice"), "dr", request, nil); err != nil {
		return err
	}

	dr, err := west.GetLink(ctx, "dr")
	if err != nil {
		return err
	}
	fmt.Println(dr.Name, dr.Displayed(), dr.RemoteClusterID) // dr ACTIVE east
	return nil
}

func failAndRepair(ctx context.Context, west *store.Cluster) error {
	failed := fsm.LinkEvent{Name: fsm.EventLinkFailed, Error: link.LinkErrorUnknown}
	if _, err := west.ReportLink(ctx, "dr", failed, nil); err != nil {
		return err
	}

	// The link is FAILED, whatever its probes find, until somebody has removed the cause.
	_, err := west.ReportLink(ctx, "dr", fsm.LinkEvent{Name: fsm.EventRepaired}, nil)
	return err
}

func admitLink(_ context.Context, e store.WatchEvent) error {
	if e.Transition().Event == fsm.EventDeleteLink && e.Actor != "oncall" {
		return errors.New("only the on-call engineer may delete a link")
	}
	return nil
}

func logChange(_ context.Context, e store.WatchEvent) {
	if t := e.Transition(); t.From != t.To {
		fmt.Println("changed:", e.Actor, e.Link, t) // changed: alice dr {create ABSENT ACTIVE}
	}
}

func deleteLink(ctx context.Context, west *store.Cluster) error {
	answer := store.APIError(west.DeleteLink(store.WithActor(ctx, "alice"), "dr", nil), link.Edition{})
	fmt.Println(answer.Status, answer.Body.Message)
	return west.DeleteLink(store.WithActor(ctx, "oncall"), "dr", nil)
}

// follow passes each change after a revision to handle, until ctx is done.
func follow(ctx context.Context, west *store.Cluster, after kv.Revision, handle func(store.WatchEvent) error) error {
	for event, err := range west.Watch(ctx, after) {
		if err != nil {
			return err // after kv.ErrCompacted, begin again with west.Snapshot
		}
		if err := handle(event); err != nil { // stores event.Revision with its work
			return err
		}
	}
	return nil
}

func printHistory(ctx context.Context, west *store.Cluster) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	return follow(ctx, west, 0, func(e store.WatchEvent) error {
		if t := e.Transition(); t.From != t.To {
			fmt.Println(e.Link, t)
		}
		if e.NewLink == nil {
			stop()
		}
		return nil
	})
}

// dialerOf reaches one cluster of this process, whatever the address.
type dialerOf struct{ remote *store.Cluster }

func (d dialerOf) Dial(context.Context, store.Link) (store.Peer, error) { return d.remote, nil }
