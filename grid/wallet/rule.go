package wallet

import (
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// Rule selects ledger entries, and says what they should have been. It is stored as JSON in the
// entry that has applied it (Entry.Reverses), and concerns only the entries before that one.
type Rule struct {
	grid.Writes
	// If these are set, an entry must also have one of their values.
	Functions []string `json:",omitempty"`
	Versions  []uint64 `json:",omitempty"`

	// Instead has the right amounts. The key "coins:3000" stands for a change of exactly 3,000
	// coins, and "coins" for any other that has the same sign as the right amount. Other changes
	// with the currency and sign of a key were right. If Instead is empty, all amounts should have
	// been zero.
	Instead Amounts `json:",omitempty"`
	// Withdrawn says that the entries were right as they are.
	Withdrawn bool `json:",omitempty"`
	// Replaces is set from feature level 6. An earlier rule only corrects the amounts that no
	// rule before it has corrected, and all its keys are currencies.
	Replaces bool `json:",omitempty"`
}

func (r *Rule) needsReplacingLevel() bool {
	return r.Withdrawn || len(r.Functions) > 0 || len(r.Versions) > 0
}

func (r *Rule) selects(e *Entry) bool {
	isFunction := func(name string) bool { return strings.EqualFold(name, e.Function) }
	switch {
	case e.Reverses != "":
		return false
	case len(r.Functions) > 0 && !slices.ContainsFunc(r.Functions, isFunction):
		return false
	case len(r.Versions) > 0 && !slices.Contains(r.Versions, e.Version):
		return false
	}
	return r.Has(e.Source(), e.orderTime())
}

// concerns reports whether the rule speaks of changes with the currency and sign of this one.
func (r *Rule) concerns(e *Entry, currency string) bool {
	n := e.Amounts[currency]
	if len(r.Instead) == 0 || r.keyFor(currency, n) != "" {
		return true
	}
	for key := range r.Instead {
		name, wrong, isExact := parseExactKey(key)
		_, isCurrency := e.Amounts[key] // such as "item:42"
		if r.Replaces && isExact && !isCurrency && name == currency && sameSign(wrong, n) {
			return true
		}
	}
	return false
}

// correct returns what a change of n should have been, if the rule concerns it.
func (r *Rule) correct(currency string, n int64) int64 {
	if len(r.Instead) == 0 && !r.Withdrawn {
		return 0
	}
	if key := r.keyFor(currency, n); key != "" {
		return r.Instead[key]
	}
	return n
}

// keyFor returns the key of Instead that covers a change of n, or "".
func (r *Rule) keyFor(currency string, n int64) string {
	exact := currency + ":" + strconv.FormatInt(n, 10)
	if _, listed := r.Instead[exact]; listed && r.Replaces {
		return exact
	}
	right, listed := r.Instead[currency]
	if listed && (right == 0 || sameSign(right, n)) { // a fee is not a reward
		return currency
	}
	return ""
}

// parseExactKey splits a key such as "coins:3000".
func parseExactKey(key string) (currency string, wrong int64, ok bool) {
	colon := strings.LastIndexByte(key, ':')
	if colon < 0 {
		return "", 0, false
	}
	wrong, err := strconv.ParseInt(key[colon+1:], 10, 64)
	return key[:colon], wrong, err == nil
}

func sameSign(a, b int64) bool { return (a < 0) == (b < 0) }

// rightAmount returns what an entry should have added to a currency, by the rules that follow it in
// the ledger, oldest first. It also reports whether any of them concerns that change.
func rightAmount(e *Entry, currency string, rules []Rule) (right int64, ruled bool) {
	written := e.Amounts[currency]
	right = written
	for i := range rules {
		r := &rules[i]
		if !r.selects(e) || !r.concerns(e, currency) {
			continue
		}
		if r.Replaces || !ruled {
			right = r.correct(currency, written)
		}
		ruled = true
	}
	return right, ruled
}
