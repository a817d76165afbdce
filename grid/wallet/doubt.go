package wallet

import (
	"slices"
	"strings"
)

// doubts lists the reasons why an operator should look at a ledger.
type doubts []string

func (d *doubts) add(reason string) {
	if !slices.Contains(*d, reason) {
		*d = append(*d, reason)
	}
}

func (d doubts) String() string { return strings.Join(d, "; ") }

// doubtsAfter returns what makes the replay unreliable, from the first change by server code that
// one of the rules selects.
func (h *history) doubtsAfter(rules ...Rule) (all doubts) {
	found := false
	for e := range h.correctable() {
		if !found && e.Function != "" {
			found = slices.ContainsFunc(rules, func(r Rule) bool { return r.appliesTo(e) })
		}
		if !found {
			continue
		}
		if e.Number < h.lastGap {
			all.add("the ledger lacks later changes")
		}
		if e.origin == originUnclear {
			all.add("an entry with the note \"import\" counts as an ordinary change")
		}
		if e.Function == "" {
			all.addByHand(e)
		}
	}
	return all
}

// addByHand adds an entry without a source, if it may be a correction by hand. The replay would
// then correct the same mistake again.
func (d *doubts) addByHand(e *Entry) {
	isOrdinaryIncome := e.origin == originGift || e.origin == originPurchase
	var deducts, credits bool
	for _, n := range e.Amounts {
		deducts = deducts || n < 0
		credits = credits || n > 0
	}
	if deducts {
		d.add("staff or a backend deducted later")
	}
	switch {
	case !credits || isOrdinaryIncome:
	case e.origin == originListedGift: // the usual way to compensate the players on a list
		d.add("staff or a backend credited later, by a gift to listed players")
	default:
		d.add("staff or a backend credited later")
	}
}
