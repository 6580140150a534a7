package validate

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// toolNames has flags, fields and arguments of tools that people use as config keys by mistake: the
// hint, then the names in small letters, without dashes, points and underscores.
var toolNames = map[string]string{
	"Move the id to source_cluster_id, beside configs.":                                            "sourcecluster",
	"Move the id to destination_cluster_id, beside configs.":                                       "destinationcluster",
	"Move the id to remote_cluster_id, beside configs.":                                            "remotecluster",
	"Move the id to source_cluster_id, beside configs, and the address to bootstrap.servers.":      "sourcekafkacluster",
	"Move the id to destination_cluster_id, beside configs, and the address to bootstrap.servers.": "destinationkafkacluster",
	"Move the id to remote_cluster_id, beside configs, and the address to bootstrap.servers.":      "remotekafkacluster",
	"Rename it to bootstrap.servers, or remove it if that key is already set.":                     "sourcebootstrapserver destinationbootstrapserver remotebootstrapserver bootstrapendpoint servers",
	"Remove it: the request is sent there.":                                                        "restendpoint",
	"Use sasl.jaas.config, with the key as username and the secret as password.":                   "apikey apisecret sourceapikey sourceapisecret destinationapikey destinationapisecret remoteapikey remoteapisecret",
	"Use local.sasl.jaas.config, with the key as username and the secret as password.":             "localapikey localapisecret",
	"Move the name to the query parameter link_name.":                                              "name link linkname clusterlinkname",
	"Make each config a separate entry.":                                                           "config configs",
	"Make each config of the file a separate entry.":                                               "configfile",
	"Use the query parameter validate_link=false.":                                                 "novalidate",
	"Move it to the query parameters.":                                                             "validatelink validateonly",
	"Use the query parameter validate_only=true.":                                                  "dryrun",
	"Use link.mode and connection.mode.":                                                           "sourceinitiatedlink clusterlinkoptions",
	"Rename it to acl.filters, or remove it if that key is already set.":                           "aclfilters",
	"Move the text of the file to acl.filters.":                                                    "aclfiltersjsonfile",
	"Rename it to consumer.offset.group.filters, or remove it if that key is already set.":         "consumergroupfilters groupfilters groups",
	"Move the text of the file to consumer.offset.group.filters.":                                  "consumergroupfiltersjsonfile",
	"Rename it to auto.create.mirror.topics.filters, or remove it if that key is already set.":     "topicfilters",
	"Move the text of the file to auto.create.mirror.topics.filters.":                              "topicfiltersjsonfile",
	"Use auto.create.mirror.topics.filters, or create each mirror topic by a request.":             "topics",
	"Use auto.create.mirror.topics.enable and auto.create.mirror.topics.filters.":                  "autocreatetopics",
	"Create each mirror topic by a separate request.":                                              "mirrortopics mirrortopicname sourcetopicname",
	"Use auto.create.mirror.topics.enable and cluster.link.prefix.":                                "mirrortopicoptions",
	"Use sasl.jaas.config, with user name and password in it.":                                     "username user password",
	"Use sasl.jaas.config, with clientId and clientSecret in it.":                                  "clientid clientsecret",
	"Rename it to security.protocol, or remove it if that key is already set.":                     "protocol",
	"Rename it to sasl.mechanism, or remove it if that key is already set.":                        "mechanism",
	"Remove it: a link has no description.":                                                        "description",
	"Remove it: a link has no comments.":                                                           "comment",
	"Remove it: it is a field of a Kubernetes resource, which is read as a file.":                  "apiversion kind metadata spec",
	"Remove it: a link has two clusters, this one and the one in bootstrap.servers.":               "clusters",
}

// toolHints has the hints of toolNames by name.
var toolHints = byName(toolNames)

// toolKeys has the config key for each of the toolNames that stands for one key.
var toolKeys = byName(map[string]string{
	"bootstrap.servers": "sourcebootstrapserver destinationbootstrapserver remotebootstrapserver bootstrapendpoint servers",
	"security.protocol": "protocol",
	"sasl.mechanism":    "mechanism",
	"sasl.jaas.config": "apikey apisecret sourceapikey sourceapisecret destinationapikey destinationapisecret remoteapikey remoteapisecret " +
		"username user password clientid clientsecret",
	"local.sasl.jaas.config":            "localapikey localapisecret",
	"acl.filters":                       "aclfilters aclfiltersjsonfile",
	"consumer.offset.group.filters":     "consumergroupfilters groupfilters groups consumergroupfiltersjsonfile",
	"auto.create.mirror.topics.filters": "topicfilters topicfiltersjsonfile topics",
})

// byName inverts a map whose values are names with blanks between them.
func byName(lists map[string]string) map[string]string {
	inverse := map[string]string{}
	for value, names := range lists {
		for name := range strings.FieldsSeq(names) {
			inverse[name] = value
		}
	}
	return inverse
}

// These replace the separators in a name by points, or remove them.
var (
	pointed = strings.NewReplacer("-", ".", "_", ".")
	joined  = strings.NewReplacer("-", "", "_", "", ".", "")
)

// toolName returns the hint for a name that belongs to a tool.
func toolName(name string) (hint string, ok bool) {
	if strings.Contains(name, "->") {
		return "Remove it: the direction follows from link.mode and connection.mode.", true
	}
	const longest = 40
	if len(name) > longest || specOf[pointed.Replace(strings.ToLower(name))] != nil {
		return "", false
	}
	hint, ok = toolHints[foldToolName(name)]
	return hint, ok
}

// foldToolName returns a name as toolNames spells it.
func foldToolName(name string) string { return strings.ToLower(joined.Replace(name)) }

// longestKey is greater than the length of any key, in bytes.
const longestKey = 128

// unwrapped returns the key in a name with a prefix that a framework, tool or shell adds, such as
// spring.kafka., KAFKA_, source. or us-west.
func unwrapped(name string) string {
	folded := pointed.Replace(strings.ToLower(text.Trim(name)))
	folded = folded[max(0, len(folded)-longestKey):]
	for {
		_, rest, ok := strings.Cut(folded, ".")
		// Too many names end with a key that is a single word.
		if !ok || !strings.Contains(rest, ".") {
			return ""
		}
		if specOf[rest] != nil {
			return rest
		}
		folded = rest
	}
}

// ofSource reports whether a name of another tool is a client config for the source cluster, which
// is the one that a link connects to.
func ofSource(name string) bool {
	return strings.HasPrefix(name, "src.kafka.") || strings.HasPrefix(name, "src.consumer.")
}
