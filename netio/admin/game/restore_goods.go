package game

import (
	"cmp"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/route"
)

// PaidGoods lists what a player has paid for the writes that a restore undoes.
type PaidGoods struct {
	Goods []Payment `json:"goods,omitempty"`
	// Other has the charges in the same period whose function wrote no object. They may have paid
	// for an object that another function, a backend or the client wrote.
	Other []Payment `json:"other_charges,omitempty"`
	// Credited is what staff and backends have added to the wallet since the restore.
	Credited map[string]route.Int64 `json:"credited,omitempty"`
	Doubt    string                 `json:"doubt,omitempty"` // why charges may be missing
}

// Payment adds up one function's charges for the same objects. No charge is in two payments.
type Payment struct {
	Function string        `json:"function"`
	Version  int           `json:"version"`
	Objects  []TouchTarget `json:"objects,omitempty"`
	Charges  int           `json:"charges"`
	// Spent has positive amounts: what is still spent after the wallet's rules.
	Spent map[string]route.Int64 `json:"spent"`
	// Uncertain is set if the charges may have paid for something that the player keeps.
	Uncertain bool `json:"uncertain,omitempty"`
}

// paidGoods returns what a player has paid for some lost writes, or nil if there is nothing to say.
func paidGoods(
	c *route.Call, user grid.ID, touches []touch.Touch, losses map[touch.Target]touch.Loss,
) (*PaidGoods, error) {
	if len(losses) == 0 {
		return nil, nil
	} else if !c.Actor.Sees(route.WalletsRead) {
		return &PaidGoods{Doubt: "the wallet is hidden from your role"}, nil
	}
	period := touch.Loss{From: math.MaxInt64}
	for _, loss := range losses {
		period.From = min(period.From, loss.From)
		period.To = max(period.To, loss.To)
	}
	since := period.From - touch.ChargeWithin.Microseconds()
	spending, err := wallet.SpendingSince(c, services(c), user, since)
	if err != nil && isFinal(c, err) { // a ledger that is too long must not prevent the restore
		return &PaidGoods{Doubt: fault.Of(err).Message}, nil
	} else if err != nil {
		return nil, err
	}
	paid := &PaidGoods{}
	paid.addCharges(spending.Charges, touches, losses, period)
	if spending.Incomplete {
		paid.Doubt = "some changes of the wallet have no ledger entry"
	}
	if len(paid.Goods)+len(paid.Other) == 0 && paid.Doubt == "" {
		return nil, nil
	}
	for _, e := range spending.Credits {
		if e.Function == "" && e.Time > period.To {
			paid.Credited = addGains(paid.Credited, e.Amounts, 1)
		}
	}
	return paid, nil
}

func (p *PaidGoods) addCharges(
	entries []wallet.Entry, touches []touch.Touch, losses map[touch.Target]touch.Loss,
	period touch.Loss,
) {
	byTime := func(a, b wallet.Entry) int { return cmp.Compare(a.Time, b.Time) }
	slices.SortStableFunc(entries, byTime) // the clocks of two nodes can differ
	charges := convert(entries, func(e wallet.Entry) touch.Charge {
		return touch.Charge{Source: e.Source(), Time: e.Time}
	})
	for i, goods := range touch.Bought(touches, charges) {
		e := &entries[i]
		payment := Payment{Function: e.Function, Version: int(e.Version)}
		payment.Objects, payment.Uncertain = lostGoods(goods, losses)
		if len(payment.Objects) > 0 {
			p.Goods = addPayment(p.Goods, payment, e.Amounts)
		} else if len(goods) == 0 && period.Has(e.Time) {
			p.Other = addPayment(p.Other, payment, e.Amounts)
		}
	}
}

// lostGoods returns those objects of one charge that are lost. It prefers the writes that were
// seen, and is uncertain unless all that the charge may have paid for is lost.
func lostGoods(
	goods []touch.Goods, losses map[touch.Target]touch.Loss,
) (objects []TouchTarget, uncertain bool) {
	isLost := func(g touch.Goods) bool { return losses[g.Target].Has(g.Time) }
	seen := slices.DeleteFunc(slices.Clone(goods), func(g touch.Goods) bool { return !g.Seen })
	if slices.ContainsFunc(seen, isLost) {
		goods = seen
	}
	for _, g := range goods {
		if isLost(g) {
			objects = append(objects, touchTarget(g.Target))
		}
		uncertain = uncertain || !isLost(g) || !g.Seen && !g.Sold
	}
	slices.SortFunc(objects, func(a, b TouchTarget) int {
		return cmp.Or(cmp.Compare(a.Collection, b.Collection), cmp.Compare(a.Key, b.Key))
	})
	return objects, uncertain && len(objects) > 0
}

// addPayment adds a charge to the payment that is like p, unless the rules have returned all of it.
func addPayment(all []Payment, p Payment, charge wallet.Amounts) []Payment {
	if addGains(nil, charge, -1) == nil {
		return all
	}
	i := slices.IndexFunc(all, func(other Payment) bool {
		return other.Function == p.Function && other.Version == p.Version &&
			other.Uncertain == p.Uncertain && slices.Equal(other.Objects, p.Objects)
	})
	if i < 0 {
		i = len(all)
		all = append(all, p)
	}
	all[i].Charges++
	all[i].Spent = addGains(all[i].Spent, charge, -1)
	return all
}

// addGains adds the amounts that are positive after multiplying them by sign. The sum may be nil.
func addGains(
	sum map[string]route.Int64, amounts wallet.Amounts, sign int64,
) map[string]route.Int64 {
	for currency, n := range amounts {
		gain := route.Int64(n * sign)
		if gain <= 0 {
			continue
		}
		if sum == nil {
			sum = map[string]route.Int64{}
		}
		sum[currency] = min(sum[currency], math.MaxInt64-gain) + gain
	}
	return sum
}
