package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// admit is the veto. The on-call engineer can always delete a link, because an outage can require that.
func admit(_ context.Context, e store.WatchEvent) error {
	if e.Transition().Event == fsm.EventDeleteLink && e.Actor != "oncall" {
		return errors.New("only oncall may delete a link")
	}
	return nil
}

// auditLine is a line of the audit log.
type auditLine struct {
	Revision kv.Revision `json:"revision"`
	At       time.Time   `json:"at"`
	Actor    string      `json:"actor,omitempty"`
	Link     string      `json:"link,omitempty"`
	Event    fsm.Event   `json:"event"`
	From     fsm.State   `json:"from,omitempty"`
	To       fsm.State   `json:"to,omitempty"`
	// Set has each config with a new value, as NAME=VALUE, and Reset the names of those that are no longer set.
	Set   []string `json:"set,omitempty"`
	Reset []string `json:"reset,omitempty"`
}

// eventGap stands for changes that the store no longer had when the audit log asked for them.
const eventGap = "gap"

type auditLog struct {
	file *os.File
	// last is the revision up to which the file has each change.
	last kv.Revision
}

// writeAudit appends each change of a link to a file, until ctx is done. It goes on behind the last line of the file, so
// a crash loses no change.
func writeAudit(ctx context.Context, cluster *store.Cluster, path string) (err error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	a := &auditLog{file: file}
	err = a.findLast()
	for err == nil && ctx.Err() == nil {
		err = a.follow(ctx, cluster)
		if errors.Is(err, kv.ErrCompacted) {
			err = a.skipToNow(ctx, cluster)
		}
	}
	if err == nil || errors.Is(err, context.Canceled) {
		return nil
	}
	return fmt.Errorf("audit log %s: %w", path, err)
}

// findLast reads the revision of the last line. It removes a line that a crash has left incomplete.
func (a *auditLog) findLast() error {
	text, err := io.ReadAll(a.file)
	if err != nil {
		return err
	}
	lines, _, hasLine := bytes.CutLast(text, []byte("\n"))
	if !hasLine {
		return a.file.Truncate(0)
	}

	var last auditLine
	if err := json.Unmarshal(lines[bytes.LastIndexByte(lines, '\n')+1:], &last); err != nil {
		return fmt.Errorf("the last line is damaged: %w", err)
	}
	a.last = last.Revision
	return a.file.Truncate(int64(len(lines)) + 1)
}

// follow writes each change after the revision a.last.
func (a *auditLog) follow(ctx context.Context, cluster *store.Cluster) error {
	for e, err := range cluster.Watch(ctx, a.last) {
		if err != nil {
			return err
		}
		t := e.Transition()
		line := auditLine{Revision: e.Revision, At: e.At, Actor: e.Actor, Link: e.Link, Event: t.Event, From: t.From, To: t.To}
		if e.NewLink != nil {
			line.Set, line.Reset = changedConfigs(e.OldLink, e.NewLink) // a pause can come with a new address
		}
		if err := a.write(line); err != nil {
			return err
		}
	}
	return nil
}

// changedConfigs compares the configs of a link before and after a change. Secrets are null in both, so it can't see that
// one was replaced.
func changedConfigs(before, after *store.Link) (set, reset []string) {
	old, current := configsOf(before), configsOf(after)
	for _, name := range slices.Sorted(maps.Keys(current)) {
		if was, wasSet := old[name]; !wasSet || !was.Value.Equal(current[name].Value) {
			set = append(set, current[name].String()) // String hides a password in an address too
		}
		delete(old, name)
	}
	return set, slices.Sorted(maps.Keys(old))
}

// configsOf returns the configs by their names. A link that does not exist has none.
func configsOf(l *store.Link) map[string]link.Config {
	configs := map[string]link.Config{}
	if l != nil {
		for _, c := range l.Configs {
			configs[c.Name] = c
		}
	}
	return configs
}

// skipToNow goes on at the present revision, and notes a gap if a link has changed since the last line.
func (a *auditLog) skipToNow(ctx context.Context, cluster *store.Cluster) error {
	now, err := cluster.Snapshot(ctx)
	if err != nil {
		return err
	}
	newest, err := cluster.Revision(ctx)
	if err != nil {
		return err
	}

	if newest <= a.last {
		a.last = now.Revision
		return nil
	}
	return a.write(auditLine{Revision: now.Revision, At: time.Now(), Event: eventGap})
}

func (a *auditLog) write(line auditLine) error {
	if err := json.NewEncoder(a.file).Encode(line); err != nil {
		return err
	}
	a.last = line.Revision
	return a.file.Sync()
}
