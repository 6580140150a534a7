package oncall

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// The programs that a test builds once.
var linkctl, server, sleeper, caller string

// TestMain runs the tests, or is one of the programs that a printed script calls.
func TestMain(m *testing.M) {
	var err error
	switch program := filepath.Base(os.Args[0]); program {
	case "confluent", "kafka-mirrors", "kafka-cluster-links", "kafka-configs", "kafka-topics":
		err = runTool(program, os.Args[1:], os.Stdout)
	case residentName:
		err = serveCalls(os.Args[1])
	default:
		os.Exit(runTests(m))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

// runTool runs the confluent command, or one of Kafka's tools.
func runTool(program string, args []string, stdout io.Writer) error {
	if program != "confluent" {
		return logged(append([]string{program}, args...), stdout, func(out io.Writer) error { return platform(program, args, out) })
	}
	return logged(args, stdout, func(out io.Writer) error {
		if real := os.Getenv(realVariable); real != "" {
			return runReal(real, args, out)
		}
		return confluent(args, out)
	})
}

// realVariable has the path of the real confluent command, to run in place of the interpreter. Each test gives it a home
// of its own, without update checks and feature flags, and logs it in to the server.
const realVariable = "ONCALL_CONFLUENT"

func runReal(program string, args []string, out io.Writer) error {
	cmd := exec.Command(program, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, out, os.Stderr
	return cmd.Run()
}

// sleep is the program of that name. It notes a minute, which passes on the clusters before the next command, and
// fails after the number of minutes that a test is ready to wait. A shell starts much faster than this test.
const sleep = `#!/bin/sh
read -r waited 2> /dev/null < "$` + callsVariable + `.minutes"
if [ -n "$` + patienceVariable + `" ] && [ "${#waited}" -ge "$` + patienceVariable + `" ]; then
  echo "Error: the drill has stopped waiting" >&2
  exit 1
fi
echo "$waited." > "$` + callsVariable + `.minutes" && printf . >> "$` + callsVariable + `.due"
`

// passMinutes lets the minutes pass that a script has slept since its last command.
func passMinutes() error {
	name := os.Getenv(callsVariable) + ".due"
	due, err := os.ReadFile(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = control(os.Getenv(serverVariable), "step", []string{"n", strconv.Itoa(len(due))})
	return errors.Join(err, os.Remove(name))
}

func runTests(m *testing.M) int {
	dir, err := os.MkdirTemp("", "oncall")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	linkctl, server = filepath.Join(dir, "linkctl"), filepath.Join(dir, "server")
	sleeper, caller = filepath.Join(dir, "sleep"), filepath.Join(dir, "caller")
	if err := errors.Join(os.WriteFile(sleeper, []byte(sleep), 0o700), os.WriteFile(caller, []byte(callerScript()), 0o700)); err != nil {
		panic(err)
	}
	for program, source := range map[string]string{linkctl: "github.com/clusterlink-go/clusterlink/link/cmd/linkctl", server: serverPackage} {
		if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", program, source).CombinedOutput(); err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n%s", source, err, out)
			return 1
		}
	}
	return m.Run()
}

// serverPackage is the package of the server.
const serverPackage = "github.com/clusterlink-go/clusterlink/store/cmd/linksim"

// place is a shell with the confluent command and linkctl, and clusters behind it.
type place struct {
	t    testing.TB
	dir  string
	url  string
	vars []string
}

// start starts linksim with clusters, in which no time passes by itself. The first
// one is the active cluster of the confluent command.
func start(t testing.TB, clusters ...string) *place {
	t.Helper()
	p := startWith(t, clusters[0], "-empty", "-clusters", strings.Join(clusters, ","), "-every", "0")
	p.logIn(clusters[0])
	return p
}

// logIn logs the real confluent command in to the server, if the tests use that command.
func (p *place) logIn(active string) {
	p.t.Helper()
	if os.Getenv(realVariable) != "" {
		p.vars = append(p.vars, "HOME="+p.dir, "CONFLUENT_CLOUD_EMAIL=key", "CONFLUENT_CLOUD_PASSWORD=secret")
		p.must(`mkdir .confluent && echo '{"disable_feature_flags": true, "disable_update_check": true, "disable_plugins": true}' > .confluent/config.json &&
			"$` + realVariable + `" login --url ` + p.url + `/confluent.cloud && "$` + realVariable + `" kafka cluster use ` + active)
	}
}

// startWith starts linksim with flags.
func startWith(t testing.TB, active string, flags ...string) *place {
	t.Helper()
	dir := t.TempDir()
	ctx, stop := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, server, append(flags, "-listen", "127.0.0.1:0")...)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = cmd.Wait() // it was killed
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	address, ok := strings.CutPrefix(strings.TrimSpace(line), "listening on ")
	if !ok {
		t.Fatalf("the server says %q, %v", line, err)
	}
	p := &place{t: t, dir: dir, url: "http://" + address}
	bin := filepath.Join(dir, "bin")
	self, err := os.Executable()
	if err == nil {
		err = os.Mkdir(bin, 0o700)
	}
	if err == nil {
		err = os.Mkdir(filepath.Join(dir, "tmp"), 0o700)
	}
	programs := map[string]string{"confluent": self, "sleep": sleeper, "linkctl": linkctl}
	for _, tool := range platformTools {
		programs[tool] = self
	}
	for name, program := range programs {
		if err == nil {
			err = os.Symlink(program, filepath.Join(bin, name))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	// Programs with the race detector otherwise sleep for a second before they exit.
	p.vars = append(os.Environ(), "GORACE=atexit_sleep_ms=0", "PATH="+bin+":"+os.Getenv("PATH"), "PAGER=cat", "TMPDIR="+filepath.Join(dir, "tmp"), serverVariable+"="+p.url, activeVariable+"="+active, callsVariable+"="+filepath.Join(dir, "calls"))
	return p
}

// sh runs a script in the folder of the place, and returns what it prints and its exit code.
func (p *place) sh(script string, vars ...string) (stdout, stderr string, code int) {
	p.t.Helper()
	cmd := exec.Command("sh", "-c", script)
	var out, errs bytes.Buffer
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = p.dir, append(slices.Clone(p.vars), vars...), &out, &errs
	if err := cmd.Run(); err != nil && cmd.ProcessState == nil {
		p.t.Fatal(err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// must runs a script that must succeed.
func (p *place) must(script string, vars ...string) string {
	p.t.Helper()
	stdout, stderr, code := p.sh(script, vars...)
	if code != 0 {
		p.t.Fatalf("%s\nexit code %d\n%s\n%s", script, code, stdout, stderr)
	}
	return stdout
}

func (p *place) write(name, text string) {
	p.t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func (p *place) file(name string) string {
	p.t.Helper()
	data, err := os.ReadFile(filepath.Join(p.dir, name))
	if err != nil {
		p.t.Fatal(err)
	}
	return string(data)
}

// control changes what is around the clusters, by pairs of names and values.
func (p *place) control(what string, pairs ...string) string {
	p.t.Helper()
	answer, err := control(p.url, what, pairs)
	if err != nil {
		p.t.Fatalf("%s %q: %v", what, pairs, err)
	}
	return answer
}

func control(server, what string, pairs []string) (string, error) {
	query := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		query.Set(pairs[i], pairs[i+1])
	}
	if len(query) > 0 {
		what += "?" + query.Encode()
	}
	resp, err := http.Post(server+"/control/"+what, "", nil)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode >= 300 {
		err = fmt.Errorf("%d %s", resp.StatusCode, answer)
	}
	return string(answer), err
}

// request sends a request to the API.
func (p *place) request(method, cluster, path, body string) []byte {
	p.t.Helper()
	c := &call{server: p.url, flags: map[string][]string{"--cluster": {cluster}}}
	answer, err := c.request(method, path, []byte(body))
	if err != nil {
		p.t.Fatalf("%s %s of %s: %v", method, path, cluster, err)
	}
	return answer
}

// link creates a bidirectional link whose halves are on two clusters.
func (p *place) link(name, a, b string) {
	p.t.Helper()
	for _, half := range [][2]string{{a, b}, {b, a}} {
		p.request("POST", half[0], "/links?link_name="+name, `{"remote_cluster_id":"`+half[1]+`","configs":[{"name":"link.mode","value":"BIDIRECTIONAL"},`+
			`{"name":"bootstrap.servers","value":"`+half[1]+`.example.com:9092"},{"name":"consumer.offset.sync.enable","value":"true"},`+
			`{"name":"consumer.offset.group.filters","value":"{\"groupFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}]}`)
	}
}

// oneWayLink creates a link that has only a half on the destination.
func (p *place) oneWayLink(name, destination, source string) {
	p.t.Helper()
	p.request("POST", destination, "/links?link_name="+name,
		`{"source_cluster_id":"`+source+`","configs":[{"name":"bootstrap.servers","value":"`+source+`.example.com:9092"}]}`)
}

func (p *place) linkID(cluster, name string) string {
	p.t.Helper()
	var d link.LinkData
	if err := d.UnmarshalJSON(p.request("GET", cluster, "/links/"+name, "")); err != nil {
		p.t.Fatal(err)
	}
	return d.ClusterLinkID
}

// topic creates a topic with records on one cluster, and its mirror topic on another.
func (p *place) topic(name, linkName, source, destination string, records int) {
	p.t.Helper()
	p.request("POST", source, "/topics", `{"topic_name":"`+name+`","partitions_count":1}`)
	p.request("POST", destination, "/links/"+linkName+"/mirrors", `{"source_topic_name":"`+name+`"}`)
	p.produce(source, name, records)
}

func (p *place) produce(cluster, topic string, records int) {
	p.t.Helper()
	if records > 0 {
		p.control("produce", "cluster", cluster, "topic", topic, "n", strconv.Itoa(records))
	}
}

// records returns how many records a topic has, -1 if there is no topic.
func (p *place) records(cluster, topic string) int {
	p.t.Helper()
	var answer struct {
		Ends []int `json:"end_offsets"`
	}
	if err := json.Unmarshal([]byte(p.control("records", "cluster", cluster, "topic", topic)), &answer); err != nil {
		p.t.Fatal(err)
	}
	if len(answer.Ends) == 0 {
		return -1
	}
	sum := 0
	for _, end := range answer.Ends {
		sum += end
	}
	return sum
}

// statuses returns the statuses of a cluster's mirror topics by LINK/TOPIC.
func (p *place) statuses(cluster string) map[string]link.MirrorStatus {
	p.t.Helper()
	var list link.List[link.MirrorData]
	if err := list.UnmarshalJSON(p.request("GET", cluster, "/links/-/mirrors", "")); err != nil {
		p.t.Fatal(err)
	}
	all := map[string]link.MirrorStatus{}
	for i := range list.Data {
		all[list.Data[i].LinkName+"/"+list.Data[i].MirrorTopicName] = list.Data[i].MirrorStatus
	}
	return all
}

// is checks the status and the number of records of a topic.
func (p *place) is(cluster, linkName, topic string, status link.MirrorStatus, records int) {
	p.t.Helper()
	if got, n := p.statuses(cluster)[linkName+"/"+topic], p.records(cluster, topic); got != status || n != records {
		p.t.Errorf("%s of cluster %s is %q with %d records, want %q with %d", topic, cluster, got, n, status, records)
	}
}
