package kvtest

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
)

// recorder is a TB without a test: it keeps the failures. It is safe for concurrent use.
type recorder struct {
	name   string
	ctx    context.Context
	cancel context.CancelFunc
	// skipped gets the reason why a case was not run; nil prints it.
	skipped func(line string)

	mu       sync.Mutex
	failed   []string
	cleanups []func()
}

func newRecorder(name string) *recorder {
	r := &recorder{name: name}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// run calls f in a new goroutine, which Fatalf and Skipf can end, and then the cleanups, the last
// one first. A panic of f is a failure.
func (r *recorder) run(f func()) {
	var wg sync.WaitGroup
	wg.Go(func() {
		defer r.clean()
		defer r.rescue()
		f()
	})
	wg.Wait()
}

// clean runs the cleanups. The context is done before that, as at the end of a test.
func (r *recorder) clean() {
	r.cancel()
	for {
		r.mu.Lock()
		n := len(r.cleanups)
		if n == 0 {
			r.mu.Unlock()
			return
		}
		f := r.cleanups[n-1]
		r.cleanups = r.cleanups[:n-1]
		r.mu.Unlock()
		func() {
			defer r.rescue()
			f()
		}()
	}
}

func (r *recorder) rescue() {
	if p := recover(); p != nil {
		r.Errorf("panic: %v", p)
	}
}

// failure returns the text of all failures, empty if there are none.
func (r *recorder) failure() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.failed, "\n")
}

func (r *recorder) Helper() {}

func (r *recorder) Name() string { return r.name }

func (r *recorder) Context() context.Context { return r.ctx }

func (r *recorder) Logf(string, ...any) {}

func (r *recorder) Cleanup(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cleanups = append(r.cleanups, f)
}

func (r *recorder) Errorf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed = append(r.failed, fmt.Sprintf(format, args...))
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func (r *recorder) Skipf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if r.skipped != nil {
		r.skipped(line)
	} else {
		fmt.Fprintln(os.Stderr, line)
	}
	runtime.Goexit()
}
