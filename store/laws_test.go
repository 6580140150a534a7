package store_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// A dry run writes nothing, and answers byte for byte as the request does.
//
// The exception is a restore while the records of a partition can't be counted: only its dry run is rejected.
func TestADryRunAnswersAsTheRequest(t *testing.T) {
	checkHistories(t, 40, func(t *rapid.T, h *history) {
		h.play(func(c *store.Cluster, call store.Call) {
			if call.Operation == link.OpCreateMirror { // the API has no dry run of it
				h.send(c, call)
				return
			}

			before := h.revisions()
			call.Query[link.ParamValidateOnly] = []string{"true"}
			dry := c.Do(t.Context(), call)
			if diff := cmp.Diff(before, h.revisions()); diff != "" {
				t.Fatalf("the dry run of %s has written:\n%s", call.Operation, diff)
			}

			delete(call.Query, link.ParamValidateOnly)
			want := c.Do(t.Context(), call)
			if call.Operation == link.Operation(link.TruncateAndRestore) && bytes.Contains(dry.Body, []byte("can't be counted")) {
				return
			}
			if dry.Status != want.Status || !bytes.Equal(dry.Body, want.Body) {
				t.Fatalf("the dry run of %s answers\n%d %s\nbut the request\n%d %s", call.Operation, dry.Status, dry.Body, want.Status, want.Body)
			}
		}, checkNothing)
	})
}

// A request writes nothing, on either cluster, if it is rejected or if it is sent again at once.
func TestARejectedOrRepeatedRequestWritesNothing(t *testing.T) {
	checkHistories(t, 40, func(t *rapid.T, h *history) {
		h.play(func(c *store.Cluster, call store.Call) {
			before := h.revisions()
			first := c.Do(t.Context(), call)
			after := h.revisions()
			results := resultsOf(t, call, first)
			isRejected := first.Err != nil || len(results) > 0 && !slices.ContainsFunc(results, func(r link.AlterMirrorData) bool { return !r.Failed() })
			if isRejected && !maps.Equal(before, after) {
				t.Fatalf("%s is rejected with %s, but has written:\n%s", call.Operation, first.Body, cmp.Diff(before, after))
			}

			again := c.Do(t.Context(), call)
			if last := h.revisions(); !maps.Equal(after, last) {
				t.Fatalf("%s %s answers %s, then %s, and has written again:\n%s", call.Operation, call.Body, first.Body, again.Body, cmp.Diff(after, last))
			}
		}, checkNothing)
	})
}

// resultsOf returns the result for each topic of a verb, and nothing for other requests.
func resultsOf(t *rapid.T, call store.Call, reply store.Reply) []link.AlterMirrorData {
	if reply.Err != nil || !slices.Contains(link.Verbs(), link.Verb(call.Operation)) {
		return nil
	}
	var list link.List[link.AlterMirrorData]
	if err := json.Unmarshal(reply.Body, &list); err != nil {
		t.Fatal(err)
	}
	return list.Data
}

// After any history of a store with a Keyring, the import of a sealed export has the same links, secrets, mirror
// topics, counts and duties.
func TestASealedExportKeepsEverything(t *testing.T) {
	checkHistories(t, 20, func(t *rapid.T, h *history) {
		h.play(h.send, func(t *rapid.T) {
			id := eitherCluster.Draw(t, "exported")
			original, backend, opts := h.Cluster(id), memstore.New(nil), h.opts
			opts.Now = h.Now
			imported, err := store.New(id, backend, &opts)
			h.must(err)
			exported := h.sealedExport(original)
			h.must(imported.Import(t.Context(), strings.NewReader(exported)))

			if again := h.sealedExport(imported); again != exported {
				t.Fatalf("the import has another export:\n%s", cmp.Diff(exported, again))
			}
			if want, got := h.describe(original), h.describe(imported); !slices.Equal(got, want) {
				t.Fatalf("the import differs:\n%s", cmp.Diff(want, got))
			}
			if want, got := h.logins(id, h.backend), h.logins(id, backend); !slices.Equal(got, want) {
				t.Fatalf("the import has the logins %q, want %q", got, want)
			}
		})
	})
}

