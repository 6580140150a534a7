package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// interruption is a way in which a call of the backend fails.
type interruption struct {
	// losesAnswer lets the call have its effect. lasts makes all later calls fail too, and cancels ends the context.
	losesAnswer, lasts, cancels bool
}

var interruptions = map[string]interruption{
	"an error":                     {},
	"an outage":                    {lasts: true},
	"a cancellation":               {cancels: true},
	"a lost answer":                {losesAnswer: true},
	"a lost answer and an outage":  {losesAnswer: true, lasts: true},
	"a cancellation during a call": {losesAnswer: true, cancels: true},
}

// at runs an operation whose call number n is interrupted. isHit is false if it makes fewer calls.
func (i interruption) at(ctx context.Context, n int, b *faultkv.Backend, operation func(context.Context) error) (isHit bool, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	b.ResetCounts()
	defer b.Around(faultkv.Requests, nil)
	b.Around(faultkv.Requests, func(_ context.Context, c faultkv.Call, send func() error) error {
		if count := b.Count(faultkv.Requests); count < n || count > n && !i.lasts {
			return send()
		} else if count > n {
			return errDown
		}

		failure := errDown
		if i.losesAnswer && send() == nil && c.Method == faultkv.Commit {
			failure = fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, failure)
		}
		if i.cancels {
			cancel()
			return errors.Join(failure, context.Canceled)
		}
		return failure
	})

	err := operation(ctx)
	return b.Count(faultkv.Requests) >= n, err
}

// interruptEachCall runs a check for each kind of interruption, and for each call until the check reports that none was hit.
func interruptEachCall(t *testing.T, leastCalls int, check func(t *testing.T, i interruption, n int) (isHit bool)) {
	for name, i := range interruptions {
		t.Run(name, func(t *testing.T) {
			n := 1
			for ; check(t, i, n); n++ {
				if t.Failed() {
					t.Fatalf("that was at call %d", n)
				}
			}
			if n <= leastCalls {
				t.Errorf("only %d calls were interrupted, want at least %d", n-1, leastCalls)
			}
		})
	}
}

// withSecrets fills a backend with links and topics that have the secret hunter2. The last change is of such a topic.
func withSecrets(t *testing.T, b kv.Backend, keys store.Keyring, topics int) *store.Cluster {
	c := withAgreeable(t, b, keys)
	for _, name := range []string{"L", "M"} {
		wantErrorIs(t, second(c.CreateLink(t.Context(), name, fromB(skip, "hunter2"), nil)), nil)
	}
	for i := range topics {
		request := &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", i), Configs: []link.Config{link.NewConfig(skip, "hunter2")}}
		wantErrorIs(t, second(c.CreateMirror(t.Context(), "L", request, nil)), nil)
	}
	wantErrorIs(t, second(c.AlterMirror(t.Context(), "L", "T0", link.Pause, nil)), nil)
	return c
}

func TestAnInterruptedImportStoresAllOrNothing(t *testing.T) {
	keys := newRing("one")
	backup := exportOf(t, withSecrets(t, newBackend(), keys, 100), true)
	load := func(c *store.Cluster) func(context.Context) error {
		return func(ctx context.Context) error { return c.Import(ctx, strings.NewReader(backup)) }
	}

	interruptEachCall(t, 10, func(t *testing.T, i interruption, n int) bool {
		b := faultkv.New(newBackend())
		c := withAgreeable(t, b, keys)
		isHit, err := i.at(t.Context(), n, b, load(c))
		wantValue(t, "the import fails", err != nil, isHit)

		restarted := withAgreeable(t, b, keys)
		if isEmpty := len(dump(t, b)) == 0; isEmpty {
			wantValue(t, "an import without an effect fails", err != nil, true)
			wantErrorIs(t, load(restarted)(t.Context()), nil)
		} else if err != nil {
			wantErrorIs(t, err, kv.ErrUnknownOutcome)
		}
		wantValue(t, "the cluster is that of the backup", exportOf(t, restarted, true) == backup, true)
		return isHit
	})
}

