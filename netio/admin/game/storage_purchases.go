package game

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The values of StoreChange.Cause.
const (
	CausePurchase     = "purchase"     // a grant
	CauseNotification = "notification" // the callback for a refund, a renewal or a similar event
)

// StoreChange is a write for a store since the backup, which a restore or faulty code conflicts
// with. A purchase is listed only if faulty code has written to its object later.
type StoreChange struct {
	TouchTarget
	Cause    string   `json:"cause"`
	Products []string `json:"products,omitempty"` // the ones that the write may have been for
	Outcome  string   `json:"outcome"`            // such as DecisionKept
}

// storeRecord holds a player's purchases and subscriptions.
type storeRecord struct {
	all    []purchase.Purchase
	hidden bool // the caller may not see the products
}

func readStoreRecord(c *route.Call, user grid.ID) (*storeRecord, error) {
	s := &storeRecord{hidden: !c.Actor.Sees(route.WalletsRead)}
	for _, subscriptions := range []bool{false, true} {
		q := purchase.ListRequest{Subscriptions: subscriptions, User: user}
		for more := true; more; more = q.Cursor != nil {
			page, err := route.Do(c, purchase.List, &q)
			if err != nil {
				return nil, err
			}
			for _, p := range page.Purchases {
				p.Response = "" // these can be large
				p.Notification = ""
				s.all = append(s.all, p)
			}
			q.Cursor = page.Next
		}
	}
	return s, nil
}

// products returns the products of the selected purchases.
func (s *storeRecord) products(selects func(*purchase.Purchase) bool) (all []string) {
	for i := range s.all {
		if !selects(&s.all[i]) {
			continue
		}
		if s.hidden {
			return []string{"(hidden from your role)"}
		}
		all = append(all, s.all[i].Product)
	}
	return all
}

// boughtSince returns the products that were bought or renewed from a time on.
func (s *storeRecord) boughtSince(since int64) []string {
	return s.products(func(p *purchase.Purchase) bool { return max(p.Created, p.Period) >= since })
}

// refundedSince returns the products whose refund was recorded from a time on.
func (s *storeRecord) refundedSince(since int64) []string {
	return s.products(func(p *purchase.Purchase) bool {
		return p.Refunded != 0 && p.Updated >= since
	})
}

// recordedBefore returns when the purchase for a grant was recorded. A touch is noted after its
// commit, so that is the last one before it. If clocks differ, it falls back to an earlier time.
func (s *storeRecord) recordedBefore(grant int64) int64 {
	earliest := grant - touch.ChargeWithin.Microseconds()
	latest := earliest
	for _, p := range s.all {
		if p.Created <= grant {
			latest = max(latest, p.Created)
		}
	}
	return latest
}

// storeWrites sums up the writes for a store to one object, from some time on.
type storeWrites struct {
	target   touch.Target
	since    int64
	grants   []touch.Touch
	notified int64 // the last write by a notification's callback, or 0
}

func (f faultyWrites) storeWrites(all []touch.Touch, target touch.Target, since int64) storeWrites {
	w := storeWrites{target: target, since: since}
	for _, t := range all {
		if t.Target != target {
			continue
		}
		if t.Granted >= since {
			w.grants = append(w.grants, t)
		}
		// An operator who names the callback itself wants its writes undone.
		isNamed := func(w grid.Writes) bool { return w.Function != "" && t.Matches(&w) }
		isCallback := isStoreCallback(t.Function) && !slices.ContainsFunc(f, isNamed)
		if isCallback && t.Last >= since {
			w.notified = max(w.notified, t.Last)
		}
	}
	return w
}

// isStoreCallback reports whether a function is the callback for a store's notifications.
func isStoreCallback(function string) bool {
	kind, _, hasKind := strings.Cut(function, ":")
	return hasKind && (strings.HasPrefix(kind, "purchase_notification_") ||
		strings.HasPrefix(kind, "subscription_notification_"))
}

func (w *storeWrites) exist() bool { return len(w.grants) > 0 || w.notified != 0 }

// lostGoods returns the products that were granted before a faulty write, and are not refunded.
// The backup does not have their goods.
func (w *storeWrites) lostGoods(s *storeRecord, damaged int64) (products []string, lost bool) {
	mayHaveGranted := func(p *purchase.Purchase) bool {
		return p.Created >= w.since && slices.ContainsFunc(w.grants, func(t touch.Touch) bool {
			// A faulty function's own grant has not overwritten itself.
			isLast := p.Created == s.recordedBefore(t.Granted)
			overwritten := t.Granted < damaged || !isLast && p.Created < damaged
			return overwritten && s.recordedBefore(t.First) <= p.Created && p.Created <= t.Granted
		})
	}
	if s.products(mayHaveGranted) == nil { // the buyer may be another player
		return nil, slices.ContainsFunc(w.grants,
			func(t touch.Touch) bool { return t.Granted < damaged })
	}
	products = s.products(func(p *purchase.Purchase) bool {
		return p.Refunded == 0 && mayHaveGranted(p)
	})
	return products, products != nil
}

// changes returns the conflicts to name. damaged is the time of the last faulty write, and outcome
// is what a restore does with the object, or "" if it finds no difference from the backup.
func (w *storeWrites) changes(s *storeRecord, damaged int64, outcome string) (all []StoreChange) {
	target := touchTarget(w.target)
	if products, lost := w.lostGoods(s, damaged); lost {
		all = append(all, StoreChange{target, CausePurchase, products, DecisionNotRepaired})
	}
	if outcome != DecisionOverwritten && damaged > w.notified {
		outcome = DecisionNotRepaired
	}
	if w.notified != 0 && outcome != "" {
		products := s.products(func(p *purchase.Purchase) bool {
			isNotified := p.Subscription || p.Refunded != 0 || p.Reversed != 0
			return isNotified && p.Updated >= w.since
		})
		all = append(all, StoreChange{target, CauseNotification, products, outcome})
	}
	return all
}

// storeChanges returns the conflicts that restores have named in the targets of faulty writes.
func (f faultyWrites) storeChanges(
	c *route.Call, user grid.ID, touches []touch.Touch,
) (all []StoreChange, err error) {
	var store *storeRecord
	seen := map[touch.Target]bool{}
	for _, t := range touches {
		i := slices.IndexFunc(f, func(w grid.Writes) bool { return t.Matches(&w) })
		if t.StoreSince == 0 || i < 0 || seen[t.Target] {
			continue
		}
		seen[t.Target] = true
		if store == nil {
			store, err = readStoreRecord(c, user)
			if err != nil {
				return nil, err
			}
		}
		outcome := DecisionKept
		if t.Repaired(&f[i]) {
			outcome = DecisionOverwritten
		}
		w := f.storeWrites(touches, t.Target, t.StoreSince)
		all = append(all, w.changes(store, f.lastWrite(touches, t.Target), outcome)...)
	}
	return all, nil
}

// lastWrite returns the time of the last faulty write to a target, or 0.
func (f faultyWrites) lastWrite(touches []touch.Touch, target touch.Target) (last int64) {
	for _, t := range touches {
		for _, w := range f {
			if t.Target == target && t.Matches(&w) {
				last = max(last, t.LastIn(&w))
			}
		}
	}
	return last
}
