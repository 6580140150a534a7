package link

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/failure"
)

// ID is the id of a link, 16 bytes that both halves share. As a string it is
// cluster_link_id, 22 characters of base64url without padding. An ID is a comparable value; the
// zero ID is invalid.
type ID [16]byte

// idLength is the length of an ID as a string.
const idLength = 22

// NewID returns a random id. r must be a source of random bytes such as crypto/rand.Reader; the
// error is its own.
func NewID(r io.Reader) (ID, error) {
	var id ID
	for id.IsZero() {
		if _, err := io.ReadFull(r, id[:]); err != nil {
			return ID{}, fmt.Errorf("link: id: %w", err)
		}
	}
	return id, nil
}

// ParseID reads the string of an ID strictly: 22 characters of base64url without
// padding, and no unused bits set. The error is a [*NameError].
func ParseID(s string) (ID, error) {
	if len(s) != idLength {
		return ID{}, &NameError{"link id", s, fmt.Sprintf("has %d characters, but an id has %d", len(s), idLength)}
	}
	var id ID
	if n, err := idEncoding.Decode(id[:], []byte(s)); n < len(id) || err != nil { // it skips line ends
		if rest := strings.TrimLeft(s, idCharacters); rest != "" {
			return ID{}, &NameError{"link id", s, fmt.Sprintf("character %d is %q, but an id has only A-Z a-z 0-9 - _", len(s)-len(rest)+1, rest[0])}
		}
		return ID{}, &NameError{"link id", s, "the last character sets bits beyond 16 bytes"}
	}
	if id.IsZero() {
		return ID{}, &NameError{"link id", s, "is all zero"}
	}
	return id, nil
}

// idEncoding is strict: the unused bits of the last character must be zero.
var idEncoding = base64.RawURLEncoding.Strict()

// MustParseID is [ParseID] for constants in tests and tables; it panics if s is not an id.
func MustParseID(s string) ID {
	id, err := ParseID(s)
	if err != nil {
		panic(err)
	}
	return id
}

// IsZero reports whether id is the invalid zero ID.
func (id ID) IsZero() bool { return id == ID{} }

// String returns the 22 characters that [ParseID] reads.
func (id ID) String() string {
	var text [idLength]byte
	idEncoding.Encode(text[:], id[:])
	return string(text[:])
}

// UUID returns the id as the deprecated member link_id has it: 36 characters, lower-case
// hexadecimal with hyphens.
func (id ID) UUID() string {
	s := hex.EncodeToString(id[:])
	return s[:8] + "-" + s[8:12] + "-" + s[12:16] + "-" + s[16:20] + "-" + s[20:]
}

// MarshalText implements [encoding.TextMarshaler]. The zero ID is the empty string.
func (id ID) MarshalText() ([]byte, error) {
	if id.IsZero() {
		return nil, nil
	}
	return []byte(id.String()), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler] like [ParseID], but reads the
// empty string as the zero ID. It is for ids that a server has stored, so [AnswerTo] answers its error with 500.
func (id *ID) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		*id = ID{}
		return nil
	}
	parsed, err := ParseID(string(text))
	if err != nil {
		return storedIDError{err}
	}
	*id = parsed
	return nil
}

// storedIDError is the error of [ParseID] for an id that no request has sent, so the client is not to blame.
type storedIDError struct{ cause error }

func (e storedIDError) Error() string { return e.cause.Error() }
func (e storedIDError) Unwrap() error { return e.cause }

func (storedIDError) Answer() (int, ErrorBody) { return AnswerTo(failure.ErrRecord) }
