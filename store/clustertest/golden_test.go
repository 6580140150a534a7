package clustertest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// What becomes of topics and links the scripts of fsmtest say, which drivertest plays. These
// tests hold what clusters tell besides, by the numbers of the scripts.

func TestG1G2G3G14WhatAMirrorTells(t *testing.T) {
	w := mirrored(t, "link.mode", "DESTINATION")
	err := w.World.Produce(t.Context(), "west", "orders", 1)
	if !errors.Is(err, clustertest.ErrReadOnly) || !strings.Contains(err.Error(), "Cannot append records to read-only mirror topic 'orders'") {
		t.Errorf("produce to a mirror: %v", err)
	}
	w.Alter("west", "dr", "orders", link.Pause)
	w.Produce("east", "orders", 3)
	w.Settle()
	if w.Prefix("east", "orders", "west", "orders") {
		t.Error("a paused mirror fetched")
	}
	w.Alter("west", "dr", "orders", link.Resume)
	w.Settle()
	w.Alter("west", "dr", "orders", link.Promote)
	w.Settle()
	_, err = w.Cluster("west").AlterMirror(t.Context(), "dr", "orders", link.Promote, nil)
	refused(t, err, 400, "Topic 'orders' has already stopped its mirror from 'dr'")
	want(t, w, fsm.Regular, link.MirrorStopped)
	_, err = w.Cluster("west").CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	refused(t, err, 40002, "Topic 'orders' already exists.")
}

func TestG4G5SourceDown(t *testing.T) {
	w := mirrored(t, "link.mode", "DESTINATION")
	w.Cut("west", "east")
	for range 4 {
		w.Step()
		linkState(t, w, "west", link.LinkActive)
	}
	w.Settle()
	linkState(t, w, "west", link.LinkUnavailable)
	w.Alter("west", "dr", "orders", link.Promote)
	if m := find(t, w, "west"); m.Status != link.MirrorSourceUnavailable || m.State.Status != link.MirrorPendingStopped {
		t.Errorf("it shows %s and is %s", m.Status, m.State.Status)
	}
}

func TestG8Truncated(t *testing.T) {
	w := mirrored(t)
	w.Alter("west", "dr", "orders", link.Failover)
	w.Settle()
	w.Produce("east", "orders", 4)
	w.Produce("west", "orders", 2)
	restored, err := w.Cluster("east").AlterMirror(t.Context(), "dr", "orders", link.TruncateAndRestore, nil)
	if cut := restored.Truncated; err != nil || len(cut) != 2 || cut[0].MessagesTruncated+cut[1].MessagesTruncated != 4 {
		t.Errorf("truncate-and-restore: %+v, %v", cut, err)
	}
}

func TestG12G15WhyAMirrorWaitsOrFails(t *testing.T) {
	w := mirrored(t)
	w.CommitOffsets("east", "app", "orders", 1)
	w.SetGroupActive("east", "app", true)
	w.Alter("west", "dr", "orders", link.ReverseAndStart)
	w.Settle()
	if m := find(t, w, "west"); m.State.Transition != link.TaskConsumerGroupInUse {
		t.Errorf("transition error is %q", m.State.Transition)
	}
	w = mirrored(t, "link.mode", "DESTINATION")
	w.DeleteTopic("east", "orders")
	w.Step()
	want(t, w, fsm.Absent, link.MirrorActive)
	w.Settle()
	if m := find(t, w, "west"); m.State.Error != link.MirrorSourceTopicMayBeDeleted {
		t.Errorf("mirror error is %s", m.State.Error)
	}
}

func TestG16G17DeleteOrPauseLink(t *testing.T) {
	w := mirrored(t, "link.mode", "DESTINATION")
	west := w.Cluster("west")
	refusal := (*store.Refusal)(nil)
	if err := west.DeleteLink(t.Context(), "dr", nil); !errors.As(err, &refusal) || refusal.Status != 403 || !errors.Is(err, store.ErrLinkInUse) {
		t.Errorf("delete under a live mirror: %v", err)
	}
	before := find(t, w, "west")
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "false")
	if find(t, w, "west").Revision != before.Revision {
		t.Error("pausing a link wrote a mirror")
	}
}

