package servertest

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

const newPrefix = `
{"method":"POST","path":"/clusters/west/links?link_name=L","body":{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}}
{"method":"PUT","path":"/clusters/west/links/L/configs/cluster.link.prefix","body":{"value":"q-"}}`

// answersNewPrefix gives each change of a prefix the same answer.
func answersNewPrefix(status int, answer string, isMade bool) fault {
	return func(m *model, call store.Call, do func(store.Call) store.Reply) store.Reply {
		if !m.changesPrefix(context.Background(), &call) {
			return do(call)
		}
		if isMade {
			do(call)
		}
		return store.Reply{Status: status, Body: []byte(answer)}
	}
}

const prefixIsFixed = `{"error_code":40002,"message":"the prefix is fixed"}`

func TestAnswersToANewPrefix(t *testing.T) {
	for name, c := range map[string]struct {
		answer  fault
		isRight bool
	}{
		"accepted":                   {answersNewPrefix(204, "", true), true},
		"rejected":                   {answersNewPrefix(400, prefixIsFixed, false), true},
		"vetoed":                     {answersNewPrefix(403, `{"error_code":403,"message":"no"}`, false), true},
		"accepted, but not made":     {answersNewPrefix(204, "", false), false},
		"rejected, but made":         {answersNewPrefix(400, prefixIsFixed, true), false},
		"rejected without a message": {answersNewPrefix(400, `{"error_code":40002}`, false), false},
		"rejected without JSON":      {answersNewPrefix(400, "no", false), false},
		"the link seems to be gone":  {answersNewPrefix(404, `{"error_code":404,"message":"no"}`, false), false},
		"a crash":                    {answersNewPrefix(500, `{"error_code":500,"message":"no"}`, false), false},
	} {
		t.Run(name, func(t *testing.T) {
			err := Replay(t.Context(), &wrong{right(t), c.answer}, strings.NewReader(newPrefix), nil)
			if _, differs := errors.AsType[*Difference](err); differs == c.isRight || c.isRight && err != nil {
				t.Errorf("got %v; want the system to pass: %t", err, c.isRight)
			}
		})
	}
}

func TestASystemWithFixedPrefixesPasses(t *testing.T) {
	settings(t, "checks", "5")
	Run(t, &wrong{right(t), answersNewPrefix(400, prefixIsFixed, false)}, nil)
}

// staleIndex accepts a new prefix, but misses one of the two updates of its index.
type staleIndex struct {
	*model
	keepsOld bool
	// first has the prefix with which each link was created.
	first map[thing]string
}

func (s *staleIndex) Reset(ctx context.Context) error {
	s.first = map[thing]string{}
	return s.model.Reset(ctx)
}

func (s *staleIndex) Do(ctx context.Context, call store.Call) store.Reply {
	if call.Operation != link.OpCreateLink {
		return s.model.Do(ctx, call)
	}

	prefix, _ := link.DecodeCreateRequest(call.Body).Value(prefixKey)
	isIndexed := slices.ContainsFunc(slices.Collect(maps.Keys(s.links)), func(at thing) bool {
		return at.cluster == call.Cluster && prefix != "" && s.first[at] == prefix
	})
	dry := cloned(call)
	dry.Query[link.ParamValidateOnly] = []string{"true"}
	switch verdict := s.model.Do(ctx, dry); {
	case s.keepsOld && isIndexed && verdict.Err == nil:
		return store.Reply{Status: 400, Body: []byte(`{"error_code":40002,"message":"prefix already exists"}`)}
	case !s.keepsOld && !isIndexed && bytes.Contains(verdict.Body, []byte("prefix already exists")):
		return store.Reply{Status: 204}
	}

	reply := s.model.Do(ctx, call)
	if name, _ := namedConfigs(&call); reply.Err == nil {
		s.first[thing{cluster: call.Cluster, link: name}] = prefix
	}
	return reply
}

func TestAForgottenIndexOfPrefixesIsFound(t *testing.T) {
	settings(t, "checks", "5")
	for name, keepsOld := range map[string]bool{"the old prefix stays taken": true, "the new prefix is not taken": false} {
		t.Run(name, func(t *testing.T) {
			text := fails(t, func(tb rapid.TB) { Run(tb, &staleIndex{model: right(t), keepsOld: keepsOld}, nil) })
			if !strings.Contains(text, "prefix already exists") || !strings.Contains(text, `"method":"PUT"`) {
				t.Errorf("want a difference about a prefix after its change, got:\n%s", text)
			}
		})
	}
}
