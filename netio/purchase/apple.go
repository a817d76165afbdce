package purchase

import (
	"cmp"
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	_ "embed" // for Apple's root certificate
	"encoding/asn1"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

//go:embed apple_root.pem
var appleRoot []byte

// applePurposes holds the extensions that mark the App Store's signing certificate and its issuer.
// Apple's root also certifies keys that belong to developers.
var applePurposes = []asn1.ObjectIdentifier{
	{1, 2, 840, 113635, 100, 6, 11, 1}, {1, 2, 840, 113635, 100, 6, 2, 1}}

// appleTransaction is the payload of a StoreKit 2 transaction.
type appleTransaction struct {
	BundleID, Environment, ProductID, AppAccountToken string
	TransactionID, OriginalTransactionID              scalar
	PurchaseDate, OriginalPurchaseDate                scalar
	ExpiresDate, RevocationDate, SignedDate           scalar
	Quantity                                          scalar
}

func (t *appleTransaction) purchase() purchase.Purchase {
	p := purchase.Purchase{Store: purchase.Apple, Transaction: string(t.TransactionID),
		Product: t.ProductID, Environment: environment(t.Environment != "Production"),
		Purchased: t.PurchaseDate.micros(), Refunded: t.RevocationDate.micros(),
		Expires: t.ExpiresDate.micros(), AsOf: t.SignedDate.micros(),
		User: playerID(t.AppAccountToken)}
	if p.Expires == 0 {
		p.SetUnits(t.Quantity.number())
	} else {
		p.Subscription, p.Transaction = true, string(t.OriginalTransactionID)
		p.Period, p.Purchased = p.Purchased, cmp.Or(t.OriginalPurchaseDate.micros(), p.Purchased)
	}
	return p
}

// playerID returns the first of a purchase's account IDs that is a UUID, or zero.
func playerID(accounts ...string) grid.ID {
	for _, text := range accounts {
		if id, err := grid.ParseUUID(text); err == nil {
			return id
		}
	}
	return grid.ID{}
}

func (s session) verifyApple(
	ctx context.Context, r *purchase.Receipt,
) ([]purchase.Purchase, error) {
	if !strings.Contains(r.Data, ".") { // old receipts are base64, which has no dots
		return s.verifyAppleReceipt(ctx, r)
	}
	var t appleTransaction
	_, err := s.openAppleJWS(r.Data, &t)
	if err := cmp.Or(err, s.checkBundle(t.BundleID)); err != nil {
		return nil, err
	}
	p := t.purchase()
	if p.Subscription != r.Subscription {
		return nil, errWrongCall(r.Subscription)
	}
	p.Response = encode(map[string]string{"jws": r.Data})
	return []purchase.Purchase{p}, nil
}

func (s session) checkBundle(id string) error {
	return checkApp(id, s.AppleBundleIDs, "iap_apple_bundle_ids")
}

// openAppleJWS verifies a JSON Web Signature from the App Store, decodes its payload into v, and
// returns the payload.
func (s session) openAppleJWS(jws string, v any) (json.RawMessage, error) {
	var header struct {
		Alg string
		X5c [][]byte
	}
	var claims struct{ SignedDate scalar }
	parts := strings.SplitN(jws, ".", 4)
	if len(parts) != 3 {
		return nil, purchase.Refusal("A JWS must have three parts.")
	}
	payload := provider.Base64(parts[1])
	if cmp.Or(json.Unmarshal(provider.Base64(parts[0]), &header), json.Unmarshal(payload, &claims),
		json.Unmarshal(payload, v)) != nil {
		return nil, purchase.Refusal("The JWS is malformed.")
	}
	if header.Alg != "ES256" {
		return nil, purchase.Refusal("The signature algorithm must be ES256.")
	}
	// A transaction outlives its certificate, so the chain must be valid at the time of signing.
	at := time.Now()
	if signed := claims.SignedDate.micros(); signed != 0 && signed < at.UnixMicro() {
		at = time.UnixMicro(signed)
	}
	chain, err := verifyAppleChain(header.X5c, s.AppleRoots, at)
	if err != nil {
		return nil, err
	}
	signature := provider.Base64(parts[2])
	if jwt.SigningMethodES256.Verify(parts[0]+"."+parts[1], signature, chain[0].PublicKey) != nil {
		return nil, errSignature
	}
	if err := s.checkRevocation(chain); err != nil {
		return nil, err
	}
	return payload, nil
}

var errSignature = purchase.Refusal("The signature does not match.")

// verifyAppleChain verifies a chain of DER certificates, and returns it with the trusted root in
// place of its own. If roots is nil, Apple's root is used.
func verifyAppleChain(
	chain [][]byte, roots *x509.CertPool, at time.Time,
) ([]*x509.Certificate, error) {
	if len(chain) != 3 {
		return nil, purchase.Refusal("The certificate chain must have three certificates.")
	}
	leaf, err := x509.ParseCertificate(chain[0])
	issuer, issuerErr := x509.ParseCertificate(chain[1])
	if cmp.Or(err, issuerErr) != nil {
		return nil, purchase.Refusal("A certificate is malformed.")
	}
	if roots == nil {
		roots = x509.NewCertPool()
		roots.AppendCertsFromPEM(appleRoot)
	}
	// Verify the issuer first, so that no time is spent on a huge key that the client made up.
	options := x509.VerifyOptions{Roots: roots, CurrentTime: at,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	toRoot, err := issuer.Verify(options)
	if err == nil {
		options.Roots = x509.NewCertPool()
		options.Roots.AddCert(issuer)
		_, err = leaf.Verify(options)
	}
	if err != nil {
		return nil, purchase.Refusal("The certificate chain is not trusted: %.200s.", err.Error())
	}
	for i, c := range []*x509.Certificate{leaf, issuer} {
		hasPurpose := func(e pkix.Extension) bool { return e.Id.Equal(applePurposes[i]) }
		if !slices.ContainsFunc(c.Extensions, hasPurpose) {
			return nil, purchase.Refusal("A certificate's purpose is not App Store signing.")
		}
	}
	return append([]*x509.Certificate{leaf}, toRoot[0]...), nil
}
