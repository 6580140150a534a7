package lint

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

var clusters = []string{"lkc-bern", "lkc-oslo", "lkc-pisa"}

func address(cluster string) string {
	return strings.TrimPrefix(cluster, "lkc-") + "-1.example.com:9092"
}

// step is a request to a cluster.
type step struct {
	does                 link.Operation
	cluster, link, topic string
	// other, mode, connection and prefix describe the half that the step creates or is about.
	other      string
	mode       link.Mode
	connection link.ConnectionMode
	prefix     string
}

const deleteTopic link.Operation = "delete-topic"

func (s *step) configs() []string {
	configs := []string{"link.mode", string(s.mode), "connection.mode", string(s.connection)}
	if s.connection == link.ConnectionOutbound {
		configs = append(configs, "bootstrap.servers", address(s.other))
	}
	if s.prefix != "" {
		configs = append(configs, "cluster.link.prefix", s.prefix)
	}
	return configs
}

// history is the requests that simulated clusters have accepted, and the halves and mirror topics that they have now.
type history struct {
	world           *clustertest.World
	steps           []step
	halves, mirrors []step
}

// try sends a request, and records it if it succeeds.
func (h *history) try(t *rapid.T, s step) {
	ctx, c := context.Background(), h.world.Cluster(s.cluster)
	var err error
	switch s.does {
	case link.OpCreateLink:
		req := link.NewCreateRequest(s.configs()...)
		req.SetRemote(s.mode, s.other)
		_, err = c.CreateLink(ctx, s.link, req, nil)
	case link.OpCreateMirror:
		if !slices.Contains(h.world.Topics(s.other), s.topic) {
			err = h.world.CreateTopic(s.other, s.topic, 1)
		}
		_, failed := c.CreateMirror(ctx, s.link, &link.CreateMirrorRequest{SourceTopicName: s.topic, MirrorTopicName: s.prefix + s.topic}, nil)
		err = cmp.Or(err, failed)
	case link.OpDeleteLink:
		err = c.DeleteLink(ctx, s.link, nil)
	case deleteTopic:
		err = h.world.DeleteTopic(ctx, s.cluster, s.prefix+s.topic)
	default:
		_, err = c.AlterMirror(ctx, s.link, s.prefix+s.topic, link.Verb(s.does), nil)
	}
	if err != nil {
		return
	}
	if _, err := h.world.Settle(ctx); err != nil {
		t.Fatal(err)
	}

	h.steps = append(h.steps, s)
	ofLink := func(o step) bool { return o.cluster == s.cluster && o.link == s.link }
	switch s.does {
	case link.OpCreateLink:
		h.halves = append(h.halves, s)
	case link.OpCreateMirror:
		h.mirrors = append(h.mirrors, s)
	case link.OpDeleteLink:
		h.halves, h.mirrors = slices.DeleteFunc(h.halves, ofLink), slices.DeleteFunc(h.mirrors, ofLink)
	case deleteTopic:
		h.mirrors = slices.DeleteFunc(h.mirrors, func(o step) bool { return o.cluster == s.cluster && o.prefix+o.topic == s.prefix+s.topic })
	}
}

func oneOf[T any](t *rapid.T, label string, list ...T) T {
	return rapid.SampledFrom(list).Draw(t, label)
}

// tryLink tries to create the halves of a link. Links and topics have few names, so that the clusters often share one.
func (h *history) tryLink(t *rapid.T) {
	pair := rapid.Permutation(clusters).Draw(t, "clusters")
	here := step{
		does: link.OpCreateLink, cluster: pair[0], other: pair[1], link: oneOf(t, "link", "ferry", "barge"),
		mode: link.ModeDestination, connection: link.ConnectionOutbound, prefix: oneOf(t, "prefix", "", "", pair[1]+"."),
	}
	there := step{does: link.OpCreateLink, cluster: pair[1], other: pair[0], link: here.link, connection: link.ConnectionOutbound}
	there.mode = oneOf(t, "other half", link.ModeBidirectional, "", link.ModeSource)
	switch there.mode {
	case link.ModeSource:
		here.connection = link.ConnectionInbound
	case link.ModeBidirectional:
		here.mode = link.ModeBidirectional
	}

	// An INBOUND half whose other half is rejected would face another link of that name, which is rightly an error.
	hasName := func(s step) bool { return s.cluster == there.cluster && s.link == there.link }
	if there.mode == link.ModeSource && slices.ContainsFunc(h.halves, hasName) {
		return
	}

	h.try(t, here)
	if there.mode != "" {
		h.try(t, there)
	}
}

