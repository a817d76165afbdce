package purchase

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
)

// appleTypes maps a notification's type, or its type and subtype, to the type that scripts receive.
// Other notifications only update the stored subscription.
var appleTypes = map[string]string{
	"SUBSCRIBED": purchase.Subscribed, "OFFER_REDEEMED": purchase.Subscribed,
	"DID_CHANGE_RENEWAL_PREF": purchase.Subscribed, "DID_RENEW": purchase.Renewed,
	"EXPIRED": purchase.Expired, "GRACE_PERIOD_EXPIRED": purchase.Expired,
	"REFUND": purchase.Refunded, "REVOKE": purchase.Refunded,
	"DID_CHANGE_RENEWAL_STATUS AUTO_RENEW_DISABLED": purchase.Cancelled,
}

// appleNotification verifies an App Store Server Notification of version 2. It returns nil for a
// notification that changes nothing.
func (s session) appleNotification(body []byte) (*purchase.Notification, error) {
	var envelope struct{ SignedPayload string }
	if json.Unmarshal(body, &envelope) != nil || envelope.SignedPayload == "" {
		return nil, purchase.Refusal("It has no signedPayload: select version 2 notifications.")
	}
	var m struct {
		NotificationType, Subtype, NotificationUUID string
		SignedDate                                  scalar
		Data                                        map[string]any
	}
	payload, err := s.openAppleJWS(envelope.SignedPayload, &m)
	if err != nil || m.Data == nil {
		return nil, err
	}
	p, err := s.openAppleData(m.Data)
	if p == nil {
		return nil, err
	}
	p.AsOf = cmp.Or(m.SignedDate.micros(), time.Now().UnixMicro())
	kind := cmp.Or(appleTypes[m.NotificationType], appleTypes[m.NotificationType+" "+m.Subtype])
	switch {
	case kind == purchase.Refunded:
		p.Refunded = cmp.Or(p.Refunded, p.AsOf)
	case m.NotificationType == "REFUND_REVERSED":
		p.Refunded, p.Reversed = 0, p.AsOf
	case !p.Subscription:
		return nil, nil // recording a new purchase here would make the player's receipt a replay
	}
	return &purchase.Notification{ID: cmp.Or(m.NotificationUUID, string(payload)), Type: kind,
		Age: time.Since(time.UnixMicro(p.AsOf)), Purchase: *p, Payload: encode(m.Data)}, nil
}

// openAppleData verifies the signed parts of a notification's data, and adds their payloads to data
// for scripts. It returns nil if the data has no transaction.
func (s session) openAppleData(data map[string]any) (_ *purchase.Purchase, err error) {
	bundle, _ := data["bundleId"].(string)
	signed, _ := data["signedTransactionInfo"].(string)
	if err := s.checkBundle(bundle); err != nil || signed == "" {
		return nil, err
	}
	var t appleTransaction
	data["transactionInfo"], err = s.openAppleJWS(signed, &t)
	if err := cmp.Or(err, s.checkBundle(t.BundleID)); err != nil {
		return nil, err
	}
	p := t.purchase()
	if signed, _ := data["signedRenewalInfo"].(string); signed != "" && p.Subscription {
		var renewal struct{ GracePeriodExpiresDate scalar }
		if data["renewalInfo"], err = s.openAppleJWS(signed, &renewal); err != nil {
			return nil, err
		}
		p.Expires = max(p.Expires, renewal.GracePeriodExpiresDate.micros())
	}
	return &p, nil
}