func TestNoLinkIsLostAfterAnInterruptedImport(t *testing.T) {
	backup := exportOf(t, withSecrets(t, newBackend(), nil, 100), false)
	create := store.Call{Operation: link.OpCreateLink, Query: map[string][]string{"link_name": {"new"}}, Body: fromB().AppendJSON(nil)}
	refusals := 0

	interruptEachCall(t, 9, func(t *testing.T, i interruption, n int) bool {
		var log strings.Builder
		b := faultkv.New(newBackend())
		c, err := store.New("a", b, &store.Options{Dialer: dialer{agreeable()}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		wantErrorIs(t, err, nil)
		isHit, _ := i.at(t.Context(), n, b, func(ctx context.Context) error { return c.Import(ctx, strings.NewReader(backup)) })

		reply := c.Do(t.Context(), create)
		if reply.Err != nil {
			refusals++
			wantValue(t, "the status", reply.Status, 503)
			wantValue(t, "retryable", store.APIError(reply.Err, link.Edition{}).Retryable, true)
			wantErrorIs(t, c.Export(t.Context(), &bytes.Buffer{}, nil), store.ErrNotYet)
			wantValue(t, "a repetition names the cure", strings.Contains(fmt.Sprint(c.Import(t.Context(), strings.NewReader(backup))), "call Collect"), true)
			wantValue(t, "the failure is logged", strings.Contains(log.String(), "a failed import could not be undone"), true)

			wantErrorIs(t, c.Collect(t.Context()), nil)
			wantValue(t, "the undoing is logged", strings.Contains(log.String(), "an unfinished import is undone"), true)
			wantErrorIs(t, c.Do(t.Context(), create).Err, nil)
		}
		wantErrorIs(t, second(withAgreeable(t, b, nil).GetLink(t.Context(), "new")), nil)
		return isHit
	})
	wantValue(t, "some creations had to wait", refusals > 0, true)
}

// A link that an unfinished import shows would accept changes, which the undoing then deletes. The numbers of topics
// move the end of a transaction across the records of the links.
func TestAnUnfinishedImportShowsNoLink(t *testing.T) {
	source := withSecrets(t, newBackend(), nil, 1)
	for topics := 2; topics < 70; topics++ {
		request := &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", topics)}
		wantErrorIs(t, second(source.CreateMirror(t.Context(), "L", request, nil)), nil)
		backup := exportOf(t, source, false)

		for n, isHit := 1, true; isHit; n++ {
			b := faultkv.New(newBackend())
			c := withAgreeable(t, b, nil)
			isHit, _ = interruptions["an outage"].at(t.Context(), n, b, func(ctx context.Context) error { return c.Import(ctx, strings.NewReader(backup)) })

			page, err := c.ListLinks(t.Context(), store.PageQuery{})
			if err != nil || isHit != (len(page.Links) == 0) {
				t.Fatalf("with %d topics and an outage from call %d on, the cluster lists %d links and %v", topics, n, len(page.Links), err)
			}
		}
	}
}

func TestAnImportThatBeginsDuringACreationStopsIt(t *testing.T) {
	backup := exportOf(t, withSecrets(t, newBackend(), nil, 100), false)
	b := faultkv.New(newBackend())
	creating, crashing := withAgreeable(t, b, nil), withAgreeable(t, failingAfter(b.Inner(), 2, errDown), nil)
	b.Once(faultkv.Commit, "", func() { wantErrorIs(t, crashing.Import(t.Context(), strings.NewReader(backup)), errDown) })

	wantErrorIs(t, second(creating.CreateLink(t.Context(), "new", fromB(), nil)), store.ErrNotYet)
}

func TestAnInterruptedExportFails(t *testing.T) {
	b := faultkv.New(newBackend())
	c := withSecrets(t, b, newRing("one"), 1100) // more than a page
	whole, before := exportOf(t, c, true), dump(t, b)

	interruptEachCall(t, 4, func(t *testing.T, i interruption, n int) bool {
		var written strings.Builder
		isHit, err := i.at(t.Context(), n, b, func(ctx context.Context) error { return c.Export(ctx, &written, &store.ExportOptions{Sealed: true}) })
		wantValue(t, "the export fails", err != nil, isHit)
		wantValue(t, "the document is whole", written.String() == whole, !isHit)
		if isHit {
			wantErrorIs(t, withAgreeable(t, newBackend(), newRing("one")).Import(t.Context(), strings.NewReader(written.String())), store.ErrInvalidRequest)
		}
		return isHit
	})
	wantValue(t, "the records", fmt.Sprint(dump(t, b)), fmt.Sprint(before))
}

func TestAnExportSucceedsWhileTheStoreChanges(t *testing.T) {
	b := faultkv.New(newBackend())
	c := withSecrets(t, b, nil, 1)
	want := exportOf(t, c, false)

	b.Before(faultkv.Reads, func(ctx context.Context, _ faultkv.Call) error {
		return second(b.Inner().Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: "c/other/n", Value: []byte("x")}}}))
	})
	wantValue(t, "the export", exportOf(t, c, false), want)
}

