package reader

import (
	"bytes"
	"path"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

// Origin is like [Item.Origin] for what has no pointer of its own in a file that a command reads: a finding with this
// offset, code and key, or else the config of an operation with this offset and name. Of several findings that
// are equal in these, it returns the first. In a result of [File.Filled], it also returns the offset at which a script
// sets a constant, with an empty file.
func (f *File) Origin(at link.Offset, code link.Code, key string) (file string, inFile link.Offset) {
	from, known := f.origins[inCommand{at, code, key}]
	if !known {
		from, known = f.origins[inCommand{at, "", key}]
	}
	if known {
		return from.file, from.at
	}

	if assignment, isConfig := f.assignments[inCommand{at, "", key}]; isConfig {
		return "", assignment
	}
	return "", f.assignments[inCommand{at: at}]
}

// inCommand identifies a finding or, without a code, a config. All those of a file have the offset of its name in the
// command.
type inCommand struct {
	at   link.Offset
	code link.Code
	key  string
}

func (f *found) setOrigin(of inCommand, from otherPlace) {
	if f.origins == nil {
		f.origins = map[inCommand]otherPlace{}
	}
	if _, known := f.origins[of]; !known {
		f.origins[of] = from
	}
}

// readWithOrigins calls read, which adds configs and findings from a text to a draft. If the text is from another file, it
// records their places in that file.
func (s *script) readWithOrigins(d *draft, text *document.Fragment, read func(*document.Fragment)) {
	if text.File == "" || text.Place(1) != text.Place(0) { // or the file is empty, and the script has appended to it
		read(text)
		return
	}

	firstConfig, firstFinding := len(d.Request.Configs), len(d.Findings)
	read(withStandIns(text))

	file, used := path.Join(s.disk.dir, text.File), text.Place(0)
	origin := func(standIn link.Offset) otherPlace {
		return otherPlace{file, link.OffsetAt(int(standIn - firstStandIn))}
	}
	var pointers []link.Pointer
	for _, member := range requestWords {
		pointers = append(pointers, link.Pointer("/"+member))
	}
	for _, c := range d.Request.Configs[firstConfig:] {
		pointers = append(pointers, link.ConfigsPointer.Index(c.Index), c.NamePointer(), c.ValuePointer())
	}
	for _, p := range pointers {
		if at := d.Request.Offset(p); at >= firstStandIn {
			d.setOrigin(p, origin(at))
		}
	}

	for i := firstFinding; i < len(d.Findings); i++ {
		if f := &d.Findings[i]; f.Offset >= firstStandIn {
			s.setOrigin(inCommand{used, f.Code, f.Key}, origin(f.Offset))
			f.Offset = used
		}
	}
	d.Request.MapOffsets(func(at link.Offset) link.Offset {
		if at >= firstStandIn {
			return used
		}
		return at
	})
}

// withStandIns returns the text of a file with a stand-in for each offset in that file, which does not count a byte
// order mark. Lines that the script has appended keep their offsets.
func withStandIns(text *document.Fragment) *document.Fragment {
	mark := len(text.Text) - len(bytes.TrimPrefix(text.Text, []byte(plaintext.Mark)))
	marked := &document.Fragment{Text: text.Text, At: make([]int32, len(text.Text)), From: text.From, File: text.File}
	for i := range marked.At {
		at := text.Place(i)
		if at == text.Place(0) {
			at = firstStandIn + link.Offset(max(i-mark, 0))
		}
		marked.At[i] = int32(at)
	}
	return marked
}

// addConfigOrigins records the places of the configs that an operation takes from other files.
func (s *script) addConfigOrigins(d *draft) {
	for _, c := range slices.Backward(d.Request.Configs) { // the last one with a name counts
		if from, known := d.origins[c.ValuePointer()]; known {
			s.setOrigin(inCommand{at: c.ValueOffset, key: c.Name}, from)
		}
	}
}
