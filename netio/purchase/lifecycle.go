package purchase

import "github.com/thronggrid/throng/grid/purchase"

// These tables list each event that a store documents, and the type that the game's callback gets.
// An event without a type only updates the stored purchase. TestManualListsEvents compares the
// tables with the manual.

// appleEvents is indexed by notification type and subtype, or by the type for all other subtypes.
var appleEvents = map[string]string{
	"SUBSCRIBED":                      purchase.Subscribed,
	"DID_RENEW":                       purchase.Renewed,
	"DID_CHANGE_RENEWAL_PREF UPGRADE": purchase.Subscribed,
	"DID_CHANGE_RENEWAL_PREF":         "",
	"OFFER_REDEEMED INITIAL_BUY":      purchase.Subscribed,
	"OFFER_REDEEMED RESUBSCRIBE":      purchase.Subscribed,
	"OFFER_REDEEMED UPGRADE":          purchase.Subscribed,
	"OFFER_REDEEMED":                  "",

	"DID_CHANGE_RENEWAL_STATUS AUTO_RENEW_DISABLED": purchase.Cancelled,
	"DID_CHANGE_RENEWAL_STATUS":                     "",

	"DID_FAIL_TO_RENEW GRACE_PERIOD": purchase.Updated,
	"DID_FAIL_TO_RENEW":              purchase.Expired,
	"GRACE_PERIOD_EXPIRED":           purchase.Expired,
	"EXPIRED":                        purchase.Expired,
	"RENEWAL_EXTENDED":               purchase.Updated,
	"METADATA_UPDATE":                purchase.Updated,
	"MIGRATION":                      purchase.Updated,
	"REFUND":                         purchase.Refunded,
	"REVOKE":                         purchase.Refunded,
	"REFUND_REVERSED":                purchase.RefundReversed,

	"ONE_TIME_CHARGE": "", "CONSUMPTION_REQUEST": "", "REFUND_DECLINED": "", "PRICE_INCREASE": "",
	"PRICE_CHANGE": "", "RENEWAL_EXTENSION": "", "EXTERNAL_PURCHASE_TOKEN": "",
	"RESCIND_CONSENT": "", "TEST": "",
}

type googleEvent struct{ name, callback string }

// googleEvents is indexed by the type of a subscription notification.
var googleEvents = map[int]googleEvent{
	1:  {"RECOVERED", purchase.Renewed},
	2:  {"RENEWED", purchase.Renewed},
	3:  {"CANCELED", purchase.Cancelled},
	4:  {"PURCHASED", purchase.Subscribed},
	5:  {"ON_HOLD", purchase.Expired},
	6:  {"IN_GRACE_PERIOD", purchase.Updated},
	7:  {"RESTARTED", ""},
	8:  {"PRICE_CHANGE_CONFIRMED", ""},
	9:  {"DEFERRED", purchase.Updated},
	10: {"PAUSED", purchase.Expired},
	11: {"PAUSE_SCHEDULE_CHANGED", ""},
	12: {"REVOKED", purchase.Refunded},
	13: {"EXPIRED", purchase.Expired},
	17: {"ITEMS_CHANGED", purchase.Updated},
	18: {"CANCELLATION_SCHEDULED", ""},
	19: {"PRICE_CHANGE_UPDATED", ""},
	20: {"PENDING_PURCHASE_CANCELED", ""},
	22: {"PRICE_STEP_UP_CONSENT_UPDATED", ""},
}

// googleRefunds is indexed by the refund type of a voided purchase notification.
var googleRefunds = map[int]googleEvent{
	1: {"FULL_REFUND", purchase.Refunded},
	2: {"QUANTITY_BASED_PARTIAL_REFUND", purchase.PartiallyRefunded},
}