// recordsWith returns the keys of the present records that contain a text.
func recordsWith(t *testing.T, b kv.Backend, text string) (keys []string) {
	page, err := b.Scan(t.Context(), kv.Range{Limit: 1 << 20})
	wantErrorIs(t, err, nil)
	for _, r := range page.Records {
		if bytes.Contains(r.Value, []byte(text)) {
			keys = append(keys, r.Key)
		}
	}
	return keys
}

func TestAnInterruptedResealLosesNoSecret(t *testing.T) {
	for name, before := range map[string]store.Keyring{"from clear text": nil, "from another key": newRing("former-key")} {
		t.Run(name, func(t *testing.T) {
			interruptEachCall(t, 15, func(t *testing.T, i interruption, n int) bool {
				b := faultkv.New(newBackend())
				withSecrets(t, b, before, 3)
				reseal := func(ctx context.Context) error {
					return second(withAgreeable(t, b.Inner(), newRing("two", "former-key")).Reseal(ctx, &store.ResealOptions{TakeClear: true}))
				}
				c := withAgreeable(t, b, newRing("two", "former-key"))
				isHit, err := i.at(t.Context(), n, b, func(ctx context.Context) error { return second(c.Reseal(ctx, &store.ResealOptions{TakeClear: true})) })
				wantValue(t, "Reseal fails", err != nil, isHit)
				if isHit {
					wantErrorIs(t, reseal(t.Context()), nil)
				}

				wantValue(t, "records with clear text or the former key", fmt.Sprint(recordsWith(t, b, "hunter2"), recordsWith(t, b, "former-key")), "[] []")
				wantSecrets(t, b, newRing("two"), "hunter2")
				return isHit
			})
		})
	}
}

// wantSecrets checks the secret of each link and of the topic T0.
func wantSecrets(t *testing.T, b kv.Backend, keys store.Keyring, want string) {
	t.Helper()
	c, dialled, err := spy(t, b, keys, nil)
	wantErrorIs(t, err, nil)
	for _, name := range []string{"L", "M"} {
		*dialled = nil
		wantErrorIs(t, second(c.CreateMirror(t.Context(), name, &link.CreateMirrorRequest{SourceTopicName: "new"}, nil)), store.ErrPeerUnreachable)
		wantValue(t, "the secret of link "+name, revealed(*dialled, skip), want)
	}
	m, err := c.FindMirror(t.Context(), "T0")
	wantErrorIs(t, err, nil)
	wantValue(t, "the secret of the topic", revealed(m.Configs, skip), want)
}

func TestResealLeavesNoClearTextOfADeletedLink(t *testing.T) {
	b := faultkv.New(newBackend())
	unencrypted := withSecrets(t, b, nil, 3)
	sealing := withAgreeable(t, b.Inner(), newRing("one"))
	b.Before(faultkv.Commit, func(_ context.Context, c faultkv.Call) error {
		if _, err := sealing.GetLink(t.Context(), "L"); err != nil { // a crash right after the deletion
			return errDown
		}
		return nil
	})
	t.Log(unencrypted.DeleteLink(t.Context(), "L", &store.DeleteLinkOptions{Force: true}))
	wantValue(t, "topics are left", strings.Contains(fmt.Sprint(recordsWith(t, b, "hunter2")), "/m/"), true)

	wantErrorIs(t, second(sealing.Reseal(t.Context(), &store.ResealOptions{TakeClear: true})), nil)
	wantValue(t, "records with clear text", fmt.Sprint(recordsWith(t, b, "hunter2")), "[]")
}

func TestAWatchGoesOnAfterResealHasClearedANote(t *testing.T) {
	b := newBackend()
	withSecrets(t, b, nil, 1)
	c := withAgreeable(t, b, newRing("one"))
	from, err := c.Revision(t.Context())
	wantErrorIs(t, err, nil)

	wantErrorIs(t, second(c.Reseal(t.Context(), &store.ResealOptions{TakeClear: true})), nil)
	wantValue(t, "a reset with that event", fmt.Sprint(recordsWith(t, b, "\x01\x01\x03\x02\x08resealed")), "[c/a/w]")
	wantErrorIs(t, second(c.AlterMirror(t.Context(), "L", "T0", link.Resume, nil)), nil)
	for e, err := range c.Watch(t.Context(), from) {
		wantErrorIs(t, err, nil)
		wantValue(t, "the first event", e.Name, string(link.Resume))
		break
	}
}

