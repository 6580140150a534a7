package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
)

const (
	// observer is the program that the job builds twice.
	observer = "internal/check/observe"
	// observedSeeds is the number of scenarios of each kind.
	observedSeeds = 600
)

func (g *gate) runDifferential(ctx context.Context, commit string) result {
	changes, err := readChanges(g.path(changesFile), commit)
	if err != nil {
		return resultOf(err)
	}

	dir, err := os.MkdirTemp("", "clusterlink-differential-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)
	if err := g.extractWith(ctx, commit, dir, observer); err != nil {
		return resultOf(err)
	}

	var before []byte
	var oldErr error
	var old sync.WaitGroup
	old.Go(func() { before, oldErr = g.observe(ctx, dir, "at"+commit) })
	today, err := g.observe(ctx, g.root, "at"+commit)
	old.Wait()
	if err := errors.Join(oldErr, err); err != nil {
		return resultOf(err)
	}

	c := comparison{changes: changes}
	if err := c.run(bytes.NewReader(before), bytes.NewReader(today)); err != nil {
		return resultOf(err)
	}
	if err := c.err(); err != nil {
		return fail("restore the old behaviour, or correct the list in "+changesFile, err.Error())
	}
	return pass(c.summary())
}

// observe runs the observer of a module, and returns its output.
func (g *gate) observe(ctx context.Context, module, buildTag string) ([]byte, error) {
	var steps, messages bytes.Buffer
	run := command{abs: module, env: fewerCollections, args: []string{"go", "run", "-tags=" + buildTag, "./" + observer, strconv.Itoa(observedSeeds)}}
	if err := g.start(ctx, run, &steps, &messages); err != nil {
		return nil, fmt.Errorf("%s in %s: %w\n%s", observer, module, err, &messages)
	}
	return steps.Bytes(), nil
}
