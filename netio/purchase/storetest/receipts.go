package storetest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/crypto/ocsp"
)

// Chain is a certificate chain like the App Store's, valid from a year ago for two years.
type Chain struct {
	der  [3][]byte // the signing certificate first
	keys [3]*ecdsa.PrivateKey
}

// NewChain generates a chain with a new root.
func NewChain() *Chain {
	c := new(Chain)
	var issuer *x509.Certificate
	for i, purpose := range []int{0, 2, 11} {
		key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
		cert := &x509.Certificate{Subject: pkix.Name{CommonName: fmt.Sprint("mock ", i)},
			NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(1, 0, 0),
			IsCA: i < 2, BasicConstraintsValid: true, ExtraExtensions: []pkix.Extension{
				{Id: []int{1, 2, 840, 113635, 100, 6, purpose, 1}, Value: []byte{5, 0}}}}
		at := 2 - i
		c.keys[at] = key
		if i == 0 {
			issuer = cert
		} else {
			cert.OCSPServer = []string{fmt.Sprint("http://", AppleOCSP, at)}
		}
		signer := c.keys[min(at+1, 2)]
		c.der[at] = must(x509.CreateCertificate(rand.Reader, cert, issuer, key.Public(), signer))
		issuer = cert
	}
	return c
}

// OCSP returns a response with a status, such as ocsp.Revoked, about the certificate at a position
// in the chain. A valid one is signed by the next certificate.
func (c *Chain) OCSP(at, status, signedBy int) string {
	cert := func(i int) *x509.Certificate { return must(x509.ParseCertificate(c.der[i])) }
	r := ocsp.Response{Status: status, SerialNumber: cert(at).SerialNumber, ThisUpdate: time.Now(),
		RevokedAt: time.Now(), Certificate: cert(signedBy)}
	if signedBy == at+1 {
		r.Certificate = nil
	}
	return string(must(ocsp.CreateResponse(cert(at+1), cert(signedBy), r, c.keys[signedBy])))
}

// Root returns the root certificate in PEM format.
func (c *Chain) Root() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.der[2]})
}

// With returns the default fields, changed by the other objects.
func With(defaults Object, changes ...Object) Object {
	o := maps.Clone(defaults)
	for _, change := range changes {
		maps.Copy(o, change)
	}
	return o
}

// Sign returns a JWS of the payload, and adds a signedDate if there is none.
func (c *Chain) Sign(payload Object) string {
	token := jwt.NewWithClaims(jwt.SigningMethodES256,
		jwt.MapClaims(With(Object{"signedDate": time.Now().UnixMilli()}, payload)))
	token.Header["x5c"] = c.der
	return must(token.SignedString(c.keys[0]))
}

// Transaction returns a StoreKit 2 transaction for the product "gems".
func (c *Chain) Transaction(id string, changes ...Object) string {
	return c.Sign(With(Object{"bundleId": App, "environment": "Production", "productId": "gems",
		"transactionId": id, "originalTransactionId": id, "purchaseDate": 1.7e12}, changes...))
}

// Notification returns the body of an App Store notification with the given fields in its data.
func (c *Chain) Notification(kind, transaction string, data ...Object) string {
	return JSON(Object{"signedPayload": c.Sign(Object{
		"notificationType": kind, "notificationUUID": rand.Text(), "version": "2.0",
		"data": With(Object{"bundleId": App, "signedTransactionInfo": transaction}, data...)})})
}

// GoogleReceipt returns the receipt that Play Billing gives a client for the product "gems".
func GoogleReceipt(token string, changes ...Object) string {
	return JSON(With(Object{"packageName": App, "productId": "gems", "purchaseToken": token,
		"purchaseState": 0}, changes...))
}

// GoogleNotification returns the body of a Pub/Sub push that has the details in the given field.
func GoogleNotification(field string, details Object) string {
	return JSON(Object{"message": Object{"messageId": rand.Text(), "data": []byte(JSON(Object{
		"packageName": App, "eventTimeMillis": fmt.Sprint(time.Now().UnixMilli()),
		field: details}))}})
}

// SellGoogle makes Google know a purchase of "gems", and returns its receipt.
func (s *Server) SellGoogle(token string, changes ...Object) string {
	s.Set(Google+"products/gems/tokens/"+token, With(Object{"purchaseState": 0,
		"purchaseTimeMillis": "1700000000000", "acknowledgementState": 0}, changes...))
	s.Set(Google+"products/gems/tokens/"+token+":acknowledge", 204)
	return GoogleReceipt(token)
}

// SellHuawei makes Huawei know a purchase of "gems". The changes apply only to Huawei's response.
func (s *Server) SellHuawei(token string, changes ...Object) (receipt, signature string) {
	sign := func(o Object) string {
		return base64.StdEncoding.EncodeToString(must(jwt.SigningMethodRS256.Sign(JSON(o), s.Key)))
	}
	sold := Object{"applicationId": 1, "kind": 0, "productId": "gems", "purchaseToken": token,
		"purchaseState": 0, "purchaseTime": 1.7e12}
	now := With(sold, changes...)
	s.Set(Huawei+token,
		Object{"responseCode": "0", "purchaseTokenData": JSON(now), "dataSignature": sign(now)})
	return JSON(sold), sign(sold)
}

// SellSamsung makes Samsung know a purchase of "gems", and returns its ID.
func (s *Server) SellSamsung(id string, changes ...Object) string {
	s.Set(Samsung+id, With(Object{"status": "success", "mode": "PRODUCTION", "itemId": "gems",
		"packageName": App, "purchaseDate": "2023-11-14 22:13:20"}, changes...))
	return id
}

// FacebookReceipt returns a signed request for the product "gems".
func FacebookReceipt(secret, token string, changes ...Object) string {
	encode := base64.RawURLEncoding.EncodeToString
	payload := encode([]byte(JSON(With(Object{"algorithm": "HMAC-SHA256", "product_id": "gems",
		"payment_action_type": "charge", "purchase_token": token, "purchase_time": 1.7e9},
		changes...))))
	return encode(must(jwt.SigningMethodHS256.Sign(payload, []byte(secret)))) + "." + payload
}

// ServiceAccount returns the JSON key of Google's service account.
func (s *Server) ServiceAccount() string {
	key := &pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(s.Key))}
	return JSON(Object{"client_email": App, "private_key": string(pem.EncodeToMemory(key))})
}

// Flags returns the flags that connect a node to the mock. Secret is the notification ID.
func (s *Server) Flags(t testing.TB) []string {
	file := func(content string) string {
		name := filepath.Join(t.TempDir(), "key")
		return must(name, os.WriteFile(name, []byte(content), 0o600))
	}
	public := base64.StdEncoding.EncodeToString(must(x509.MarshalPKIXPublicKey(s.Key.Public())))
	return []string{"--provider-mock-url", s.URL, "--provider-roots-file", file(string(s.Root())),
		"--iap-apple-bundle-ids", App, "--iap-apple-shared-secret-file", file(Secret),
		"--iap-google-packages", App, "--iap-google-credentials-file", file(s.ServiceAccount()),
		"--iap-apple-notification-ids", Secret, "--iap-google-notification-ids", Secret,
		"--iap-huawei-public-key", public, "--iap-huawei-client-id", App,
		"--iap-huawei-client-secret-file", file(Secret), "--iap-samsung-packages", App,
		"--iap-facebook-instant-secret-file", file(Secret)}
}
