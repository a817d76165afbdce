package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
)

// appleMessage verifies an App Store Server Notification of version 2.
func (s session) appleMessage(body []byte) (*message, error) {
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
	kind, known := appleEvents[m.NotificationType+" "+m.Subtype]
	if !known {
		if kind, known = appleEvents[m.NotificationType]; !known {
			s.warnUnknown(m.NotificationType)
		}
	}
	var t appleTransaction
	p, err := s.openAppleData(m.Data, &t)
	if p == nil {
		return nil, err
	}
	p.AsOf = cmp.Or(m.SignedDate.micros(), time.Now().UnixMicro())
	id := cmp.Or(m.NotificationUUID, string(payload))
	n := purchase.Notification{ID: id, Type: kind, Age: time.Since(time.UnixMicro(p.AsOf)),
		Payload: encode(m.Data), Payment: string(t.TransactionID)}
	switch {
	case kind == purchase.Refunded:
		p.Refunded = cmp.Or(p.Refunded, p.AsOf)
	case kind == purchase.RefundReversed:
		p.Refunded, p.Reversed = 0, p.AsOf
	case !p.Subscription:
		return nil, nil // recording a new purchase here would make the player's receipt a replay
	case kind == purchase.Expired && p.Expires > max(t.ExpiresDate.micros(), p.AsOf):
		n.Type = purchase.Updated // a grace period is still running
	case kind == purchase.Subscribed || kind == purchase.Renewed:
		// Two events can report one payment, such as an upgrade with an offer.
		n.OldID = id
		n.ID = encode([]any{kind, t.TransactionID, t.ProductID, t.ExpiresDate.micros()})
	}
	n.Purchase = *p
	return &message{id, func(context.Context) (report, error) {
		return report{notifications: []purchase.Notification{n}}, nil
	}}, nil
}

// openAppleData verifies the signed parts of a notification's data, and adds their payloads to data
// for scripts. It decodes the transaction into t, and returns nil if the data has no transaction.
func (s session) openAppleData(
	data map[string]any, t *appleTransaction,
) (_ *purchase.Purchase, err error) {
	bundle, _ := data["bundleId"].(string)
	signed, _ := data["signedTransactionInfo"].(string)
	if err := s.checkBundle(bundle); err != nil || signed == "" {
		return nil, err
	}
	data["transactionInfo"], err = s.openAppleJWS(signed, t)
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
