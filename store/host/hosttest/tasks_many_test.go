package hosttest

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
)

// pagedServer has faults that show only with many names, or with awkward ones.
type pagedServer struct{ *fullServer }

func openPaged(fault string) Open {
	return func(ctx context.Context, eastCluster, westCluster *store.Cluster) (Server, Server, error) {
		east, west, err := openFull(fault)(ctx, eastCluster, westCluster)
		return pagedServer{east.(*fullServer)}, pagedServer{west.(*fullServer)}, err
	}
}

func firstPage[T any](s pagedServer, fault string, size int, list []T) []T {
	if s.is(fault) {
		return list[:min(len(list), size)]
	}
	return list
}

func (s pagedServer) Tasks() *host.Tasks {
	sourceTopics := func(ctx context.Context, remote *store.Link) ([]string, error) {
		names, err := s.sourceTopics(ctx, remote)
		slices.Sort(names)
		return firstPage(s, "one page of topics", 1000, names), err
	}
	return &host.Tasks{SourceTopics: sourceTopics, Configs: s, Offsets: s, ACLs: s}
}

func (s pagedServer) TopicConfigs(ctx context.Context, remote *store.Link, names []string) (map[string]map[string]string, error) {
	all, err := s.fullServer.TopicConfigs(ctx, remote, firstPage(s, "one page of configs", 500, names))
	for _, configs := range all {
		if n, bad := strconv.ParseFloat(configs["retention.ms"], 64); bad == nil && s.is("numbers are floats") {
			configs["retention.ms"] = strconv.FormatFloat(n, 'f', -1, 64)
		}
	}
	return all, err
}

func (s pagedServer) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	for i := range offsets {
		if s.is("a slash ends a group") {
			offsets[i].Group, _, _ = strings.Cut(offsets[i].Group, "/")
		}
	}
	return s.fullServer.CommitOffsets(ctx, firstPage(s, "one page of commits", 100, offsets))
}

func (s pagedServer) ACLs(ctx context.Context, remote *store.Link) ([]validate.ACL, error) {
	list, err := s.fullServer.ACLs(ctx, remote)
	return firstPage(s, "one page of ACLs", 1000, list), err
}

func TestFaultsWithManyNames(t *testing.T) {
	findInVirtualTime(t, openPaged, []planted{
		{"one page of topics", "tasks/many", "SourceTopics does not list all topics: the result lacks 101 of 1100"},
		{"one page of configs", "tasks/many", "TopicConfigs does not return all topics: the result lacks 500 of 1000"},
		{"numbers are floats", "tasks/many", "retention.ms:9223372036854776000"},
		{"one page of commits", "tasks/many", "lacks 100 of 1100"},
		{"a slash ends a group", "tasks/many", `first "(group hosttest-many/0, partition 0 of hosttest-topic: 0)"; and has 1 too many`},
		{"one page of ACLs", "tasks/many", "don't keep all ACLs"},
	})
}
