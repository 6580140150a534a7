package reader

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

// maxKept is how many bytes are kept of a stream at most.
const maxKept = 16 << 20

// ReadStream reads a plan or a state, as "terraform show -json" prints it, of any length:
// only resources of links and mirror topics are kept, so memory is bounded. Each may have
// [link.MaxBytes], all of them 16 MiB, and the stream most bytes (0 or less: 4 GiB); if
// there is more, a finding says that the rest was not read. Of the section
// "configuration" it reads only the providers of links, so the configs of a new link that sets
// none stay unknown.
//
// It is for files longer than [link.MaxBytes] for which [Streamed] returns true. Offsets
// are those in [File.Kept], the text to mask and to quote from; Position returns line and
// column in the stream.
//
// An error of the stream is returned unchanged, with a nil File. If the stream is not
// well-formed, the last Item has a finding that says so. The stream is not closed.
func ReadStream(file string, r io.Reader, most int64) (*File, error) {
	if most <= 0 {
		most = 4 << 30
	}
	text := bufio.NewReader(r)
	if head, _ := text.Peek(len(plaintext.Mark)); string(head) == plaintext.Mark {
		_, _ = text.Discard(len(plaintext.Mark)) // they are there
	}
	start, err := text.Peek(text.Size())
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	found := &found{budget: newBudget(disk{}), settings: map[string]bool{}, none: noResource}
	if isTerraformLog(start) {
		found.fail(terraformLogFinding())
		return found.file(file, nil, document.NewSource(nil)), nil
	}

	s := &planStream{r: text, most: most, passed: document.Mark{Line: 1, Column: 1}}
	s.d = jsontext.NewDecoder(s, jsontext.AllowDuplicateNames(true))
	err = s.document()
	if s.err != nil {
		return nil, s.err
	}
	if len(s.kept) > 0 {
		values, _ := document.ParseJSON(s.kept)
		found.resources(values, &s.configuration)
	}
	if err != nil {
		found.fail(s.failure(err))
	}
	return found.file(file, s.kept, document.NewSource(s.kept, s.marks...)), nil
}

// Streamed reports whether a long file that begins like this is for [ReadStream]: it begins
// like a JSON object.
func Streamed(head []byte) bool { return isJSON(head) }

// Kept returns the text to which offsets refer: the file, or the part of a stream that was
// kept. It must not be changed.
func (f *File) Kept() []byte { return f.data }

// planStream finds the resources of links and mirror topics in a plan.
type planStream struct {
	d *jsontext.Decoder
	// r is the stream, of which the decoder may read most bytes and has read so many.
	r          *bufio.Reader
	most, read int64
	// err is an error of the stream itself.
	err error
	// ahead has the bytes that the decoder has read beyond its current place.
	ahead  bytes.Buffer
	passed document.Mark

	// prior is set within the state before the plan, of which only stopped mirror topics are kept.
	prior bool
	// kept has the resources one after the other, marks their places in the stream.
	kept  []byte
	marks []document.Mark
	// configuration has the providers of links, and configured is the number of bytes from which they were read.
	configuration configuration
	configured    int
}

// tooLong is why no more of a stream is read.
type tooLong string

func (t tooLong) Error() string { return string(t) }

var (
	errValue = tooLong(fmt.Sprintf("a value has more than %d bytes", link.MaxBytes))
	errKept  = tooLong(fmt.Sprintf("the resources of links have more than %d bytes", maxKept))
)

// Read lets the decoder read one value, and a part of the next.
func (s *planStream) Read(p []byte) (int, error) {
	at := s.d.InputOffset()
	s.advance(at)
	left := min(at+2*link.MaxBytes, s.most) - s.read
	if _, err := s.r.Peek(1); err != nil {
		if !errors.Is(err, io.EOF) {
			s.err = err
		}
		return 0, err
	} else if s.read == s.most {
		return 0, tooLong(fmt.Sprintf("the file has more than %d bytes", s.most))
	} else if left <= 0 {
		return 0, errValue
	}
	n, err := s.r.Read(p[:min(int64(len(p)), left)])
	s.ahead.Write(p[:n])
	s.read += int64(n)
	return n, err
}

func (s *planStream) advance(to int64) {
	s.passed = s.passed.Advance(s.ahead.Next(max(int(to)-s.passed.At, 0)))
}

// mark records the offset in the stream of the text that is kept next.
func (s *planStream) mark(at int64) {
	s.advance(at)
	s.marks = append(s.marks, document.Mark{At: len(s.kept), Line: s.passed.Line, Column: s.passed.Column})
}

// failure returns the finding about what ended the reading, at the end of the kept text.
func (s *planStream) failure(err error) link.Finding {
	s.mark(s.d.InputOffset())
	f := link.Finding{Code: codes.MalformedTerraform, Offset: link.OffsetAt(len(s.kept)), Detail: "the plan is not JSON"}
	if why, ok := errors.AsType[tooLong](err); ok {
		f.Code, f.Detail, f.Cure = codes.MalformedTooLong, string(why)+"; the rest was not read", "Check the part of the plan that is about links."
	}
	return f
}

