package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

const (
	googleTokenURL = "https://oauth2.googleapis.com/token"
	googleAppsURL  = "https://androidpublisher.googleapis.com/androidpublisher/v3/applications/"
)

// googleReceipt identifies a purchase. Everything else about the purchase comes from Google.
type googleReceipt struct {
	PackageName, ProductID, PurchaseToken string
	ProductIDs                            []string // of a bundle
}

// parseGoogleReceipt parses the JSON from Play Billing, also inside the wrappers that Unity adds.
func parseGoogleReceipt(text string) (googleReceipt, error) {
	for range 3 {
		var r struct {
			googleReceipt
			Payload, JSON string
		}
		if json.Unmarshal([]byte(text), &r) == nil && r.PurchaseToken != "" {
			return r.googleReceipt, nil
		}
		text = cmp.Or(r.JSON, r.Payload)
	}
	return googleReceipt{}, purchase.Refusal(
		"It must be JSON with packageName, productId and purchaseToken.")
}

func (s session) checkGoogleReceipt(r googleReceipt) error {
	if !plainID.MatchString(r.PurchaseToken) {
		return purchase.Refusal("The purchase token is malformed.")
	}
	return checkApp(r.PackageName, s.GooglePackages, "iap_google_packages")
}

func (s session) googleLogin() login {
	account := purchase.Credentials{Email: cmp.Or(s.override.Email, s.Google.Email),
		Secret: cmp.Or(s.override.Secret, s.Google.Secret)}
	return login{account, func() (request, error) {
		key, err := jwt.ParseRSAPrivateKeyFromPEM([]byte(account.Secret))
		if err != nil {
			return request{}, fault.New(fault.InvalidArgument,
				"Google's private key must be an RSA key in PEM format.")
		}
		now := time.Now().Unix()
		assertion, err := jwt.NewWithClaims(jwt.SigningMethodRS256, jwt.MapClaims{
			"iss": account.Email, "aud": googleTokenURL, "iat": now, "exp": now + 3600,
			"scope": "https://www.googleapis.com/auth/androidpublisher"}).SignedString(key)
		return request{URL: googleTokenURL, Form: url.Values{"assertion": {assertion},
			"grant_type": {"urn:ietf:params:oauth:grant-type:jwt-bearer"}}}, err
	}, func(token string) string { return "Bearer " + token }}
}

var errGoogleUnknown = purchase.Refusal(
	"Google does not know this purchase of this product, or its token has expired.")

// callGoogle calls a path below an app's "purchases" resource, and posts the JSON body unless that
// is empty. It decodes the response into v and returns its text.
func (s session) callGoogle(ctx context.Context, app, path, body string, v any) (string, error) {
	r, err := s.sendAs(ctx, s.googleLogin(),
		request{URL: googleAppsURL + app + "/purchases/" + path, JSON: body})
	switch r.status {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusGone:
		return "", errGoogleUnknown
	case http.StatusForbidden:
		return "", s.outage("the server's account has no permission or has used up its quota")
	}
	return r.body, cmp.Or(err, s.decode(r, v))
}

func (s session) verifyGoogle(
	ctx context.Context, q *purchase.Receipt,
) ([]purchase.Purchase, error) {
	r, err := parseGoogleReceipt(q.Data)
	if err := cmp.Or(err, s.checkGoogleReceipt(r)); err != nil {
		return nil, err
	}
	var all []purchase.Purchase
	if q.Subscription {
		var x googleSubscription
		x, err = s.fetchGoogleSubscription(ctx, r)
		for _, item := range x.items { // the reply shows the first
			if item.ProductID == r.ProductID && item.active() {
				all = slices.Insert(all, 0, item.purchase)
			} else {
				all = append(all, item.purchase)
			}
		}
	} else {
		all, err = s.verifyGooglePurchase(ctx, r)
	}
	if err == errPending { // remember that a player is waiting, for acknowledgeNotified
		id, linkErr := s.backlog.Linked(ctx, r.PurchaseToken)
		if linkErr == nil && id == "" {
			linkErr = s.backlog.Link(ctx, r.PurchaseToken, r.PurchaseToken)
		}
		err = cmp.Or(retryable(linkErr), err)
	}
	return all, err
}

