package lint

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// Limits of the length of a file, in bytes. The page of linkctl has them in one table with those of the readers.
const (
	// maxPlan is the default for a plan or a state of Terraform, which is read as a stream.
	maxPlan = 4 << 30
	// maxCounted is how much of a stream that is too long is skipped to find out whether it exceeds [Linter.MaxBytes] too.
	maxCounted = 32 << 20
	// maxListing is for a file without definitions, such as a listing of a million mirror topics.
	maxListing  = 512 << 20
	maxBaseline = 64 << 20
)

// refuse makes a document one that exceeds a limit, without reading it.
func (d *Document) refuse(limit int64) {
	f := link.Finding{Code: codes.MalformedTooLong, Detail: fmt.Sprintf("the file has more than %d bytes, so it was not read", limit)}
	item := reader.Item{File: d.Name, Request: &link.CreateRequest{}, Findings: []link.Finding{f}}
	item.Request.SetFindings(item.Findings)
	d.Read = &reader.File{Items: []reader.Item{item}}
}

// sizeOf returns the length of a regular file, and 0 for a stream.
func sizeOf(r io.Reader) int64 {
	if f, ok := r.(fs.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}

// readAtMost reads everything, and returns an error if there are more than most bytes. It reads nothing of a file that
// is too long, and holds at most the limit of a stream.
func readAtMost(r io.Reader, most int64) ([]byte, error) {
	tooLong := fmt.Errorf("the file has more than %d bytes", most)
	size := sizeOf(r)
	if size > most {
		return nil, tooLong
	}

	const smallest, largest = 4 << 10, 4 << 20
	var parts [][]byte
	total := int64(0)
	for next := max(size+1, smallest); total <= most; next = min(2*next, largest) {
		part := make([]byte, min(next, most+1-total))
		n, err := io.ReadFull(r, part)
		parts = append(parts, part[:n])
		total += int64(n)

		switch {
		case err == nil:
		case !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF):
			return nil, files.Reason(err)
		case len(parts) == 1:
			return parts[0], nil
		default:
			return bytes.Join(parts, nil), nil
		}
	}
	return nil, tooLong
}

// lazily returns a function that compiles a pattern at its first call. Most runs need none of these patterns.
func lazily(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// createCommand matches a command or request that creates a link.
var createCommand = lazily(`kafka["',\s]+link["',\s]+create\b|kafka-cluster-links(?:[^\n]|[\\,]\r?\n){0,500}--create\b|/links/?\?(?:[^\s"']{0,200}&)?link_name=`)

// definitionMarks match what only a file with a definition has, by format.
var definitionMarks = map[reader.Format]func() *regexp.Regexp{
	reader.JSON:       lazily(`"configs"\s*:\s*\[\s*\{[^{}]*"(?:bootstrap\.servers|link\.mode|connection\.mode)"|"(?:source|destination|remote)_cluster_id"\s*:\s*"[^"]*"\s*,\s*"configs"`),
	reader.Properties: lazily(`(?m)^(?:link\.mode|connection\.mode|cluster\.link\.prefix|topics\.include|(?:auto\.create\.mirror|consumer\.offset|acl\.sync)\.[a-z.]+)[ \t]*=`),
	reader.CFK:        lazily(`(?m)^(?:[- ] )?kind:[ \t]*["']?ClusterLink\b|"kind"\s*:\s*"ClusterLink"`),
	reader.Terraform:  lazily(`confluent_cluster_link|confluent_kafka_mirror_topic`),
}

// search reports whether a part of a text of any length has something, and holds only a small part of it.
func search(r io.Reader, has func(part []byte) bool) (bool, error) {
	const window, overlap = 1 << 20, 4 << 10
	buffer := make([]byte, window)
	for kept := 0; ; kept = copy(buffer, buffer[window-overlap:]) {
		n, err := io.ReadFull(r, buffer[kept:])
		if has(buffer[:kept+n]) {
			return true, nil
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
}

func hasDefinition(text []byte, format reader.Format) bool {
	if mark := definitionMarks[format]; mark != nil && mentions(text, markWords...) && mark().Match(text) {
		return true
	}
	hasCommands := format == reader.CLI || format == reader.CFK || format == reader.Markdown
	return hasCommands && (mentions(text, "kafka-cluster-links", link.ParamLinkName) || linkCreate().Match(text)) && createCommand().Match(text)
}

// linkCreate matches a part of a command of the Confluent CLI. It begins with a word, which makes the search fast.
var linkCreate = lazily(`link["',\s]+create`)

// markWords are words of which each match of definitionMarks has one.
var markWords = strings.Fields(`"configs" .mode cluster.link topics.include auto.create consumer.offset acl.sync ClusterLink confluent_`)

// mentions reports whether a text has one of some words, which is much faster than the search for a pattern.
func mentions(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) })
}
