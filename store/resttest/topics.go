package resttest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// This file serves other data that clients of cluster links need: clusters, topics and
// configs of topics, as Kafka REST's own API has them, as far as a world has them.

// object is a JSON object of an answer.
type object = map[string]any

func (s *server) topics(api *http.ServeMux) {
	const cluster = Prefix + "/clusters/{cluster_id}"
	api.HandleFunc("GET "+Prefix+"/clusters", func(w http.ResponseWriter, req *http.Request) {
		list := []object{}
		for _, id := range s.world.Clusters() {
			if s.accepts(req, id) {
				list = append(list, clusterData(id))
			}
		}
		answer := &heldAnswer{ResponseWriter: w}
		sendList(answer, "KafkaClusterList", Prefix+"/clusters", list)
		answer.sendWithAddresses(req)
	})
	s.handle(api, "GET "+cluster, func(w http.ResponseWriter, _ *http.Request, id string) {
		sendJSON(w, 200, clusterData(id))
	})
	s.handle(api, "GET "+cluster+"/topics", func(w http.ResponseWriter, req *http.Request, id string) {
		list := listOf(s.world.Topics(id), func(name string) object { return s.topicData(id, name) })
		sendList(w, "KafkaTopicList", req.URL.Path, list)
	})
	s.handle(api, "POST "+cluster+"/topics", s.createTopic)
	s.topic(api, "GET "+cluster+"/topics/{topic_name}", func(w http.ResponseWriter, _ *http.Request, id, topic string) {
		sendJSON(w, 200, s.topicData(id, topic))
	})
	s.topic(api, "PATCH "+cluster+"/topics/{topic_name}", s.addPartitions)
	s.topic(api, "DELETE "+cluster+"/topics/{topic_name}", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		reply := s.call(req.Context(), store.Call{Operation: trace.OpDeleteTopic, Cluster: id, Topic: topic})
		send(w, reply.Status, reply.Body)
	})
	s.topic(api, "POST "+cluster+"/topics/{topic_name}/records", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		if err := s.world.Produce(req.Context(), id, topic, 1); err != nil {
			fail(w, invalid(plain.Message(err)))
			return
		}
		sendJSON(w, 200, object{"error_code": 200, "cluster_id": id, "topic_name": topic})
	})
	s.topic(api, "GET "+cluster+"/topics/{topic_name}/configs", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		configs := s.topicConfigs(id, topic)
		list := listOf(slices.Sorted(maps.Keys(configs)), func(name string) object { return configs[name] })
		sendList(w, "KafkaTopicConfigList", req.URL.Path, list)
	})
	s.topic(api, "GET "+cluster+"/topics/{topic_name}/configs/{name}", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		name := req.PathValue("name")
		config, ok := s.topicConfigs(id, topic)[name]
		if !ok {
			sendJSON(w, 404, object{"error_code": 404, "message": "Config " + name + " cannot be found for TOPIC " + topic + " in cluster " + id + "."})
			return
		}
		sendJSON(w, 200, config)
	})
	s.topic(api, "PUT "+cluster+"/topics/{topic_name}/configs/{name}", s.setTopicConfig)
	s.topic(api, "DELETE "+cluster+"/topics/{topic_name}/configs/{name}", func(w http.ResponseWriter, req *http.Request, cluster, topic string) {
		if s.setConfigs(w, cluster, topic, []configData{{Name: req.PathValue("name")}}) {
			send(w, http.StatusNoContent, nil)
		}
	})
	s.topic(api, "POST "+cluster+"/topics/{topic_name}/configs:alter", s.alterTopicConfigs)
	s.topic(api, "GET "+cluster+"/topics/{topic_name}/partitions", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		list := []object{}
		for p := range s.world.EndOffsets(id, topic) {
			list = append(list, partitionData(id, topic, p))
		}
		sendList(w, "KafkaPartitionList", req.URL.Path, list)
	})
	s.topic(api, "GET "+cluster+"/topics/{topic_name}/partitions/{partition_id}", func(w http.ResponseWriter, req *http.Request, id, topic string) {
		p, err := strconv.Atoi(req.PathValue("partition_id"))
		if err != nil || p < 0 || p >= len(s.world.EndOffsets(id, topic)) {
			sendJSON(w, 404, object{"error_code": 404, "message": "HTTP 404 Not Found"})
			return
		}
		sendJSON(w, 200, partitionData(id, topic, p))
	})
}

