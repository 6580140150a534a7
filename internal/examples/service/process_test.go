package main

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
)

// patience is long, because a process may get little of the CPU.
const patience = 3 * time.Minute

var secrets = map[string]string{
	"SERVICE_KEY": strings.Repeat("5e", 32), "SERVICE_TOKEN": "token", "SERVICE_USERS": "bob:bob-secret,oncall:oncall-secret",
}

// process is the service of one cluster, as a program of its own.
type process struct {
	t                     *testing.T
	cluster, address, dir string
	// peers are the processes to which this one can connect.
	peers []*process
	// env has variables that replace those of secrets.
	env     []string
	command *exec.Cmd
}

func newProcess(t *testing.T, cluster string) *process {
	p := &process{t: t, cluster: cluster, address: testutil.FreeURL(t).Host, dir: t.TempDir()}
	t.Cleanup(func() {
		p.kill()
		if t.Failed() {
			t.Logf("the log of %s:\n%s", cluster, p.read("log"))
		}
	})
	return p
}

func (p *process) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *process) read(file string) string {
	text, err := os.ReadFile(filepath.Join(p.dir, file))
	p.check(err)
	return string(text)
}

func (p *process) start() {
	program, err := os.Executable()
	p.check(err)
	output, err := os.OpenFile(filepath.Join(p.dir, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	p.check(err)
	defer output.Close()

	p.command = exec.Command(program, "-cluster", p.cluster, "-listen", p.address, "-dir", p.dir)
	for _, peer := range p.peers {
		p.command.Args = append(p.command.Args, "-peer", peer.cluster+"-bootstrap-server="+peer.address)
	}
	p.command.Env = []string{asService + "=1"}
	for name, value := range secrets {
		p.command.Env = append(p.command.Env, name+"="+value)
	}
	p.command.Env = append(p.command.Env, p.env...)
	p.command.Stderr = output
	p.check(p.command.Start())

	p.until("listens", func() bool {
		response, err := http.Get("http://" + p.address + "/health")
		return err == nil && response.Body.Close() == nil
	})
}

func (p *process) kill() {
	if p.command == nil {
		return
	}
	p.check(p.command.Process.Kill())
	if err := p.command.Wait(); p.command.ProcessState.Exited() {
		p.t.Errorf("%s had ended by itself: %v", p.cluster, err)
	}
	p.command = nil
}

func (p *process) until(what string, holds func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("%s never %s", p.cluster, what)
		}
	}
}

