package reader

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// Scripts often run a tool through a function or a variable. This file reads such a command if its arguments show
// which tool gets them, and otherwise says that it was not read.

// createWords matches the words that create a link, whatever program gets them.
var createWords = regexp.MustCompile(`\bkafka["',\s]+link["',\s]+create\b|(?:^|[/"'\s])links/?\?(?:[^\s"']{0,200}&)?link_name=|/links["']?\s+link_name==` +
	`|--create\b` + sameCommand + `--link(?:-name)?\b` + sameCommand + `--(?:config|cluster-id)` +
	`|\blinks? create\b` + sameCommand + `--(?:(?:source|destination|remote)-cluster|config)\b` +
	`|kafka-cluster-links` + sameCommand + `--create\b`)

// sameCommand is a pattern for the text between two words of a command.
const sameCommand = `(?:[^\n]|[\\,]\r?\n)*?`

// mentionsCreate reports whether a text has the words that create a link.
func mentionsCreate(text []byte) bool {
	return containsOneOf(text, "link") && containsOneOf(text, "create", link.ParamLinkName+"=") && createWords.Match(text)
}

var (
	// reportsWords matches the names that scripts give to functions which print a message, runsWords those of
	// functions which also run it.
	reportsWords = regexp.MustCompile(`(?i)(?:^|[_-])(?:log\w*|echo|print\w*|say|msg|message|info|warn\w*|err|error|fail|fatal|die|debug|success|note|usage|title)(?:$|[_-])`)
	runsWords    = regexp.MustCompile(`(?i)run|exec|eval|cmd|command`)
)

// onlyReports reports whether a command is a function that prints one message.
func (cmd *shellCommand) onlyReports() bool {
	name := cmd.words[0].Text
	return len(cmd.words) == 2 && !bytes.Contains(cmd.words[1].Text, []byte("$(")) && reportsWords.Match(name) && !runsWords.Match(name)
}

// maxCommandText is the greatest length of a variable that is searched for a command.
const maxCommandText = 4 << 10

// mayRun reports whether an unknown command may run the value of a variable, which creates a link.
func (cmd *shellCommand) mayRun(value *document.Fragment) bool {
	if value == nil || len(value.Text) > maxCommandText || slices.Contains(bystanders, cmd.words[0].String()) {
		return false
	}
	return inside(value) == nil && bytes.ContainsAny(value.Text, document.Blanks) && mentionsCreate(value.Text)
}

// wrapped reads the arguments of an unknown command, and reports whether they create a link.
func (s *script) wrapped(cmd *shellCommand) bool {
	name, args := cmd.words[0], cmd.words[1:]
	if assignment.Match(name.Text) || slices.Contains(bystanders, name.String()) {
		return false
	}

	for i := range args {
		if i+2 < len(args) && joinWords(args[i:i+3]) == "kafka link create " {
			getsMore := s.getsMore
			s.getsMore = true
			s.confluent(name, args[i:])
			s.getsMore = getsMore
			c := &s.items[len(s.items)-1].context
			c.Intended = ""
			c.place("")
			return true
		}
	}

	c := s.readCurl(args)
	toCreate := c.address != nil && toLinks.Match(c.address.Text) && nameParameter.Match(c.address.Text)
	switch {
	case toCreate && c.method == "POST" && len(c.data) > 0:
		s.request(name, c)
	case toCreate, s.hidesCreate(cmd):
		s.notFollowed(name.From, cureWrapped)
	default:
		s.wrappedOperation(name, c)
		return false // the function may do more
	}
	return true
}

var (
	// methodWord matches an argument that is a method of HTTP.
	methodWord = regexp.MustCompile(`(?i)^(?:-X)?(?:get|post|put|delete)$`)
	// sendsBody matches the words of a command that has a method with a body, or an object of JSON.
	sendsBody = regexp.MustCompile(`(?i)(?:^|[ _=-])(?:post|put)[ _-]| \{\s*\\?"`)
	// belowLink matches an address of a link's mirror topics or configs. Its beginning may be in a variable.
	belowLink = regexp.MustCompile(`^\S*(?:/links/[^/\s]+/(?:mirrors|configs)\b\S*|\$\S+/mirrors(?::[a-z-]+)?)$`)
)

