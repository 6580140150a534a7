package released

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// simulatedTopic is an entry of answers.json: what linksim said about a mirror topic, and its log in both clusters.
type simulatedTopic struct {
	Status string `json:"mirror_status"`
	Error  string `json:"mirror_topic_error"`
	Lags   []struct {
		Partition int   `json:"partition"`
		Lag       int64 `json:"lag"`
		Fetched   int64 `json:"last_source_fetch_offset"`
	} `json:"mirror_lags"`
	StateTime int64    `json:"state_time_ms"`
	Reasons   []string `json:"reasons"`
	// Words has for each reason the words that show its kind.
	Words []string             `json:"words"`
	East  []simulatedPartition `json:"lkc-east"`
	West  []simulatedPartition `json:"lkc-west"`
}

type simulatedPartition struct {
	Partition int   `json:"partition"`
	Start     int64 `json:"start_offset"`
	Stable    int64 `json:"stable_offset"`
	End       int64 `json:"end_offset"`
	HasLeader bool  `json:"has_leader"`
	Spans     []struct {
		From        int64  `json:"from"`
		To          int64  `json:"to"`
		Kind        string `json:"kind"`
		Key         string `json:"key"`
		Transaction string `json:"transaction"`
	} `json:"spans"`
}

// Each state file of linksim answers as in the version that wrote it, and its promotions come to the same end.
func TestReleasedStateFiles(t *testing.T) {
	// 3942545 accepted the promotions of topics with losses, which then waited for ever.
	t.Run("3942545", func(t *testing.T) { checkStateFiles(t, "3942545-logs/linksim", "lost", "missed") })
	for _, fixture := range waitFixtures {
		t.Run(fixture, func(t *testing.T) { checkStateFiles(t, fixture+"/linksim") })
	}
}

// checkStateFiles expects that the topics in nowRejected keep their status, whatever answers.json has for the end.
func checkStateFiles(t *testing.T, dir string, nowRejected ...string) {
	var files map[string]struct{ Opened, Finished map[string]simulatedTopic }
	readJSON(t, filepath.Join(dir, "answers.json"), &files)

	for _, file := range []string{"state.json", "state-texts.json"} {
		t.Run(file, func(t *testing.T) {
			want := files[file]
			if len(want.Opened) != 12 {
				t.Fatalf("answers.json has %d topics, want 12", len(want.Opened))
			}
			sim := openStateFile(t, filepath.Join(dir, file))
			for topic := range want.Opened {
				got := sim.describe("lkc-east", topic)
				got.Words = nil // not recorded
				if diff := cmp.Diff(want.Opened[topic], got); diff != "" {
					t.Errorf("%s (-want +got):\n%s", topic, diff)
				}
			}

			sim.endWaitsAndPromote(slices.Sorted(maps.Keys(want.Opened)))
			for _, topic := range nowRejected {
				rejected := want.Finished[topic]
				rejected.Status = want.Opened[topic].Status
				want.Finished[topic] = rejected
			}
			for topic := range want.Finished {
				all := sim.describe("lkc-east", topic)
				got := simulatedTopic{Status: all.Status, Error: all.Error, East: all.East}
				if diff := cmp.Diff(want.Finished[topic], got); diff != "" {
					t.Errorf("%s at the end (-want +got):\n%s", topic, diff)
				}
			}

			for _, topic := range []string{"lost", "missed"} {
				if want.Finished[topic].Status == "STOPPED" { // its loss had passed
					continue
				}
				sim.send("POST", "/control/accept-loss?cluster=lkc-east&topic="+topic, "")
				sim.send("POST", simulatedMirrors+":promote", `{"mirror_topic_names": ["`+topic+`"]}`)
				sim.send("POST", "/control/settle", "")
				if got := sim.describe("lkc-east", topic).Status; got != "STOPPED" {
					t.Errorf("after its loss was accepted, %s is %s", topic, got)
				}
			}
		})
	}
}

// The losses in a state file keep their kinds and hold up the same promotions, and a diverged restore is not cut.
func TestReleasedStateFilesWithLosses(t *testing.T) {
	t.Run("8c48ebc", func(t *testing.T) { checkStateFilesWithLosses(t, "8c48ebc-losses/linksim") })
	for _, fixture := range waitFixtures {
		t.Run(fixture, func(t *testing.T) { checkStateFilesWithLosses(t, fixture+"/linksim-losses") })
	}
}

