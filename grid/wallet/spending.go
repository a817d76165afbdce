package wallet

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// Spending is the end of a ledger, as the rules in force count it.
type Spending struct {
	// Charges has the entries that deduct something, or should have. Credits has the others, except
	// reversals and imports. An entry's amounts are the right ones, less what was forgiven.
	Charges, Credits []Entry
	// Incomplete is set if changes without an entry may have been made in the period.
	Incomplete bool
}

// SpendingSince returns a user's wallet changes from a time on, in Unix microseconds.
func SpendingSince(
	ctx context.Context, s *grid.Services, user grid.ID, since int64,
) (out Spending, _ error) {
	h, err := readHistory(ctx, s.Records, user)
	if err != nil {
		return out, err
	}
	counted := map[uint64]Amounts{}
	h.replayed = func(e *Entry, currency string, n int64) {
		if e.Time < since {
			return
		}
		if counted[e.Number] == nil {
			counted[e.Number] = Amounts{}
		}
		counted[e.Number][currency] += n
	}
	h.replay(h.rules)
	lastBefore := uint64(0)
	for _, e := range h.entries {
		if e.Time < since {
			lastBefore = e.Number
		}
		written := e.Amounts
		e.Amounts = counted[e.Number]
		switch {
		case e.Amounts == nil:
		case deducts(written) || deducts(e.Amounts):
			out.Charges = append(out.Charges, e)
		default:
			out.Credits = append(out.Credits, e)
		}
	}
	out.Incomplete = h.lastGap > lastBefore
	return out, nil
}

func deducts(change Amounts) bool {
	for _, n := range change {
		if n < 0 {
			return true
		}
	}
	return false
}
