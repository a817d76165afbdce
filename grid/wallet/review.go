package wallet

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Review describes how far a wallet has been repaired.
type Review struct {
	Sums     []Sum
	Forgiven Amounts
	// Pending is the change that the rules still call for. Earlier releases could leave one.
	Pending Amounts
	// BeforeImport counts the selected entries that precede an import. No rule can correct them,
	// and Sums leaves them out.
	BeforeImport int
	Doubt        string
}

// Sum adds up one function's changes to a currency.
type Sum struct {
	grid.Source
	Currency string
	Entries  int
	Unruled  int // the entries that no rule concerns
	Written  int64
	Right    int64 // by the rules in force, with the changes that they move to this currency
}

// ReviewWallet sums up the entries that a rule would select. It changes nothing.
func ReviewWallet(ctx context.Context, s *grid.Services, user grid.ID, r Rule) (Review, error) {
	h, err := readHistory(ctx, s.Records, user)
	if err != nil {
		return Review{}, err
	}
	balances, forgiven := h.replay(h.rules)
	review := Review{Forgiven: forgiven, BeforeImport: h.selectedUpTo(&r, h.lastImport)}
	doubts := h.doubtsAfter(r)
	if review.BeforeImport > 0 {
		doubts.add(fmt.Sprintf("no rule can correct the entries before an import (%d)",
			review.BeforeImport))
	}
	review.Doubt = doubts.String()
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
		v := judge(e, currency, rules)
		written := r.sumOf(e.Source(), currency)
		written.Entries++
		written.Written = sum(written.Written, n)
		if !v.ruled {
			written.Unruled++
		}
		right := r.sumOf(e.Source(), v.currency)
		right.Right = sum(right.Right, v.amount)
	}
}

// sumOf finds or adds a sum. The pointer is valid until the next call.
func (r *Review) sumOf(source grid.Source, currency string) *Sum {
	i := slices.IndexFunc(r.Sums, func(s Sum) bool {
		return s.Source == source && s.Currency == currency
	})
	if i < 0 {
		i = len(r.Sums)
		r.Sums = append(r.Sums, Sum{Source: source, Currency: currency})
	}
	return &r.Sums[i]
}