func checkStateFilesWithLosses(t *testing.T, dir string) {
	var files map[string]struct{ Opened, Finished map[string]simulatedTopic }
	readJSON(t, filepath.Join(dir, "answers.json"), &files)

	for _, file := range []string{"state.json", "state-texts.json"} {
		t.Run(file, func(t *testing.T) {
			want, sim := files[file], openStateFile(t, filepath.Join(dir, file))
			describeAll := func() map[string]simulatedTopic {
				all := map[string]simulatedTopic{"diverged": sim.describe("lkc-west", "diverged")}
				for _, topic := range []string{"passed", "lost", "lost-promoting", "accepted", "suspected", "suspected-promoting", "suspected-accepted"} {
					all[topic] = sim.describe("lkc-east", topic)
				}
				return all
			}
			if diff := cmp.Diff(want.Opened, describeAll()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}

			for _, topic := range []string{"passed", "lost", "accepted", "suspected", "suspected-accepted"} {
				sim.send("POST", sim.mirrorsOf("lkc-east", topic)+":promote", `{"mirror_topic_names": ["`+topic+`"]}`)
			}
			sim.send("POST", "/control/settle", "")
			for _, topic := range []string{"lost-promoting", "suspected-promoting"} {
				if got := sim.describe("lkc-east", topic).Status; got != "PENDING_STOPPED" {
					t.Errorf("before its loss was accepted, %s is %s", topic, got)
				}
				sim.send("POST", "/control/accept-loss?cluster=lkc-east&topic="+topic, "")
			}
			sim.send("POST", "/control/settle", "")

			for topic, all := range describeAll() {
				got := simulatedTopic{Status: all.Status, Error: all.Error, East: all.East, West: all.West}
				if diff := cmp.Diff(want.Finished[topic], got); diff != "" {
					t.Errorf("%s at the end (-want +got):\n%s", topic, diff)
				}
			}
		})
	}
}

// A state file keeps its limit on fetches, its long fences and its withdrawn restore, with their ways out.
func TestReleasedStateFilesWithWaits(t *testing.T) {
	for _, fixture := range waitFixtures {
		t.Run(fixture, func(t *testing.T) { checkStateFilesWithWaits(t, fixture+"/linksim-waits") })
	}
}

