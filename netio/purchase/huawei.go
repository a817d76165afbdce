package purchase

import (
	"cmp"
	"context"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"strings"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

const (
	huaweiTokenURL    = "https://oauth-login.cloud.huawei.com/oauth2/v3/token"
	huaweiOrderURL    = "https://orders-dre.iap.cloud.huawei.eu"
	huaweiAppTouchURL = "https://orders-at-dre.iap.dbankcloud.com" // for carriers' accounts
)

// huaweiPurchase is Huawei's InAppPurchaseData.
type huaweiPurchase struct {
	ProductID, PurchaseToken                                     string
	Kind, AccountFlag, PurchaseState, PurchaseType, PurchaseTime scalar
	Quantity                                                     scalar
}

var huaweiReasons = map[string]string{"5": "Huawei does not accept the token or product.",
	"8": "The player does not own the product.", "9": "The product is already consumed.",
	"11": "The Huawei account is not valid."}

// openHuawei verifies and decodes purchase data. Each app has its own key, so the signature also
// proves that the purchase belongs to this app.
func (s session) openHuawei(data, signature string) (p huaweiPurchase, err error) {
	hash, raw := sha256.Sum256([]byte(data)), provider.Base64(signature)
	if rsa.VerifyPKCS1v15(s.HuaweiKey, crypto.SHA256, hash[:], raw) != nil &&
		rsa.VerifyPSS(s.HuaweiKey, crypto.SHA256, hash[:], raw, nil) != nil {
		return p, errSignature
	}
	if json.Unmarshal([]byte(data), &p) != nil {
		return p, purchase.Refusal("The purchase data is malformed.")
	}
	return p, nil
}

func (s session) huaweiLogin() login {
	account := purchase.Credentials{Email: s.HuaweiClientID, Secret: s.HuaweiSecret}
	return login{account, func() (request, error) {
		return request{URL: huaweiTokenURL, Form: url.Values{"grant_type": {"client_credentials"},
			"client_id": {s.HuaweiClientID}, "client_secret": {s.HuaweiSecret}}}, nil
	}, func(token string) string {
		return "Basic " + base64.StdEncoding.EncodeToString([]byte("APPAT:"+token))
	}}
}

func (s session) verifyHuawei(
	ctx context.Context, q *purchase.Receipt,
) ([]purchase.Purchase, error) {
	claimed, err := s.openHuawei(q.Data, q.Signature)
	site := strings.TrimRight(cmp.Or(s.HuaweiOrderURL, huaweiOrderURL), "/")
	switch {
	case q.Signature == "":
		return nil, errEmpty("Signature")
	case err != nil:
		return nil, err
	case claimed.Kind == "2":
		return nil, purchase.Refusal("Huawei subscriptions are not supported.")
	case claimed.AccountFlag == "1":
		site = huaweiAppTouchURL
	}
	r, err := s.sendAs(ctx, s.huaweiLogin(), request{
		URL: site + "/applications/purchases/tokens/verify",
		JSON: encode(map[string]any{
			"purchaseToken": claimed.PurchaseToken, "productId": claimed.ProductID})})
	var order struct{ ResponseCode, PurchaseTokenData, DataSignature string }
	if err := cmp.Or(err, s.decode(r, &order)); err != nil {
		return nil, err
	}
	p, err := s.openHuawei(order.PurchaseTokenData, order.DataSignature)
	switch code := order.ResponseCode; {
	case huaweiReasons[code] != "":
		return nil, purchase.Refusal("Code: %s. %s", code, huaweiReasons[code])
	case code != "0":
		return nil, s.outage("response code %.10q", code)
	case err != nil || p.PurchaseToken != claimed.PurchaseToken:
		return nil, s.outage("its response is not signed for this purchase")
	case p.PurchaseState != "0":
		return nil, purchase.Refusal("State: %s. The purchase is unpaid, cancelled or refunded.",
			p.PurchaseState)
	}
	bought := purchase.Purchase{Store: purchase.Huawei, Transaction: p.PurchaseToken,
		Product: p.ProductID, Purchased: p.PurchaseTime.micros(), Response: r.body,
		Environment: environment(p.PurchaseType == "0" || claimed.PurchaseType == "0")}
	bought.SetUnits(p.Quantity.number())
	return []purchase.Purchase{bought}, nil
}
