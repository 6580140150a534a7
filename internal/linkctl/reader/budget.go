package reader

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// json returns a value as JSON with its offsets, or nil if the budget is used up. With sorted, it is the result of
// Terraform's jsonencode.
func (b *budget) json(n *document.Node, sorted bool) *document.Fragment {
	if n.Weight() > b.encoded {
		return nil
	}
	b.encoded -= n.Weight()
	out := &document.Fragment{From: n.At}
	out.AppendJSON(n, sorted)
	return out
}

// budget limits the total size of values that a file defines once and uses repeatedly. All scripts and
// documents in the file share it.
type budget struct {
	disk disk
	// used counts the bytes of files, variables and settings of a provider at each use.
	used int
	// repeated counts the bytes that aliases of YAML repeat.
	repeated int
	// encoded is the number of bytes that filters and functions may still produce.
	encoded int
	// locals counts the local values of Terraform in the current chain of references.
	locals int
	// hints counts the names that were compared with others.
	hints int
	// dollars records the references of the file.
	dollars *dollars
	// instances is nil before the first call of forInstances.
	instances *budget
	*notes
}

// notes are what all readings of a file, also those of its instances, record besides requests.
type notes struct {
	limits  []link.Finding
	secrets []secretValue
}

// addLimit records that a limit has made the reader skip something.
func (n *notes) addLimit(at link.Offset, detail string) {
	if f := limitFinding(at, detail); len(n.limits) <= link.MaxFindings && !slices.Contains(n.limits, f) {
		n.limits = append(n.limits, f)
	}
}

func limitFinding(at link.Offset, detail string) link.Finding {
	return link.Finding{Code: codes.NotRead, Offset: at, Detail: detail, Cure: "Split it into smaller parts or, for Terraform, check a plan."}
}

func newBudget(d disk) *budget {
	return &budget{disk: d, encoded: maxEncoded, dollars: newDollars(), notes: &notes{}}
}

// maxEncoded is how many bytes filters and functions may produce in total, because encoded text can be
// encoded again.
const maxEncoded = 4 * link.MaxBytes

// maxUsed is how many bytes the uses of named values may add in total.
const maxUsed = link.MaxBytes

// perEntry is the cost of a command, variable or file besides its text.
const perEntry = 16

func (b *budget) spent() bool { return b.used > maxUsed }

// use counts n bytes for another use of a value, and reports whether the total is within the limit.
func (b *budget) use(n int) bool {
	if !b.spent() {
		b.used += n
	}
	return !b.spent()
}

// take returns t and counts its use; the result is nil if the limit is exceeded.
func (b *budget) take(t *document.Fragment) *document.Fragment {
	if t == nil || !b.use(len(t.Text)) {
		return nil
	}
	return t
}

func (*budget) tooMuch(at link.Offset) link.Finding {
	return link.Finding{
		Code: codes.MalformedTooLong, Pointer: link.ConfigsPointer, Offset: at,
		Detail: fmt.Sprintf("variables and aliases expand to more than %d bytes; this one was not read", maxUsed),
		Cure:   "Split the file, or use long variables and aliases less often.",
	}
}