func TestG18HalvesWithDifferentNames(t *testing.T) {
	w, ctx := clustertest.NewT(t, "west", "east"), t.Context()
	w.CreateTopic("east", "orders", 2)
	w.Produce("east", "orders", 5)
	for local, name := range map[string]string{"west": "dr", "east": "M"} {
		req := link.NewCreateRequest("bootstrap.servers", other(local)+".example.com:9092", "link.mode", "BIDIRECTIONAL")
		req.RemoteClusterID = other(local)
		_, err := w.Cluster(local).CreateLink(ctx, name, req, nil)
		must(t, err)
	}
	w.Mirror("west", "dr", "orders")
	w.Settle()

	// The half that looks for its other half finds none, and says so.
	if _, err := w.Cluster("east").Half(ctx, "dr"); !errors.Is(err, store.ErrLinkNotFound) {
		t.Errorf("east's half of dr: %v", err)
	}
	west, err := w.Cluster("west").ReportTask(ctx, "dr", store.TaskReport{
		Task: link.TaskTopicConfigsSync, Event: fsm.EventTaskError, Error: link.TaskRemoteLinkNotFound,
	}, nil)
	must(t, err)
	east, err := w.Cluster("east").GetLink(ctx, "M")
	if err != nil || east.ID == west.ID {
		t.Errorf("both halves have id %s: %v", east.ID, err)
	}

	// Data flows one way all the same.
	w.Produce("east", "orders", 3)
	w.Settle()
	want(t, w, fsm.Regular, link.MirrorActive)
	linkState(t, w, "west", link.LinkActive)
	if !w.Prefix("east", "orders", "west", "orders") || w.EndOffsets("east", "orders")[0] != w.EndOffsets("west", "orders")[0] {
		t.Error("data does not flow")
	}
	_, err = w.Cluster("west").AlterMirror(ctx, "dr", "orders", link.ReverseAndStart, nil)
	refused(t, err, 400, "Link 'dr' is not bidirectional on both sides.")
}

func TestG19OutboundBeforeInbound(t *testing.T) {
	w := clustertest.NewT(t, "west", "east")
	outbound := link.NewCreateRequest(
		"bootstrap.servers", "west.example.com:9092", "link.mode", "SOURCE",
		"local.security.protocol", "PLAINTEXT")
	outbound.DestinationClusterID = "west"
	_, err := w.Cluster("east").CreateLink(t.Context(), "dr", outbound, nil)
	refusal := (*store.Refusal)(nil)
	if !errors.As(err, &refusal) || refusal.Status != 400 || !refusal.Retryable ||
		!strings.Contains(refusal.Message, "the destination cluster does not have a link named dr") {
		t.Fatalf("SOURCE before INBOUND: %v", err)
	}
	w = mirrored(t, "link.mode", "SOURCE") // which makes the half that waits first
	want(t, w, fsm.Regular, link.MirrorActive)
	east, err := w.Cluster("east").GetLink(t.Context(), "dr")
	must(t, err)
	if west, err := w.Cluster("west").GetLink(t.Context(), "dr"); err != nil || east.ID != west.ID {
		t.Errorf("halves have ids %s and %s: %v", east.ID, west.ID, err)
	}
}

func TestG20ReverseOnAPrefixedLink(t *testing.T) {
	w := mirrored(t, "cluster.link.prefix", "east.")
	_, err := w.Cluster("west").AlterMirror(t.Context(), "dr", "east.orders", link.ReverseAndStart, nil)
	if r := store.APIError(err, link.Edition{}).Body; r.ErrorCode != 400 || !strings.Contains(r.Message, "cluster.link.prefix") {
		t.Errorf("reverse on a prefixed link: %d %q", r.ErrorCode, r.Message)
	}
	w.Eventually("west", "east.orders", link.MirrorActive)
}

// A missing source is waited for as long as the link says, by the link's own
// clock: not while the link is paused, and anew when the source was back.
func TestMissingSourceIsWaitedFor(t *testing.T) {
	w := clustertest.NewT(t, "west", "east")
	w.Link("dr", "east", "west", "link.mode", "DESTINATION", "cluster.link.retry.timeout.ms", "120000")
	w.CreateTopic("east", "orders", 1)
	w.Mirror("west", "dr", "orders")
	steps := func(n int, want link.MirrorStatus) {
		t.Helper()
		for range n {
			w.Step()
		}
		if m := find(t, w, "west"); m.Status != want {
			t.Fatalf("after %d steps the mirror is %s; want %s", n, m.Status, want)
		}
	}
	w.DeleteTopic("east", "orders")
	steps(2, link.MirrorActive)
	_, err := seam.Of(w.Cluster("west")).Report(t.Context(), "dr", "orders", fsm.MirrorEvent{Name: fsm.EventSourceBack}, nil)
	must(t, err)
	steps(2, link.MirrorActive)
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "true")
	steps(5, link.MirrorLinkPaused)
	w.SetLinkConfig("west", "dr", "cluster.link.paused", "false")
	steps(1, link.MirrorFailed)
}
