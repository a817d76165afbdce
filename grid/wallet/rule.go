package wallet

import (
	"iter"
	"maps"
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
	// coins, and "coins" for any other that has the same sign as the right amount. Only "coins:0"
	// stands for a change of zero. Other changes with the currency and sign of a key were right.
	// A rule without any keys says that all amounts should have been zero.
	Instead Amounts `json:",omitempty"`
	// Currencies has the right currencies. Its keys are like the keys of Instead, and also name the
	// changes as they were made. "gems" stands for gains and charges, unless Instead has that key
	// too and limits it to one sign.
	Currencies map[string]string `json:",omitempty"`
	// Withdrawn says that the entries were right as they are.
	Withdrawn bool `json:",omitempty"`

	// Replaces is set from feature level 6. An earlier rule only corrects the amounts that no
	// rule before it has corrected, and all its keys are currencies.
	Replaces bool `json:",omitempty"`
	// Level is set from feature level 7. An earlier rule counts zero as a gain, and takes every
	// entry with ImportMetadata for an import.
	Level uint64 `json:",omitempty"`

	// after is the number of the last entry that a rule without a Level has taken for an import.
	after uint64
}

// isOld reports whether the rule was stored below feature level 7, and so has no Level.
func (r *Rule) isOld() bool { return r.Level < ruleVersion }

func (r *Rule) hasKeys() bool { return len(r.Instead) > 0 || len(r.Currencies) > 0 }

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

// appliesTo reports whether the rule selects an entry, and reaches back to it.
func (r *Rule) appliesTo(e *Entry) bool { return e.Number > r.after && r.selects(e) }

// concerns reports whether the rule speaks of an entry's changes with this currency and n's sign.
func (r *Rule) concerns(e *Entry, currency string, n int64) bool {
	if !r.hasKeys() { // it speaks of all changes
		return true
	}
	if r.amountKey(currency, n) != "" || r.currencyKey(currency, n) != "" {
		return true
	}
	if !r.Replaces {
		return false
	}
	hasExactKey := func(keys iter.Seq[string]) bool {
		for key := range keys {
			name, wrong, isExact := parseExactKey(key)
			_, isCurrency := e.Amounts[key] // such as "item:42"
			if !isExact || isCurrency {
				continue
			}
			if name == currency && r.sign(wrong) == r.sign(n) {
				return true
			}
		}
		return false
	}
	return hasExactKey(maps.Keys(r.Instead)) || hasExactKey(maps.Keys(r.Currencies))
}

// sign returns 1 for a gain, -1 for a charge, and 0 for a change that is neither.
func (r *Rule) sign(n int64) int {
	switch {
	case n < 0:
		return -1
	case n > 0 || r.isOld():
		return 1
	}
	return 0
}

// amountKey returns the key of Instead that covers a change of n, or "".
func (r *Rule) amountKey(currency string, n int64) string {
	exact := exactKey(currency, n)
	if _, listed := r.Instead[exact]; listed && r.Replaces {
		return exact
	}
	if _, listed := r.Instead[currency]; listed && r.plainKeyCovers(currency, n) {
		return currency
	}
	return ""
}

// currencyKey returns the key of Currencies that covers a change of n, or "".
func (r *Rule) currencyKey(currency string, n int64) string {
	if len(r.Currencies) == 0 {
		return ""
	}
	exact := exactKey(currency, n)
	if _, listed := r.Currencies[exact]; listed {
		return exact
	}
	if _, listed := r.Currencies[currency]; listed && r.plainKeyCovers(currency, n) {
		return currency
	}
	return ""
}

// plainKeyCovers reports whether a key that is just the currency's name covers a change of n.
func (r *Rule) plainKeyCovers(currency string, n int64) bool {
	if r.sign(n) == 0 { // a loser's prize is not a gain
		return false
	}
	right := r.Instead[currency]
	return right == 0 || r.sign(right) == r.sign(n) // a fee is not a reward
}

func exactKey(currency string, n int64) string { return currency + ":" + strconv.FormatInt(n, 10) }

// parseExactKey splits a key such as "coins:3000".
func parseExactKey(key string) (currency string, wrong int64, ok bool) {
	colon := strings.LastIndexByte(key, ':')
	if colon < 0 {
		return "", 0, false
	}
	wrong, err := strconv.ParseInt(key[colon+1:], 10, 64)
	return key[:colon], wrong, err == nil
}

// verdict says what an entry's change to one currency should have been.
type verdict struct {
	currency string
	amount   int64
	ruled    bool // a rule concerns the change
	// paysZero is set if an old rule pays for a change of zero, which it counts as a gain.
	paysZero bool
}

func (v verdict) sameChange(other verdict) bool {
	return v.currency == other.currency && v.amount == other.amount
}

// judge returns the verdict of the rules that follow an entry in the ledger, oldest first.
func judge(e *Entry, currency string, rules []Rule) verdict {
	v := verdict{currency: currency, amount: e.Amounts[currency]}
	for i := range rules {
		if rules[i].appliesTo(e) {
			v = rules[i].revise(v, e, currency)
		}
	}
	return v
}

// revise returns the verdict on an entry's change after this rule, given the verdict before it.
func (r *Rule) revise(before verdict, e *Entry, currency string) verdict {
	n := e.Amounts[currency]
	switch {
	case before.ruled && !r.Replaces:
		return before
	case r.concerns(e, currency, n):
		return r.correct(currency, n)
	case before.paysZero && r.concerns(e, currency, 1):
		// The payment came from a rule for gains, so it ends when that rule is replaced.
		return verdict{currency: currency, ruled: true}
	}
	return before
}

// correct returns what a change of n should have been, if the rule concerns it.
func (r *Rule) correct(currency string, n int64) verdict {
	v := verdict{currency: currency, amount: n, ruled: true}
	if !r.hasKeys() && !r.Withdrawn {
		v.amount = 0
	}
	if key := r.amountKey(currency, n); key != "" {
		v.amount = r.Instead[key]
		isPlainKey := key == currency // a key such as "coins:0" pays for zero on purpose
		turnsZeroIntoPayment := n == 0 && v.amount != 0
		v.paysZero = isPlainKey && turnsZeroIntoPayment
	}
	if key := r.currencyKey(currency, n); key != "" && v.amount != 0 {
		v.currency = r.Currencies[key]
	}
	return v
}
