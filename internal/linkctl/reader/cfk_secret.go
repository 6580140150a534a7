package reader

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// secret is a Secret with the login that it contains, nil if there is none.
type secret struct{ doc, login *document.Node }

// addSecret adds a Secret to those of a file. Its login is read once, because many links may use it.
func addSecret(secrets map[string]secret, doc *document.Node) {
	secrets[secretKey(doc, doc.Get("metadata", "name"))] = secret{doc, login(doc)}
}

// secretKey returns the key of a Secret among those of a file: its namespace and its name.
func secretKey(doc, name *document.Node) string {
	return doc.Get("metadata", "namespace").String() + "/" + name.String()
}

// secretFile returns the name that placeholders have for the file of a field.
func secretFile(field string) string { return strings.Replace(field, "jaasConfig", "jaas", 1) }

// secret sets a config to a file in a Secret: its text if the Secret is in the same YAML file, otherwise a placeholder.
func (c *cfk) secret(config string, ref *document.Node, file string) {
	s := c.secrets[secretKey(c.doc, ref)]
	n := s.login
	if !strings.HasPrefix(file, "jaas") && file != "oauthbearer" && !c.budget.spent() { // decode no more than is used
		n = secretText(s.doc, file)
	}
	if n == nil || !c.budget.use(len(n.Text)) {
		c.set(config, "${secret:"+ref.Text+":"+file+"}", ref.At, ref.At)
		return
	}
	if c.set(config, n.Text, n.At, n.At); !slices.Contains(c.beside, s.doc) {
		c.beside = append(c.beside, s.doc)
	}
}

// secretText returns the text of a file in a Secret, nil if there is none.
func secretText(s *document.Node, file string) *document.Node {
	if n := s.Get("stringData", file); n != nil {
		return n
	}
	n := s.Get("data", file)
	text, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(n.String()), ""))
	if n == nil || err != nil {
		return nil
	}
	return &document.Node{Kind: document.TextKind, Text: string(text), At: n.At}
}

// userFile matches the file plain.txt with a user name and a password.
var userFile = regexp.MustCompile(`^\s*username=(.*?)\s*\n\s*password=(.*?)\s*$`)

// oauthFileOfOperator is the spelling of oauth-jaas.conf in the examples of the operator (CFKX). Users report both.
const oauthFileOfOperator = "oauth-jass.conf"

// login returns the JAAS text in a Secret: a property in one file, or made from the user name and the password in another
// one (confluent-kubernetes-examples, hybrid/clusterlink/ccloud_source_cluster).
func login(s *document.Node) *document.Node {
	for _, file := range []string{"plain.txt", "plain-jaas.conf", "oauth.txt", "oauth-jaas.conf", oauthFileOfOperator} {
		n := secretText(s, file)
		if n == nil {
			continue
		}
		r, _ := readProperties([]byte(n.Text))
		text := exact(r, "sasl.jaas.config")
		if user := userFile.FindStringSubmatch(n.Text); user != nil {
			text = contract.PlainLogin(user[1], user[2])
		}
		if id, secret := exact(r, "clientId"), exact(r, "clientSecret"); file == "oauth.txt" && id != "" && secret != "" {
			text = contract.BearerModule + ` required clientId="` + id + `" clientSecret="` + secret + `";`
		}
		if text != "" {
			return &document.Node{Kind: document.TextKind, Text: text, At: n.At}
		}
	}
	return nil
}
