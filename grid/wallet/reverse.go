package wallet

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// reversalLevel is the feature level from which no node drops Entry.Reverses.
const reversalLevel = 5

// Reversal undoes ledger entries, by adding one entry that records which it has undone. Later
// reversals skip those, so that none is undone twice.
//
// A wallet becomes what it would have been without the entries, if its later spending had stopped
// at zero. So coins that were already spent are forgiven, and later income is never taken.
type Reversal struct {
	grid.Writes
	// Instead has what each entry should have added. If it is set, other currencies stay.
	Instead Amounts `json:",omitempty"`
}

// Reversed is the effect of a Reversal on one wallet.
type Reversed struct {
	Entries          int
	Change, Forgiven Amounts
}

func (r *Reversal) covers(e *Entry, currency string) bool {
	_, listed := r.Instead[currency]
	return (listed || len(r.Instead) == 0) && r.Has(e.Source(), e.Time)
}

// Source returns the server code that made the entry.
func (e *Entry) Source() grid.Source {
	return grid.Source{Function: e.Function, Version: e.Version}
}

var errMoved = &fault.Error{Code: fault.Aborted, Retry: time.Second,
	Message: "a wallet keeps changing: close the game, or try again"}

// Apply reverses one user's entries, or only computes the effect.
func (r Reversal) Apply(
	ctx context.Context, s *grid.Services, user grid.ID, preview bool,
) (done Reversed, err error) {
	if r.Function == "" || r.Version == 0 && r.From == 0 {
		return done, fault.New(fault.InvalidArgument,
			"a reversal needs a function, and a version or a start time")
	} else if err := s.RequireLevel(reversalLevel, "a reversal"); err != nil {
		return done, err
	}
	filter, _ := json.Marshal(r) // strings and numbers always encode
	change := []Change{{User: user, Metadata: `{"reason":"reversal"}`}}
	for range 5 {
		var before map[grid.ID]*wallet
		err = s.Records.View(ctx, func(from record.Reader) (err error) {
			before, err = load(from, change)
			return err
		})
		if err == nil {
			done, err = r.plan(ctx, reader{s.Records}, before[user])
		}
		if err != nil || preview || done.Entries == 0 {
			return done, err
		}
		change[0].Amounts = done.Change
		err = s.Records.Update(ctx, func(tx record.Tx) error {
			now, err := load(tx, change)
			if err != nil || now[user].entries != before[user].entries {
				return cmp.Or(err, error(errMoved))
			}
			_, err = limitsOf(s).update(tx, s.Clock.Micros(),
				updateCommand{changes: change, reverses: string(filter)})
			return err
		})
		if !errors.Is(err, errMoved) {
			break
		}
	}
	return done, err
}

// plan reads a wallet's ledger, newest entry first.
func (r *Reversal) plan(ctx context.Context, from reader, w *wallet) (Reversed, error) {
	done := Reversed{Change: Amounts{}, Forgiven: Amounts{}}
	// By currency: the sum of the wrong amounts, the sum of the right ones, the highest that this
	// sum has been, and that maximum at the oldest wrong entry.
	wrong, right, peak, earned := Amounts{}, Amounts{}, Amounts{}, Amounts{}
	var earlier []Reversal
	q := LedgerRequest{User: w.user, Limit: PageEntriesMax}
	for more := true; more; more = q.Cursor != nil {
		page, err := from.ledger(ctx, nil, &q)
		if q.Cursor = page.Next; err != nil {
			return done, err
		}
		for _, e := range page.Entries {
			if e.Number > w.entries {
				continue
			} else if e.Reverses != "" {
				earlier = append(earlier, Reversal{})
				if err := json.Unmarshal([]byte(e.Reverses), &earlier[len(earlier)-1]); err != nil {
					return done, fmt.Errorf("ledger entry %d of %v: %w", e.Number, w.user, err)
				}
			}
			found := 0
			for c, n := range e.Amounts {
				should := n
				covers := func(x Reversal) bool { return x.covers(&e, c) }
				if covers(*r) && !slices.ContainsFunc(earlier, covers) {
					should = r.Instead[c]
				}
				right[c] = sum(right[c], should)
				if peak[c] = max(peak[c], right[c]); should != n {
					wrong[c], earned[c], found = sum(wrong[c], sum(n, -should)), peak[c], 1
				}
			}
			done.Entries += found
		}
	}
	for c, n := range wrong {
		taken := min(n, max(w.amounts[c]-earned[c], 0))
		if done.Change[c] = -taken; taken < n {
			done.Forgiven[c] = n - taken
		}
	}
	return done, nil
}

// sum adds without overflowing, since a faulty function may pay any amount.
func sum(a, b int64) int64 {
	if b > 0 {
		return min(a, AmountMax-b) + b
	}
	return max(a, -AmountMax-b) + b
}

// Written returns the source and the time of a row of Entries.
func Written(row *record.Row) (grid.Source, int64, error) {
	e, err := parseLedgerRow(row)
	return e.Source(), e.Time, err
}
