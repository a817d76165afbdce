package admin

import "github.com/thronggrid/throng/netio/purchase"

func purchasesTable(s *Sample) []Metric {
	each := perItem("store", s.Purchases,
		func(x *purchase.Stats) string { return x.Store.String() })
	return []Metric{
		each("throng_iap_receipts_accepted_total", Counter,
			"Valid receipts, including receipts that were seen before.",
			func(x *purchase.Stats) float64 { return float64(x.Receipts.Accepted) }),
		each("throng_iap_receipts_refused_total", Counter, "Receipts that were refused as invalid.",
			func(x *purchase.Stats) float64 { return float64(x.Receipts.Refused) }),
		each("throng_iap_receipts_failed_total", Counter,
			"Receipts left unverified because the store was unavailable or rejected the server.",
			func(x *purchase.Stats) float64 { return float64(x.Receipts.Failed) }),
		each("throng_iap_notifications_accepted_total", Counter,
			"Valid notifications from a store, including duplicates.",
			func(x *purchase.Stats) float64 { return float64(x.Notifications.Accepted) }),
		each("throng_iap_notifications_refused_total", Counter,
			"Store notifications that were refused as invalid.",
			func(x *purchase.Stats) float64 { return float64(x.Notifications.Refused) }),
		each("throng_iap_notifications_failed_total", Counter,
			"Notifications that the store was asked to send again.",
			func(x *purchase.Stats) float64 { return float64(x.Notifications.Failed) }),
		each("throng_iap_notifications_waiting", Gauge,
			"The cluster's stored notifications that wait for their store, player or callback.",
			func(x *purchase.Stats) float64 { return float64(x.Waiting) }),
		each("throng_iap_notifications_retried_total", Counter,
			"Failed attempts to confirm a stored notification or to run its callback.",
			func(x *purchase.Stats) float64 { return float64(x.Retries) }),
		each("throng_iap_abandoned_total", Counter,
			"Notifications and acknowledgements that were given up after all their retries.",
			func(x *purchase.Stats) float64 { return float64(x.Abandoned) }),
		each("throng_iap_acknowledgements_failed_total", Counter,
			"Failed attempts to acknowledge a purchase to its store.",
			func(x *purchase.Stats) float64 { return float64(x.AcknowledgeFailures) }),
	}
}
