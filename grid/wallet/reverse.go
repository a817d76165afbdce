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
	Doubt            string // why an operator should look at this ledger first
}

func (r *Reversal) covers(e *Entry, currency string) bool {
	n, listed := r.Instead[currency]
	listed = listed && (n == 0 || n < 0 == (e.Amounts[currency] < 0)) // a fee is not a reward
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

// plan computes the effect on a wallet.
func (r *Reversal) plan(ctx context.Context, from reader, w *wallet) (Reversed, error) {
	p := replay{Reversal: r, next: w.entries, sums: map[string]*sums{}}
	q := LedgerRequest{User: w.user, Limit: PageEntriesMax}
	for more := true; more; more = q.Cursor != nil {
		page, err := from.ledger(ctx, nil, &q)
		q.Cursor = page.Next
		for _, e := range page.Entries {
			if e.Number <= w.entries {
				err = cmp.Or(err, p.add(&e))
			}
		}
		if err != nil {
			return Reversed{}, fmt.Errorf("the ledger of %v: %w", w.user, err)
		}
	}
	done := Reversed{Entries: p.found, Change: Amounts{}, Forgiven: Amounts{}, Doubt: p.doubt}
	for c, s := range p.sums {
		if s.gap { // what the ledger does not explain may be later income
			s.earned = sum(s.earned, max(sum(w.amounts[c], -s.all), 0))
		}
		taken := max(min(s.wrong, w.amounts[c]-s.earned, max(s.owed, 0)), min(s.owed, 0))
		if s.affected {
			done.Change[c] = -taken
		}
		if taken < s.owed {
			done.Forgiven[c] = s.owed - taken
		}
	}
	return done, nil
}

// replay sums up a ledger, newest entry first.
type replay struct {
	*Reversal
	earlier       []Reversal
	sums          map[string]*sums // by currency
	next          uint64           // the number of the next entry, if none is missing
	found         int
	gap, imported bool
	later, doubt  string // a doubt about the entries so far, and about those after a wrong one
}

type sums struct {
	all, right    int64 // of the amounts as they are, and as they should be
	wrong, owed   int64 // the difference, and its part that no earlier reversal covers
	peak, earned  int64 // the maximum of right so far, and at the oldest wrong entry
	affected, gap bool
}

// ImportMetadata marks the entry with which an import has replaced a wallet's balances.
const ImportMetadata = `{"reason":"import"}`

func (p *replay) add(e *Entry) error {
	if e.Number != p.next {
		p.gap, p.later = true, "the ledger lacks later changes"
	}
	p.next, p.imported = e.Number-1, p.imported || e.Metadata == ImportMetadata
	found := 0
	for c, n := range e.Amounts {
		s := cmp.Or(p.sums[c], new(sums))
		if p.sums[c], s.all = s, sum(s.all, n); p.imported {
			continue
		}
		should, fresh := p.rightAmount(e, c, p.earlier)
		s.right = sum(s.right, should)
		if s.peak = max(s.peak, s.right); should != n {
			s.wrong, s.earned, s.gap = sum(s.wrong, sum(n, -should)), s.peak, p.gap
		} else if n < 0 && e.Function == "" {
			p.later = "staff or a backend deducted later"
		}
		if fresh && should != n {
			s.owed, s.affected, found, p.doubt = sum(s.owed, sum(n, -should)), true, 1, p.later
		}
	}
	if p.found += found; e.Reverses == "" {
		return nil
	}
	p.earlier = append(p.earlier, Reversal{})
	return json.Unmarshal([]byte(e.Reverses), &p.earlier[len(p.earlier)-1])
}

// rightAmount returns what an entry should have added to a currency, and whether r is the first to
// say so. Earlier reversals, newest first, are replayed so that they do not count as spending.
func (r *Reversal) rightAmount(e *Entry, c string, earlier []Reversal) (n int64, fresh bool) {
	if e.Reverses != "" {
		return 0, false
	}
	for _, x := range slices.Backward(earlier) {
		if x.covers(e, c) {
			return x.Instead[c], false
		}
	}
	if r.covers(e, c) {
		return r.Instead[c], true
	}
	return e.Amounts[c], false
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
