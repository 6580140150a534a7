// Package shellparts has the fixed texts of the scripts that package doctor writes.
package shellparts

import (
	"embed"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
)

// shellFiles has the fixed texts of scripts. Those in shell/confluent are for the confluent command, those in
// shell/platform for Kafka's own tools, and the others for both.
//
//   - A line that is only a comment is not printed.
//   - {{Name}} stands for the words of that name in [phrases].
//   - Another {{NAME}}, at most once in a line, stands for the file NAME, indented like that line.
//   - A program of awk stands in single quotes, so it must not contain one.
//
//go:embed shell
var shellFiles embed.FS

// phrases fills in the words by which a script recognizes a message of the server. They stand in single quotes.
var phrases = strings.NewReplacer(
	"{{BeingReversed}}", phrase.BeingReversed,
	"{{Diverged}}", phrase.Diverged,
	"{{NotStoppedLater}}", phrase.NotStoppedLater,
	"{{RestoreWithdrawn}}", phrase.RestoreWithdrawn,
	"{{LossProved}}", string(link.LossProved),
	"{{LossSuspected}}", string(link.LossSuspected),
	"{{Incomplete}}", phrase.Incomplete,
	"{{NotCopied}}", phrase.NotCopied,
	"{{HasDeleted}}", phrase.HasDeleted,
)

// shellPart is a function or variable that scripts share. Its functions return their failures, and do not rely on
// set -e, which a shell ignores before ||.
type shellPart struct {
	// name is the name of the part, and of its file without .sh.
	name string
	// needs has the parts that this part uses. They must come earlier in shellParts.
	needs []string
}

var shellParts = []shellPart{
	{name: "finish"},
	{name: "objects"},
	{name: "rows", needs: []string{"objects"}},
	{name: "add_unlisted", needs: []string{"rows"}},
	{name: "look", needs: []string{"rows"}},
	{name: "ids", needs: []string{"objects"}},
	{name: "lacks_id"},
	{name: "same_link", needs: []string{"look", "ids"}},
	{name: "states", needs: []string{"look"}},
	{name: "as_listed", needs: []string{"states"}},
	{name: "failed", needs: []string{"states"}},
	{name: "choose", needs: []string{"failed"}},
	{name: "at_goal", needs: []string{"states"}},
	{name: "syncs_acls", needs: []string{"objects"}},
	{name: "may_sync_acls", needs: []string{"states"}},
	{name: "still_broken", needs: []string{"rows"}},
	{name: "same_time", needs: []string{"objects"}},
	{name: "accepted", needs: []string{"objects"}},
	{name: "loses_at_most", needs: []string{"objects"}},
	{name: "reason", needs: []string{"objects"}},
	{name: "ask_why", needs: []string{"states", "reason"}},
	{name: "wait_for", needs: []string{"failed", "reason", "ask_why"}},
	{name: "lags", needs: []string{"objects"}},
	{name: "wait_for_lag", needs: []string{"states", "lags", "ask_why"}},
}

// Functions returns the parts with these names, and the parts that they call.
func Functions(used map[string]bool, platform bool) string {
	var texts []string
	for _, part := range slices.Backward(shellParts) {
		if !used[part.name] {
			continue
		}
		for _, name := range part.needs {
			used[name] = true
		}
		texts = append(texts, Text(part.name+".sh", platform)+"\n")
	}
	slices.Reverse(texts)
	return strings.Join(texts, "")
}

// Text returns a file as scripts have it, without its last line break.
func Text(name string, platform bool) string {
	var lines []string
	for line := range strings.Lines(readShellFile(name, platform)) {
		line = strings.TrimRight(line, "\r\n") // a vendored copy may be checked out with CRLF
		code := strings.TrimLeft(line, " ")
		if strings.HasPrefix(code, "#") {
			continue
		}

		if before, rest, ok := strings.Cut(line, "{{"); ok {
			included, after, _ := strings.Cut(rest, "}}")
			indent := strings.TrimSuffix(line, code)
			line = before + strings.ReplaceAll(Text(included, platform), "\n", "\n"+indent) + after
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// readShellFile returns the tool's own file of this name, or else the shared one, with its phrases.
func readShellFile(name string, platform bool) string {
	dir := "shell/confluent/"
	if platform {
		dir = "shell/platform/"
	}

	content, err := shellFiles.ReadFile(dir + name)
	if err != nil {
		content, _ = shellFiles.ReadFile("shell/" + name) // can't fail: a test reads each name for both tools
	}
	return phrases.Replace(string(content))
}