func drawHistory(t *rapid.T) *history {
	h := &history{world: clustertest.New()}
	t.Cleanup(h.world.Close)
	for _, id := range clusters {
		if _, err := h.world.AddCluster(id, &clustertest.ClusterOptions{Address: address(id)}); err != nil {
			t.Fatal(err)
		}
	}

	for range rapid.IntRange(4, 24).Draw(t, "steps") {
		switch kind := rapid.IntRange(0, 7).Draw(t, "kind"); {
		case len(h.halves) == 0 || kind == 7:
			h.tryLink(t)
		case len(h.mirrors) == 0 || kind < 2:
			s := oneOf(t, "half", h.halves...)
			s.does, s.topic = link.OpCreateMirror, oneOf(t, "topic", "tickets", "stops")
			h.try(t, s)
		default:
			s := oneOf(t, "mirror topic", h.mirrors...)
			s.does = oneOf(t, "operation", link.OpDeleteLink, deleteTopic, link.OpDeleteLink, link.Operation(oneOf(t, "verb", link.Verbs()...)), link.Operation(link.Promote))
			h.try(t, s)
		}
	}
	return h
}

func configFlag(s *step) string {
	var pairs []string
	for pair := range slices.Chunk(s.configs(), 2) {
		pairs = append(pairs, pair[0]+"="+pair[1])
	}
	return " --config " + strings.Join(pairs, ",")
}

// cloudCommand writes a step for the Confluent CLI, and names its cluster in one of the ways that scripts use.
func cloudCommand(s *step, way int) string {
	command := "confluent kafka "
	switch s.does {
	case link.OpCreateLink:
		side := map[link.Mode]string{link.ModeDestination: "source", link.ModeSource: "destination", link.ModeBidirectional: "remote"}[s.mode]
		command += fmt.Sprintf("link create %s --%s-cluster %s%s", s.link, side, s.other, configFlag(s))
	case link.OpCreateMirror:
		command += fmt.Sprintf("mirror create %s --source-topic %s --link %s", s.prefix+s.topic, s.topic, s.link)
	case link.OpDeleteLink:
		command += "link delete " + s.link
	case deleteTopic:
		command += "topic delete " + s.prefix + s.topic
	default:
		command += fmt.Sprintf("mirror %s %s --link %s", strings.TrimSuffix(string(s.does), "-mirror"), s.prefix+s.topic, s.link)
	}

	return []string{
		command + " --cluster " + s.cluster,
		command + " --cluster $" + strings.ToUpper(s.cluster[4:]),
		"ID=" + s.cluster + "\n" + command + " --cluster $ID",
		"confluent kafka cluster use " + s.cluster + "\n" + command,
	}[way]
}

// platformCommand is cloudCommand for the tools of Confluent Platform.
func platformCommand(s *step, way int) string {
	var command string
	switch s.does {
	case link.OpCreateLink:
		command = fmt.Sprintf("kafka-cluster-links --create --link %s --cluster-id %s%s", s.link, s.other, configFlag(s))
	case link.OpCreateMirror:
		command = fmt.Sprintf("kafka-mirrors --create --mirror-topic %s --link %s", s.prefix+s.topic, s.link)
	case link.OpDeleteLink:
		command = "kafka-cluster-links --delete --link " + s.link
	case deleteTopic:
		command = "kafka-topics --delete --topic " + s.prefix + s.topic
	default:
		flag := strings.NewReplacer("-mirror", "", "resume", "unpause").Replace(string(s.does))
		command = fmt.Sprintf("kafka-mirrors --%s --topics %s", flag, s.prefix+s.topic)
	}

	command += " --bootstrap-server "
	return []string{
		command + address(s.cluster),
		command + strings.Replace(address(s.cluster), "-1", "-2", 1),
		"docker exec " + s.cluster + " " + command + "localhost:9092",
		command + "$" + strings.ToUpper(s.cluster[4:]),
	}[way]
}

const ways = 4

// drawCommands writes the steps in one way, or each in its own, which may be a script that is not read.
func drawCommands(t *rapid.T, steps []step) (commands []string) {
	writers := []func(*step, int) string{cloudCommand, platformCommand}
	write, way := rapid.IntRange(0, 1).Draw(t, "tool"), rapid.IntRange(0, ways-1).Draw(t, "way")
	mixed := rapid.Bool().Draw(t, "mixed")
	for i := range steps {
		if mixed {
			write, way = rapid.IntRange(0, 1).Draw(t, "tool"), rapid.IntRange(0, ways).Draw(t, "way")
		}
		if way == ways && i > 0 {
			commands = append(commands, "./next-step.sh")
		} else {
			commands = append(commands, writers[write](&steps[i], way%ways))
		}
	}
	return commands
}

