package reader

import (
	"bytes"
	"regexp"

	"github.com/clusterlink-go/clusterlink/link"
)

// The blocks of a guide are excerpts and alternatives, unless they or the text between them show otherwise.

var (
	heading = regexp.MustCompile(`(?m)^(?:#{1,6}[ \t].*|.+\n(?:===|---).*)`)
	// numberedStep matches the title of a step, as a heading or an item of a list.
	numberedStep = regexp.MustCompile(`(?im)^[ \t#*]*(?:step[ \t]+\d|\d+[.)][ \t*])`)
	// nextWords introduce the next step.
	nextWords = regexp.MustCompile(`(?i)\b(?:then|next|now|finally|afterwards)\b`)
	// otherWayWords introduce an alternative, or something that the reader may do outside the blocks.
	otherWayWords = regexp.MustCompile(`(?i)\b(?:or|if|once|either|instead|otherwise|option\w*|alternativ\w*|equivalent\w*|example\w*|variant|scenario|again|the same|next time|(?:full|complete) command|` +
		`promot\w*|fail\w*|stop\w*|switch\w*|log ?in|console|ui|control center|(?:delet|remov)\w*(?: \w+){0,3} (?:topic|mirror)s?)\b`)
	// otherWayComment matches a comment that introduces an alternative inside a block.
	otherWayComment = regexp.MustCompile(`(?im)^[ \t]*#+[ \t]*(?:or|option|alternativ\w*)\b`)
	// addsWords introduce lines that are added to a file.
	addsWords = regexp.MustCompile(`(?i)\b(?:add|adding|additional|append\w*)\b`)
	// ellipsis matches the signs that stand for an omitted part.
	ellipsis = regexp.MustCompile(`(?m)(?:^|[\s#,{\[])(?:\.\.\.|…)(?:$|[\s,}\]])`)
)

// continues reports whether the text between two blocks shows that the second runs right after the first.
func continues(between []byte) bool {
	switch {
	case otherWayWords.Match(between):
		return false
	case len(bytes.TrimSpace(between)) == 0:
		return true
	}

	for _, title := range heading.FindAll(between, -1) {
		if !numberedStep.Match(title) {
			return false
		}
	}
	return numberedStep.Match(between) || nextWords.Match(between)
}

// looksWhole reports whether a definition says how its half connects. Every whole one does, and few excerpts do.
func looksWhole(i *Item) bool {
	servers, _ := i.Request.Value("bootstrap.servers")
	return servers != "" || i.Request.ConnectionMode() == link.ConnectionInbound
}

// namesOtherCluster reports whether a command has more than the name of the link and its mode.
func namesOtherCluster(i *Item) bool {
	r := i.Request
	return looksWhole(i) || r.SourceClusterID+r.DestinationClusterID+r.RemoteClusterID != ""
}
