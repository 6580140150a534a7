package pgstore_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/soundness"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// mixVariable has the task of a child process, in JSON.
const mixVariable = "PGSTORE_MIX"

type mixTask struct {
	// program is the test binary that runs the task.
	program            string
	ConnString, Schema string
	Mix                storetest.Mix
}

// mixAsChild does nothing, unless a test started this process. Then it prints each call of its task in JSON, and exits.
func mixAsChild() {
	text := os.Getenv(mixVariable)
	if text == "" {
		return
	}
	var task mixTask
	err := json.Unmarshal([]byte(text), &task)
	if err == nil {
		err = task.run()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func (task *mixTask) run() error {
	b, err := dial(task.ConnString, task.Schema)
	if err != nil {
		return err
	}
	out := json.NewEncoder(os.Stdout)
	var unwritten error
	err = task.Mix.Run(context.Background(), b, func(c storetest.LinkCall) { unwritten = errors.Join(unwritten, out.Encode(c)) })
	return errors.Join(err, unwritten, b.Close())
}

// runInChild passes the calls of a child process to told.
func (task *mixTask) runInChild(ctx context.Context, told func(storetest.LinkCall)) error {
	text, err := json.Marshal(task)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, task.program, "-test.run=^$")
	cmd.Env = append(os.Environ(), mixVariable+"="+string(text))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}

	for calls := json.NewDecoder(out); ; {
		var call storetest.LinkCall
		if err := calls.Decode(&call); errors.Is(err, io.EOF) {
			return cmd.Wait()
		} else if err != nil {
			return errors.Join(err, cmd.Process.Kill(), cmd.Wait())
		}
		told(call)
	}
}

// Three processes create the tables at once and operate on the same links, while the server is killed and started
// again. What they saw is linearizable, and what was acknowledged is there. PROCESS_CALLS sets the calls of each.
func TestProcesses(t *testing.T) {
	const processes, clients, links = 3, 4, 6
	pg, schema := server(t), newSchema()
	each, err := strconv.Atoi(cmp.Or(os.Getenv("PROCESS_CALLS"), "160"))
	must(t, err)

	var mu sync.Mutex
	var calls []storetest.LinkCall
	middle, ended := make(chan struct{}), make(chan struct{})
	told := func(call storetest.LinkCall) {
		mu.Lock()
		defer mu.Unlock()
		calls = append(calls, call)
		if len(calls) == processes*each/2 {
			close(middle)
		}
	}
	var children sync.WaitGroup
	for i := range processes {
		task := mixTask{os.Args[0], pg.ConnString(), schema, storetest.Mix{Links: links, Clients: clients, Calls: each / clients, First: i * clients, Timeout: 300 * time.Millisecond}}
		children.Go(func() {
			if err := task.runInChild(t.Context(), told); err != nil {
				t.Errorf("process %d: %v", i, err)
			}
		})
	}
	go func() {
		children.Wait()
		close(ended)
	}()
	select {
	case <-middle:
		if err := errors.Join(pg.Kill(), pg.Start()); err != nil {
			t.Error(err)
		}
	case <-ended:
	}
	<-ended

	s := open(t, newPool(t, pg), schema, nil)
	last := storetest.Mix{Links: links, First: processes * clients}
	must(t, last.Look(t.Context(), s, told))
	must(t, last.Check(calls, patience))
	must(t, soundness.Check(t.Context(), s, 0))
	answers := map[string]int{}
	for _, call := range calls {
		answers[call.Answer]++
	}
	t.Log(answers)
	if answers["done"]*5 < processes*each {
		t.Errorf("only %d calls did something", answers["done"])
	}
}