// call sends a request to any path, with the credentials NAME:PASSWORD.
func (p *process) call(user, method, path, body string) (status int, answer string) {
	p.t.Helper()
	request, err := http.NewRequestWithContext(p.t.Context(), method, "http://"+user+"@"+p.address+path, strings.NewReader(body))
	p.check(err)
	request.Close = true // a connection would not survive a restart
	response, err := http.DefaultClient.Do(request)
	p.check(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	p.check(err)
	return response.StatusCode, string(text)
}

func (p *process) links() string { return apiPrefix + "/clusters/" + p.cluster + "/links" }

// must sends a request of bob to a path below links.
func (p *process) must(method, path, body string) (answer string) {
	p.t.Helper()
	status, answer := p.call("bob:bob-secret", method, p.links()+path, body)
	if status/100 != 2 {
		p.t.Fatalf("%s answers %s %s with %d %s", p.cluster, method, path, status, answer)
	}
	return answer
}

func (p *process) get(name string) (l link.LinkData) {
	p.t.Helper()
	p.check(json.Unmarshal([]byte(p.must("GET", "/"+name, "")), &l))
	return l
}

// half is a link on one process.
type half struct {
	on   *process
	name string
}

func (p *process) create(name, body string) half {
	p.t.Helper()
	p.must("POST", "?link_name="+name, body)
	return half{p, name}
}

func (h half) set(key, value string) {
	h.on.t.Helper()
	h.on.must("PUT", "/"+h.name+"/configs/"+key, `{"value":"`+value+`"}`)
}

func (h half) await(want link.LinkState) {
	h.on.t.Helper()
	h.on.until("shows "+h.name+" as "+string(want), func() bool { return h.on.get(h.name).LinkState == want })
}

// seed returns one of the five example bodies of the API's specification.
func seed(t *testing.T, name string) string {
	body, err := os.ReadFile("../../../validate/testdata/seed/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func probeOften(halves ...half) {
	for _, h := range halves {
		h.set("availability.check.ms", "100")
	}
}

// followAnOutage kills a process and starts it again. The halves are those of the other process.
func followAnOutage(killed *process, halves ...half) {
	killed.t.Helper()
	awaitAll := func(want link.LinkState) {
		for _, h := range halves {
			h.await(want)
		}
	}

	awaitAll(link.LinkActive)
	killed.kill()
	awaitAll(link.LinkUnavailable)
	killed.start()
	awaitAll(link.LinkActive)
}

func startTwo(t *testing.T, a, b string) (_, _ *process) {
	t.Parallel()
	first, second := newProcess(t, a), newProcess(t, b)
	first.peers, second.peers = []*process{second}, []*process{first}
	first.start()
	second.start()
	return first, second
}

func TestTheOneWayLinksOfTheSpecificationFollowAnOutage(t *testing.T) {
	source, destination := startTwo(t, "cluster-1", "cluster-2")
	pulled := destination.create("pulled", seed(t, "destination_initiated_link"))
	inbound := destination.create("pushed", seed(t, "source_initiated_link_at_destination_cluster"))
	outbound := source.create("pushed", seed(t, "source_initiated_link_at_source_cluster"))
	probeOften(pulled, inbound, outbound)

	followAnOutage(source, pulled, inbound)
	followAnOutage(destination, outbound)
	pulled.await(link.LinkActive)
	inbound.await(link.LinkActive)

	for _, p := range []*process{source, destination} {
		for _, file := range []string{"log", p.cluster + ".db", p.cluster + ".audit"} {
			if strings.Contains(p.read(file), "API Secret") {
				t.Errorf("the file %s of %s has a password", file, p.cluster)
			}
		}
	}
}

func TestTheBidirectionalLinkOfTheSpecificationFollowsAnOutage(t *testing.T) {
	east, west := startTwo(t, "cluster-east", "cluster-west")
	ofEast := east.create("dr", seed(t, "bidirectional_link_east"))
	id := east.get("dr").ClusterLinkID
	ofWest := west.create("dr", strings.Replace(seed(t, "bidirectional_link_west"), "eEBkTffYSESld6EO898x3w", id, 1))
	probeOften(ofEast, ofWest)

	followAnOutage(west, ofEast)
	followAnOutage(east, ofWest)
	ofEast.await(link.LinkActive)
}

func TestTheDestinationOfASourceInitiatedLinkNeedsNoAddress(t *testing.T) {
	t.Parallel()
	source, destination := newProcess(t, "cluster-1"), newProcess(t, "cluster-2")
	source.peers = []*process{destination}
	source.start()
	destination.start()

	inbound := destination.create("dr", seed(t, "source_initiated_link_at_destination_cluster"))
	probeOften(inbound)
	inbound.await(link.LinkUnavailable) // so ACTIVE is the result of a probe
	outbound := source.create("dr", seed(t, "source_initiated_link_at_source_cluster"))
	inbound.await(link.LinkActive)

	outbound.set("cluster.link.paused", "true")
	inbound.await(link.LinkUnavailable)
	destination.until("fails its health check for the link", func() bool {
		status, answer := destination.call("bob:bob-secret", "GET", "/health", "")
		return status == 503 && strings.Contains(answer, `"dr"`)
	})
	outbound.set("cluster.link.paused", "false")
	inbound.await(link.LinkActive)

	source.check(source.command.Process.Signal(syscall.SIGTERM))
	source.check(source.command.Wait()) // the offered connection does not delay it
	source.command = nil
}

func TestTheServiceRejects(t *testing.T) {
	t.Parallel()
	source, destination := newProcess(t, "cluster-1"), newProcess(t, "cluster-2")
	source.env, destination.peers = []string{"SERVICE_TOKEN=other"}, []*process{source}
	source.start()
	destination.start()
	destination.create("dr", seed(t, "source_initiated_link_at_destination_cluster"))

	const bob = "bob:bob-secret"
	links, pulled := destination.links(), seed(t, "destination_initiated_link")
	for name, c := range map[string]struct {
		user, method, path, body string
		status                   int
		text                     string
	}{
		"a wrong password":             {"oncall:bob-secret", "DELETE", links + "/dr", "", 401, "error_code"},
		"an unknown user":              {"mallory:", "GET", links, "", 401, "error_code"},
		"a user as a cluster":          {bob, "POST", "/peer", "{}", 401, "error_code"},
		"an offer of a user":           {bob, "POST", "/offer/eEBkTffYSESld6EO898x3w", "", 401, "error_code"},
		"a deletion by bob":            {bob, "DELETE", links + "/dr?force=true", "", 400, "only oncall may delete a link"},
		"a mirror topic":               {bob, "POST", links + "/dr/mirrors", `{"source_topic_name":"orders"}`, 400, "only keeps links"},
		"another cluster's path":       {bob, "GET", source.links(), "", 404, "cluster-1"},
		"a bootstrap without -peer":    {bob, "POST", links + "?link_name=b", strings.ReplaceAll(pulled, "cluster-1-", "cluster-3-"), 400, "Unable to validate"},
		"a cluster with another token": {bob, "POST", links + "?link_name=b", pulled, 401, "uthenticat"},
	} {
		t.Run(name, func(t *testing.T) {
			if status, answer := destination.call(c.user, c.method, c.path, c.body); status != c.status || !strings.Contains(answer, c.text) {
				t.Errorf("the answer is %d %s, want %d with %q", status, answer, c.status, c.text)
			}
		})
	}

	if status, answer := destination.call("oncall:oncall-secret", "DELETE", links+"/dr?force=true", ""); status/100 != 2 {
		t.Errorf("the forced deletion of oncall has the answer %d %s", status, answer)
	}
	destination.until("audits the deletion", func() bool {
		return strings.Contains(destination.read("cluster-2.audit"), `"actor":"oncall","link":"dr","event":"delete"`)
	})
}