func TestASealedExportWarnsOfSecretsFromBeforeTheKeyring(t *testing.T) {
	var log bytes.Buffer
	b := newBackend()
	withSecrets(t, b, nil, 1)
	c, _, err := spy(t, b, newRing("one"), &log)
	wantErrorIs(t, err, nil)

	wantValue(t, "clear text in the export", strings.Contains(exportOf(t, c, true), "hunter2"), false)
	wantValue(t, "a warning", strings.Contains(log.String(), "omits unencrypted secrets; call Reseal"), true)
}

// These are the steps of "A key is lost for good" in internal/docs/RECOVERY.md.
func TestAClusterOutlivesTheLossOfItsKey(t *testing.T) {
	b := newBackend()
	withSecrets(t, b, store.FixedKeys("key-1", map[string][]byte{"key-1": bytes.Repeat([]byte{1}, 32)}), 2)

	keys := store.FixedKeys("key-2", map[string][]byte{"key-2": bytes.Repeat([]byte{2}, 32)})
	keyless, err := store.New("a", b, &store.Options{Keyring: keys, StartWithoutKeys: true})
	wantErrorIs(t, err, nil)
	c, dialled, err := spy(t, newBackend(), keys, nil)
	wantErrorIs(t, err, nil)
	wantErrorIs(t, c.Import(t.Context(), strings.NewReader(exportOf(t, keyless, false))), nil)
	wantErrorIs(t, setConfigs(t, c, link.SetConfig(skip, "new")), nil)

	wantErrorIs(t, second(c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "new"}, nil)), store.ErrPeerUnreachable)
	wantValue(t, "the link's secret", revealed(*dialled, skip), "new")
	m, err := c.FindMirror(t.Context(), "T0")
	wantErrorIs(t, err, nil)
	wantValue(t, "the topic", m.Status, link.MirrorPaused)
}

func TestImportSkipsAByteOrderMark(t *testing.T) {
	backup := exportOf(t, withSecrets(t, newBackend(), nil, 1), false)
	wantErrorIs(t, withAgreeable(t, newBackend(), nil).Import(t.Context(), strings.NewReader("\uFEFF"+backup)), nil)
}

func TestTheRefusalOfLargeConfigsHasTheLimit(t *testing.T) {
	c, large := withSecrets(t, newBackend(), nil, 1), strings.Repeat("v", 480<<10)
	topic := &link.CreateMirrorRequest{SourceTopicName: "new", Configs: []link.Config{link.NewConfig(skip, large)}}
	for name, tc := range map[string]struct {
		err   error
		limit string
	}{
		"a new link": {second(c.CreateLink(t.Context(), "new", fromB(skip, large), nil)), "491520 (480 KiB)"},
		"a change":   {setConfigs(t, c, link.SetConfig(skip, large)), "491520 (480 KiB)"},
		"a topic":    {second(c.CreateMirror(t.Context(), "L", topic, nil)), "262144 (256 KiB)"},
	} {
		t.Run(name, func(t *testing.T) {
			wantErrorIs(t, tc.err, kv.ErrTooLarge)
			if a := store.APIError(tc.err, link.Edition{}); a.Status != 400 || !strings.Contains(a.Body.Message, "the limit is "+tc.limit) {
				t.Errorf("the answer is %d: %s", a.Status, a.Body.Message)
			}
		})
	}
}

// BenchmarkImport reports the memory that the comment of Import states. It includes what memstore keeps.
func BenchmarkImport(b *testing.B) {
	const topics = 10_000
	from := withAgreeable(b, newBackend(), nil)
	_, err := from.CreateLink(b.Context(), "L", fromB(), nil)
	for i := 0; i < topics && err == nil; i++ {
		_, err = from.CreateMirror(b.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("topic-", i)}, nil)
	}
	if err != nil {
		b.Fatal(err)
	}
	backup := export(b, from, nil)

	b.ReportAllocs()
	for b.Loop() {
		if err := withAgreeable(b, newBackend(), nil).Import(b.Context(), strings.NewReader(backup)); err != nil {
			b.Fatal(err)
		}
	}
}