func checkStateFilesWithWaits(t *testing.T, dir string) {
	var files map[string]struct {
		Opened, Finished map[string]simulatedTopic
		// Behind has the topics that still lag after a minute.
		Behind []string
	}
	readJSON(t, filepath.Join(dir, "answers.json"), &files)

	for _, file := range []string{"state.json", "state-texts.json"} {
		t.Run(file, func(t *testing.T) {
			want, sim := files[file], openStateFile(t, filepath.Join(dir, file))
			describeAll := func() map[string]simulatedTopic {
				all := map[string]simulatedTopic{}
				for topic, cluster := range map[string]string{
					"backlog": "lkc-east", "promoting": "lkc-east", "long-fence": "lkc-east", "long-fence-given-up": "lkc-east",
					"withdrawn": "lkc-west", "withdrawable": "lkc-west",
				} {
					got := sim.describe(cluster, topic)
					got.Words = nil // not recorded
					all[topic] = got
				}
				return all
			}
			if diff := cmp.Diff(want.Opened, describeAll()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if !accepts(t, sim.world.Cluster("lkc-west"), "withdrawable", link.Failover) {
				t.Error("no failover can withdraw the restore that waits")
			}

			sim.send("POST", sim.mirrorsOf("lkc-east", "long-fence-given-up")+":pause", `{"mirror_topic_names": ["long-fence-given-up"]}`)
			sim.send("POST", "/control/step?n=1", "")
			var behind []string
			for _, topic := range []string{"backlog", "promoting", "long-fence"} {
				if got := sim.describe("lkc-east", topic); got.East[0].End < got.West[0].End {
					behind = append(behind, topic)
				}
			}
			if !slices.Equal(behind, want.Behind) {
				t.Errorf("after a minute, %q are behind, want %q", behind, want.Behind)
			}

			sim.send("POST", "/control/refuse?from=lkc-west&to=lkc-east&refused=false", "")
			sim.send("POST", "/control/group?cluster=lkc-west&group=g&topic=withdrawable&active=false", "")
			sim.send("POST", "/control/settle", "")
			for topic, all := range describeAll() {
				got := simulatedTopic{Status: all.Status, Error: all.Error, East: all.East, West: all.West}
				if diff := cmp.Diff(want.Finished[topic], got); diff != "" {
					t.Errorf("%s at the end (-want +got):\n%s", topic, diff)
				}
			}
			if accepts(t, sim.world.Cluster("lkc-east"), "withdrawn", link.TruncateAndRestore) {
				t.Error("the withdrawn restore counts as the later stop")
			}
		})
	}
}

// simulator is what linksim serves: its default clusters, with the API and the controls.
type simulator struct {
	t       *testing.T
	world   *clustertest.World
	handler http.Handler
}

const simulatedMirrors = resttest.Prefix + "/clusters/lkc-east/links/demo/mirrors"

func openStateFile(t *testing.T, file string) simulator {
	world := clustertest.New()
	t.Cleanup(func() { world.Close() })
	cloud, err := link.ParseEdition("cloud")
	must(t, err)
	for _, id := range []string{"lkc-east", "lkc-west"} {
		_, err := world.AddCluster(id, &clustertest.ClusterOptions{Address: id + ".example.com:9092", Store: store.Options{Edition: cloud}})
		must(t, err)
	}

	state, err := os.ReadFile(file)
	must(t, err)
	must(t, world.Restore(t.Context(), state))
	return simulator{t, world, resttest.Handler(world, nil)}
}

// send returns the body of a successful answer.
func (s simulator) send(method, path, body string) []byte {
	s.t.Helper()
	request, answer := httptest.NewRequest(method, "http://127.0.0.1"+path, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Content-Type", "application/json")
	s.handler.ServeHTTP(answer, request)
	if answer.Code >= 300 {
		s.t.Fatalf("%s %s: %d %s", method, path, answer.Code, answer.Body)
	}
	return answer.Body.Bytes()
}

// mirrorsOf returns the path of the mirror topics of the link that has a topic.
func (s simulator) mirrorsOf(cluster, topic string) string {
	s.t.Helper()
	m, err := s.world.Cluster(cluster).FindMirror(s.t.Context(), topic)
	must(s.t, err)
	return resttest.Prefix + "/clusters/" + cluster + "/links/" + m.Link + "/mirrors"
}

func (s simulator) describe(cluster, topic string) simulatedTopic {
	s.t.Helper()
	var mirror struct {
		simulatedTopic
		Errors []struct {
			Code    string `json:"error_code"`
			Message string `json:"error_message"`
		} `json:"mirror_state_transition_errors"`
	}
	must(s.t, json.Unmarshal(s.send("GET", s.mirrorsOf(cluster, topic)+"/"+topic+"?include_state_transition_errors=true", ""), &mirror))

	got := mirror.simulatedTopic
	got.Reasons = []string{}
	for _, e := range mirror.Errors {
		got.Reasons = append(got.Reasons, e.Code)
		got.Words = append(got.Words, kindOfReason.FindString(e.Message))
	}
	got.East, got.West = s.log("lkc-east", topic), s.log("lkc-west", topic)
	return got
}

func (s simulator) log(cluster, topic string) []simulatedPartition {
	s.t.Helper()
	var log struct{ Partitions []simulatedPartition }
	must(s.t, json.Unmarshal(s.send("GET", "/control/logs?cluster="+cluster+"&topic="+topic, ""), &log))
	return log.Partitions
}

// endWaitsAndPromote ends the open transaction, brings the missing leader back, resumes the paused mirror topic, and then
// requests the promotion of all. A request may be rejected: only the end is compared.
func (s simulator) endWaitsAndPromote(topics []string) {
	s.t.Helper()
	s.send("POST", "/control/transaction?cluster=lkc-west&id=o&commit=true", "")
	s.send("POST", "/control/leader?cluster=lkc-west&topic=leaderless&partition=1&present=true", "")
	s.send("POST", simulatedMirrors+":resume", `{"mirror_topic_names": ["elected"]}`)
	s.send("POST", "/control/settle", "")

	body, err := json.Marshal(map[string][]string{"mirror_topic_names": topics})
	must(s.t, err)
	s.send("POST", simulatedMirrors+":promote", string(body))
	s.send("POST", "/control/settle", "")
}
