package wallet

import (
	"cmp"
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

const (
	// reversalLevel is the feature level from which no node drops Entry.Reverses.
	reversalLevel = 5
	// replacingLevel is the feature level from which all nodes know every field of a Rule.
	replacingLevel = 6
)

// Reversed is the effect of a rule on one wallet.
type Reversed struct {
	Selected int      // the entries that the rule selects
	Entries  int      // those whose right amounts it changes
	Matched  []string // the keys of Rule.Instead that cover one of their amounts
	Change   Amounts
	Forgiven Amounts // by all rules in force
	Doubt    string  // why an operator should look at this ledger first

	overridden bool // an earlier rule stays in force, as it does below replacingLevel
}

// Changes reports whether applying the rule writes to the wallet.
func (r *Reversed) Changes() bool { return len(r.Change) > 0 }

// replay computes the balances that a ledger would have given under its rules. "How a wallet is
// corrected" in docs/operate/bad-deploy.md is its specification:
//
// The newest rule that concerns a change says what it should have been. The ledger is replayed from
// its start with those amounts, and without the reversals' own entries. A charge that the player
// could not have paid stops at zero, and the rest of it is forgiven. An import sets the balances as
// they were. A currency that no rule concerns stays as it is.
func (h *history) replay(rules []Rule) (balances, forgiven Amounts) {
	balances = Amounts{}
	forgiven = Amounts{}
	concerned := map[string]bool{}
	for step := range h.steps() {
		e := step.entry
		switch {
		case e.Reverses != "":
			rules = rules[1:] // this entry holds rules[0], which covers only earlier entries
		case e.Metadata == ImportMetadata:
			balances = maps.Clone(step.actual)
			forgiven = Amounts{}
		default:
			for currency, n := range e.Amounts {
				if right, ruled := rightAmount(e, currency, rules); ruled && !step.unexplained {
					n = right
					concerned[currency] = true
				}
				balance := sum(balances[currency], n)
				if balance < 0 {
					forgiven[currency] = sum(forgiven[currency], -balance)
					balance = 0
				}
				balances[currency] = balance
			}
		}
	}
	for currency := range balances {
		if !concerned[currency] {
			balances[currency] = h.wallet.amounts[currency]
			delete(forgiven, currency)
		}
	}
	return balances, forgiven
}

// plan computes the effect of adding a rule to a ledger.
func (h *history) plan(r *Rule) Reversed {
	done := Reversed{Change: Amounts{}, Doubt: h.doubtAfter(r)}
	for i := range h.rules { // the replay applies these again
		done.Doubt = cmp.Or(done.Doubt, h.doubtAfter(&h.rules[i]))
	}
	rules := append(slices.Clone(h.rules), *r)
	for e, earlierRules := range h.correctable() {
		if r.selects(e) {
			done.count(e, r, rules[earlierRules:])
		}
	}
	balances, forgiven := h.replay(rules)
	done.Forgiven = forgiven
	// The replay of a ledger with gaps is an estimate, which only a new correction may revise.
	isExact := h.lastGap == 0
	for currency, n := range h.changeTo(balances) {
		_, corrected := done.Change[currency]
		if corrected || isExact && done.Selected > 0 {
			done.Change[currency] = n
		}
	}
	return done
}

// count adds an entry that r selects. The rules are those that follow the entry, ending with r.
func (done *Reversed) count(e *Entry, r *Rule, rules []Rule) {
	done.Selected++
	changed := false
	for currency, n := range e.Amounts {
		if key := r.keyFor(currency, n); key != "" && !slices.Contains(done.Matched, key) {
			done.Matched = append(done.Matched, key)
		}
		before, ruled := rightAmount(e, currency, rules[:len(rules)-1])
		after, _ := rightAmount(e, currency, rules)
		if r.concerns(e, currency) && after != r.correct(currency, n) {
			done.overridden = true
		}
		if before != n && !r.concerns(e, currency) && done.Doubt == "" {
			done.Doubt = "an earlier rule still corrects other amounts of these entries"
		}
		if after == before {
			continue
		}
		changed = true
		done.Change[currency] = 0 // the rule is recorded even if the balance stays
		if ruled && done.Doubt == "" {
			done.Doubt = "replaces an earlier rule"
		}
	}
	if changed {
		done.Entries++
	}
}

// Apply adds the rule to a user's ledger, in one entry that changes the wallet to the result of a
// replay. It writes nothing if that would change neither the wallet nor what an entry should be.
func (r Rule) Apply(
	ctx context.Context, s *grid.Services, user grid.ID, preview bool,
) (done Reversed, err error) {
	if err := r.check(s); err != nil {
		return done, err
	}
	r.Replaces = s.AtLevel(replacingLevel)
	for range 5 {
		var h *history
		h, err = readHistory(ctx, s.Records, user)
		if err != nil {
			return done, err
		}
		done = h.plan(&r)
		if done.overridden {
			return Reversed{}, s.RequireLevel(replacingLevel, "replacing an earlier rule")
		}
		if preview || !done.Changes() {
			return done, nil
		}
		err = r.write(ctx, s, h.wallet, done.Change)
		if !errors.Is(err, errMoved) {
			break
		}
	}
	return done, err
}

func (r *Rule) check(s *grid.Services) error {
	hasFunction := r.Function != "" || len(r.Functions) > 0
	hasPeriod := r.Version != 0 || len(r.Versions) > 0 || r.From != 0
	if !hasFunction || !hasPeriod {
		return fault.New(fault.InvalidArgument,
			"a reversal needs a function, and a version or a start time")
	}
	if r.Withdrawn && len(r.Instead) > 0 {
		return fault.New(fault.InvalidArgument, "a withdrawal has no amounts")
	}
	if r.needsReplacingLevel() {
		return s.RequireLevel(replacingLevel,
			"withdrawing a rule, or naming several functions or versions")
	}
	return s.RequireLevel(reversalLevel, "a reversal")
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
