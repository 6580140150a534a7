package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
)

const (
	// observer is the program that the job builds twice.
	observer = "internal/check/observe"
	// observedSeeds is the number of scenarios of each kind.
	observedSeeds = 600
	// oldestObserved is the first released commit whose API the observer can use.
	oldestObserved = "0f34ed4"
)

// differentialSteps returns a step for each released commit with which the observer compiles.
func (g *gate) differentialSteps() (list []step) {
	for _, commit := range releasedCommits[slices.Index(releasedCommits, oldestObserved):] {
		list = append(list, step{
			"differential/" + commit, "one program gets the same random operations, built with this commit and with today's",
			func(ctx context.Context) result { return g.runDifferential(ctx, commit) },
		})
	}
	return list
}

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
	if err := g.extractWithObserver(ctx, commit, dir); err != nil {
		return resultOf(err)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before, today := g.observe(ctx, dir, "at"+commit), g.observe(ctx, g.root, "")
	defer before.Close()
	defer today.Close()

	c := comparison{changes: changes}
	if err := c.run(before, today); err != nil {
		return resultOf(err)
	}
	if err := c.err(); err != nil {
		return fail("restore the old behaviour, or correct the list in "+changesFile, err.Error())
	}
	return pass(c.summary())
}

// observe starts the observer of a module, and returns its output. Reading fails if the observer does.
func (g *gate) observe(ctx context.Context, module, buildTag string) io.ReadCloser {
	steps, output := io.Pipe()
	go func() {
		var messages bytes.Buffer
		err := g.start(ctx, command{abs: module, args: []string{"go", "run", "-tags=" + buildTag, "./" + observer, strconv.Itoa(observedSeeds)}}, output, &messages)
		if err != nil {
			err = fmt.Errorf("%s in %s: %w\n%s", observer, module, err, &messages)
		}
		output.CloseWithError(err)
	}()
	return steps
}

// extractWithObserver writes the files of a commit to dir, with today's observer.
func (g *gate) extractWithObserver(ctx context.Context, commit, dir string) error {
	err := g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		if path.Dir(name) == observer {
			return nil
		}
		return writeFile(dir, name, content)
	})
	if err != nil {
		return err
	}

	return os.CopyFS(filepath.Join(dir, filepath.FromSlash(observer)), os.DirFS(g.path(observer)))
}
