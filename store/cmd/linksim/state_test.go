package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

var kills = flag.Int("linksim.kills", 4, "how often TestKills kills the program")

// slowStateVariable names the state file of a child process that is linksim on a slow disk.
const slowStateVariable = "LINKSIM_SLOW_STATE"

func TestMain(m *testing.M) {
	file := os.Getenv(slowStateVariable)
	if file == "" {
		os.Exit(m.Run())
	}

	slowly := func(name string, text []byte, mode os.FileMode) error {
		if err := os.WriteFile(name, text[:len(text)/2], mode); err != nil {
			return err
		}
		time.Sleep(30 * time.Millisecond)
		return os.WriteFile(name, text, mode)
	}
	s, err := parse([]string{"-listen", "127.0.0.1:0", "-every", "10ms", "-state", file}, os.Stderr)
	if err == nil {
		err = s.serve(context.Background(), os.Stdout, slowly)
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// startProcess starts linksim with slow saves, and returns its address and what kills it.
func startProcess(t *testing.T, file string) (base string, kill func()) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), slowStateVariable+"="+file)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		if err := cmd.Process.Kill(); err != nil {
			t.Error(err)
		}
		_ = cmd.Wait() // it reports the kill
	})
	t.Cleanup(kill)

	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("linksim does not start: %v", err)
	}
	return "http://" + strings.TrimSpace(strings.TrimPrefix(line, "listening on ")), kill
}

// writeUntilKilled creates topics and their mirror topics, and sends the path of each one whose creation is answered.
func writeUntilKilled(t *testing.T, base, prefix string, answered chan<- string) {
	const east, west = "/kafka/v3/clusters/lkc-east", "/kafka/v3/clusters/lkc-west"
	for i := 0; ; i++ {
		topic := fmt.Sprint(prefix, i)
		for _, create := range [][2]string{{west + "/topics", "topic_name"}, {east + "/links/demo/mirrors", "source_topic_name"}} {
			body := strings.NewReader(fmt.Sprintf("{%q:%q}", create[1], topic))
			resp, err := http.Post(strings.Replace(base, "//", "//key:secret@", 1)+create[0], "application/json", body)
			if err != nil {
				return
			}
			resp.Body.Close()
			if resp.StatusCode >= 300 {
				t.Errorf("%s of %s: status %d", create[0], topic, resp.StatusCode)
			}
			answered <- create[0] + "/" + topic
		}
	}
}

// A program that is killed while several clients write has lost no answered write, however slow its saves are.
func TestKills(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	file := filepath.Join(t.TempDir(), "state.json")
	var written []string
	checked := 0
	for round := 0; ; round++ {
		base, kill := startProcess(t, file)
		for _, path := range written {
			if status, text := get(t, "GET", base+path, ""); status != 200 {
				t.Fatalf("after kill %d, %s is lost: %s", round, path, text)
			}
		}
		checked += len(written)
		written = nil
		if round == *kills {
			t.Logf("%d kills, %d answered writes, none lost", round, checked)
			return
		}

		answered := make(chan string)
		var clients sync.WaitGroup
		for client := range 3 {
			clients.Go(func() { writeUntilKilled(t, base, fmt.Sprintf("t-%d-%d-", round, client), answered) })
		}
		go func() {
			clients.Wait()
			close(answered)
		}()
		killAt := 1 + random.IntN(10)
		for path := range answered {
			written = append(written, path)
			if len(written) == killAt {
				time.Sleep(time.Duration(random.IntN(3)*random.IntN(20)) * time.Millisecond)
				kill()
			}
		}
	}
}

// A write that can't be saved is not answered as a success.
func TestFailedSave(t *testing.T) {
	file := filepath.Join(t.TempDir(), "state.json")
	_, api, stop := start(t, "-state", file)
	defer stop()
	if err := os.Mkdir(file+".new", 0o700); err != nil {
		t.Fatal(err)
	}

	status, text := get(t, "POST", api+"/clusters/lkc-west/topics", `{"topic_name":"orders"}`)
	if status != 500 || !strings.Contains(text, "can't be saved") || strings.Contains(text, "KafkaTopic") {
		t.Errorf("%d %s", status, text)
	}
	if err := os.Remove(file + ".new"); err != nil {
		t.Fatal(err)
	}
}

