package wallet

import (
	"maps"
	"slices"
)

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
	concerned := mappedCurrencies(rules)
	for step := range h.steps() {
		e := step.entry
		switch {
		case e.Reverses != "":
			rules = rules[1:] // this entry holds rules[0], which covers only earlier entries
		case e.countsAsImport(rules):
			balances = maps.Clone(step.actual)
			forgiven = Amounts{}
		case step.unexplained:
			for currency, n := range e.Amounts {
				balances.addOrForgive(currency, n, forgiven)
			}
		default:
			for currency, n := range e.rightAmounts(rules, concerned) {
				added := balances.addOrForgive(currency, n, forgiven)
				if h.replayed != nil {
					h.replayed(e, currency, added)
				}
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

// mappedCurrencies returns the currencies into which any of the rules has moved changes. They count
// as concerned even after such a rule is replaced, because its payment must then be taken back.
func mappedCurrencies(rules []Rule) map[string]bool {
	all := map[string]bool{}
	for _, r := range rules {
		for _, currency := range r.Currencies {
			all[currency] = true
		}
	}
	return all
}

// countsAsImport reports whether the entry resets a replay, given the rules that follow it.
func (e *Entry) countsAsImport(rules []Rule) bool {
	if e.isImport() {
		return true
	}
	return e.importNote && areAllOld(rules)
}

// areAllOld reports whether there are rules, and all of them are old. Their results rest on
// everything that they took for an import.
func areAllOld(rules []Rule) bool {
	return len(rules) > 0 && !slices.ContainsFunc(rules, func(r Rule) bool { return !r.isOld() })
}

// rightAmounts returns what an entry should have been, by the rules that follow it. It adds the
// entry's currencies that a rule concerns to concerned.
func (e *Entry) rightAmounts(rules []Rule, concerned map[string]bool) Amounts {
	right := make(Amounts, len(e.Amounts))
	for currency := range e.Amounts {
		v := judge(e, currency, rules)
		right[v.currency] = sum(right[v.currency], v.amount)
		if v.ruled {
			concerned[currency] = true
		}
	}
	return right
}

// addOrForgive adds n to a balance, which stops at zero. It adds the rest of a charge to forgiven,
// and returns the change of the balance.
func (a Amounts) addOrForgive(currency string, n int64, forgiven Amounts) int64 {
	before := a[currency]
	balance := sum(before, n)
	if balance < 0 {
		forgiven[currency] = sum(forgiven[currency], -balance)
		balance = 0
	}
	a[currency] = balance
	return balance - before
}
