package wallet

import (
	"maps"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// forOlderNodes returns a rule that nodes below mappingLevel replay as r is meant, for this ledger.
// It fails if there is none.
func (h *history) forOlderNodes(s *grid.Services, r *Rule) (Rule, error) {
	old := *r
	old.Level = 0
	old.Replaces = s.AtLevel(replacingLevel)
	old.after = h.lastImportNote
	if h.selectedUpTo(r, h.lastImport) > h.selectedUpTo(r, old.after) {
		return old, h.needsUpgrade("reversing changes before an import with edited metadata")
	}

	// An old rule for gains also covers zero, unless an exact key keeps that change as it is.
	old.Instead = maps.Clone(r.Instead)
	for _, d := range h.differences(r, &old) {
		if d.written == 0 && old.Replaces {
			old.Instead[exactKey(d.currency, 0)] = d.meant
		}
	}
	switch {
	case len(h.differences(r, &old)) == 0:
		return old, nil
	case old.Replaces:
		return old, h.needsUpgrade("correcting changes of zero apart from gains")
	}
	return old, h.needsUpgrade(
		"replacing an earlier rule, naming an exact amount or leaving out changes of zero")
}

func (h *history) needsUpgrade(action string) error {
	return fault.New(fault.Unimplemented,
		"the wallet of %v: %s is unavailable until you run: throng admin finalise",
		h.wallet.user, action)
}

// difference is a change that an old rule would not correct as it is meant.
type difference struct {
	currency       string
	written, meant int64
}

// differences compares the verdicts of two rules, on the entries to which the old one applies.
func (h *history) differences(r, old *Rule) (all []difference) {
	for e, earlierRules := range h.correctable() {
		if !old.appliesTo(e) {
			continue
		}
		for currency, n := range e.Amounts {
			before := judge(e, currency, h.rules[earlierRules:])
			meant := r.revise(before, e, currency)
			if !meant.sameChange(old.revise(before, e, currency)) {
				all = append(all, difference{currency: currency, written: n, meant: meant.amount})
			}
		}
	}
	return all
}
