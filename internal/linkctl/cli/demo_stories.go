package cli

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
)

// demoFiles contains the runbooks, each after its title and introduction, and the unchanged example
// bodies of the API's specification. Three runbooks create links with these bodies, and one goes through an outage and
// the return to normal. Their output is always the same.
//
//go:embed demo
var demoFiles embed.FS

// countStories returns the number of runbooks.
func countStories() int {
	list, _ := demoFiles.ReadDir("demo/stories") // can't fail: the directory is embedded
	return len(list)
}

// playStories plays one runbook, counted from 1, or all if only is 0, and returns the events. The
// error lists the lines that failed.
func playStories(ctx context.Context, only int) (string, error) {
	var b strings.Builder
	var wrong error
	for i := 1; i <= countStories(); i++ {
		if only != 0 && only != i {
			continue
		}
		text, err := demoFiles.ReadFile(fmt.Sprintf("demo/stories/%d.txt", i))
		if err == nil {
			text, err = withBodies(text)
		}
		about, _, _ := strings.Cut(string(text), "\nclusters ")
		about = strings.ReplaceAll(strings.ReplaceAll(about, "\n# ", "\n"), "\n#", "\n")
		events, failed := playStory(ctx, string(text), i != outageStory)
		fmt.Fprintf(&b, "%d. %s\n\n%s\n", i, strings.TrimPrefix(about, "# "), events)
		wrong = errors.Join(wrong, err, failed)
	}
	return b.String(), wrong
}

// outageStory is the number of the longest story, which shows only what an operator would see.
const outageStory = 4

// internalActions are the messages between clusters, and the duties that copy or cut no records.
var internalActions = []string{
	"probe", string(fsm.EventPeerReverse), string(fsm.EventPeerStopped),
	string(fsm.AskPeerToReverse), string(fsm.TellPeerStopped), string(fsm.WaitForPeer), string(fsm.Fence),
	string(fsm.Synchronize), string(fsm.Drain), string(fsm.StopLocally), string(fsm.FindTruncationOffsets),
}

// playStory plays a runbook, and returns its events. Without the internal actions, it still shows the statuses that they cause.
func playStory(ctx context.Context, script string, withInternals bool) (string, error) {
	trace, err := runbook.Run(ctx, script)
	all := trace.Actions
	trace.Actions = nil
	for i, a := range all {
		switch {
		case withInternals || !slices.Contains(internalActions, a.What):
			trace.Actions = append(trace.Actions, a)
		case i > 0 && all[i-1].What == "becomes": // in a trace, a new status comes just before its cause
			a.What = "new status"
			a.From, a.Link, a.Topic, a.Detail = "", "", "", ""
			trace.Actions = append(trace.Actions, a)
		}
	}
	return trace.Text(), err
}

// expectedID is the link's id in the example body for the second half of a bidirectional link.
// It must be removed, because the simulated cluster generates another id for the first half.
const expectedID = `"cluster_link_id":"eEBkTffYSESld6EO898x3w",`

// withBodies replaces the names of example bodies by their content.
func withBodies(text []byte) ([]byte, error) {
	list, err := demoFiles.ReadDir("demo/bodies")
	for _, file := range list {
		body, failed := demoFiles.ReadFile("demo/bodies/" + file.Name())
		var line bytes.Buffer
		err = errors.Join(err, failed, json.Compact(&line, body))
		text = bytes.ReplaceAll(text, []byte(file.Name()), bytes.ReplaceAll(line.Bytes(), []byte(expectedID), nil))
	}
	return text, err
}