// A cluster that imports the listings of another one has the same listings, except for the lags, which are not stored.
//
// There are two exceptions: PENDING_RESTORE becomes the status before it, and a topic whose status the state of its link
// hides is stored as ACTIVE, which has no error.
func TestImportedListingsAreListedAgain(t *testing.T) {
	checkHistories(t, 20, func(t *rapid.T, h *history) {
		h.play(h.send, func(t *rapid.T) {
			id := eitherCluster.Draw(t, "listed")
			isHidden := func(m store.Mirror) bool { return m.Status != m.State.Status && m.State.Status != link.MirrorActive }
			mirrors := h.mirrors(h.Cluster(id), store.MirrorQuery{})
			if !slices.ContainsFunc(mirrors, isHidden) && rapid.IntRange(0, 15).Draw(t, "now") != 15 {
				return // the check is slow, and most can go wrong while the state of a link hides a pending status
			}
			want := listingsOf(t, h.Cluster(id))
			c, err := store.New(id, memstore.New(nil), &store.Options{Now: h.Now})
			h.must(err)
			result, err := c.ImportListings(t.Context(), &want)
			h.must(err)

			got := listingsOf(t, c)
			for i := range got.Mirrors {
				got.Mirrors[i].MirrorLags = nil
			}
			for i := range want.Mirrors {
				m := &want.Mirrors[i]
				m.MirrorLags = nil
				if slices.ContainsFunc(mirrors, func(o store.Mirror) bool { return o.Topic == m.MirrorTopicName && isHidden(o) }) {
					m.MirrorTopicError = link.MirrorNoError
				}
				if m.MirrorStatus == link.MirrorPendingRestore {
					m.MirrorStatus = link.MirrorPendingSetupForRestore
				}
			}
			if want, got := asJSON(t, want), asJSON(t, got); got != want {
				t.Fatalf("the listings differ:\n%s\nnotes: %+v", cmp.Diff(want, got), result.Notes)
			}
		})
	})
}

// Pages, filters by status, counts and reads of single topics agree with the whole list of mirror topics.
func TestAllReadsAgree(t *testing.T) {
	checkHistories(t, 20, func(t *rapid.T, h *history) {
		h.play(h.send, func(t *rapid.T) {
			c, limit := h.Cluster(eitherCluster.Draw(t, "listed")), rapid.IntRange(1, 3).Draw(t, "limit")
			all := h.mirrors(c, store.MirrorQuery{})
			for _, status := range append(link.MirrorStatuses(), "") {
				want := slices.DeleteFunc(slices.Clone(all), func(m store.Mirror) bool { return status != "" && m.Status != status })
				if got := h.mirrors(c, store.MirrorQuery{Status: status, Limit: limit}); !slices.EqualFunc(got, want, isSameMirror) {
					t.Fatalf("the pages for the status %q have %+v, want %+v", status, got, want)
				}
			}

			for _, m := range all {
				got, err := c.GetMirror(t.Context(), m.Link, m.Topic)
				h.must(err)
				found, err := c.FindMirror(t.Context(), m.Topic)
				h.must(err)
				if !isSameMirror(got, m) || !isSameMirror(found, m) {
					t.Fatalf("the list has %+v\nGetMirror returns %+v\nFindMirror returns %+v", m, got, found)
				}
			}

			counts, err := c.CategoryCounts(t.Context(), "L")
			if !errors.Is(err, store.ErrLinkNotFound) {
				h.must(err)
			}
			counted := 0
			for _, category := range counts {
				counted += category.Count
			}
			if counted != len(all) {
				t.Fatalf("the counts are %v, but %d mirror topics are listed", counts, len(all))
			}
		})
	})
}

func isSameMirror(a, b store.Mirror) bool { return reflect.DeepEqual(a, b) }

// Whichever call of the backend or the log fails, a method returns that error, or has the same outcome as without it.
//
// If a verb fails for one of its topics, Cluster.Do answers as the API does: with the error code 500 for that topic.
func TestNoFailureIsHidden(t *testing.T) {
	checkHistories(t, 30, func(t *rapid.T, h *history) {
		h.play(h.send, checkNothing)
		for range 6 {
			id := eitherCluster.Draw(t, "cluster")
			name, method := drawMethod(t, h, id)
			exported := h.sealedExport(h.Cluster(id))

			want := runOnCopy(h, id, exported, method, 0)
			for n := 1; n <= want.calls; n++ {
				got := runOnCopy(h, id, exported, method, n)
				if got.outcome != want.outcome && !errors.Is(got.err, kvtest.ErrInjected) {
					t.Fatalf("call %d of %s fails, but it returns %v, and its outcome differs:\n%s", n, name, got.err, cmp.Diff(want.outcome, got.outcome))
				}
			}
		}
	})
}

