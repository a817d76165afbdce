package purchase

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
)

// unclaimed reports whether p is known only from notifications that named no player.
func (p *Purchase) unclaimed() bool { return p.User == (grid.ID{}) && p.Response == "" }

// Redeemable reports whether p is a one-time purchase that no validation has recorded, and that is
// known only because it was refunded and the refund was reversed.
func (p *Purchase) Redeemable() bool {
	return !p.Subscription && p.Response == "" && p.Refunded == 0 && p.Reversed != 0
}

// merged returns the stored purchase p, updated with a store's report about the same purchase.
// Reports can be repeated and arrive in any order, because clients replay old receipts and stores
// retry notifications.
func (p *Purchase) merged(report *Purchase) Purchase {
	m := *p
	if p.ignores(report) {
		return m
	}
	m.Provider = cmp.Or(report.Provider, p.Provider)
	if p.Subscription {
		m.User = cmp.Or(p.User, report.User)
		m.Response = cmp.Or(m.Response, report.Response)
		if p.Store == Custom && p.Variant == "" && p.awaitsEnvironment(report) {
			m.Environment = report.Environment
		}
		m.mergeSubscription(report)
	} else {
		m.Quantity = cmp.Or(p.Quantity, report.Quantity)
		m.mergeRefund(report)
		m.noteRefundScope(report, p.Refunded)
	}
	switch {
	case m.User == (grid.ID{}): // the report may contain details about a deleted player
		if m.Notification = p.Notification; !p.unclaimed() {
			m.Response = p.Response
		}
	case m.User != p.User:
		m.Response = cmp.Or(report.Response, m.Response)
	}
	return m
}

// ignores reports whether a report is about a test, although the stored purchase p was paid for.
// Only Google's tokens can lead to such a row; see SameOrder.
func (p *Purchase) ignores(report *Purchase) bool {
	return report.isTest() && p.Environment == Production
}

// noteRefundScope records whether a provider's refund covers the rest of the order. before is the
// time of the refund that p already had, or 0.
func (p *Purchase) noteRefundScope(report *Purchase, before int64) {
	switch {
	case p.Store != Custom || p.Subscription || p.Variant != "" || report.Refunded == 0:
	case report.Product == "":
		p.refundedAlone = false
	case before == 0:
		p.refundedAlone = true
	}
}

func (p *Purchase) mergeSubscription(report *Purchase) {
	order := p.comparePeriod(report)
	if order < 0 {
		return
	}
	shortens := report.Expires < p.Expires && !report.mayShorten()
	if order > 0 || report.AsOf >= p.AsOf && !shortens {
		if order > 0 || p.isPaidAgain(report) {
			p.Refunded = 0
		}
		p.Product, p.Expires = report.Product, report.Expires
		p.Period, p.AsOf = report.Period, report.AsOf
		p.Response = cmp.Or(report.Response, p.Response)
		p.Notification = cmp.Or(report.Notification, p.Notification)
	}
	p.mergeRefund(report)
}

// isPaidAgain reports whether a report shows a new payment for the stored subscription p.
func (p *Purchase) isPaidAgain(report *Purchase) bool {
	if report.Expires <= max(p.Expires, report.AsOf) {
		return false
	}
	// A provider may answer a replayed receipt with the expiry from before the refund.
	return p.Store != Custom || report.Notification != "" || report.Period > p.Refunded
}

// mayShorten reports whether the report p can shorten a subscription's current period.
func (p *Purchase) mayShorten() bool {
	switch p.Store {
	case Apple: // its receipts do not show extensions such as a grace period
		return p.Notification != ""
	case Custom:
		// A replayed receipt looks like a current one. If a refund shortened the subscription, such
		// a receipt would count as a new payment.
		return p.Notification != "" && p.Refunded == 0
	}
	return true
}

// comparePeriod returns -1, 0 or 1 if the report is about an earlier, the same or a later period
// than the stored subscription p.
func (p *Purchase) comparePeriod(report *Purchase) int {
	switch {
	case p.Period != 0 && report.Period != 0:
		return cmp.Compare(report.Period, p.Period)
	case p.Store == Custom: // a provider need not report the period
		return 0
	// The remaining cases estimate the order for an imported row, which has no period.
	case report.Period > max(p.Updated, p.Refunded) && report.Expires != p.Expires:
		return 1
	case p.Store == Google && report.Product == p.Product:
		return 0
	}
	return cmp.Compare(report.Expires, p.Expires)
}

// mergeRefund keeps the latest refund, unless the store has reversed it.
func (p *Purchase) mergeRefund(report *Purchase) {
	p.Reversed = max(p.Reversed, report.Reversed)
	if p.Refunded <= p.Reversed {
		p.Refunded = 0
	}
	if report.Refunded > max(p.Refunded, p.Reversed) {
		p.Refunded, p.AsOf = report.Refunded, max(p.AsOf, report.AsOf)
	}
}
