package readme_test

import (
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

func TestController(t *testing.T) {
	storetest.CheckClient(t, openController, storetest.SwitchOver, storetest.Failover)
}

func openController(env *storetest.Env) (storetest.Pass, error) {
	var p *procedure.Procedure // kept between the passes, until the kit restarts the client
	if saved := env.Saved(); saved != nil {
		var err error
		if p, err = procedure.Load(saved); err != nil {
			return nil, err
		}
	}

	return func(ctx context.Context) (done bool, err error) {
		if p == nil {
			spec := procedure.Spec{Kind: env.Procedure, Link: env.Link, From: env.From, To: env.To, AllTopics: true}
			if p, err = procedure.Begin(ctx, env, spec, env.Now()); err != nil {
				return false, err
			}
		}

		done, waits := p.Step(ctx, env, env.Now())
		err = env.Operate(ctx, p, env, waits)
		for _, w := range waits {
			err = errors.Join(err, w) // so that the report of a failure shows them
		}
		return done, err
	}, nil
}
