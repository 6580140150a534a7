package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"net/http"
	"os"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// keeper stores the state of the simulated clusters in a file.
type keeper struct {
	world *clustertest.World
	// file is empty if the state is not stored.
	file  string
	write fileWriter

	// requested counts the calls of save. Each file contains the changes of all calls that began before its
	// snapshot, so concurrent requests share a save.
	requested atomic.Int64

	mu    sync.Mutex // held during a save
	saved int64      // the value of requested before the last snapshot that was saved
	last  []byte
}

// fileWriter is [os.WriteFile], or a slow disk in a test.
type fileWriter func(name string, text []byte, mode os.FileMode) error

// open restores the state from the file, if it exists.
func open(ctx context.Context, world *clustertest.World, file string, write fileWriter) (*keeper, error) {
	k := &keeper{world: world, file: file, write: write}
	if file == "" {
		return k, nil
	}
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return k, nil
	}
	if err != nil {
		return nil, err
	}
	if err := world.Restore(ctx, text); err != nil {
		return nil, fmt.Errorf("%s: %s; to start anew, remove the file", file, plain.Message(err))
	}
	k.last = text
	return k, nil
}

// save returns when the file has all changes from before the call. If the program is killed meanwhile, the file
// has the previous state.
func (k *keeper) save(ctx context.Context) error {
	if k.file == "" {
		return nil
	}
	request := k.requested.Add(1)
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.saved >= request {
		return nil
	}

	covered := k.requested.Load()
	text, err := k.world.Snapshot(ctx)
	if err != nil {
		return err
	}
	if !bytes.Equal(text, k.last) {
		if err := k.write(k.file+".new", text, 0o600); err != nil {
			return err
		}
		if err := os.Rename(k.file+".new", k.file); err != nil {
			return err
		}
	}
	k.last = text
	k.saved = covered
	return nil
}

// beforeAnswers saves the state before a client gets the first byte of the answer to a request that can have
// changed it. So a program that is killed has lost no write that it has answered.
func (k *keeper) beforeAnswers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method != http.MethodGet && req.Method != http.MethodHead {
			w = &savingWriter{ResponseWriter: w, save: func() error { return k.save(context.WithoutCancel(req.Context())) }}
		}
		next.ServeHTTP(w, req)
	})
}

// savingWriter saves the state when an answer begins. If that fails, the client gets an error instead.
type savingWriter struct {
	http.ResponseWriter
	save  func() error
	begun bool
	err   error
}

func (w *savingWriter) WriteHeader(status int) {
	if w.begun {
		return
	}
	w.begun = true
	if w.err = w.save(); w.err == nil {
		w.ResponseWriter.WriteHeader(status)
		return
	}

	message := "The request was handled, but the state can't be saved: " + plain.Message(w.err)
	log.Print(message)
	w.Header().Set("Content-Type", "application/json")
	w.ResponseWriter.WriteHeader(http.StatusInternalServerError)
	// It fails if the client is gone.
	_ = json.NewEncoder(w.ResponseWriter).Encode(map[string]any{"error_code": http.StatusInternalServerError, "message": message})
}

func (w *savingWriter) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.err != nil {
		return 0, w.err
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap lets a fault close the connection.
func (w *savingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
