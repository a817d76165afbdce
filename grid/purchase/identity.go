package purchase

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Several purchases can have one transaction ID: the products of an order, a test order and the
// real one, or the purchases of two built-in stores. The first to be recorded gets the plain key,
// as every purchase did below feature level 7. Each later one gets a Variant.
//
// Giving every new row a longer key would be simpler. But the stored rows have the plain key, and a
// purchase whose row is not found is granted again.

// isTest reports whether p cost nothing. An unknown environment counts as production, so that a
// provider can start to report it.
func (p *Purchase) isTest() bool { return p.Environment == Sandbox }

// hashVariant returns the Variant for a product in p's environment. It is a hash, because a key has
// no room for two IDs of full length.
func (p *Purchase) hashVariant(product string) string {
	environment := "real "
	if p.isTest() {
		environment = "test "
	}
	sum := sha256.Sum256([]byte(environment + product))
	return hex.EncodeToString(sum[:16])
}

// hasFixedProduct reports whether the product is part of p's identity. A subscription keeps its ID
// through a change of plan. For Google, the client names the product and Google need not confirm
// it, so only an ItemID tells the products of a token apart.
func (p *Purchase) hasFixedProduct() bool { return !p.Subscription && p.Store != Google }

// variants returns the variants of the rows that may store p, the most specific first.
func (p *Purchase) variants() []string {
	anyProduct := p.hashVariant("")
	if p.Product == "" || !p.hasFixedProduct() && p.Store != Custom {
		return []string{anyProduct, ""}
	}
	return []string{p.hashVariant(p.Product), anyProduct, ""}
}

// SameOrder reports whether the stored purchase p has the store and environment of a report with
// its transaction ID.
func (p *Purchase) SameOrder(report *Purchase) bool {
	switch {
	case p.StoreNumber() != report.StoreNumber():
		return false
	case p.isTest() == report.isTest():
		return true
	case p.Store == Custom:
		return p.awaitsEnvironment(report)
	case p.Store == Google && (p.Subscription || p.AsOf == 0):
		// A token is unique across environments, so it has the last word for a chain of tokens,
		// and for an environment that Nakama recorded.
		return true
	}
	// The built-in stores always report the environment, so only an import or a backend omits it.
	return p.Environment == Unknown || report.Environment == Unknown
}

// awaitsEnvironment reports whether p is known only from notifications without an environment, and
// the report is its buyer's validation.
func (p *Purchase) awaitsEnvironment(report *Purchase) bool {
	onlyNotified := p.Environment == Unknown && p.Response == ""
	sameBuyer := p.User == (grid.ID{}) || p.User == report.User
	return onlyNotified && sameBuyer && report.Notification == ""
}

// mayBeTestOf reports whether a test receipt may be the one that was granted as the stored purchase
// p, before its provider reported environments. A refund must not rely on that, as p may be real.
func (p *Purchase) mayBeTestOf(report *Purchase) bool {
	isUnlabelled := p.Store == Custom && p.Environment == Unknown && p.validated()
	isReceipt := report.Notification == "" && report.Refunded == 0
	return isUnlabelled && isReceipt && !p.Subscription && p.Product == report.Product
}

// refundsOrder reports whether the stored purchase p has a refund that also covers the products of
// its order that have no row.
func (p *Purchase) refundsOrder() bool {
	return p.Store == Custom && p.Variant == "" && p.Refunded != 0 && !p.refundedAlone
}

// covers reports whether the stored purchase p answers a report with its transaction ID.
func (p *Purchase) covers(report *Purchase) bool {
	switch {
	case !p.SameOrder(report):
		return p.mayBeTestOf(report)
	case p.Product == report.Product || p.Product == "" || report.Product == "":
		return true
	case p.Subscription:
		return !report.parallel
	}
	return !p.hasFixedProduct() || p.refundsOrder()
}

// lookUp returns the stored purchase that covers the report p, or nil. It sets p.Variant to the
// row's variant, or else to the one that a new row needs.
func (p *Purchase) lookUp(v record.Reader) (*Purchase, error) {
	plainTaken := false
	for _, variant := range p.variants() {
		p.Variant = variant
		stored, err := get(v, p.Subscription, p.rowKey())
		if err != nil {
			return nil, err
		}
		if stored != nil && stored.covers(p) {
			return stored, nil
		}
		plainTaken = variant == "" && stored != nil
	}
	switch {
	case !plainTaken:
		p.Variant = ""
	case p.hasFixedProduct() || p.parallel:
		p.Variant = p.hashVariant(p.Product)
	default:
		p.Variant = p.hashVariant("")
	}
	return nil, nil
}

// order identifies the purchases that were paid for together.
type order struct {
	store       int
	test        bool
	transaction string
}

func (p *Purchase) order() order { return order{p.StoreNumber(), p.isTest(), p.Transaction} }

// markParallel marks a provider's subscriptions that share their ID and period with a running one
// for another product. They were bought together, so neither is a change of plan.
func markParallel(all []Purchase, now int64) {
	type period struct {
		order
		start int64
	}
	running := map[period][]*Purchase{}
	for i := range all {
		p := &all[i]
		if p.Store == Custom && p.Subscription && p.Expires > now {
			key := period{p.order(), p.Period}
			running[key] = append(running[key], p)
		}
	}
	for _, group := range running {
		differs := func(p *Purchase) bool { return p.Product != group[0].Product }
		parallel := slices.ContainsFunc(group, differs)
		for _, p := range group {
			p.parallel = parallel
		}
	}
}

// addUpRepeats turns a product that a provider lists several times in one order into one purchase
// with their total quantity.
func addUpRepeats(all []Purchase) (distinct []Purchase) {
	type identity struct {
		order
		product string
	}
	places := map[identity]int{}
	for _, p := range all {
		key := identity{p.order(), p.Product}
		adds := p.Store == Custom && !p.Subscription && p.Refunded == 0
		if at, repeats := places[key]; adds && repeats {
			distinct[at].SetUnits(distinct[at].Units() + p.Units())
			continue
		}
		if adds {
			places[key] = len(distinct)
		}
		distinct = append(distinct, p)
	}
	return distinct
}
