package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

const (
	googleTokenURL = "https://oauth2.googleapis.com/token"
	googleAppsURL  = "https://androidpublisher.googleapis.com/androidpublisher/v3/applications/"
)

// googleReceipt identifies a purchase. Everything else about the purchase comes from Google.
type googleReceipt struct{ PackageName, ProductID, PurchaseToken string }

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
	if q.Subscription {
		x, err := s.fetchGoogleSubscription(ctx, r)
		return []purchase.Purchase{x.purchase}, err
	}
	if !plainID.MatchString(r.ProductID) {
		return nil, purchase.Refusal("The product ID is malformed.")
	}
	var x struct {
		PurchaseState, PurchaseType, PurchaseTimeMillis scalar
		ProductID                                       string
	}
	path := "products/" + r.ProductID + "/tokens/" + r.PurchaseToken
	text, err := s.callGoogle(ctx, r.PackageName, path, "", &x)
	switch {
	case err != nil:
		return nil, err
	case x.PurchaseState == "1":
		return nil, purchase.Refusal("State: 1. The purchase was cancelled or refunded.")
	case x.PurchaseState == "2":
		return nil, errPending
	case x.PurchaseState != "0":
		return nil, s.malformed()
	case x.ProductID != "" && x.ProductID != r.ProductID:
		return nil, purchase.Refusal("The token belongs to another product.")
	}
	return []purchase.Purchase{{Store: purchase.Google, Transaction: r.PurchaseToken,
		Product: r.ProductID, Purchased: x.PurchaseTimeMillis.micros(), Response: text,
		Environment: environment(x.PurchaseType == "0")}}, nil
}

var errPending = purchase.Refusal("The payment is pending: validate it again once it is complete.")

// googleAccount holds the IDs that a game attached to a purchase.
type googleAccount struct{ ObfuscatedExternalAccountID, ObfuscatedExternalProfileID string }

// googleSubscription is Google's SubscriptionPurchaseV2 resource.
type googleSubscription struct {
	SubscriptionState, LinkedPurchaseToken, LatestOrderID string

	StartTime                  time.Time
	TestPurchase               *struct{}
	ExternalAccountIdentifiers googleAccount
	LineItems                  []struct {
		ProductID, LatestSuccessfulOrderID string
		ExpiryTime                         time.Time
	}

	state    string // SubscriptionState without its prefix
	purchase purchase.Purchase
}

func (s session) fetchGoogleSubscription(
	ctx context.Context, r googleReceipt,
) (x googleSubscription, err error) {
	now := time.Now().UnixMicro()
	path := "subscriptionsv2/tokens/" + r.PurchaseToken
	text, err := s.callGoogle(ctx, r.PackageName, path, "", &x)
	x.state = strings.TrimPrefix(x.SubscriptionState, "SUBSCRIPTION_STATE_")
	switch {
	case err != nil:
		return x, err
	case strings.HasPrefix(x.state, "PENDING"):
		return x, errPending
	case len(x.LineItems) == 0:
		return x, s.malformed()
	}
	item := x.LineItems[0]
	for _, other := range x.LineItems { // a deferred change of plan lists both plans
		if other.ExpiryTime.After(item.ExpiryTime) {
			item = other
		}
	}
	x.LatestOrderID = cmp.Or(item.LatestSuccessfulOrderID, x.LatestOrderID)
	start, account := max(x.StartTime.UnixMicro(), 0), x.ExternalAccountIdentifiers
	x.purchase = purchase.Purchase{Subscription: true, Store: purchase.Google,
		Transaction: cmp.Or(x.LinkedPurchaseToken, r.PurchaseToken), Product: item.ProductID,
		Environment: environment(x.TestPurchase != nil), Purchased: start, Period: start,
		Expires: max(item.ExpiryTime.UnixMicro(), 0), AsOf: now, Response: text,
		User: playerID(account.ObfuscatedExternalAccountID, account.ObfuscatedExternalProfileID)}
	if x.state == "EXPIRED" || x.state == "ON_HOLD" || x.state == "PAUSED" {
		x.purchase.Expires = min(x.purchase.Expires, now)
	}
	return x, nil
}
