package listing

import (
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// promptCluster is the cluster that a command names.
var promptCluster = regexp.MustCompile(`(?:--cluster[ =]["']?|/clusters/)(lkc-[a-z0-9]+)\b`)

// command is a command of a copied terminal. Some lists of the confluent command do not say what they are
// about, but the command before them does.
type command struct {
	link, topic string
	// configs, tasks and errors are the lengths of the lists before its output.
	configs, tasks, errors int
}

// newCommand reads a line with a prompt and a command.
func (l *Listing) newCommand(line string) command {
	if m := promptCluster.FindStringSubmatch(line); m != nil {
		l.setCluster(m[1])
	}
	c := command{configs: len(l.Configs), tasks: len(l.Tasks), errors: len(l.TransitionErrors)}
	_, words, _ := strings.Cut(line, " kafka ")
	list := strings.Fields(words)
	var names []string
	for i := 0; i < len(list) && !strings.ContainsAny(list[i][:1], "|><;&"); i++ {
		flag, value, hasValue := strings.Cut(list[i], "=")
		if !strings.HasPrefix(flag, "-") {
			names = append(names, strings.Trim(list[i], `"'`))
			continue
		}
		if !hasValue && i+1 < len(list) {
			i++
			value = list[i]
		}
		if flag == "--link" {
			c.link = strings.Trim(value, `"'`)
		}
	}
	switch {
	case len(names) < 4:
	case names[0] == "link":
		c.link = names[3]
	case names[0] == "mirror":
		c.topic = names[3]
	}
	return c
}

// name gives the names in a command to the items of its output that have none.
func (l *Listing) name(c command) {
	if c.link == "" {
		return
	}
	for i := c.configs; i < len(l.Configs); i++ {
		if l.Configs[i].LinkName == "" {
			l.Configs[i].LinkName = c.link
		}
	}
	if len(l.Tasks) > c.tasks {
		l.Links = append(l.Links, link.LinkData{LinkName: c.link, Tasks: l.Tasks[c.tasks:]})
		l.Tasks = l.Tasks[:c.tasks:c.tasks]
	}
	if len(l.TransitionErrors) > c.errors && c.topic != "" {
		l.Mirrors = append(l.Mirrors, link.MirrorData{LinkName: c.link, MirrorTopicName: c.topic, TransitionErrors: l.TransitionErrors[c.errors:]})
		l.TransitionErrors = l.TransitionErrors[:c.errors:c.errors]
	}
}