// storeMethod is a call of a method with its arguments.
type storeMethod struct {
	// damaged is the end of the key of a record that is overwritten before the call.
	damaged string
	call    func(context.Context, *store.Cluster) (result string, err error)
}

func drawMethod(t *rapid.T, h *history, id string) (string, storeMethod) {
	topic, request := rapid.SampledFrom(historyTopics).Draw(t, "topic"), drawCall(t, id)
	l, err := h.Cluster(id).GetLink(t.Context(), "L")
	if !errors.Is(err, store.ErrLinkNotFound) {
		h.must(err)
	}
	m, err := h.Cluster(id).FindMirror(t.Context(), topic)
	if !errors.Is(err, store.ErrMirrorNotFound) {
		h.must(err)
	}
	reversal := store.PeerRequest{LinkID: l.ID, Topic: topic, Event: fsm.EventPeerReverse, Sequence: m.State.HighSequence() + 1}
	stop := store.PeerRequest{
		LinkID: l.ID, Topic: topic, Event: fsm.EventPeerStopped, Sequence: m.State.Attempt,
		StopOffsets: h.EndOffsets(id, topic), StartOffsets: []int64{0, 0},
	}

	show := func(result any, err error) (string, error) { return asJSON(t, result), err }
	do := func(ctx context.Context, c *store.Cluster) (string, error) {
		reply := c.Do(ctx, request)
		if slices.ContainsFunc(resultsOf(t, request, reply), func(r link.AlterMirrorData) bool { return r.ErrorCode == 500 }) {
			return "", kvtest.ErrInjected // so the API shows it for one topic
		}
		return string(reply.Body), reply.Err
	}
	dropDamaged := func(ctx context.Context, c *store.Cluster) (string, error) {
		list, err := c.Damaged(ctx)
		for _, d := range list {
			err = errors.Join(err, c.DropDamaged(ctx, d))
		}
		return "", err
	}
	methods := map[string]storeMethod{
		"Do " + string(request.Operation): {call: do},
		"Do":                              {call: do},
		"DropDamaged of a link":           {call: dropDamaged, damaged: "/l/L"},
		"DropDamaged of a topic":          {call: dropDamaged, damaged: "/m/" + l.ID.String() + "/" + topic},
		"DeleteTopic": {call: func(ctx context.Context, c *store.Cluster) (string, error) {
			return "", c.DeleteTopic(ctx, topic, func(context.Context) error { return nil })
		}},
		"Inbound of a reversal": {call: func(ctx context.Context, c *store.Cluster) (string, error) { return show(c.Inbound(ctx, reversal)) }},
		"Inbound of a stop":     {call: func(ctx context.Context, c *store.Cluster) (string, error) { return show(c.Inbound(ctx, stop)) }},
		"PeerTopic": {call: func(ctx context.Context, c *store.Cluster) (string, error) {
			return show(c.PeerTopic(ctx, l.ID, topic))
		}},
		"Probe": {call: func(ctx context.Context, c *store.Cluster) (string, error) { return show(seam.Of(c).Probe(ctx, "L")) }},
		"Duties": {call: func(ctx context.Context, c *store.Cluster) (string, error) {
			return show(c.Duties(ctx, store.MirrorQuery{}))
		}},
		"SourceMissing": {call: func(ctx context.Context, c *store.Cluster) (string, error) {
			return show(seam.Of(c).SourceMissing(ctx, "L", topic, nil))
		}},
	}
	name := rapid.SampledFrom(slices.Sorted(maps.Keys(methods))).Draw(t, "method")
	return name, methods[name]
}

// methodRun is what came of a call of a method.
type methodRun struct {
	// outcome has the results, and the export and the records after the garbage is collected.
	outcome string
	err     error
	// calls counts the calls of the backend and the log.
	calls int
}

