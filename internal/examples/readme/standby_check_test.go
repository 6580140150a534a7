package readme_test

import (
	"context"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

func TestStandby(t *testing.T) { storetest.CheckClient(t, openStandby, storetest.Failover) }

func openStandby(env *storetest.Env) (storetest.Pass, error) {
	standby := &Standby{
		URL:     env.URL(env.To) + "/clusters/" + env.To + "/links/" + env.Link,
		Topics:  env.Topics(env.From),
		Ordered: env.Ordered,
		Stop:    func(ctx context.Context, topics []string) error { return env.Stop(ctx, env.From, topics) },
		Start:   func(ctx context.Context, topics []string) error { return env.Start(ctx, env.To, topics) },
	}
	return standby.FailOver, nil
}

func TestFailoverDuringASwitchOver(t *testing.T) {
	storetest.Scenario{Procedure: "failover", Unfinished: "reverse-and-start-mirror"}.Check(t, openStandby)
}

func FuzzStandby(f *testing.F) {
	scenarios := storetest.Scenarios(storetest.Failover)
	f.Fuzz(linktest.MakeFuzz(func(t *rapid.T) { scenarios.Draw(t, "scenario").Check(t, openStandby) }))
}
