package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"

	"github.com/thronggrid/throng/grid/purchase"
)

// appleReceipt is the response of verifyReceipt, which checks receipts from before StoreKit 2.
type appleReceipt struct {
	Status      *int
	Retryable   any `json:"is-retryable"` // a boolean, or 0 or 1
	Environment string
	Receipt     struct {
		BundleID string            `json:"bundle_id"`
		InApp    []json.RawMessage `json:"in_app"`
	}
	Latest   []json.RawMessage `json:"latest_receipt_info"`
	Renewals []struct {
		Original string `json:"original_transaction_id"`
		GraceEnd scalar `json:"grace_period_expires_date_ms"`
	} `json:"pending_renewal_info"`

	text string // the whole response
}

// appleReceiptItem has the fields of appleTransaction, under verifyReceipt's names.
type appleReceiptItem struct {
	BundleID, Environment string
	ProductID             string `json:"product_id"`
	AppAccountToken       string `json:"app_account_token"`
	TransactionID         scalar `json:"transaction_id"`
	OriginalTransactionID scalar `json:"original_transaction_id"`
	PurchaseDate          scalar `json:"purchase_date_ms"`
	OriginalPurchaseDate  scalar `json:"original_purchase_date_ms"`
	ExpiresDate           scalar `json:"expires_date_ms"`
	RevocationDate        scalar `json:"cancellation_date_ms"`
	SignedDate            scalar
	Quantity              scalar
}

var appleReasons = map[int]string{21002: " The receipt is malformed.",
	21003: " The receipt could not be authenticated.", 21006: " The subscription has expired.",
	21010: " The Apple account was not found."}

var base64Text = regexp.MustCompile(`^[A-Za-z0-9+/\s]+[=\s]*$`)

// fetchAppleReceipt asks the production service, and then the sandbox if Apple says so.
func (s session) fetchAppleReceipt(ctx context.Context, data string) (r appleReceipt, err error) {
	const unreadable = 21002 // the receipt is malformed, or Apple has a temporary problem
	const wrongSecret, unavailable, isSandbox, internalError = 21004, 21005, 21007, 21009
	body := map[string]any{"receipt-data": data, "exclude-old-transactions": true}
	if secret := cmp.Or(s.override.Secret, s.AppleSecret); secret != "" {
		body["password"] = secret
	}
	for _, host := range []string{"buy", "sandbox"} {
		r = appleReceipt{}
		q := request{URL: "https://" + host + ".itunes.apple.com/verifyReceipt", JSON: encode(body)}
		if r.text, err = s.fetch(ctx, q, &r); err != nil || r.Status == nil {
			return r, cmp.Or(err, s.malformed())
		}
		if *r.Status != isSandbox {
			break
		}
	}
	switch status := *r.Status; {
	case status == 0:
		return r, s.checkBundle(r.Receipt.BundleID)
	case status == wrongSecret:
		return r, s.badCredentials(status)
	case status == unavailable, status == internalError, r.Retryable == true, r.Retryable == 1.0,
		status/100 == 211 && r.Retryable == nil,
		status == unreadable && base64Text.MatchString(data):
		return r, s.outage("status %d", status)
	}
	return r, purchase.Refusal("Status: %d.%s", *r.Status, appleReasons[*r.Status])
}

// verifyAppleReceipt returns all one-time purchases in an old receipt, or the latest period of each
// subscription. The subscription that expires last comes first.
func (s session) verifyAppleReceipt(
	ctx context.Context, q *purchase.Receipt,
) (all []purchase.Purchase, err error) {
	r, err := s.fetchAppleReceipt(ctx, q.Data)
	if err != nil {
		return nil, err
	}
	type identity struct{ transaction, product string }
	items := slices.Concat(r.Latest, r.Receipt.InApp)
	positions := map[identity]int{}
	for _, item := range items {
		p, err := r.purchase(item)
		key := identity{transaction: p.Transaction}
		if !p.Subscription { // a subscription can change its product
			key.product = p.Product
		}
		switch i, seen := positions[key]; {
		case err != nil:
			return nil, s.malformed()
		case p.Subscription != q.Subscription:
		case !seen:
			positions[key] = len(all)
			all = append(all, p)
		case cmp.Or(p.Period-all[i].Period, p.Expires-all[i].Expires, p.Refunded) > 0:
			all[i] = p
		}
	}
	switch {
	case len(items) == 0:
		return nil, purchase.Refusal("It contains no purchases.")
	case len(all) == 0:
		return nil, errWrongCall(q.Subscription)
	case len(all)*len(r.text) <= purchase.ResponseBytesMax: // each can keep the whole response
		for i := range all {
			all[i].Response = r.text
		}
	}
	slices.SortStableFunc(all,
		func(a, b purchase.Purchase) int { return cmp.Compare(b.Expires, a.Expires) })
	return all, nil
}

// purchase converts one item of the receipt. The result's Response lists only that item.
func (r *appleReceipt) purchase(item json.RawMessage) (purchase.Purchase, error) {
	t := appleReceiptItem{Environment: r.Environment}
	err := json.Unmarshal(item, &t)
	p := (*appleTransaction)(&t).purchase()
	for _, renewal := range r.Renewals {
		if p.Subscription && renewal.Original == p.Transaction {
			p.Expires = max(p.Expires, renewal.GraceEnd.micros())
		}
	}
	p.Response = encode(map[string]any{"status": 0, "environment": r.Environment,
		"receipt": map[string]any{"bundle_id": r.Receipt.BundleID, "in_app": []any{item}}})
	return p, err
}
