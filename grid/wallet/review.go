package wallet

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Review describes how far a wallet has been repaired.
type Review struct {
	Sums     []Sum
	Forgiven Amounts
	// Pending is the change that the rules still call for. Earlier releases could leave one.
	Pending Amounts
	Doubt   string
}

// Sum adds up one function's changes to a currency.
type Sum struct {
	grid.Source
	Currency string
	Entries  int
	Unruled  int // the entries that no rule concerns
	Written  int64
	Right    int64 // by the rules in force
}

// ReviewWallet sums up the entries that a rule would select. It changes nothing.
func ReviewWallet(ctx context.Context, s *grid.Services, user grid.ID, r Rule) (Review, error) {
	h, err := readHistory(ctx, s.Records, user)
	if err != nil {
		return Review{}, err
	}
	balances, forgiven := h.replay(h.rules)
	review := Review{Forgiven: forgiven, Doubt: h.doubtAfter(&r)}
	if h.lastGap == 0 {
		review.Pending = h.changeTo(balances)
	}
	for e, earlierRules := range h.correctable() {
		if r.selects(e) {
			review.add(e, h.rules[earlierRules:])
		}
	}
	return review, nil
}

func (r *Review) add(e *Entry, rules []Rule) {
	for currency, n := range e.Amounts {
		i := slices.IndexFunc(r.Sums, func(s Sum) bool {
			return s.Source == e.Source() && s.Currency == currency
		})
		if i < 0 {
			i = len(r.Sums)
			r.Sums = append(r.Sums, Sum{Source: e.Source(), Currency: currency})
		}
		right, ruled := rightAmount(e, currency, rules)
		s := &r.Sums[i]
		s.Entries++
		s.Written = sum(s.Written, n)
		s.Right = sum(s.Right, right)
		if !ruled {
			s.Unruled++
		}
	}
}
