package resttest

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
)

// groups serves the consumer groups and their lags, as Kafka REST does. After a failover, clients see there
// where consumers will continue.
func (s *server) groups(api *http.ServeMux) {
	const path = Prefix + "/clusters/{cluster_id}/consumer-groups"
	s.handle(api, "GET "+path, func(w http.ResponseWriter, req *http.Request, id string) {
		list := listOf(s.world.Groups(id), func(name string) object { return s.groupData(id, name) })
		sendList(w, "KafkaConsumerGroupList", req.URL.Path, list)
	})
	group := func(pattern string, do func(w http.ResponseWriter, req *http.Request, id, name string)) {
		s.handle(api, "GET "+path+"/{group_id}"+pattern, func(w http.ResponseWriter, req *http.Request, id string) {
			name := req.PathValue("group_id")
			if !slices.Contains(s.world.Groups(id), name) {
				fail(w, &store.Refusal{Kind: store.ErrInvalidRequest, Status: 404, Code: 404, Message: "Consumer group " + name + " cannot be found."})
				return
			}
			do(w, req, id, name)
		})
	}
	group("", func(w http.ResponseWriter, _ *http.Request, id, name string) { sendJSON(w, 200, s.groupData(id, name)) })
	group("/lags", func(w http.ResponseWriter, req *http.Request, id, name string) {
		list := listOf(s.groupLags(id, name), func(l groupLag) object { return l.data(id, name) })
		sendList(w, "KafkaConsumerLagList", req.URL.Path, list)
	})
	group("/lag-summary", func(w http.ResponseWriter, req *http.Request, id, name string) {
		most, total := groupLag{}, int64(0)
		for i, l := range s.groupLags(id, name) {
			if total += l.end - l.offset; i == 0 {
				most = l
			}
		}
		sendJSON(w, 200, object{
			"kind": "KafkaConsumerGroupLagSummary", "metadata": object{"self": req.URL.Path}, "cluster_id": id, "consumer_group_id": name,
			"max_lag_topic_name": most.topic, "max_lag_partition_id": most.partition, "max_lag": most.end - most.offset, "total_lag": total,
			"max_lag_consumer_id": "", "max_lag_client_id": "", "max_lag_instance_id": nil, // groups have no single consumers
			"max_lag_consumer":  related(groupPath(id, name) + "/consumers"),
			"max_lag_partition": related(partitionPath(id, most.topic, most.partition)),
		})
	})
}

func groupPath(id, name string) string {
	return Prefix + "/clusters/" + id + "/consumer-groups/" + url.PathEscape(name)
}

func (s *server) groupData(id, name string) object {
	self, state := groupPath(id, name), "EMPTY"
	if s.world.GroupActive(id, name) {
		state = "STABLE"
	}
	return object{
		"kind": "KafkaConsumerGroup", "metadata": object{"self": self}, "cluster_id": id, "consumer_group_id": name,
		"is_simple": false, "partition_assignor": "range", "state": state, "lag_summary": related(self + "/lag-summary"),
		"type": "CLASSIC", "is_mixed_consumer_group": false,
		"consumers": related(self + "/consumers"), "coordinator": related(Prefix + "/clusters/" + id + "/brokers/1"),
	}
}

// groupLag is how far a group has read a partition.
type groupLag struct {
	topic       string
	partition   int
	offset, end int64
}

// groupLags returns the lags of a group, the greatest first.
func (s *server) groupLags(id, name string) (list []groupLag) {
	for _, topic := range s.world.Topics(id) {
		offsets, ends := s.world.Offsets(id, name, topic), s.world.EndOffsets(id, topic)
		for p := range min(len(offsets), len(ends)) {
			list = append(list, groupLag{topic, p, offsets[p], ends[p]})
		}
	}
	slices.SortStableFunc(list, func(a, b groupLag) int { return cmp.Compare(b.end-b.offset, a.end-a.offset) })
	return list
}

func (l *groupLag) data(id, group string) object {
	return object{
		"kind": "KafkaConsumerLag", "metadata": object{"self": groupPath(id, group) + "/lags"},
		"cluster_id": id, "consumer_group_id": group, "topic_name": l.topic, "partition_id": l.partition,
		"current_offset": l.offset, "log_end_offset": l.end, "lag": l.end - l.offset, "consumer_id": "", "client_id": "", "instance_id": nil,
	}
}
