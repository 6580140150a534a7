package link

import "slices"

// Operation is an operation of the API. Its value is the operation id or, for a verb, the [Verb]. The zero
// value is invalid.
type Operation string

// The operations, except the verbs.
const (
	OpCreateLink   Operation = "createKafkaLink"
	OpGetLink      Operation = "getKafkaLink"
	OpListLinks    Operation = "listKafkaLinks"
	OpDeleteLink   Operation = "deleteKafkaLink"
	OpListConfigs  Operation = "listKafkaLinkConfigs"
	OpGetConfig    Operation = "getKafkaLinkConfigs"
	OpAlterConfig  Operation = "updateKafkaLinkConfig"
	OpResetConfig  Operation = "deleteKafkaLinkConfig"
	OpAlterConfigs Operation = "updateKafkaLinkConfigBatch"
	OpCreateMirror Operation = "createKafkaMirrorTopic"
	OpGetMirror    Operation = "readKafkaMirrorTopic"
	OpListMirrors  Operation = "listKafkaMirrorTopics"
)

// Verb returns the verb of an operation on mirror topics; ok is false for other operations.
func (o Operation) Verb() (v Verb, ok bool) {
	v = Verb(o)
	return v, v.Known()
}

// Verb is one of the seven verbs that alter mirror topics, spelled as in the path of
// the API (mirrors:VERB). It is a request: the status of the topic
// changes later. The zero value is invalid.
type Verb string

// The alter verbs.
const (
	Promote            Verb = "promote"
	Failover           Verb = "failover"
	Pause              Verb = "pause"
	Resume             Verb = "resume"
	ReverseAndStart    Verb = "reverse-and-start-mirror"
	ReverseAndPause    Verb = "reverse-and-pause-mirror"
	TruncateAndRestore Verb = "truncate-and-restore"
)

// Verbs lists the seven verbs in the API's order.
func Verbs() []Verb { return slices.Clone(verbs) }

var verbs = []Verb{Promote, Failover, Pause, Resume, ReverseAndStart, ReverseAndPause, TruncateAndRestore}

// Known reports whether v is one of the seven verbs.
func (v Verb) Known() bool { return slices.Contains(verbs, v) }

// Route is the HTTP method and path of one operation. A host registers the routes in
// its own router and passes the requests to store.Cluster.Do. The zero Route is
// invalid.
type Route struct {
	_ struct{}

	// ID is the operation id in the specification. Two routes list mirror topics and
	// have the same Operation.
	ID        string
	Operation Operation
	// Method and Path are the method and path of the request. Path begins after the
	// base path of the API, which is /kafka/v3 in Confluent Cloud. Its parameters are
	// in braces: cluster_id, link_name, config_name and mirror_topic_name, each one
	// escaped path segment. The service ignores a slash at the end of the path
	// (inferred from JAX-RS).
	Method, Path string
	// Query has the names of the query parameters. The API ignores others.
	Query []string
	// Body is set if the request has a body.
	Body bool
	// Status is the one for success in the specification. An answer with 200 has a
	// body, except when a link was deleted. Clients accept any 2xx: servers were seen
	// to answer 201 instead of 204.
	Status int
}

// Parts of the paths.
const (
	clusterPath = "/clusters/{cluster_id}/links"
	linkPath    = clusterPath + "/{link_name}"
	configPath  = linkPath + "/configs/{config_name}"
	mirrorsPath = linkPath + "/mirrors"
)

// Names of the query parameters.
const (
	ParamLinkName     = "link_name"
	ParamValidateOnly = "validate_only"
	ParamValidateLink = "validate_link"
	ParamTasks        = "include_tasks"
	ParamForce        = "force"
	ParamStatus       = "mirror_status"
	ParamErrors       = "include_state_transition_errors"
	ParamPartitions   = "include_partition_level_truncation_data"
)

// routes has the operations in the order of the specification.
var routes = []Route{
	route(OpListLinks, "GET", clusterPath, 200),
	route(OpCreateLink, "POST", clusterPath, 204, ParamLinkName, ParamValidateOnly, ParamValidateLink),
	route(OpGetLink, "GET", linkPath, 200, ParamTasks),
	route(OpDeleteLink, "DELETE", linkPath, 200, ParamForce, ParamValidateOnly),
	route(OpListConfigs, "GET", linkPath+"/configs", 200),
	route(OpGetConfig, "GET", configPath, 200),
	route(OpAlterConfig, "PUT", configPath, 204),
	route(OpResetConfig, "DELETE", configPath, 204),
	route(OpAlterConfigs, "PUT", linkPath+"/configs:alter", 204, ParamValidateOnly),
	route(OpListMirrors, "GET", mirrorsPath, 200, ParamStatus).named("listKafkaMirrorTopicsUnderLink"),
	route(OpCreateMirror, "POST", mirrorsPath, 204),
	route(OpListMirrors, "GET", clusterPath+"/-/mirrors", 200, ParamStatus),
	route(OpGetMirror, "GET", mirrorsPath+"/{mirror_topic_name}", 200, ParamErrors),
	verbRoute(Promote).named("updateKafkaMirrorTopicsPromote"),
	verbRoute(Failover).named("updateKafkaMirrorTopicsFailover"),
	verbRoute(Pause).named("updateKafkaMirrorTopicsPause"),
	verbRoute(Resume).named("updateKafkaMirrorTopicsResume"),
	verbRoute(ReverseAndStart).named("updateKafkaMirrorTopicsReverseAndStartMirror"),
	verbRoute(ReverseAndPause).named("updateKafkaMirrorTopicsReverseAndPauseMirror"),
	verbRoute(TruncateAndRestore, ParamPartitions).named("updateKafkaMirrorTopicsTruncateAndRestoreMirror"),
}

func route(o Operation, method, path string, status int, query ...string) Route {
	body := method == "POST" || method == "PUT"
	return Route{ID: string(o), Operation: o, Method: method, Path: path, Query: query, Body: body, Status: status}
}

func verbRoute(v Verb, query ...string) Route {
	return route(Operation(v), "POST", mirrorsPath+":"+string(v), 200, append([]string{ParamValidateOnly}, query...)...)
}

func (r Route) named(id string) Route {
	r.ID = id
	return r
}

// Routes lists the twenty routes of the API in the order of the specification. The
// caller owns the list, but the Query slices are shared and must not be modified.
func Routes() []Route { return slices.Clone(routes) }
