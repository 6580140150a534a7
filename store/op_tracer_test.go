package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// traces is a Tracer that notes what it is told, each operation after those
// that it is part of.
type traces struct{ all []string }

type traceKey struct{}

func (tr *traces) Start(ctx context.Context, a store.Action) (context.Context, func(error)) {
	within, _ := ctx.Value(traceKey{}).(string)
	name := fmt.Sprintf("%s%s(%s %s)", within, a.Operation, a.Link, a.Topic)
	if a.Actor != "me" {
		name += " by " + a.Actor
	}
	return context.WithValue(ctx, traceKey{}, name+" "), func(err error) {
		if err != nil {
			name += " failed"
		}
		tr.all = append(tr.all, name)
	}
}

// traced is an Authorizer that refuses what is not being traced, and all that
// is asked of a link of another name than L.
type traced struct{}

func (traced) Authorize(ctx context.Context, a store.Action) error {
	if ctx.Value(traceKey{}) == nil || a.Link != "L" && a.Link != "" {
		return errors.New("refused")
	}
	return nil
}

// TestTracer: every operation is told of before the Authorizer is asked, goes on
// with the tracer's context, and ends once, with the caller's error.
func TestTracer(t *testing.T) {
	tr := &traces{}
	c, _ := standalone(t, store.Options{Tracer: tr, Authorizer: traced{}}, peerB(store.Half{}, store.PeerTopic{Exists: true, Readable: true}))
	ctx := store.WithActor(t.Context(), "me")
	alter := func(name string, topics ...string) error {
		_, err := alterMirrors(ctx, c, name, link.Pause, link.AlterMirrorsRequest{Names: topics})
		return err
	}
	do := func(call store.Call) func(string) error {
		return func(name string) error {
			call.Link = name
			return c.Do(ctx, call).Err
		}
	}
	for _, step := range []struct {
		want []string
		call func(name string) error
	}{
		{[]string{"createKafkaLink(L )"}, func(name string) error { _, err := c.CreateLink(ctx, name, fromB(), nil); return err }},
		{[]string{"getKafkaLink(L )"}, func(name string) error { _, err := c.GetLink(ctx, name); return err }},
		{[]string{"getKafkaLink(L )"}, func(name string) error { _, err := c.CategoryCounts(ctx, name); return err }},
		{[]string{"getKafkaLink(L )"}, do(store.Call{Operation: link.OpGetLink})},
		{[]string{"listKafkaLinkConfigs(L )"}, do(store.Call{Operation: link.OpListConfigs})},
		{[]string{"getKafkaLinkConfigs(L )"}, do(store.Call{Operation: link.OpGetConfig, Config: "acl.sync.enable"})},
		{[]string{"updateKafkaLinkConfigBatch(L )"}, func(name string) error {
			_, err := c.AlterLinkConfigs(ctx, name, link.NewAlterConfigsRequest(link.SetConfig("acl.sync.enable", "false")), nil)
			return err
		}},
		{[]string{"updateKafkaLinkConfig(L )"}, do(store.Call{Operation: link.OpAlterConfig, Config: "acl.sync.ms", Body: []byte(`{"value":"5000"}`)})},
		{[]string{"deleteKafkaLinkConfig(L )"}, do(store.Call{Operation: link.OpResetConfig, Config: "acl.sync.ms"})},
		{[]string{"createKafkaMirrorTopic(L T)"}, func(name string) error {
			_, err := c.CreateMirror(ctx, name, &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
			return err
		}},
		{[]string{"readKafkaMirrorTopic(L T)"}, func(name string) error { _, err := c.GetMirror(ctx, name, "T"); return err }},
		{[]string{"listKafkaMirrorTopics(L )"}, func(name string) error {
			_, err := c.ListMirrors(ctx, store.MirrorQuery{Link: name})
			return err
		}},
		{[]string{"listKafkaMirrorTopics(L )"}, do(store.Call{Operation: link.OpListMirrors})},
		{
			[]string{"pause(L ) pause(L T)", "pause(L ) pause(L U) failed", "pause(L )"},
			func(name string) error { return alter(name, "T", "U") },
		},
		{[]string{"deleteKafkaLink(L )"}, func(name string) error {
			return c.DeleteLink(ctx, name, &store.DeleteLinkOptions{Force: true})
		}},
	} {
		tr.all = nil
		if err := step.call("L"); err != nil {
			t.Fatalf("%v: %v", step.want, err)
		}
		if diff := cmp.Diff(step.want, tr.all); diff != "" {
			t.Error(diff)
		}
		tr.all = nil
		if err := step.call("other"); err == nil || len(tr.all) != 1 || tr.all[0][len(tr.all[0])-7:] != " failed" {
			t.Errorf("%v, refused: %v, %v", step.want, tr.all, err)
		}
	}
	for _, list := range []func() error{
		func() error { _, err := c.ListLinks(ctx, store.PageQuery{}); return err },
		func() error { return c.Do(ctx, store.Call{Operation: link.OpListLinks}).Err },
	} {
		tr.all = nil
		if err := list(); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{"listKafkaLinks( )"}, tr.all); diff != "" {
			t.Error(diff)
		}
	}
}

// broken takes nothing that is written.
type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, errors.New("the connection is gone") }

// An operation ends when its answer is written, and fails if that does.
func TestTracerOfLostAnswer(t *testing.T) {
	tr := &traces{}
	c, _ := standalone(t, store.Options{Tracer: tr})
	if _, err := c.CreateLink(t.Context(), "L", fromB(), skipRemote()); err != nil {
		t.Fatal(err)
	}
	for _, op := range []link.Operation{link.OpListLinks, link.OpGetLink, link.OpListConfigs, link.OpGetConfig, link.OpListMirrors} {
		tr.all = nil
		reply := c.Do(t.Context(), store.Call{Operation: op, Link: "L", Config: "acl.sync.enable", To: broken{}})
		if reply.Err == nil || len(tr.all) != 1 || !strings.HasSuffix(tr.all[0], " failed") {
			t.Errorf("%s: error %v, and the tracer was told %q", op, reply.Err, tr.all)
		}
	}
}
