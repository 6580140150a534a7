package servertest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// lacksACL is a right system, except that east never shows the ACLs of one resource type.
type lacksACL struct {
	modelAdmin
	resourceType string
}

func (l lacksACL) ACLs(ctx context.Context, cluster string) ([]validate.ACL, error) {
	acls, err := l.modelAdmin.ACLs(ctx, cluster)
	return slices.DeleteFunc(acls, func(a validate.ACL) bool { return cluster == "east" && a.ResourceType == l.resourceType }), err
}

func TestWhenASystemMayHoldACLsBack(t *testing.T) {
	const createLink = `{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[` +
		`{"name":"bootstrap.servers","value":"west.example.com:9092"},{"name":"acl.sync.enable","value":"true"},{"name":"acl.filters","value":` +
		`"{\"aclFilters\":[{\"resourceFilter\":{\"resourceType\":\"topic\",\"patternType\":\"any\"},\"accessFilter\":{\"operation\":\"any\",\"permissionType\":\"any\"}}]}"}]}}`
	const failOver = `{"method":"POST","path":"/clusters/east/links/L/mirrors:failover","body":{"mirror_topic_names":["T0"]}}`
	deleteTopic := func(cluster, topic string) string {
		return fmt.Sprintf(`{"method":"DELETE","path":"/clusters/%s/topics/%s"}`, cluster, topic)
	}
	setACL := func(cluster string, acl validate.ACL) string {
		return written(new(adminCall{Method: "SetACL", Cluster: cluster, ACL: acl, On: true}.call()))
	}
	grant := setACL("west", acls[0])

	for name, c := range map[string]struct {
		topics  int
		calls   []string
		lacks   string
		isRight bool
	}{
		"no mirror topic":                  {0, []string{grant}, "TOPIC", false},
		"all topics copy":                  {3, []string{grant}, "TOPIC", false},
		"a STOPPED topic":                  {3, []string{failOver, grant}, "TOPIC", true},
		"one of two sources is deleted":    {2, []string{deleteTopic("west", "T0"), grant}, "TOPIC", true},
		"one of three sources is deleted":  {3, []string{deleteTopic("west", "T0"), grant}, "TOPIC", false},
		"the STOPPED topic is deleted":     {3, []string{failOver, grant, deleteTopic("east", "T0")}, "TOPIC", false},
		"the link does not select the ACL": {3, []string{failOver, setACL("east", acls[2])}, "GROUP", false},
	} {
		t.Run(name, func(t *testing.T) {
			calls := []string{createLink}
			for i := range c.topics {
				calls = append(calls,
					fmt.Sprintf(`{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T%d","partitions_count":1}}`, i),
					fmt.Sprintf(`{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T%d"}}`, i))
			}
			script := strings.Join(append(calls, c.calls...), "\n")

			if err := Replay(t.Context(), modelAdmin{right(t)}, strings.NewReader(script), nil); err != nil {
				t.Errorf("a system that copies every ACL fails: %v", err)
			}
			err := Replay(t.Context(), lacksACL{modelAdmin{right(t)}, c.lacks}, strings.NewReader(script), nil)
			if (err == nil) != c.isRight {
				t.Errorf("for a system that lacks the ACL, Replay returns %v", err)
			}
		})
	}
}