// runOnCopy calls a method on a copy of a cluster. The nth call of the backend or the log fails, and none if n is 0.
func runOnCopy(h *history, id, exported string, method storeMethod, n int) (run methodRun) {
	ctx, disk := h.t.Context(), memstore.New(nil)
	var mu sync.Mutex
	isRunning := false
	next := func() error {
		mu.Lock()
		defer mu.Unlock()
		if !isRunning {
			return nil
		}
		run.calls++
		if run.calls == n {
			return kvtest.ErrInjected
		}
		return nil
	}
	topics := func(ctx context.Context, name string) (store.TopicInfo, error) {
		if err := next(); err != nil {
			return store.TopicInfo{}, err
		}
		return seam.Of(h.Cluster(id)).Topics().Topic(ctx, name)
	}
	c, err := store.New(id, kvtest.Faulty(disk, func(kvtest.Call) kvtest.Fault { return kvtest.Fault{Err: next()} }), &store.Options{
		Host: h.opts.Host, MaxBatch: h.opts.MaxBatch, Keyring: h.opts.Keyring, Now: h.Now, Rand: rand.NewChaCha8([32]byte{}),
		Topics: topicsFunc(topics), Dialer: dialer{h.Cluster(otherCluster[id])},
	})
	h.must(err)
	h.must(c.Import(ctx, strings.NewReader(exported)))
	for _, r := range h.records(disk) {
		if method.damaged != "" && strings.HasSuffix(r.Key, method.damaged) {
			h.must(second(disk.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: r.Key, Value: []byte("damaged")}}})))
		}
	}

	isRunning = true
	result, err := method.call(ctx, c)
	isRunning = false

	h.must(c.Collect(ctx))
	var outcome strings.Builder
	fmt.Fprintln(&outcome, result, err)
	fmt.Fprintln(&outcome, c.Export(ctx, &outcome, nil))
	for _, r := range h.records(disk) {
		fmt.Fprintln(&outcome, r.Key, len(r.Value)) // sealed values are random
	}
	run.outcome, run.err = outcome.String(), err
	return run
}

// After any history of a store with a Keyring, no value of a sensitive config is readable in an answer, an error, a
// log line, a record or an export.
func TestNoHistoryShowsASecret(t *testing.T) {
	checkHistories(t, 20, func(t *rapid.T, h *history) {
		var shown bytes.Buffer
		h.play(func(c *store.Cluster, call store.Call) { showReply(t, &shown, c.Do(t.Context(), call)) }, checkNothing)

		for _, id := range h.Clusters() {
			showCluster(t, &shown, h.Cluster(id), h.backend)
		}
		wantNoSecret(t, shown.String()+h.logged.String()+h.Trace().Text())
	})
}

