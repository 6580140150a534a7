package servertest

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// linkedPair returns clusters whose second has a link with short periods and these configs, and a mirror topic. They
// do no work unless the model settles.
func linkedPair(t *testing.T, configs ...config) (*model, []*store.Cluster) {
	m := right(t)
	o := (&Options{Configs: []string{"availability.check.ms", "1500", "topic.config.sync.ms", "1500"}}).withDefaults()
	d, west := newDrawer(1, &o, false), thing{cluster: "west", link: mainLink}
	east := thing{cluster: "east", link: mainLink}
	for _, call := range []store.Call{
		createTopic("east", "T", 1),
		d.half(east, role{mode: link.ModeBidirectional}, nil).call(),
		d.half(west, role{mode: link.ModeBidirectional}, nil).call(),
		createMirror(west, object{"source_topic_name": "T"}),
	} {
		if err := m.Do(t.Context(), call).Err; err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range configs {
		alter(t, m, c)
	}
	return m, []*store.Cluster{m.world.Cluster("east"), m.world.Cluster("west")}
}

func alter(t *testing.T, m *model, c config) {
	call := store.Call{Operation: link.OpAlterConfig, Cluster: "west", Link: mainLink, Config: c.name, Body: body(object{"value": c.value})}
	if err := m.Do(t.Context(), call).Err; err != nil {
		t.Error(err)
	}
}

func TestAwaitIdle(t *testing.T) {
	for name, c := range map[string]struct {
		configs []config
		prepare func(*testing.T, *model) error
		want    time.Duration
	}{
		"short periods":      {want: 7 * time.Second},
		"a slow probe":       {configs: []config{{"availability.check.ms", "20000"}}, want: 21 * time.Second},
		"a slow task":        {configs: []config{{"topic.config.sync.ms", "5000"}}, want: 21 * time.Second},
		"a slow task is off": {configs: []config{{"acl.sync.ms", "5000"}}, want: 7 * time.Second},
		"a paused link":      {configs: []config{{"topic.config.sync.ms", "5000"}, {pausedKey, "true"}}, want: 7 * time.Second},
		"a missing source": {
			configs: []config{{"cluster.link.retry.timeout.ms", "30000"}}, want: 31 * time.Second,
			prepare: func(t *testing.T, m *model) error {
				_, err := seam.Of(m.world.Cluster("west")).SourceMissing(t.Context(), mainLink, "T", nil)
				return err
			},
		},
		"a fenced topic": {want: 16 * time.Second, prepare: func(t *testing.T, m *model) error {
			m.Do(t.Context(), verbCall(thing{cluster: "west", link: mainLink}, link.ReverseAndStart, object{"mirror_topic_names": []string{"T"}}))
			return m.world.Until(t.Context(), func() bool {
				return m.mirrors[thing{"east", mainLink, "T"}].State.Status == link.MirrorPendingMirror
			})
		}},
		"each change begins the wait again": {want: 25 * time.Second, prepare: func(t *testing.T, m *model) error {
			go func() {
				for i := range 3 {
					time.Sleep(6 * time.Second)
					alter(t, m, config{"num.cluster.link.fetchers", strconv.Itoa(2 + i)})
				}
			}()
			return nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, clusters := linkedPair(t, c.configs...)
				if c.prepare != nil {
					if err := c.prepare(t, m); err != nil {
						t.Fatal(err)
					}
				}

				began := time.Now()
				if err := AwaitIdle(t.Context(), clusters...); err != nil || time.Since(began) != c.want {
					t.Errorf("it returns %v after %s of virtual time, want nil after %s", err, time.Since(began), c.want)
				}
			})
		})
	}
}

func TestAwaitIdleEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, clusters := linkedPair(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := AwaitIdle(ctx, clusters...); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the error is %v", err)
		}
	})
}