// handle is for a path below a cluster that exists. The faults of the world affect its
// requests too.
func (s *server) handle(api *http.ServeMux, pattern string, do func(w http.ResponseWriter, req *http.Request, cluster string)) {
	api.HandleFunc(pattern, func(w http.ResponseWriter, req *http.Request) {
		if !s.hasCluster(w, req) {
			return
		}
		a := clustertest.Action{Cluster: req.PathValue("cluster_id"), Topic: req.PathValue("topic_name"), Actor: s.userOf(req)}
		if a.Topic == "" && req.Method == http.MethodPost {
			a.Topic = newTopic(req)
		}
		answer := &heldAnswer{ResponseWriter: w}
		err := s.world.Request(req.Context(), a, func(ctx context.Context) error {
			do(answer, req.WithContext(ctx), a.Cluster)
			return nil
		})
		if err = cmp.Or(awaitAnswer(req.Context()), err); err != nil {
			refuse(w, err)
			return
		}
		answer.sendWithAddresses(req)
	})
}

// newTopic returns the topic that a request wants to create, and leaves the body to be read.
func newTopic(req *http.Request) string {
	text, err := io.ReadAll(io.LimitReader(req.Body, link.MaxBytes))
	req.Body = io.NopCloser(io.MultiReader(bytes.NewReader(text), req.Body))
	var body struct {
		Name string `json:"topic_name"`
	}
	if err != nil || json.Unmarshal(text, &body) != nil {
		return ""
	}
	return body.Name
}

// relative matches the beginning of an address in an answer. No text of a user has such quotes.
var relative = regexp.MustCompile(`("(?:self|related)":")(` + Prefix + `/)`)

// sendWithAddresses sends the answer, with the address by which the client reached the server in all addresses.
func (a *heldAnswer) sendWithAddresses(req *http.Request) {
	base := strings.ReplaceAll(baseURL(req), "$", "$$")
	a.body = relative.ReplaceAll(a.body, []byte("${1}"+base+"${2}"))
	a.send()
}

// topic is for a path below a topic that exists.
func (s *server) topic(api *http.ServeMux, pattern string, do func(w http.ResponseWriter, req *http.Request, cluster, topic string)) {
	s.handle(api, pattern, func(w http.ResponseWriter, req *http.Request, cluster string) {
		topic := req.PathValue("topic_name")
		if s.world.EndOffsets(cluster, topic) == nil {
			sendJSON(w, 404, object{"error_code": 40403, "message": "This server does not host this topic-partition."})
			return
		}
		do(w, req, cluster, topic)
	})
}

// configData is a config in a request about topics.
type configData struct {
	Name      string       `json:"name"`
	Value     *configValue `json:"value"`
	Operation string       `json:"operation"`
}

// configValue is a text. A number or a boolean stands for its text, as in the configs of a link.
type configValue string

func (v *configValue) UnmarshalJSON(text []byte) error {
	if strings.ContainsRune(`"[{`, rune(text[0])) {
		return json.Unmarshal(text, (*string)(v))
	}
	*v = configValue(text)
	return nil
}

func (s *server) createTopic(w http.ResponseWriter, req *http.Request, cluster string) {
	body := struct {
		Name       string       `json:"topic_name"`
		Partitions int          `json:"partitions_count"`
		Configs    []configData `json:"configs"`
		// Validate asks whether the topic could be created.
		Validate bool `json:"validate_only"`
	}{Partitions: 1}
	if !read(w, req, &body) {
		return
	}
	if body.Partitions == -1 { // the default of the cluster
		body.Partitions = 1
	}
	if !checkPartitions(w, body.Partitions) {
		return
	}
	if s.world.EndOffsets(cluster, body.Name) != nil {
		fail(w, &store.Refusal{Kind: store.ErrTopicExists, Status: 400, Code: 40002, Message: "Topic '" + body.Name + "' " + phrase.AlreadyExists + "."})
		return
	}
	if err := link.CheckTopic(body.Name); body.Validate && err == nil {
		answer := s.topicData(cluster, body.Name)
		answer["partitions_count"] = body.Partitions
		sendJSON(w, 200, answer)
		return
	}
	if err := s.world.CreateTopic(cluster, body.Name, body.Partitions); err != nil {
		fail(w, invalid(plain.Message(err)))
		return
	}
	if s.setConfigs(w, cluster, body.Name, body.Configs) {
		sendJSON(w, 201, s.topicData(cluster, body.Name))
	}
}

