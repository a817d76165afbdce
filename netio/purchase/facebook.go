package purchase

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

// verifyFacebook checks a signed request locally. Each app has its own secret, so the signature
// also proves that the purchase belongs to this app.
func (s session) verifyFacebook(
	_ context.Context, q *purchase.Receipt,
) ([]purchase.Purchase, error) {
	payload, ok := provider.FacebookPayload(q.Data, s.FacebookSecrets)
	if !ok {
		return nil, errSignature
	}
	var r struct {
		Action  string      `json:"payment_action_type"`
		Product string      `json:"product_id"`
		Token   scalar      `json:"purchase_token"`
		Seconds json.Number `json:"purchase_time"`
	}
	if json.Unmarshal(payload, &r) != nil {
		return nil, purchase.Refusal("The signed request is malformed.")
	}
	if r.Action != "" && !strings.EqualFold(r.Action, "charge") {
		return nil, purchase.Refusal("The payment is a %.20q, not a charge.", r.Action)
	}
	seconds, _ := r.Seconds.Float64() // 0 if absent
	return []purchase.Purchase{{Store: purchase.FacebookInstant, Transaction: string(r.Token),
		Product: r.Product, Purchased: int64(seconds * 1e6), Environment: purchase.Production,
		Response: string(payload)}}, nil
}