// document reads the members that lead to resources, and skips the others.
func (s *planStream) document() error {
	for {
		t, err := s.d.ReadToken()
		if err != nil {
			return err
		}
		if s.d.StackDepth() == 0 {
			if _, err = s.d.ReadToken(); errors.Is(err, io.EOF) {
				return nil
			}
			return cmp.Or(err, errors.New("text after the document"))
		}
		if in, n := s.d.StackIndex(s.d.StackDepth()); in != '{' || n%2 == 0 {
			continue // not the name of a member
		}
		if s.d.StackDepth() == 1 {
			s.prior = t.String() == "prior_state"
		}
		switch t.String() {
		case "prior_state", "planned_values", "values", "root_module", "child_modules":
		case "resource_changes", "resources":
			err = s.elements(s.keep)
		case "configuration":
			err = s.members(s.configurationMember)
		default:
			err = s.d.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}

// members calls read for each member of an object, which must read or skip its value. It skips any other value.
func (s *planStream) members(read func(name string) error) error {
	if s.d.PeekKind() != '{' {
		return s.d.SkipValue()
	}
	_, err := s.d.ReadToken()
	for err == nil {
		var name jsontext.Token
		if name, err = s.d.ReadToken(); err != nil || name.Kind() == '}' {
			break
		}
		err = read(name.String())
	}
	return err
}

// elements calls read for each element of a list that mentions the resource of a link or a mirror topic. It skips any
// other value.
func (s *planStream) elements(read func(jsontext.Value) error) error {
	if s.d.PeekKind() != '[' {
		return s.d.SkipValue()
	}
	_, err := s.d.ReadToken()
	for err == nil && s.d.PeekKind() != ']' {
		err = s.valueIf(aboutResources, read)
	}
	if err == nil {
		_, err = s.d.ReadToken()
	}
	return err
}

// valueIf passes the next value to read if it is wanted. An unwanted value may be too long to be read at once.
func (s *planStream) valueIf(isWanted func([]byte) bool, read func(jsontext.Value) error) error {
	v, err := s.d.ReadValue()
	switch {
	case errors.Is(err, errValue) && !isWanted(s.d.UnreadBuffer()):
		return s.d.SkipValue()
	case err == nil && isWanted(v):
		return read(v)
	}
	return err
}

// keep keeps the resource that was just read.
func (s *planStream) keep(v jsontext.Value) error {
	if s.prior && !isStoppedTopic(v) {
		return nil
	}

	s.mark(s.d.InputOffset() - int64(len(v)))
	s.kept = append(s.kept, v...)
	switch {
	case len(v) > link.MaxBytes:
		return errValue
	case len(s.kept) > maxKept:
		return errKept
	}
	return nil
}

// configurationMember reads a member of the section "configuration".
func (s *planStream) configurationMember(name string) (err error) {
	switch name {
	case "provider_config":
		return s.members(s.provider)
	case "root_module":
		s.configuration.root, err = s.module()
		return err
	}
	return s.d.SkipValue()
}

// provider reads a member of provider_config.
func (s *planStream) provider(key string) error {
	mayBeConfluent := func(v []byte) bool { return containsOneOf(v, `"confluent"`, "confluentinc/confluent") }
	return s.valueIf(mayBeConfluent, func(v jsontext.Value) error {
		n, _ := parseJSON(v) // the decoder has read it
		s.configuration.addProvider(key, n)
		return s.countConfigured(len(key) + len(v))
	})
}

// module reads the providers of the links in a module and in those that it calls. It returns nil if there is no link.
func (s *planStream) module() (*configuredModule, error) {
	m := newConfiguredModule()
	resource := func(v jsontext.Value) error {
		if !containsOneOf(v, `"`+linkResource+`"`) { // it only refers to a link
			return nil
		}
		n, _ := parseJSON(v) // the decoder has read it
		m.addProviderKey(n)
		return s.countConfigured(len(v))
	}
	call := func(name string) error {
		return s.members(func(member string) error {
			if member != "module" {
				return s.d.SkipValue()
			}
			called, err := s.module()
			if called == nil || err != nil {
				return err
			}
			m.calls[name] = called
			return s.countConfigured(len(name) + len(`"":{"module":{}}`))
		})
	}

	err := s.members(func(name string) error {
		switch name {
		case "resources":
			return s.elements(resource)
		case "module_calls":
			return s.members(call)
		}
		return s.d.SkipValue()
	})
	if len(m.providerKeys)+len(m.calls) == 0 {
		return nil, err
	}
	return m, err
}

// countConfigured bounds the memory for the configuration, as [maxKept] does for the resources.
func (s *planStream) countConfigured(size int) error {
	s.configured += size
	if s.configured > maxKept {
		return errKept
	}
	return nil
}

func isStoppedTopic(resource []byte) bool {
	n, _ := parseJSON(resource) // the decoder has read it
	return n.Get("type").String() == mirrorResource && isStopped(n.Get("values"))
}

func aboutResources(data []byte) bool {
	return containsOneOf(data, linkResource, mirrorResource)
}
