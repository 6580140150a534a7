package cli

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// demoFiles contains the runbooks, each after its title and introduction, and the unchanged example
// bodies of the API's specification. Three runbooks create links with these bodies, and one goes through an outage and
// the return to normal. Their output is always the same.
//
//go:embed demo
var demoFiles embed.FS

// story is a runbook whose trace the flag --story prints.
type story struct {
	number int
	// title and introduction are the comment with which the runbook begins.
	title, introduction string
	script              string
}

// storyLegend explains the lines of a trace.
const storyLegend = `Each line has the simulated time, who acts, and after "=>" the status that results. A REGULAR
topic is not a mirror topic. An ACTIVE mirror topic is read-only, and is replicating its source.
STOPPED is not a failure: it means that mirroring has stopped, so the topic is now writable.`

// readStories returns the stories in the order of their numbers.
func readStories() ([]story, error) {
	files, err := demoFiles.ReadDir("demo/stories")
	if err != nil {
		return nil, err
	}

	var stories []story
	for number := 1; number <= len(files); number++ {
		text, err := demoFiles.ReadFile(fmt.Sprintf("demo/stories/%d.txt", number))
		if err != nil {
			return nil, err
		}
		script, err := withBodies(text)
		if err != nil {
			return nil, err
		}

		comment, _, _ := strings.Cut(string(text), "\nclusters ")
		comment = strings.ReplaceAll(strings.TrimPrefix(comment, "# "), "\n# ", "\n")
		title, introduction, _ := strings.Cut(comment, "\n#\n")
		stories = append(stories, story{number: number, title: title, introduction: introduction, script: string(script)})
	}
	return stories, nil
}

// play runs the story, and prints its trace. The error names the line that has failed.
func (s story) play(ctx context.Context, out io.Writer) error {
	trace, err := runbook.Run(ctx, s.script)
	if s.number == outageStory {
		trace.Actions = withoutInternalActions(trace.Actions)
	}
	fmt.Fprintf(out, "%d. %s\n\n%s\n\n%s\n\n%s", s.number, s.title, s.introduction, storyLegend, trace.Text())
	return err
}

// outageStory is the number of the longest story, which shows only what an operator would see.
const outageStory = 4

// internalActions are the messages between clusters, and the duties that copy or cut no records.
var internalActions = []string{
	"probe", string(fsm.EventPeerReverse), string(fsm.EventPeerStopped),
	string(fsm.AskPeerToReverse), string(fsm.TellPeerStopped), string(fsm.WaitForPeer), string(fsm.Fence),
	string(fsm.Synchronize), string(fsm.Drain), string(fsm.StopLocally), string(fsm.FindTruncationOffsets),
}

// withoutInternalActions removes the internal actions of a trace, but keeps the statuses that they cause.
func withoutInternalActions(all []clustertest.Action) (shown []clustertest.Action) {
	for i, a := range all {
		switch {
		case !slices.Contains(internalActions, a.What):
			shown = append(shown, a)
		case i > 0 && all[i-1].What == clustertest.Becomes: // in a trace, a new status comes just before its cause
			a.What = "new status"
			a.From, a.Link, a.Topic, a.Detail = "", "", "", ""
			shown = append(shown, a)
		}
	}
	return shown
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
