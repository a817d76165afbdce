package wallet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// ruleVersion is the Rule.Level of new rules.
const ruleVersion = 7

// ruleAttemptsMax is how often Apply replays a ledger that changes before the rule is written. More
// attempts would help with a busy wallet, but each one reads the whole ledger again.
const ruleAttemptsMax = 5

// Reversed is the effect of a rule on one wallet.
type Reversed struct {
	Selected int      // the entries that the rule selects and can correct
	Entries  int      // those whose right amounts it changes
	Matched  []string // the rule's keys that cover one of their amounts
	Used     []string // the rule's right currencies that the wallet has had without any rule
	Change   Amounts
	Forgiven Amounts // by all rules in force
	Doubt    string  // why an operator should look at this ledger first

	Skipped    int    // the entries that the rule selects but cannot correct
	SkipReason string // set if there are any
}

// Changes reports whether applying the rule writes to the wallet.
func (r *Reversed) Changes() bool { return len(r.Change) > 0 }

// plan computes the effect of adding a rule to a ledger.
func (h *history) plan(r *Rule) Reversed {
	done := Reversed{Change: Amounts{}}
	rules := append(slices.Clone(h.rules), *r)
	doubts := h.doubtsAfter(rules...) // the replay applies the earlier rules again
	for e, earlierRules := range h.correctable() {
		if r.appliesTo(e) {
			done.count(e, r, h.rules[earlierRules:], &doubts)
		}
	}
	done.Doubt = doubts.String()
	done.Skipped = h.selectedUpTo(r, h.lastImport)
	if done.Skipped > 0 {
		done.SkipReason = "an import has replaced the balances since: check them by hand"
	}

	balances, forgiven := h.replay(rules)
	done.Forgiven = forgiven
	// The replay of a ledger with gaps is an estimate, which only a new correction may revise.
	isExact := h.lastGap == 0
	revisesAllCurrencies := isExact && done.Selected > 0
	for currency, n := range h.changeTo(balances) {
		_, corrected := done.Change[currency]
		if corrected || revisesAllCurrencies {
			done.Change[currency] = n
		}
	}
	return done
}

// count adds an entry to which r applies. The earlier rules are those between the entry and r.
func (done *Reversed) count(e *Entry, r *Rule, earlier []Rule, doubts *doubts) {
	done.Selected++
	changed := false
	for currency, n := range e.Amounts {
		before := judge(e, currency, earlier)
		after := r.revise(before, e, currency)
		if after.sameChange(before) && after.paysZero == before.paysZero {
			isCorrected := !before.sameChange(verdict{currency: currency, amount: n})
			if isCorrected && !r.concerns(e, currency, n) {
				doubts.add("an earlier rule still corrects other amounts of these entries")
			}
			continue
		}
		changed = true
		// The rule is recorded even if the balances stay.
		done.Change[before.currency] = 0
		done.Change[after.currency] = 0
		if before.ruled {
			doubts.add("replaces an earlier rule")
		}
	}
	if changed {
		done.Entries++
	}
}

// matched returns the keys of r that cover a change to which it applies.
func (h *history) matched(r *Rule) []string {
	keys := map[string]bool{}
	for e, earlierRules := range h.correctable() {
		if !r.appliesTo(e) {
			continue
		}
		for currency, n := range e.Amounts {
			keys[r.amountKey(currency, n)] = true
			keys[r.currencyKey(currency, n)] = true
			if n == 0 && judge(e, currency, h.rules[earlierRules:]).paysZero {
				keys[r.amountKey(currency, 1)] = true // a key for gains takes the payment back
			}
		}
	}
	delete(keys, "")
	return slices.Sorted(maps.Keys(keys))
}

// used returns the right currencies of r that are not new to the wallet. An earlier rule's entry
// does not count, because it may have the same typing error.
func (h *history) used(r *Rule) (all []string) {
	for _, currency := range r.Currencies {
		var byGame, byRule bool
		for i := range h.entries {
			e := &h.entries[i]
			if _, has := e.Amounts[currency]; !has {
				continue
			}
			if e.Reverses == "" {
				byGame = true
			} else {
				byRule = true
			}
		}
		_, held := h.wallet.amounts[currency]
		heldWithoutRule := held && !byRule
		if byGame || heldWithoutRule {
			all = append(all, currency)
		}
	}
	return all
}

// Apply adds the rule to a user's ledger, in one entry that changes the wallet to the result of a
// replay. It writes nothing if that would change neither the wallet nor what an entry should be.
func (r Rule) Apply(
	ctx context.Context, s *grid.Services, user grid.ID, preview bool,
) (done Reversed, err error) {
	if err := r.check(); err != nil {
		return done, err
	}
	r.Replaces = true
	r.Level = ruleVersion
	for range ruleAttemptsMax {
		done, err = r.applyOnce(ctx, s, user, preview)
		if !errors.Is(err, errMoved) {
			break
		}
	}
	return done, err
}

func (r Rule) applyOnce(
	ctx context.Context, s *grid.Services, user grid.ID, preview bool,
) (Reversed, error) {
	h, err := readHistory(ctx, s.Records, user)
	if err != nil {
		return Reversed{}, err
	}
	done := h.plan(&r)
	done.Matched = h.matched(&r)
	done.Used = h.used(&r)
	if preview || !done.Changes() {
		return done, nil
	}
	return done, r.write(ctx, s, h.wallet, done.Change)
}

func (r *Rule) check() error {
	hasFunction := r.Function != "" || len(r.Functions) > 0
	hasPeriod := r.Version != 0 || len(r.Versions) > 0 || r.From != 0
	if !hasFunction || !hasPeriod {
		return fault.New(fault.InvalidArgument,
			"a reversal needs a function, and a version or a start time")
	}
	if r.Withdrawn && r.hasKeys() {
		return fault.New(fault.InvalidArgument, "a withdrawal has no amounts")
	}
	for _, currency := range r.Currencies {
		if err := checkCurrency(currency); err != nil {
			return err
		}
	}
	return nil
}

var errMoved = &fault.Error{Code: fault.Aborted, Retry: time.Second,
	Message: "a wallet keeps changing: close the game, or try again"}

// write adds the rule's entry, unless the wallet has changed since it was read.
func (r *Rule) write(ctx context.Context, s *grid.Services, read *wallet, by Amounts) error {
	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encoding a rule: %w", err)
	}
	changes := []Change{{User: read.user, Amounts: by, Metadata: `{"reason":"reversal"}`}}
	return s.Records.Update(ctx, func(tx record.Tx) error {
		now, err := load(tx, changes)
		if err != nil {
			return err
		}
		// Every change raises this count, even one without a ledger entry.
		if now[read.user].entries != read.entries {
			return errMoved
		}
		command := updateCommand{changes: changes, reverses: string(text)}
		_, err = limitsOf(s).update(tx, s.Clock.Micros(), command)
		return err
	})
}

// sum adds without overflowing, since a faulty function may pay any amount.
func sum(a, b int64) int64 {
	if b > 0 {
		return min(a, AmountMax-b) + b
	}
	return max(a, -AmountMax-b) + b
}
