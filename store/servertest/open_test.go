package servertest

import (
	"context"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// lastCall is a right system that remembers the operation of the last call that may change something.
type lastCall struct {
	*model
	operation string
}

func (l *lastCall) Do(ctx context.Context, call store.Call) store.Reply {
	if !reads(&call) && !isAboutTopic(&call) {
		l.operation = string(call.Operation)
	}
	return l.model.Do(ctx, call)
}

func TestWhichCallsAreLeftOpen(t *testing.T) {
	const mirrored = `
{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T","partitions_count":1}}
{"method":"POST","path":"/clusters/west/links?link_name=L","body":{"remote_cluster_id":"east","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"east.example.com:9092"}]}}
{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"remote_cluster_id":"west","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"}}`
	set := func(cluster, key, value string) string {
		return "\n" + `{"method":"PUT","path":"/clusters/` + cluster + `/links/L/configs/` + key + `","body":{"value":` + text(value) + `}}`
	}
	verb := func(cluster, name, body string) string {
		return "\n" + `{"method":"POST","path":"/clusters/` + cluster + `/links/L/mirrors:` + name + `","body":` + body + `}`
	}
	syncsOffsets := func(cluster string) string {
		return set(cluster, "consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`) +
			set(cluster, "consumer.offset.sync.enable", "true")
	}
	const named, all = `{"mirror_topic_names":["T"]}`, `{"mirror_topic_name_pattern":".*"}`
	restoring := verb("east", "failover", named) + set("west", "cluster.link.paused", "true") + verb("west", "truncate-and-restore", named)

	for name, c := range map[string]struct {
		before, cluster, verb, body string
		isSent                      bool
	}{
		"a reversal":                         {"", "east", "reverse-and-start-mirror", named, true},
		"only this half syncs offsets":       {syncsOffsets("east"), "east", "reverse-and-start-mirror", named, true},
		"only the other half syncs offsets":  {syncsOffsets("west"), "east", "reverse-and-pause-mirror", named, false},
		"only the other syncs the retention": {set("east", "topic.config.sync.include", "cleanup.policy"), "east", "reverse-and-start-mirror", named, false},
		"a restore by a pattern":             {"", "east", "truncate-and-restore", all, true},
		"a pattern without a match":          {"", "west", "truncate-and-restore", all, false},
		"a failover":                         {"", "east", "failover", named, true},
		"a failover of a paused restore":     {restoring, "west", "failover", named, false},
	} {
		t.Run(name, func(t *testing.T) {
			system := &lastCall{model: right(t)}
			if err := Replay(t.Context(), system, strings.NewReader(mirrored+c.before+verb(c.cluster, c.verb, c.body)), nil); err != nil {
				t.Fatal(err)
			}
			if isSent := system.operation == c.verb; isSent != c.isSent {
				t.Errorf("the last call of the system is %s; want %s to be sent: %t", system.operation, c.verb, c.isSent)
			}
		})
	}
}

// otherOffset is a right system until a link is deleted. From then on, one group has another offset on one cluster.
type otherOffset struct {
	modelAdmin
	at     groupAt
	offset int64
}

func (o otherOffset) Offsets(ctx context.Context, cluster, group, topic string) ([]int64, error) {
	if o.at == (groupAt{cluster, group}) && len(o.links) == 0 && len(o.past) > 0 {
		return []int64{o.offset}, nil
	}
	return o.modelAdmin.Offsets(ctx, cluster, group, topic)
}

func TestAStrandedOffsetMayOnlyBeLoweredToTheEnd(t *testing.T) {
	const calls = `
{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T","partitions_count":1}}
{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"}}
{"method":"POST","path":"/servertest/admin","body":{"admin":"CommitOffsets","cluster":"east","group":"g","topic":"T","offsets":[80]}}
{"method":"DELETE","path":"/clusters/east/links/L?force=true"}`

	probe := right(t)
	if err := Replay(t.Context(), modelAdmin{probe}, strings.NewReader(calls), nil); err != nil {
		t.Fatal(err)
	}
	end := probe.stranded[offsetAt{groupAt{"east", "g"}, "T", 0}].end

	for name, c := range map[string]struct {
		at      groupAt
		offset  int64
		isRight bool
	}{
		"kept":              {groupAt{"east", "g"}, 80, true},
		"lowered":           {groupAt{"east", "g"}, end, true},
		"another offset":    {groupAt{"east", "g"}, 79, false},
		"another group":     {groupAt{"east", "h"}, end, false},
		"the other cluster": {groupAt{"west", "g"}, end, false},
	} {
		t.Run(name, func(t *testing.T) {
			err := Replay(t.Context(), otherOffset{modelAdmin{right(t)}, c.at, c.offset}, strings.NewReader(calls), nil)
			if (err == nil) != c.isRight {
				t.Errorf("with the offset %d and the end %d, Replay returns %v", c.offset, end, err)
			}
		})
	}
}

// offsetAfterFailover is a right system until a topic is STOPPED. From then on, group g has another offset there.
type offsetAfterFailover struct {
	modelAdmin
	offset int64
}

func (o offsetAfterFailover) Offsets(ctx context.Context, cluster, group, topic string) ([]int64, error) {
	if group == "g" && o.mirrors[thing{cluster, "L", topic}].State.Status == link.MirrorStopped {
		return []int64{o.offset}, nil
	}
	return o.modelAdmin.Offsets(ctx, cluster, group, topic)
}

func TestAFailoverMayLowerAnOffsetOnlyToThatOfTheSource(t *testing.T) {
	const calls = `
{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T","partitions_count":1}}
{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"},{"name":"consumer.offset.sync.enable","value":"true"},{"name":"consumer.offset.group.filters","value":"{\"groupFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"}}
{"method":"POST","path":"/servertest/admin","body":{"admin":"CommitOffsets","cluster":"west","group":"g","topic":"T","offsets":[1]}}
{"method":"DELETE","path":"/clusters/west/topics/T"}
{"method":"POST","path":"/servertest/admin","body":{"admin":"CommitOffsets","cluster":"east","group":"g","topic":"T","offsets":[3]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors:failover","body":{"mirror_topic_names":["T"]}}`

	for name, c := range map[string]struct {
		offset  int64
		isRight bool
	}{"kept": {3, true}, "the source's": {1, true}, "between them": {2, false}} {
		t.Run(name, func(t *testing.T) {
			err := Replay(t.Context(), offsetAfterFailover{modelAdmin{right(t)}, c.offset}, strings.NewReader(calls), nil)
			if (err == nil) != c.isRight {
				t.Errorf("with the offset %d, Replay returns %v", c.offset, err)
			}
		})
	}
}
