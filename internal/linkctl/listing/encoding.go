package listing

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
)

// checkEncoding rejects a decoded text if its wrong bytes may change or hide an item. They do no harm in a prompt, a
// remark or the message of an error.
func checkEncoding(text []byte) error {
	if at := plaintext.IndexUTF16(text); at >= 0 {
		return fmt.Errorf("%w: line %d is UTF-16 without a byte order mark at the start of the file, as after >> in Windows PowerShell; save the whole file as UTF-8",
			ErrEncoding, 1+bytes.Count(text[:at], []byte("\n")))
	}
	if hasASCIIAsUTF16(text) {
		return fmt.Errorf("%w: the file begins in UTF-16, and goes on in another encoding; write the whole file as UTF-8", ErrEncoding)
	}
	if utf8.Valid(text) || factsWith(text, ' ') == factsWith(text, '\ufffd') {
		return nil
	}

	number := 1
	for line := range bytes.Lines(text) {
		if !utf8.Valid(line) {
			break
		}
		number++
	}
	return fmt.Errorf("%w: a value has bytes that are not UTF-8, first in line %d or below; save the file as UTF-8", ErrEncoding, number)
}

// hasASCIIAsUTF16 reports whether a text has a long run of characters that each consist of two bytes of ASCII. That is
// what remains of ASCII that was appended to a file in UTF-16; no language has such runs.
func hasASCIIAsUTF16(text []byte) bool {
	const longRun = 24
	isASCII := func(b rune) bool { return b >= ' ' && b <= '~' || b == '\t' || b == '\r' || b == '\n' }

	run := 0
	for _, r := range string(text) {
		run++
		isDrawing := r >= '─' && r <= '▟'
		if isDrawing || !isASCII(r>>8) || !isASCII(r&0xff) {
			run = 0
		}
		if run == longRun {
			return true
		}
	}
	return false
}

// factsWith returns the items of a text without their messages, if each byte that is not UTF-8 stands for a character.
// It is empty if the text is then no listing.
func factsWith(text []byte, character rune) string {
	var l Listing
	if l.addText(bytes.ToValidUTF8(text, []byte(string(character)))) != nil {
		return ""
	}

	facts := []any{l.LocalCluster, len(l.Tasks), len(l.TransitionErrors), len(l.Errors), len(l.ClusterMirrors.Partitions), len(l.ClusterMirrors.Mirrors)}
	for _, d := range l.Links {
		facts = append(facts, d.LinkName, d.ClusterLinkID, d.SourceClusterID, d.DestinationClusterID, d.RemoteClusterID, d.LinkState, d.LinkError)
	}
	for _, d := range l.Mirrors {
		facts = append(facts, d.LinkName, d.MirrorTopicName, d.SourceTopicName, d.MirrorStatus, d.MirrorLags)
	}
	for _, d := range l.Configs {
		facts = append(facts, d.LinkName, d.Name)
		if d.Value != nil {
			facts = append(facts, *d.Value)
		}
	}
	for _, d := range l.Altered {
		facts = append(facts, d.MirrorTopicName, d.ErrorCode, d.Partitions)
	}
	return fmt.Sprintln(facts...)
}
