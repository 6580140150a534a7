// Package evidence decides how severe a problem is if its file does not show everything that the problem rests on.
// The severity of a rule applies only to a definition that is whole, an order that is certain and a cluster that is
// known.
//
// All functions are pure.
package evidence

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Doubt names what a file does not show.
type Doubt int

const (
	// None means that the file shows everything.
	None Doubt = iota
	// Excerpt means that the definition is only a part of the real one. Nothing is missing from it, but a wrong value
	// is still wrong.
	Excerpt
	// Values means that the values which a link has before a change are unknown, so the change may repeat them.
	Values
	// Half means that an operation is about a link of the file, but perhaps about its other half. It is like Link,
	// except for what holds for both halves.
	Half
	// Link means that an operation is probably, but not certainly, about a link of the file. Its errors are warnings,
	// and its lesser problems are removed.
	Link
	// Cluster means that a request probably, but not certainly, goes to the cluster that the problem rests on. Its errors
	// are warnings.
	Cluster
	// State means that an earlier command may not have run, may have gone to another cluster, or may have been undone.
	// Nothing that rests on it is reported.
	State
	// Mode means that the modes of a link were not read, so its direction and its other half are only probable. Its errors
	// are warnings, except for what holds in every mode.
	Mode
	// Pair means that two definitions are probably, but not certainly, the halves of one link. Their errors are warnings,
	// and their infos are removed.
	Pair
	// Remark means that a guide shows a value with words after it, which may be meant for its readers. Its errors are
	// warnings.
	Remark
)

// StateUnless returns None if the state is certain, and otherwise State.
func StateUnless(certain bool) Doubt {
	if certain {
		return None
	}
	return State
}

// aboutMissing are the codes that report something missing even if the other configs are unknown.
var aboutMissing = []link.Code{
	codes.MissingField, "bootstrap-missing", "bootstrap-missing-unvalidated", codes.KafkaMirrorNoAddress, "change-of-default", "mirror-without-source",
}

// Weigh returns the problems that remain under a doubt, each with the severity that the evidence supports.
func Weigh(problems validate.Problems, doubt Doubt) (kept validate.Problems) {
	for _, p := range problems {
		switch {
		case doubt == State:
			continue
		case doubt == Excerpt && slices.Contains(aboutMissing, p.Code):
			continue
		case doubt == Values && p.Code == "immutable-key":
			p.Severity = validate.SeverityWarning
			p.Message += ", so the request fails unless the link has this value already"
		case doubt == Cluster && p.Severity == validate.SeverityError:
			p.Severity = validate.SeverityWarning
			p.Message += ", if both names mean one cluster when this runs"
		case doubt == Mode && p.Severity == validate.SeverityError && p.Code != "graph-name-taken":
			p.Severity = validate.SeverityWarning
			p.Message += ", if the configs that were not read have the usual modes"
		case doubt == Pair && p.Severity == validate.SeverityInfo:
			continue
		case doubt == Pair && p.Severity == validate.SeverityError:
			p.Severity = validate.SeverityWarning
			p.Message += ", if the two are meant as one link"
		case doubt == Remark && p.Severity == validate.SeverityError:
			p.Severity = validate.SeverityWarning
			p.Message += ", if the remark is copied with it"
		case doubt == Half && p.Code == "verb-needs-bidirectional":
		case (doubt == Half || doubt == Link) && p.Severity != validate.SeverityError:
			continue
		case doubt == Half || doubt == Link:
			p.Severity = validate.SeverityWarning
			p.Message += ", if the command is about the link that this file creates"
		}
		kept = append(kept, p)
	}
	return kept
}
