package released

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	storehost "github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// heldDir has two servers, of which east mirrors west. Two consumer groups are ahead on east, and two links withhold
// changes of ACLs. East has deleted one link, and its store is a backup from before two topics were mirrored.
const heldDir = "a4c380ae/copier-held/"

var (
	aheadTopics = []string{"ahead", "ahead-paused"}
	// unlinkedTopics were mirror topics, and have no link in east's store.
	unlinkedTopics = []string{"forgotten", "forgotten-stopped", "released", "released-stopped"}
	// aclLinks each have a STOPPED topic with the link's name, and sync the ACLs of that topic.
	aclLinks = []string{"acls-rebuilt", "acls-stopped"}
)

// inStoreAndExport runs a test on the released store, and on an import of the released exports. The origin is the first
// word of the keys in answers.json.
func inStoreAndExport(t *testing.T, test func(t *testing.T, origin string, east, west *syncing)) {
	t.Run("store", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			east, west := openSyncing(t, heldDir, openFile(t, heldDir+"sealed.db"))
			test(t, "store", east, west)
		})
	})
	t.Run("export", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			east, west := openSyncing(t, heldDir, memstore.New(nil))
			east.importExport(heldDir)
			west.importExport(heldDir)
			test(t, "export", east, west)
		})
	})
}

func TestNoSyncResetsAReleasedGroupThatIsAhead(t *testing.T) {
	inStoreAndExport(t, func(t *testing.T, origin string, east, west *syncing) {
		east.start()
		west.start()
		time.Sleep(time.Minute)
		west.commitAll("ahead", "follows", []int64{4, 4})
		time.Sleep(10 * time.Minute)

		got := map[string]string{"sync of offsets": string(east.taskState("groups", link.TaskConsumerOffsetSync))}
		for _, topic := range aheadTopics {
			got[topic] = east.describeOffsets(topic)
		}
		wantHeldAnswers(t, origin+" later ", got)
	})
}

// West is down from the start, so only the released store has its offsets. No export has them.
func TestAFailoverResetsReleasedGroupsToTheStoredOffsets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := openSyncing(t, heldDir, openFile(t, heldDir+"sealed.db"))
		east.isCut.Store(true)
		east.start()
		time.Sleep(time.Minute)
		for _, topic := range aheadTopics {
			east.alter(topic, link.Failover)
		}
		time.Sleep(10 * time.Minute)

		got := map[string]string{}
		for _, topic := range aheadTopics {
			got[topic] = east.describeOffsets(topic)
		}
		wantHeldAnswers(t, "failed over in an outage ", got)
	})
}

// West has granted a permission that east does not have, and now revokes another one.
func TestReleasedLinksThatWithholdACLs(t *testing.T) {
	inStoreAndExport(t, func(t *testing.T, origin string, east, west *syncing) {
		wantACLs := func(when, want string) {
			t.Helper()
			for _, name := range aclLinks {
				if got := east.describeACLs(name); got != want {
					t.Errorf("%s, %s has %s, want %s", when, name, got, want)
				}
			}
		}

		east.start()
		west.start()
		time.Sleep(time.Minute)
		for _, name := range aclLinks {
			must(t, west.AlterACLs(t.Context(), nil, []validate.ACL{readACL(name, "revoked", "ALLOW")}))
		}
		time.Sleep(10 * time.Minute)

		wantHeldAnswers(t, origin+" later ", map[string]string{"acls-rebuilt": east.describeACLs("acls-rebuilt")})
		wantACLs("after a revocation", `IN_ERROR ["ALLOW User:revoked" "ALLOW User:stays" "DENY User:denied"]`)

		for _, name := range aclLinks {
			must(t, east.AlterACLs(t.Context(), []validate.ACL{readACL(name, "granted", "ALLOW")}, []validate.ACL{readACL(name, "revoked", "ALLOW")}))
		}
		time.Sleep(time.Minute)
		wantACLs("with equal ACLs", `ACTIVE ["ALLOW User:granted" "ALLOW User:stays" "DENY User:denied"]`)

		for _, name := range aclLinks {
			must(t, west.AlterACLs(t.Context(), []validate.ACL{readACL(name, "later", "ALLOW")}, nil))
		}
		time.Sleep(time.Minute)
		wantACLs("after a later grant", `IN_ERROR ["ALLOW User:granted" "ALLOW User:stays" "DENY User:denied"]`)
	})
}

func TestReleasedLogsThatTheStoreHasForgottenAreReadOnlyUntilALinkIsDeleted(t *testing.T) {
	inStoreAndExport(t, func(t *testing.T, origin string, east, west *syncing) {
		east.start()
		west.start()
		time.Sleep(10 * time.Minute)
		wantHeldAnswers(t, origin+" later ", east.describeUnlinkedLogs())

		east.createIdleLink("other")
		must(t, east.host.Cluster().DeleteLink(t.Context(), "other", nil))
		time.Sleep(10 * time.Minute)
		wantHeldAnswers(t, origin+" finished ", east.describeUnlinkedLogs())
	})
}

