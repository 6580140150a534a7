package worktest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

func describeRow(row fsm.Topic) string {
	return fmt.Sprintf("%s %s at revision %d", row.Name, row.State.Status, row.Revision)
}

// cloneRow returns a copy with a slice of its own, which is nil if it is empty.
func cloneRow(row fsm.Topic) fsm.Topic {
	row.State.StopOffsets = append([]int64(nil), row.State.StopOffsets...)
	return row
}

func isSameRow(a, b fsm.Topic) bool { return reflect.DeepEqual(cloneRow(a), cloneRow(b)) }

// differences names the exported fields in which two structs differ, also those of nested structs.
func differences[T any](got, want T) string {
	return strings.Join(differingFields("", reflect.ValueOf(got), reflect.ValueOf(want)), "; ")
}

func differingFields(prefix string, got, want reflect.Value) (found []string) {
	for i := range got.NumField() {
		field, g, w := got.Type().Field(i), got.Field(i), want.Field(i)
		switch {
		case !field.IsExported():
		case g.Kind() == reflect.Struct:
			found = append(found, differingFields(prefix+field.Name+".", g, w)...)
		case !reflect.DeepEqual(g.Interface(), w.Interface()):
			found = append(found, fmt.Sprintf("%s%s %q, want %q", prefix, field.Name, fmt.Sprint(g), fmt.Sprint(w)))
		}
	}
	return found
}

func (c *cluster) save(row fsm.Topic) call {
	return c.call("SaveTopic("+describeRow(row)+")", func(ctx context.Context, _ *result) error {
		return c.Database.SaveTopic(ctx, cloneRow(row))
	})
}

func (c *cluster) removeLink(name string) call {
	return c.call("RemoveLink("+name+")", func(ctx context.Context, _ *result) error {
		return c.Database.RemoveLink(ctx, name)
	})
}

func (c *cluster) loadLink(name string) fsm.Half {
	return query(c.env, missingLink, fmt.Sprintf("LoadLink(%q)", name), func(ctx context.Context) (fsm.Half, error) {
		return c.Database.LoadLink(ctx, name)
	})
}

// load returns the stored row. Like a Worker, it sets the name.
func (t *topic) load() fsm.Topic {
	row := query(t.env, missingTopic, "LoadTopic("+t.name+")", func(ctx context.Context) (fsm.Topic, error) {
		return t.Database.LoadTopic(ctx, t.name)
	})
	row.Name = t.name
	return row
}

func (t *topic) expectRow(demandedBy clause) {
	if wrong := differences(cloneRow(t.load()), cloneRow(t.row)); wrong != "" {
		t.env.fail(demandedBy, "LoadTopic(%s) on %s returns a row with %s", t.name, t.id, wrong)
	}
}

func (c *cluster) expectLink(demandedBy clause, name string, want bool) {
	if got := c.loadLink(name).State.Exists(); got != want {
		c.env.fail(demandedBy, "LoadLink on %s finds the link %q: %v, want %v", c.id, name, got, want)
	}
}

func (c *cluster) expectTopicsOf(demandedBy clause, linkName string, want ...fsm.Topic) {
	got := query(c.env, allTopics, "TopicsOf", func(ctx context.Context) ([]fsm.Topic, error) {
		return c.Database.TopicsOf(ctx, linkName)
	})
	for _, row := range want {
		if !slices.ContainsFunc(got, func(g fsm.Topic) bool { return g.Name == row.Name && isSameRow(g, row) }) {
			c.env.fail(demandedBy, "TopicsOf(%s) returns %d rows, but not %+v", linkName, len(got), row)
		}
	}
	if len(got) != len(want) {
		c.env.fail(demandedBy, "TopicsOf(%s) returns %d rows, want %d", linkName, len(got), len(want))
	}
}

func (c call) expectConflict(demandedBy clause, why string) {
	if r := c.once(); !errors.Is(r.err, work.ErrConflict) {
		c.env.fail(demandedBy, "%s returns %v, want work.ErrConflict, because %s", c.text, r, why)
	}
}