// verifyGooglePurchase is like fetchGooglePurchase. If a receipt names one product, but its token
// is recorded with another, it also asks Google whether both belong to one bundle.
func (s session) verifyGooglePurchase(
	ctx context.Context, r googleReceipt,
) ([]purchase.Purchase, error) {
	all, err := s.fetchGooglePurchase(ctx, r)
	if err != nil || len(all) > 1 {
		return all, err
	}
	stored, err := s.googleItems(ctx, false, r.PurchaseToken)
	if err != nil {
		return nil, retryable(err)
	}
	product := all[0].Product
	holdsToken := func(p purchase.Purchase) bool {
		return p.Transaction == r.PurchaseToken && p.Product != product
	}
	if !slices.ContainsFunc(stored, holdsToken) {
		return all, nil
	}
	_, bundle, err := s.fetchGoogleProducts(ctx, r)
	if err != nil {
		return nil, err
	}
	for _, p := range bundle {
		if p.Product == product {
			return []purchase.Purchase{p}, nil
		}
	}
	return nil, errOtherProduct
}

var errOtherProduct = purchase.Refusal("The token belongs to another product.")

// errPending is retryable, so that the game keeps the receipt.
var errPending error = &fault.Error{Code: fault.Unavailable, Retry: time.Minute,
	Message: "The payment is pending: validate it again once it is complete."}

var errGoogleCancelled = purchase.Refusal("State: 1. The purchase was cancelled or refunded.")

// googleAccount holds the IDs that a game attached to a purchase.
type googleAccount struct{ ObfuscatedExternalAccountID, ObfuscatedExternalProfileID string }

func (a googleAccount) player() grid.ID {
	return playerID(a.ObfuscatedExternalAccountID, a.ObfuscatedExternalProfileID)
}

// fetchGooglePurchase returns the products of a one-time purchase that is paid for.
func (s session) fetchGooglePurchase(
	ctx context.Context, r googleReceipt,
) ([]purchase.Purchase, error) {
	if r.ProductID == "" || len(r.ProductIDs) > 1 {
		x, all, err := s.fetchGoogleProducts(ctx, r)
		states := map[string]scalar{"PURCHASED": "0", "CANCELLED": "1", "PENDING": "2"}
		return all, cmp.Or(err, s.checkState(states[x.PurchaseStateContext.PurchaseState]))
	}
	if !plainID.MatchString(r.ProductID) {
		return nil, purchase.Refusal("The product ID is malformed.")
	}
	var x struct {
		googleAccount
		PurchaseState, PurchaseType, PurchaseTimeMillis scalar
		Quantity, RefundableQuantity                    scalar
		ProductID                                       string
	}
	path := "products/" + r.ProductID + "/tokens/" + r.PurchaseToken
	text, err := s.callGoogle(ctx, r.PackageName, path, "", &x)
	if err := cmp.Or(err, s.checkState(x.PurchaseState)); err != nil {
		return nil, err
	}
	if x.ProductID != "" && x.ProductID != r.ProductID {
		return nil, errOtherProduct
	}
	p := purchase.Purchase{Store: purchase.Google, Transaction: r.PurchaseToken,
		Product: r.ProductID, Purchased: x.PurchaseTimeMillis.micros(), Response: text,
		Environment: environment(x.PurchaseType == "0"), User: x.player()}
	// Units that were refunded before the validation must not be granted.
	p.SetUnits(cmp.Or(x.RefundableQuantity.number(), x.Quantity.number()))
	return []purchase.Purchase{p}, nil
}

func (s session) checkState(state scalar) error {
	switch state {
	case "0":
		return nil
	case "1":
		return errGoogleCancelled
	case "2":
		return errPending
	}
	return s.malformed()
}

// googleProducts is Google's ProductPurchaseV2 resource.
type googleProducts struct {
	googleAccount
	ProductLineItem []struct {
		ProductID           string
		ProductOfferDetails struct{ Quantity, RefundableQuantity int }
	}
	PurchaseStateContext   struct{ PurchaseState string }
	TestPurchaseContext    *struct{}
	PurchaseCompletionTime time.Time
}

// fetchGoogleProducts returns all products of a one-time purchase, whatever its state.
func (s session) fetchGoogleProducts(
	ctx context.Context, r googleReceipt,
) (x googleProducts, all []purchase.Purchase, _ error) {
	text, err := s.callGoogle(ctx, r.PackageName, "productsv2/tokens/"+r.PurchaseToken, "", &x)
	if err != nil || len(x.ProductLineItem) == 0 {
		return x, nil, cmp.Or(err, s.malformed())
	}
	for _, item := range x.ProductLineItem {
		id := r.PurchaseToken
		if len(x.ProductLineItem) > 1 {
			id = purchase.ItemID(id, item.ProductID)
		}
		p := purchase.Purchase{Store: purchase.Google, Transaction: id,
			Product: item.ProductID, User: x.player(), Response: text,
			Environment: environment(x.TestPurchaseContext != nil),
			Purchased:   max(x.PurchaseCompletionTime.UnixMicro(), 0)}
		units := item.ProductOfferDetails
		p.SetUnits(cmp.Or(units.RefundableQuantity, units.Quantity))
		all = append(all, p)
	}
	return x, all, nil
}