// The fixture is what linksim of commit 0f34ed4 wrote, both as its state file and as a snapshot.
func TestStateOfEarlierVersion(t *testing.T) {
	old, err := os.ReadFile("testdata/state-0f34ed4.json")
	if err != nil {
		t.Fatal(err)
	}
	for _, as := range []string{"file", "snapshot"} {
		t.Run(as, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "state.json")
			if as == "file" {
				if err := os.WriteFile(file, old, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			_, api, stop := start(t, "-state", file)
			defer stop()
			expect := func(want, method, path, body string) {
				t.Helper()
				if status, text := get(t, method, strings.TrimSuffix(api, "/kafka/v3")+path, body); status != 200 || !strings.Contains(text, want) {
					t.Errorf("%s: %d %s, want %s", path, status, text, want)
				}
			}
			if as == "snapshot" {
				expect("{}", "PUT", "/control/snapshot", string(old))
			}

			const east, west = "/kafka/v3/clusters/lkc-east", "/kafka/v3/clusters/lkc-west"
			expect("[10,7,6]", "GET", "/control/records?cluster=lkc-east&topic=failed-over", "")
			expect("[8,5,5]", "GET", "/control/records?cluster=lkc-west&topic=behind", "")
			expect(`"current_offset":8`, "GET", east+"/consumer-groups/billing/lags", "")
			expect(`"messages_truncated":5`, "POST", east+"/links/demo/mirrors:truncate-and-restore", `{"mirror_topic_names":["failed-over"]}`)
			expect("{}", "POST", "/control/produce?cluster=lkc-west&topic=reversed&n=3", "")
			expect("", "POST", "/control/settle", "")
			for _, tt := range []struct{ cluster, topic, ends string }{
				{"lkc-west", "active", "[8,5,5]"},
				{"lkc-west", "behind", "[10,6,6]"},
				{"lkc-east", "failed-over", "[11,8,8]"},
				{"lkc-east", "reversed", "[9,6,6]"},
			} {
				expect(tt.ends, "GET", "/control/records?cluster="+tt.cluster+"&topic="+tt.topic, "")
				expect(`"mirror_status":"ACTIVE"`, "GET", "/kafka/v3/clusters/"+tt.cluster+"/links/demo/mirrors/"+tt.topic, "")
			}
			expect(`"mirror_status":"STOPPED"`, "GET", west+"/links/demo/mirrors/reversed", "")
		})
	}
}

func TestWarningAboutOpenControls(t *testing.T) {
	for _, tt := range []struct {
		name, ip, args string
		warns          bool
	}{
		{"loopback", "127.0.0.1", "", false},
		{"loopback of IPv6", "::1", "", false},
		{"all addresses", "::", "", true},
		{"one address", "192.0.2.1", "-login a:b", true},
		{"with a login", "::", "-control-login a:b", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, err := parse(strings.Fields(tt.args), io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			if got := s.exposure(&net.TCPAddr{IP: net.ParseIP(tt.ip)}); (got != "") != tt.warns {
				t.Errorf("the warning is %q", got)
			}
		})
	}
}

func TestControlLoginAndCreateStatus(t *testing.T) {
	greeting, api, stop := start(t, "-control-login", "admin:s", "-create-status", "201")
	defer stop()
	if !strings.Contains(greeting, "controls   user admin, password s") || !strings.Contains(greeting, "curl -u admin:s -X POST") {
		t.Errorf("it prints\n%s", greeting)
	}
	if status, _ := get(t, "GET", strings.TrimSuffix(api, "/kafka/v3")+"/control/snapshot", ""); status != 401 {
		t.Errorf("a client's login gets status %d from the controls", status)
	}
	get(t, "POST", api+"/clusters/lkc-west/topics", `{"topic_name":"orders"}`)
	if status, text := get(t, "POST", api+"/clusters/lkc-east/links/demo/mirrors", `{"source_topic_name":"orders"}`); status != 201 {
		t.Errorf("%d %s", status, text)
	}
}

// The flag applies to a stored state without Kafka's logs, the state keeps them without the flag, and so does a reset
// with it.
func TestKafkaLogs(t *testing.T) {
	file := filepath.Join(t.TempDir(), "links.json")
	for _, tt := range []struct {
		name        string
		args        []string
		first, want int // the status of an append before and after a reset
	}{
		{"by default", nil, 400, 400},
		{"with the flag", []string{"-kafka-logs"}, 200, 200},
		{"from the state", nil, 200, 400},
	} {
		_, api, stop := start(t, append(tt.args, "-state", file)...)
		control := strings.TrimSuffix(api, "/kafka/v3") + "/control/"
		for _, want := range []int{tt.first, tt.want} {
			get(t, "POST", api+"/clusters/lkc-west/topics", `{"topic_name":"orders"}`)
			if status, text := get(t, "POST", control+"append?cluster=lkc-west&topic=orders&key=a", ""); status != want {
				t.Errorf("%s: %d %s, want %d", tt.name, status, text, want)
			}
			get(t, "POST", control+"reset", "")
		}
		stop()
	}
}