// checkPartitions answers with an error to a number of partitions that no topic has.
func checkPartitions(w http.ResponseWriter, n int) bool {
	switch {
	case n < 1:
		fail(w, invalid("Number of partitions was set to an invalid non-positive value."))
	case n > clustertest.MaxPartitions:
		fail(w, invalid(fmt.Sprintf("A simulated topic has at most %d partitions.", clustertest.MaxPartitions)))
	}
	return n >= 1 && n <= clustertest.MaxPartitions
}

func (s *server) addPartitions(w http.ResponseWriter, req *http.Request, cluster, topic string) {
	var body struct {
		Partitions int `json:"partitions_count"`
	}
	if !read(w, req, &body) {
		return
	}
	if now := len(s.world.EndOffsets(cluster, topic)); body.Partitions <= now {
		fail(w, invalid(fmt.Sprintf("Topic currently has %d partitions, which is not lower than the requested %d.", now, body.Partitions)))
		return
	}
	if !checkPartitions(w, body.Partitions) {
		return
	}
	if err := s.world.SetPartitions(cluster, topic, body.Partitions); err != nil {
		fail(w, invalid(plain.Message(err)))
		return
	}
	sendJSON(w, 200, s.topicData(cluster, topic))
}

func (s *server) setTopicConfig(w http.ResponseWriter, req *http.Request, cluster, topic string) {
	c := configData{}
	if read(w, req, &c) {
		c.Name = req.PathValue("name")
		if s.setConfigs(w, cluster, topic, []configData{c}) {
			send(w, http.StatusNoContent, nil)
		}
	}
}

func (s *server) alterTopicConfigs(w http.ResponseWriter, req *http.Request, cluster, topic string) {
	var body struct {
		Data     []configData `json:"data"`
		Validate bool         `json:"validate_only"`
	}
	if read(w, req, &body) && (body.Validate || s.setConfigs(w, cluster, topic, body.Data)) {
		send(w, http.StatusNoContent, nil)
	}
}

// setConfigs sets configs of a topic, and removes those without a value.
func (s *server) setConfigs(w http.ResponseWriter, cluster, topic string, list []configData) bool {
	for _, c := range list {
		if c.Name == "" {
			fail(w, invalid("A config has no name."))
			return false
		}
		value := ""
		if c.Value != nil && c.Operation != "DELETE" {
			value = string(*c.Value)
		}
		if err := s.world.SetTopicConfig(cluster, topic, c.Name, value); err != nil {
			fail(w, invalid(plain.Message(err)))
			return false
		}
	}
	return true
}

func invalid(message string) error {
	message = strings.TrimPrefix(message, plain.Message(clustertest.ErrReadOnly)+": ") // the service has only the rest
	return &store.Refusal{Kind: store.ErrInvalidRequest, Status: 400, Code: 40002, Message: message}
}

// whyUnreadable names the member that has the wrong type, and the wanted type, but nothing of the body's content.
func whyUnreadable(err error) string {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok || wrong.Field == "" {
		return "the body must be a JSON object"
	}

	want := "an integer within its limits"
	switch wrong.Type.Kind() {
	case reflect.String:
		want = "a string"
	case reflect.Bool:
		want = "true or false"
	case reflect.Slice:
		want = "an array"
	case reflect.Struct, reflect.Map:
		want = "an object"
	}
	return "at " + wrong.Field + ", expected " + want
}

// read reads the JSON body of a request into v. If that fails, it answers with an
// error.
func read(w http.ResponseWriter, req *http.Request, v any) bool {
	text, ok := readBody(w, req)
	if !ok {
		return false
	}
	if err := json.Unmarshal(text, v); err != nil || string(bytes.TrimSpace(text)) == "null" {
		fail(w, &store.Refusal{Kind: store.ErrInvalidRequest, Status: 400, Code: 400, Message: "Cannot deserialize the request body: " + whyUnreadable(err)})
		return false
	}
	return true
}