func TestReleasedLogsBesideANewStoreWithALink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := openSyncing(t, heldDir, memstore.New(nil))
		east.createIdleLink("other")
		east.start()
		time.Sleep(10 * time.Minute)
		wantHeldAnswers(t, "beside a new store with a link ", east.describeUnlinkedLogs())
	})
}

func TestANewExportHasTheReleasedTimeOfTheLastDeletion(t *testing.T) {
	inStoreAndExport(t, func(t *testing.T, origin string, east, west *syncing) {
		got := map[string]string{}
		for _, s := range []*syncing{east, west} {
			var document bytes.Buffer
			must(t, s.host.Cluster().Export(t.Context(), &document, nil))

			var export struct {
				ReleasedAt int64 `json:"released_ms"`
			}
			must(t, json.Unmarshal(document.Bytes(), &export))
			got[s.id] = fmt.Sprint(export.ReleasedAt)
		}
		wantHeldAnswers(t, origin+" released_ms of ", got)
	})
}

// wantHeldAnswers compares answers with those in answers.json, whose keys also have the prefix.
func wantHeldAnswers(t *testing.T, prefix string, got map[string]string) {
	t.Helper()
	var recorded map[string]string
	readJSON(t, heldDir+"answers.json", &recorded)

	want := map[string]string{}
	for key := range got {
		want[key] = recorded[prefix+key]
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s(-want +got):\n%s", prefix, diff)
	}
}

func readACL(topic, user, permission string) validate.ACL {
	return validate.ACL{ResourceType: "TOPIC", Name: topic, PatternType: "LITERAL", Principal: "User:" + user, Host: "*", Operation: "READ", Permission: permission}
}

func (s *syncing) importExport(dir string) {
	export, err := os.ReadFile(dir + s.id + "/export-sealed.json")
	must(s.t, err)
	must(s.t, s.host.Cluster().Import(s.t.Context(), bytes.NewReader(export)))
}

// createIdleLink creates a link without mirror topics.
func (s *syncing) createIdleLink(name string) {
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	_, err := s.host.Cluster().CreateLink(s.t.Context(), name, request, &store.CreateLinkOptions{SkipRemote: true})
	must(s.t, err)
}

func (s *syncing) taskState(linkName string, name link.TaskName) link.TaskState {
	l, err := s.host.Cluster().GetLink(s.t.Context(), linkName)
	must(s.t, err)

	tasks := l.TaskList()
	return tasks[slices.IndexFunc(tasks, func(task link.LinkTask) bool { return task.TaskName == name })].State
}

// describeOffsets returns the status of a mirror topic, and the committed offsets of each consumer group.
func (s *syncing) describeOffsets(topic string) string {
	m, err := s.host.Cluster().FindMirror(s.t.Context(), topic)
	must(s.t, err)

	offsets := map[string][]int64{}
	must(s.t, s.log.WithTopic(topic, func(t *memlog.Topic) {
		for _, p := range t.Partitions {
			for group, offset := range p.Commits {
				offsets[group] = append(offsets[group], offset)
			}
		}
	}))
	return fmt.Sprint(m.Status, " ", offsets)
}

// describeACLs returns the state of a link's ACL sync, and the ACL entries of the topic with the link's name.
func (s *syncing) describeACLs(name string) string {
	acls, err := s.ACLs(s.t.Context(), nil)
	must(s.t, err)

	var entries []string
	for _, acl := range acls {
		if acl.Name == name {
			entries = append(entries, acl.Permission+" "+acl.Principal)
		}
	}
	slices.Sort(entries)
	return fmt.Sprintf("%s %q", s.taskState(name, link.TaskACLSync), entries)
}

// describeUnlinkedLogs returns whether the health check fails for a forgotten log, and what a producer gets for each of
// unlinkedTopics.
func (s *syncing) describeUnlinkedLogs() map[string]string {
	isOfStore := func(f storehost.Failure) bool { return f.What == "store" }
	got := map[string]string{"alarm": fmt.Sprint(slices.ContainsFunc(s.host.Monitor().Status().Failures, isOfStore))}

	for _, topic := range unlinkedTopics {
		info, err := s.Topic(s.t.Context(), topic)
		must(s.t, err)
		err = s.Write(s.t.Context(), topic, func() error { return nil })
		got[topic] = fmt.Sprintf("writable=%t read_only=%t %v", err == nil, errors.Is(err, storehost.ErrReadOnly), info.EndOffsets)
	}
	return got
}
