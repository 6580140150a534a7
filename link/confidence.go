package link

import "strings"

// Confidence is how sure this project is of a row in one of its tables: a key, a rule
// or a transition. The zero value is invalid.
type Confidence string

// The confidences, the strongest first.
const (
	// Documented: stated by an official source (API specification, vendor
	// documentation, the source of a vendor tool, Apache Kafka's source).
	Documented Confidence = "documented"
	// Observed: seen in the captured output of a real server, or stated by a third party
	// who ran one.
	Observed Confidence = "observed"
	// Inferred: this project's own conclusion from the source that is cited.
	Inferred Confidence = "inferred"
)

// Known reports whether c is one of the three confidences.
func (c Confidence) Known() bool { return c == Documented || c == Observed || c == Inferred }

// Source cites the evidence for a row: keys of [the list of sources], each with a line or a file
// ("OAS 20541; LAB1"). It is never empty in the tables of this module.
//
// [the list of sources]: https://github.com/clusterlink-go/clusterlink/blob/main/fsm/SOURCES.md
type Source string

// Code is the stable, kebab-case name of a finding, a rule or a rejection, such as
// "unknown-key". A published code keeps its meaning. The zero value is invalid.
type Code string

// Malformed reports whether c means that a document can't be read completely. All such codes
// begin with "malformed".
func (c Code) Malformed() bool { return strings.HasPrefix(string(c), "malformed") }