// However wrong a request is, the values of its sensitive and unknown configs are readable in no answer, error, log
// line, event, record or export of a store with a Keyring.
func TestNoRequestShowsASecret(t *testing.T) {
	inLogin := strings.NewReplacer(`password="`, `password="`+secretMark, `password='`, `password='`+secretMark, `Secret="`, `Secret="`+secretMark)
	drawMarked := func(t *rapid.T, from *rapid.Generator[*link.CreateRequest]) *link.CreateRequest {
		r := from.Draw(t, "request").Clone()
		for i, c := range r.Configs {
			if k, known := link.LookupKey(c.Name); !known || k.Sensitive {
				v := c.Value.Reveal()
				wrong := rapid.SampledFrom([]string{v + secretMark, secretMark + v, secretMark, "${" + secretMark + "}", "${file:" + secretMark, secretMark + "\n"})
				r.Configs[i].Value = link.NewSecret(rapid.OneOf(rapid.Just(inLogin.Replace(v)), wrong).Draw(t, "secret"))
			}
		}
		return r
	}
	nearlyValid := rapid.Map(validatetest.NearlyValid(), func(n validatetest.Nearly) *link.CreateRequest { return n.Request })

	rapid.Check(t, func(t *rapid.T) {
		var shown bytes.Buffer
		backend := memstore.New(nil)
		c, err := store.New("here", backend, &store.Options{
			Edition: drawEdition(t), Keyring: newRing("one"),
			Logger:  slog.New(slog.NewTextHandler(&shown, &slog.HandlerOptions{Level: slog.LevelDebug})),
			Changed: func(_ context.Context, e store.WatchEvent) { fmt.Fprintf(&shown, "%+v %s\n", e, asJSON(t, e)) },
		})
		if err != nil {
			t.Fatal(err)
		}
		create := func(body []byte, validateLink string) {
			query := map[string][]string{link.ParamLinkName: {"L"}, link.ParamValidateLink: {validateLink}}
			showReply(t, &shown, c.Do(t.Context(), store.Call{Operation: link.OpCreateLink, Body: body, Query: query}))
		}

		for _, from := range []*rapid.Generator[*link.CreateRequest]{nearlyValid, linktest.CreateRequest()} {
			body := drawMarked(t, from).AppendJSON(nil)
			create(body[:rapid.IntRange(0, len(body)).Draw(t, "cut")], "true")
			create(body, "true")
			create(body, "false")
		}
		var changes []link.ConfigChange
		for _, config := range drawMarked(t, nearlyValid).Configs {
			if rapid.Bool().Draw(t, "changed") {
				changes = append(changes, link.SetConfig(config.Name, config.Value.Reveal()))
			}
		}
		showReply(t, &shown, c.Do(t.Context(), store.Call{Operation: link.OpAlterConfigs, Link: "L", Body: link.NewAlterConfigsRequest(changes...).AppendJSON(nil)}))

		showCluster(t, &shown, c, backend)
		wantNoSecret(t, shown.String())
	})
}

func showReply(t *rapid.T, to *bytes.Buffer, reply store.Reply) {
	fmt.Fprintf(to, "%s %+v %s\n", reply.Body, reply.Err, asJSON(t, reply.Problems))
}

// showCluster writes the answers about the link L, both kinds of export, and the records.
func showCluster(t *rapid.T, to *bytes.Buffer, c *store.Cluster, backend kv.Backend) {
	ctx := t.Context()
	for _, op := range []link.Operation{link.OpGetLink, link.OpListLinks, link.OpListConfigs, link.OpListMirrors} {
		showReply(t, to, c.Do(ctx, store.Call{Operation: op, Link: "L"}))
	}
	probed, err := seam.Of(c).Probe(ctx, "L")
	fmt.Fprintf(to, "%+v %v\n", probed, err)

	page, err := backend.Scan(ctx, kv.Range{Limit: 1 << 20})
	if err := errors.Join(err, c.Export(ctx, to, nil), c.Export(ctx, to, &store.ExportOptions{Sealed: true})); err != nil {
		t.Fatal(err)
	}
	for _, r := range page.Records {
		fmt.Fprintf(to, "%s=%s\n", r.Key, r.Value)
	}
}

func wantNoSecret(t *rapid.T, shown string) {
	t.Helper()
	if i := strings.Index(shown, secretMark); i >= 0 {
		t.Fatalf("a secret is readable in: %s", shown[max(0, i-300):min(len(shown), i+100)])
	}
}

// A store lists the configs of a link as [validate.ListConfigs] does, so a control plane can answer in the same way.
func TestConfigsAreListedAsByValidate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		edition := drawEdition(t)
		r := linktest.CreateRequestFor(edition).Draw(t, "request")
		c, err := store.New("here", memstore.New(nil), &store.Options{Edition: edition})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateLink(t.Context(), "L", r, skipRemote()); err != nil {
			t.Fatal(err)
		}

		listed := listOf[link.LinkConfigData](t, c, link.OpListConfigs, "L")
		for i := range listed {
			listed[i].Kind, listed[i].Metadata, listed[i].ClusterID, listed[i].LinkName = "", link.Metadata{}, "", ""
		}
		if want, got := asJSON(t, validate.ListConfigs(r.Configs, edition)), asJSON(t, listed); got != want {
			t.Fatalf("the store lists other configs:\n%s", cmp.Diff(want, got))
		}
	})
}

func drawEdition(t *rapid.T) link.Edition {
	edition, err := link.ParseEdition(rapid.SampledFrom([]string{"", "cloud", "platform:7.4", "platform:8.1"}).Draw(t, "edition"))
	if err != nil {
		t.Fatal(err)
	}
	return edition
}