func clusterData(id string) object {
	self := Prefix + "/clusters/" + id
	return object{
		"kind": "KafkaCluster", "metadata": object{"self": self}, "cluster_id": id,
		"acls": related(self + "/acls"), "brokers": related(self + "/brokers"), "broker_configs": related(self + "/broker-configs"),
		"consumer_groups": related(self + "/consumer-groups"), "topics": related(self + "/topics"),
		"partition_reassignments": related(self + "/topics/-/partitions/-/reassignment"),
	}
}

// related returns a reference to another resource.
func related(path string) object { return object{"related": path} }

func (s *server) topicData(cluster, name string) object {
	self := Prefix + "/clusters/" + cluster + "/topics/" + name
	return object{
		"kind": "KafkaTopic", "metadata": object{"self": self},
		"cluster_id": cluster, "topic_name": name, "is_internal": false, "replication_factor": 3,
		"partitions_count": len(s.world.EndOffsets(cluster, name)),
		"partitions":       related(self + "/partitions"), "configs": related(self + "/configs"),
		"partition_reassignments": related(self + "/partitions/-/reassignment"),
	}
}

// syncedConfigs are the configs that a mirror topic has as its own even if the source has the defaults, as observed on
// cp-server 8.3.1.
var syncedConfigs = func() []string {
	key, _ := link.LookupKey("topic.config.sync.include")
	return strings.Split(key.Default, ",")
}()

// topicConfigs returns the configs of a topic and the defaults of others. It shows the values of known configs
// alone: others may be secrets.
func (s *server) topicConfigs(cluster, topic string) map[string]object {
	configs := map[string]object{}
	add := func(values map[string]string, isDefault bool, source string) {
		for name, value := range values {
			sensitive, shown := !topicconfig.Known(name), &value
			if sensitive {
				shown = nil
			}
			configs[name] = object{
				"kind": "KafkaTopicConfig", "metadata": object{"self": Prefix + "/clusters/" + cluster + "/topics/" + topic + "/configs/" + name},
				"cluster_id": cluster, "topic_name": topic, "name": name, "value": shown,
				"is_default": isDefault, "is_read_only": false, "is_sensitive": sensitive, "source": source, "synonyms": []object{},
			}
		}
	}
	add(topicconfig.Defaults(), true, "DEFAULT_CONFIG")
	if _, err := s.world.Cluster(cluster).FindMirror(clustertest.Onlooker(context.Background()), topic); err == nil {
		copied := topicconfig.Defaults()
		maps.DeleteFunc(copied, func(name, _ string) bool { return !slices.Contains(syncedConfigs, name) })
		add(copied, false, "DYNAMIC_TOPIC_CONFIG")
	}
	add(s.world.TopicConfigs(cluster, topic), false, "DYNAMIC_TOPIC_CONFIG")
	return configs
}

func partitionPath(cluster, topic string, p int) string {
	return fmt.Sprintf("%s/clusters/%s/topics/%s/partitions/%d", Prefix, cluster, topic, p)
}

func partitionData(cluster, topic string, p int) object {
	self := partitionPath(cluster, topic, p)
	return object{
		"kind": "KafkaPartition", "metadata": object{"self": self},
		"cluster_id": cluster, "topic_name": topic, "partition_id": p,
		"replicas": related(self + "/replicas"), "reassignment": related(self + "/reassignment"),
	}
}

// listOf returns the JSON array that shows some items. It is never null.
func listOf[Item, Shown any](items []Item, show func(Item) Shown) []Shown {
	list := make([]Shown, len(items))
	for i, item := range items {
		list[i] = show(item)
	}
	return list
}

func sendList(w http.ResponseWriter, kind, self string, data []object) {
	sendJSON(w, 200, object{"kind": kind, "metadata": object{"self": self, "next": nil}, "data": data})
}

func sendJSON(w http.ResponseWriter, status int, v any) {
	var body bytes.Buffer
	e := json.NewEncoder(&body)
	e.SetEscapeHTML(false) // people read "->" in a terminal
	if err := e.Encode(v); err != nil {
		fail(w, err)
		return
	}
	send(w, status, body.Bytes())
}