// mentionsOperation reports whether a text has the parts of an address that [belowLink] matches, whatever program gets it.
func mentionsOperation(text []byte) bool {
	return containsOneOf(text, "/v3"+belowClusters) && containsOneOf(text, linksPath) && containsOneOf(text, "/mirrors", "/configs")
}

// wrappedOperation reads a request with a body that an unknown command sends about an existing link.
func (s *script) wrappedOperation(name *document.Fragment, c *curl) {
	if c.address == nil || len(c.data) == 0 || !belowLink.Match(c.address.Text) {
		s.nameLostOperation(name, c)
		return
	}

	c.method = "" // the function may set it
	if i := slices.IndexFunc(s.cmd.words, func(w *document.Fragment) bool { return methodWord.Match(w.Text) }); i >= 0 {
		c.method = strings.TrimPrefix(strings.ToUpper(s.cmd.words[i].String()), "-X")
	}
	s.curlOperation(name, c)
}

// nameLostOperation reports a request with a body that was not read, if it seems to be about an existing link.
func (s *script) nameLostOperation(name *document.Fragment, c *curl) {
	isAddress := func(w *document.Fragment) bool {
		return containsOneOf(w.Text, "/mirrors", "/configs") && belowLink.Match(s.addressed(w).Text)
	}
	if slices.ContainsFunc(s.cmd.words[1:], isAddress) && (len(c.data) > 0 || sendsBody.MatchString(joinWords(s.cmd.words))) {
		s.addRest(codes.NotRead, name.From, "this seems to change a link or its mirror topics, but the request can't be followed",
			"To have it checked, give the path from /clusters on, and the body after -d.")
	}
}

// hidesCreate reports whether a command that was not read creates a link.
func (s *script) hidesCreate(cmd *shellCommand) bool {
	words := []byte(joinWords(cmd.words) + cmd.input.String())
	return mentionsCreate(words) && !bytes.Contains(words, []byte("--mirror-topic"))
}

const cureWrapped = "To have it checked, put its configs in a file of properties, or call the tool directly."

// notFollowed adds a link of which nothing is known but its place.
func (s *script) notFollowed(at link.Offset, cure string) {
	s.items = append(s.items, unfollowedItem(at, cure))
}

func unfollowedItem(at link.Offset, cure string) Item {
	d := newDraft()
	d.Start, d.unread = at, "the command"
	f := unreadFinding("this command seems to create a link, but it can't be followed, so the link was not read", at)
	f.Cure = cure
	d.addFinding(f)
	return d.Item
}

// createLine matches a line that begins with a command that creates a link.
var createLine = regexp.MustCompile(`(?m)^[ \t]*(?:\$ )?([\w./-]*(?:confluent kafka link create\b|kafka-cluster-links` + sameCommand + `--create\b))`)

// nameLostCommands names the commands that create links, but that the grammar of the shell took for something else, as
// it may in a template. Items are the links that were read from the text.
func (s *script) nameLostCommands(src *document.Fragment, commands []*shellCommand, items []Item) {
	if !containsOneOf(src.Text, "confluent kafka link create", "kafka-cluster-links") { // each match of createLine has one
		return
	}

	read := map[link.Offset]bool{}
	for i := range items {
		read[items[i].Start] = true
	}
	const most = 100
	for _, m := range createLine.FindAllSubmatchIndex(src.Text, most) {
		at := src.Place(m[2])
		if !read[at] && !slices.ContainsFunc(commands, func(cmd *shellCommand) bool { return cmd.quotes(at) }) {
			s.notFollowed(at, cureWrapped)
		}
	}
}

// quotes reports whether an offset is in the here-document of a command, or in an argument that it gets.
func (cmd *shellCommand) quotes(at link.Offset) bool {
	has := func(t *document.Fragment) bool {
		return t != nil && len(t.Text) > 0 && t.From <= at && at <= t.Place(len(t.Text)-1)
	}
	for i, w := range cmd.words {
		if has(w) && (i > 0 || w.From < at) {
			return true
		}
	}
	return has(cmd.input)
}
