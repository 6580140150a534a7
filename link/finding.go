package link

import "fmt"

// Finding is a syntax or type error in a document. The rule with the same code in
// package validate has its severity and a hint. The zero value is invalid.
type Finding struct {
	Code Code
	// Pointer names the value; for a missing one it names the object that lacks it.
	Pointer Pointer
	// Key is the config key concerned, if there is one. A decoder leaves out the part of a name that may be a secret.
	Key string
	// Offset is the position of the error in the document.
	Offset Offset
	// Detail describes the error, as a clause with its subject and without secrets. Its
	// wording may change.
	Detail string
	// Cure is a hint that is more specific than the rule's. It is usually empty. Its
	// text may change.
	Cure string
}

// String returns code, pointer and detail in one line.
func (f Finding) String() string {
	return fmt.Sprintf("%s at %q: %s", f.Code, string(f.Pointer), f.Detail)
}
