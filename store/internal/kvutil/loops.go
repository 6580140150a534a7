package kvutil

import (
	"context"
	"errors"
	"iter"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Attempts is how often an operation is tried at most.
const Attempts = 64

// Retry calls try, which reads everything again, while lostRace reports true for its result. It does not pause.
func Retry(ctx context.Context, lostRace func(error) bool, try func() error) error {
	for i := 1; ; i++ {
		err := try()
		if !lostRace(err) || i == Attempts {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// Pages yields the pages of a range, the first with the length of its Limit, later ones with up to most records.
// It ends after an error.
func Pages(ctx context.Context, b kv.Backend, r kv.Range, most int) iter.Seq2[kv.Page, error] {
	return func(yield func(kv.Page, error) bool) {
		for {
			page, err := b.Scan(ctx, r)
			if !yield(page, err) || err != nil || !page.More {
				return
			}
			r.From = page.Records[len(page.Records)-1].Key + "\x00"
			r.Limit = min(2*r.Limit, most)
		}
	}
}

// IsFinal reports whether an error says that the backend will answer no further call.
func IsFinal(err error) bool { return errors.Is(err, kv.ErrClosed) || errors.Is(err, kv.ErrFailed) }
