package main

import "github.com/thronggrid/throng/grid/purchase"

// purchase returns a request that records the player's purchase of a product.
func (s *fixture) purchase(product string) *purchase.RecordRequest {
	return &purchase.RecordRequest{Purchases: []purchase.Purchase{
		{Transaction: s.user.String() + product, User: s.user, Product: product}}}
}

func purchases() []rule {
	return []rule{{
		what: "record a purchase without a receipt", may: backend,
		ask: ask(purchase.Record,
			func(s *fixture) *purchase.RecordRequest { return s.purchase("gems") }),
		sdk: "RecordPurchases",
	}, {
		what: "list one-time purchases", may: backend,
		ask: ask(purchase.List, func(s *fixture) *purchase.ListRequest {
			return &purchase.ListRequest{User: s.user}
		}),
		sdk: "Purchases", shows: "no_ads",
	}, {
		what: "record the progress of a store's notification", may: backend, idle: true,
		ask: ask(purchase.Deliver, func(s *fixture) *purchase.DeliverRequest {
			return &purchase.DeliverRequest{Notification: s.user, Step: purchase.Failed}
		}),
	}}
}