func drawGuide(t *rapid.T, commands []string) string {
	var guide strings.Builder
	for i, command := range commands {
		between := oneOf(t, "text", "", "Then:", "## Another section", fmt.Sprintf("## Step %d", i+1))
		fmt.Fprintf(&guide, "%s\n\n```sh\n%s\n```\n\n", between, command)
	}
	return guide.String()
}

// drawModule writes the halves and mirror topics that exist as resources, in any order and in up to three files.
func drawModule(t *rapid.T, h *history) map[string]string {
	label := func(s *step) string { return s.link + "_" + s.cluster }
	cluster := func(side, id, endpoint string) string {
		return fmt.Sprintf("%s_kafka_cluster {\nid = %q\n%s\ncredentials {\nkey = var.key\nsecret = var.secret\n}\n}\n", side, id, endpoint)
	}

	var blocks []string
	for i, s := range h.halves {
		sides := map[link.Mode][2]string{link.ModeDestination: {"destination", "source"}, link.ModeSource: {"source", "destination"}, link.ModeBidirectional: {"local", "remote"}}[s.mode]
		block := fmt.Sprintf("resource \"confluent_cluster_link\" %q {\nlink_name = %q\nlink_mode = %q\nconnection_mode = %q\n", label(&s), s.link, s.mode, s.connection) +
			cluster(sides[0], s.cluster, `rest_endpoint = "https://rest.example.com"`) + cluster(sides[1], s.other, fmt.Sprintf("bootstrap_endpoint = %q", address(s.other)))
		if s.prefix != "" {
			block += fmt.Sprintf("config = { \"cluster.link.prefix\" = %q }\n", s.prefix)
		}
		if i > 0 {
			block += fmt.Sprintf("depends_on = [confluent_cluster_link.%s]\n", label(&h.halves[i-1]))
		}
		blocks = append(blocks, block+"}\n")
	}
	for i, s := range h.mirrors {
		blocks = append(blocks, fmt.Sprintf(`resource "confluent_kafka_mirror_topic" "t%d" {
  mirror_topic_name = %q
  source_kafka_topic { topic_name = %q }
  cluster_link { link_name = confluent_cluster_link.%s.link_name }
  kafka_cluster { id = %q }
}
`, i, s.prefix+s.topic, s.topic, label(&s), s.cluster))
	}

	files := map[string]string{}
	for _, block := range rapid.Permutation(blocks).Draw(t, "order") {
		files[oneOf(t, "file", "a.tf", "b.tf", "c.tf")] += block
	}
	return files
}

// errorsIn checks files, and returns the errors.
func errorsIn(t *rapid.T, parent string, files map[string]string) []string {
	dir, err := os.MkdirTemp(parent, "")
	for name, text := range files {
		err = cmp.Or(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}

	found := findings(check(&Linter{}, dir))
	return slices.DeleteFunc(found, func(line string) bool { return strings.Contains(line, " warning ") || strings.Contains(line, " info ") })
}

// What simulated clusters accept gets no error, however it is written. And an error is no rarity: deleting a link with an
// active mirror topic after these steps gets one.
func TestAcceptedOperationsGetNoError(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 1000)
	parent := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		if len(h.steps) == 0 {
			t.Fatal("no link was created")
		}

		commands := drawCommands(t, h.steps)
		files := drawModule(t, h)
		files["run.sh"] = strings.Join(commands, "\n")
		files["README.md"] = drawGuide(t, commands)
		if found := errorsIn(t, parent, files); len(found) > 0 {
			t.Fatalf("%q in %q", found, files)
		}

		if last := h.steps[len(h.steps)-1]; last.does == link.OpCreateMirror {
			last.does = link.OpDeleteLink
			var script string
			for _, s := range append(h.steps, last) {
				script += cloudCommand(&s, 0) + "\n"
			}
			if found := errorsIn(t, parent, map[string]string{"run.sh": script}); len(found) != 1 || !strings.HasSuffix(found[0], "delete-live-mirrors") {
				t.Fatalf("%q in\n%s", found, script)
			}
		}
	})
}
