package wallet

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// ReplayedEntriesMax is the length of the longest ledger that a rule can correct. An entry takes
// about 400 bytes of memory during the replay.
const ReplayedEntriesMax = 500_000

// Source returns the server code that made the entry.
func (e *Entry) Source() grid.Source {
	return grid.Source{Function: e.Function, Version: e.Version}
}

// Written returns the source and the time of a row of Entries.
func Written(row *record.Row) (grid.Source, int64, error) {
	e, err := parseLedgerRow(row)
	return e.Source(), e.orderTime(), err
}

// history is a wallet with its whole ledger.
type history struct {
	wallet  *wallet
	entries []Entry // oldest first
	rules   []Rule  // of the entries that have one, in the same order
	// lastGap is the highest number that has no entry, or 0. A change can be made without an entry,
	// and an entry can be removed.
	lastGap uint64
	// lastImport is the number of the last import's entry, or 0.
	lastImport uint64
	// lastImportNote is the number of the last entry that an old rule takes for an import, or 0.
	lastImportNote uint64

	// replayed, if set, receives what a replay has added for an entry: its right amount, without
	// the part that was forgiven.
	replayed func(e *Entry, currency string, n int64)
}

func readHistory(ctx context.Context, records record.Store, user grid.ID) (*history, error) {
	h := new(history)
	// Read the wallet first. The ledger takes several transactions, and the wallet's count lets
	// readEntries leave out the entries that are added meanwhile.
	err := records.View(ctx, func(from record.Reader) error {
		all, err := load(from, []Change{{User: user}})
		h.wallet = all[user]
		return err
	})
	if err == nil {
		err = h.readEntries(ctx, reader{records})
	}
	if err == nil {
		err = h.index()
	}
	if err != nil {
		return nil, fmt.Errorf("the ledger of %v: %w", user, err)
	}
	return h, nil
}

func (h *history) readEntries(ctx context.Context, from reader) error {
	q := LedgerRequest{User: h.wallet.user, Limit: PageEntriesMax}
	for {
		page, err := from.ledger(ctx, nil, &q)
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			e.inferOrigin()
			e.Metadata = "" // it can be large
			if e.Number <= h.wallet.entries {
				h.entries = append(h.entries, e)
			}
		}
		if len(h.entries) > ReplayedEntriesMax {
			return fault.New(fault.FailedPrecondition, "the ledger of %v has over %d entries: "+
				"correct it by hand, and list the other players with --players",
				h.wallet.user, ReplayedEntriesMax)
		}
		if page.Next == nil {
			slices.Reverse(h.entries)
			return nil
		}
		q.Cursor = page.Next
	}
}

// index finds the rules, and the last gap and import.
func (h *history) index() error {
	previous := uint64(0)
	for _, e := range h.entries {
		if e.Number != previous+1 {
			h.lastGap = e.Number - 1
		}
		previous = e.Number
		if e.isImport() {
			h.lastImport = e.Number
		}
		if e.importNote {
			h.lastImportNote = e.Number
		}
		if e.Reverses == "" {
			continue
		}
		var r Rule
		if err := json.Unmarshal([]byte(e.Reverses), &r); err != nil {
			return fmt.Errorf("entry %d: %w", e.Number, err)
		}
		if r.isOld() {
			r.after = h.lastImportNote
		}
		h.rules = append(h.rules, r)
	}
	if previous != h.wallet.entries {
		h.lastGap = h.wallet.entries
	}
	return nil
}

// correctable yields the entries since the last import, each with the number of rules before it.
func (h *history) correctable() iter.Seq2[*Entry, int] {
	return func(yield func(*Entry, int) bool) {
		rules := 0
		for i := range h.entries {
			e := &h.entries[i]
			if e.Reverses != "" {
				rules++
			} else if e.Number > h.lastImport && !yield(e, rules) {
				return
			}
		}
	}
}

// selectedUpTo counts the entries that r selects, up to and including the given number.
func (h *history) selectedUpTo(r *Rule, number uint64) (count int) {
	for i := range h.entries {
		e := &h.entries[i]
		if e.Number <= number && r.selects(e) {
			count++
		}
	}
	return count
}

// step is one change in a wallet's history.
type step struct {
	entry       *Entry
	unexplained bool    // the entry is made up, for amounts that the ledger does not explain
	actual      Amounts // the balances afterwards; valid until the next step
}

// steps yields the entries, and makes up others for the amounts that the ledger does not explain.
// Income that a charge has needed goes just before that charge. The rest goes at the last gap, or
// at the start if there is none. Income that comes later is safer from a reversal, so this favours
// the player.
func (h *history) steps() iter.Seq[step] {
	return func(yield func(step) bool) {
		actual := Amounts{}
		unexplained := h.unexplained()
		yieldStored := func(e *Entry) bool {
			for currency, n := range e.Amounts {
				actual[currency] += n
			}
			return yield(step{entry: e, actual: actual})
		}
		yieldMadeUp := func(amounts Amounts) bool {
			if len(amounts) == 0 {
				return true
			}
			for currency, n := range amounts {
				actual[currency] += n
				unexplained[currency] -= n
			}
			return yield(step{entry: &Entry{Amounts: amounts}, unexplained: true, actual: actual})
		}
		for i := range h.entries {
			e := &h.entries[i]
			missing := actual.shortfall(e.Amounts)
			if e.Number > h.lastGap { // no later gap could hold the rest
				missing = nonZero(unexplained)
			}
			if !yieldMadeUp(missing) {
				return
			}
			if !yieldStored(e) {
				return
			}
		}
		yieldMadeUp(nonZero(unexplained))
	}
}

// unexplained returns the balances less the sum of all entries.
func (h *history) unexplained() Amounts {
	rest := Amounts{}
	maps.Copy(rest, h.wallet.amounts)
	for _, e := range h.entries {
		for currency, n := range e.Amounts {
			rest[currency] -= n
		}
	}
	return rest
}

// shortfall returns what these balances lack for a change.
func (a Amounts) shortfall(change Amounts) Amounts {
	missing := Amounts{}
	for currency, n := range change {
		if left := sum(a[currency], n); left < 0 {
			missing[currency] = -left
		}
	}
	return missing
}

func nonZero(a Amounts) Amounts {
	a = maps.Clone(a)
	maps.DeleteFunc(a, func(_ string, n int64) bool { return n == 0 })
	return a
}

// changeTo returns the change that gives the wallet these balances.
func (h *history) changeTo(balances Amounts) Amounts {
	return nonZero(h.wallet.amounts.ChangeTo(balances))
}
