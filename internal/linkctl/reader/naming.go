package reader

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

// The value of a variable may be unknown, but its name says what it stands for. This file reports names that contradict
// their places, as in bootstrap_endpoint = var.source_rest_endpoint.

// usedName is the name of a variable at the place where it is the whole value. The zero value stands for any other value.
type usedName struct {
	name string
	at   link.Offset
}

// wholeVariable matches a variable of a shell, or a variable, a local value, a module's output or the id of a cluster in
// Terraform, or a placeholder in angle brackets.
var wholeVariable = regexp.MustCompile(`^\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*|(?:var|local|module|each)\.[\w.-]+|(?:data\.)?` + clusterResource + `\.[\w-]+\.id)\})$|^(<[A-Za-z][\w -]*>)$`)

// maxReference is the length of the longest reference that a message names.
const maxReference = 200

// useOf returns the variable that a value at an offset is.
func useOf(value string, at link.Offset) usedName {
	m := wholeVariable.FindStringSubmatch(value)
	if m == nil || len(value) > maxReference {
		return usedName{}
	}
	return usedName{m[1] + m[2] + m[3], at}
}

var (
	// nameWord matches a word of a name in any style.
	nameWord = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+|[0-9]+`)
	synonyms = map[string]string{
		"src": "source", "dst": "destination", "dest": "destination", "target": "destination", "env": "environment",
		"password": "secret", "passwd": "secret", "apikey": "api key", "apisecret": "api secret", "clusterid": "cluster id",
	}
	// roles are words that stand for one of two clusters.
	roles = strings.Fields("source destination primary secondary east west north south")
	// commonWords are the words of names that do not tell two clusters apart.
	commonWords = strings.Fields(`var module data each value confluent kafka cluster id bootstrap server servers broker brokers rest endpoint url host address
		api key secret user username`)
)

// words returns the words of the name in small letters, with one spelling for synonyms.
func (v usedName) words() []string {
	if v.name == "" { // most values are no variables
		return nil
	}

	var words []string
	for _, word := range nameWord.FindAllString(strings.TrimPrefix(v.name, "local."), -1) {
		word = strings.ToLower(word)
		words = append(words, strings.Fields(cmp.Or(synonyms[word], word))...)
	}
	return words
}

// meaning returns what the end of the name stands for, empty if it does not say so.
func (v usedName) meaning() contract.Meaning {
	words := v.words()
	endsWith := func(ends ...string) bool {
		return slices.ContainsFunc(ends, func(end string) bool { return strings.HasSuffix(" "+strings.Join(words, " "), " "+end) })
	}
	switch {
	case endsWith("bootstrap", "bootstrap endpoint", "bootstrap server", "bootstrap servers", "bootstrap url"):
		return contract.Brokers
	case endsWith("rest endpoint", "rest url", "http endpoint"):
		return contract.RESTAddress
	case endsWith("cluster id"):
		return contract.ClusterID
	case endsWith("environment", "environment id") && len(words) > 1:
		return contract.EnvironmentID
	case endsWith("secret"):
		return contract.APISecret
	case endsWith("api key", "api key id") && !slices.Contains(words, "secret"):
		return contract.APIKey
	}
	return ""
}

// contradicts returns a finding if the name stands for something else than its place needs. Links and topics are often
// named after clusters, but not after each other.
func (v usedName) contradicts(wanted contract.Meaning) (link.Finding, bool) {
	meaning := v.meaning()
	if wanted == contract.LinkName || wanted == contract.TopicName {
		meaning = v.meaningAsName()
	} else if meaning == "" && slices.Equal(v.words(), []string{"environment"}) {
		meaning = contract.EnvironmentID
	}
	return link.Finding{
		Code: codes.WrongReference, Offset: v.at,
		Detail: v.name + " is named like " + string(meaning) + ", but is used as " + string(wanted),
		Cure:   "Use the variable with " + string(wanted) + ", or rename this one.",
	}, meaning != "" && meaning != wanted
}

// meaningAsName returns whether the name is that of a link or of a topic, empty if it says neither or both.
func (v usedName) meaningAsName() contract.Meaning {
	words := v.words()
	isLink, isTopic := slices.Contains(words, "link"), slices.Contains(words, "topic") || slices.Contains(words, "topics")
	last := strings.TrimSuffix(" "+strings.Join(words, " "), " name")
	switch {
	case !isTopic && strings.HasSuffix(last, " link"):
		return contract.LinkName
	case !isLink && strings.HasSuffix(last, " topic"):
		return contract.TopicName
	}
	return ""
}

// subject returns the words of the name that tell its cluster apart from others.
func (v usedName) subject() map[string]bool {
	words := map[string]bool{}
	for _, word := range v.words() {
		if !slices.Contains(commonWords, word) {
			words[word] = true
		}
	}
	return words
}

// mentions reports whether the name has all words of the subject of one cluster, but not of another.
func (v usedName) mentions(one, another usedName) bool {
	words := v.subject()
	hasAllOf := func(cluster usedName) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(cluster.subject())), func(word string) bool { return !words[word] })
	}
	return hasAllOf(one) && !hasAllOf(another)
}

// clusterVariables has the variables that a request uses for one cluster, by the meanings of their places.
type clusterVariables map[contract.Meaning]usedName

// variableMeanings are the keys of clusterVariables in the order of their findings.
var variableMeanings = []contract.Meaning{contract.ClusterID, contract.Brokers, contract.RESTAddress, contract.APIKey, contract.APISecret}

// main returns the variable that says best which cluster is meant.
func (c clusterVariables) main() usedName { return cmp.Or(c[contract.ClusterID], c[contract.Brokers]) }

// misnamedEnds returns the findings about the variables of both clusters of a link.
func misnamedEnds(own, other clusterVariables) []link.Finding {
	ours, theirs := own.main(), other.main()
	subject := ours.subject()
	hasRole := slices.ContainsFunc(roles, func(role string) bool { return subject[role] })
	if hasRole && ours.name != theirs.name && maps.Equal(subject, theirs.subject()) {
		return []link.Finding{{
			Code: codes.ClustersMixed, Offset: theirs.at,
			Detail: theirs.name + " is used for the other cluster, but is named like " + ours.name + ", on which the link is created",
			Cure:   "Name the other cluster at one of the two ends, or rename the variable.",
		}}
	}
	return slices.Concat(own.misnamed(other), other.misnamed(own))
}

// misnamed returns the findings about the variables of a cluster whose names stand for something else, or are those of
// the other cluster. Such a finding has no value of a variable.
func (c clusterVariables) misnamed(other clusterVariables) (list []link.Finding) {
	ours, theirs := c.main(), other.main()
	areNamedApart := ours.name != "" && len(theirs.subject()) > 0 && !maps.Equal(ours.subject(), theirs.subject())
	for _, wanted := range variableMeanings {
		v := c[wanted]
		isToken := wanted == contract.APISecret && c[contract.APIKey].name == "" // some services have a fixed user, and the key as its password
		// A longer name proves nothing by itself: the key for a source may be named after its link's destination.
		isTheirs := maps.Equal(v.subject(), theirs.subject()) || v.name == other[wanted].name && v.mentions(theirs, ours)
		switch f, differs := v.contradicts(wanted); {
		case differs && !isToken:
			list = append(list, f)
		case wanted == contract.APISecret && v.name != "" && v.name == c[contract.APIKey].name && c[contract.APIKey].meaning() != wanted:
			list = append(list, link.Finding{
				Code: codes.WrongReference, Offset: v.at, Detail: v.name + " is used both as the user and as the password", Cure: "Use a variable for each.",
			})
		case areNamedApart && len(ours.subject()) > 0 && isTheirs:
			list = append(list, link.Finding{
				Code: codes.ClustersMixed, Offset: v.at,
				Detail: v.name + " is named like " + theirs.name + ", but is used for the cluster " + ours.name,
				Cure:   "Use the id, the address and the API key of one cluster together, or rename the variable.",
			})
		}
	}
	if list == nil {
		list = c.mixedLogin(other)
	}
	if list == nil {
		list = slices.Concat(opposed(c[contract.APIKey], c[contract.APISecret]), opposed(c[contract.ClusterID], c[contract.RESTAddress]))
	}
	return list
}

// opposites has the roles that no cluster has both.
var opposites = map[string]string{
	"source": "destination", "destination": "source", "east": "west", "west": "east", "north": "south", "south": "north",
	"primary": "secondary", "secondary": "primary",
}

// opposed returns a finding if the names of two variables for one cluster differ only in their opposite roles.
func opposed(a, b usedName) []link.Finding {
	ours, theirs := a.subject(), b.subject()
	maps.DeleteFunc(ours, func(word string, _ bool) bool { return theirs[word] })
	for word := range ours {
		if len(ours) == 1 && theirs[opposites[word]] && !a.subject()[opposites[word]] {
			return []link.Finding{{
				Code: codes.ClustersMixed, Offset: b.at,
				Detail: b.name + " is used with " + a.name + ", but they are named after different clusters",
				Cure:   "Use the id, the address and the API key of one cluster together, or rename the variable.",
			}}
		}
	}
	return nil
}

// mixedLogin returns a finding if the key and the secret of a cluster are named apart, and one of them is named like both
// of the other cluster.
func (c clusterVariables) mixedLogin(other clusterVariables) []link.Finding {
	key, secret, theirs := c[contract.APIKey], c[contract.APISecret], other[contract.APIKey].subject()
	isLikeTheirs := func(v usedName) bool { return maps.Equal(v.subject(), theirs) }
	if key.name == "" || secret.name == "" || len(theirs) == 0 || !isLikeTheirs(other[contract.APISecret]) || isLikeTheirs(key) == isLikeTheirs(secret) {
		return nil
	}

	foreign, own := secret, key
	if isLikeTheirs(key) {
		foreign, own = key, secret
	}
	return []link.Finding{{
		Code: codes.ClustersMixed, Offset: foreign.at,
		Detail: foreign.name + " is named like the credentials of the other cluster, but is used with " + own.name,
		Cure:   "Use the id and the secret of one API key, or rename the variable.",
	}}
}

// loginParts matches the user and the password in a JAAS text.
var loginParts = regexp.MustCompile(`\busername=["']([^"']*)["']\s+password=["']([^"']*)["']`)

// addLogin adds the variables in the JAAS text of a config.
func (c clusterVariables) addLogin(config *link.Config) {
	if config == nil {
		return
	}
	if m := loginParts.FindStringSubmatch(config.Value.Reveal()); m != nil {
		c[contract.APIKey], c[contract.APISecret] = useOf(m[1], config.NameOffset), useOf(m[2], config.ValueOffset)
	}
}

// variable returns the variable that is the value of a flag.
func (c *cli) variable(flag string) usedName {
	if value := c.value(flag); value != nil {
		return useOf(value.String(), value.From)
	}
	return usedName{}
}

// clusterVariable returns the variable with the id of the cluster that a command of the Confluent CLI goes to.
func (c *cli) clusterVariable() usedName {
	if s := c.script; c.context.Intended != "" && s.selected.holds(s.cmd.offset(), len(s.turns)) {
		return useOf(s.selected.name, s.selected.at)
	}
	return c.variable("--cluster")
}

// checkVariables reports the misnamed variables of a command that creates a link. Own has those for its own cluster.
func (s *script) checkVariables(i *Item, own clusterVariables) {
	other := clusterVariables{}
	for k, id := range ids(i.Request)[:3] {
		if id != "" {
			other[contract.ClusterID] = useOf(id, i.Offset(link.Pointer("/"+requestWords[k])))
		}
	}
	if c := i.Request.Lookup("bootstrap.servers"); c != nil {
		other[contract.Brokers] = useOf(c.Value.Reveal(), c.ValueOffset)
	}
	other.addLogin(i.Request.Lookup("sasl.jaas.config"))
	own.addLogin(i.Request.Lookup("local.sasl.jaas.config"))
	s.rest = append(s.rest, misnamedEnds(own, other)...)
}
