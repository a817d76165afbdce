package socialtest

import (
	"crypto"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"maps"
	"sync/atomic"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/account/signin"
)

// KeyPath is the server's path for the Game Center certificate.
const KeyPath = "/static.gc.apple.com/public-key/gc-prod-10.cer"

// Signer issues the credentials that providers sign.
type Signer struct {
	Root *x509.Certificate // the root of the Game Center certificate

	key          atomic.Pointer[jose.JSONWebKey]
	intermediate *x509.Certificate
	authorityKey ed25519.PrivateKey
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func template(name string) *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{Organization: []string{name}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
}

func newSigner() *Signer {
	s := &Signer{authorityKey: ed25519.NewKeyFromSeed(mac(rand.Text()))}
	authority := func(name string) *x509.Certificate {
		c := template(name)
		c.IsCA, c.BasicConstraintsValid = true, true
		return must(x509.ParseCertificate(must(x509.CreateCertificate(
			rand.Reader, c, template("Root"), s.authorityKey.Public(), s.authorityKey))))
	}
	s.Root, s.intermediate = authority("Root"), authority("Intermediate")
	s.Rotate()
	return s
}

// Rotate replaces the signing key. The key is short, so that generating it is quick.
func (s *Signer) Rotate() {
	s.key.Store(&jose.JSONWebKey{Key: must(rsa.GenerateKey(rand.Reader, 1024)),
		KeyID: rand.Text(), Algorithm: "RS256", Use: "sig"})
}

// KeySet returns the published keys, one of which has an unknown type.
func (s *Signer) KeySet() Object {
	return Object{"keys": []any{Object{"kty": "future"}, s.key.Load().Public()}}
}

// IDToken returns a token that is valid for a week. The given claims replace the default ones.
func (s *Signer) IDToken(issuer, player string, claims Object) string {
	all := jwt.MapClaims{"iss": issuer, "sub": player, "aud": App, "nonce": rand.Text(),
		"iat": time.Now().Unix(), "exp": time.Now().AddDate(0, 0, 7).Unix()}
	maps.Copy(all, claims)
	maps.DeleteFunc(all, func(_ string, v any) bool { return v == nil })
	key, token := s.key.Load(), jwt.NewWithClaims(jwt.SigningMethodRS256, all)
	token.Header["kid"] = key.KeyID
	return must(token.SignedString(key.Key))
}

// Certificate returns a Game Center certificate in DER form. The edit function may be nil.
func (s *Signer) Certificate(edit func(*x509.Certificate)) []byte {
	c := template("Apple Inc.")
	c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageCodeSigning}
	c.IssuingCertificateURL = []string{"http://cacerts.digicert.com/ca.crt"}
	if edit != nil {
		edit(c)
	}
	return must(x509.CreateCertificate(
		rand.Reader, c, s.intermediate, s.key.Load().Public().Key, s.authorityKey))
}

// GameCenter returns a signature made at the given time.
func (s *Signer) GameCenter(player string, at time.Time) signin.GameCenterProof {
	salt, encode := []byte(rand.Text()), base64.StdEncoding.EncodeToString
	data := binary.BigEndian.AppendUint64([]byte(player+App), uint64(at.UnixMilli()))
	sum := sha256.Sum256(append(data, salt...))
	signature := must(s.key.Load().Key.(crypto.Signer).Sign(rand.Reader, sum[:], crypto.SHA256))
	return signin.GameCenterProof{PlayerID: player, BundleID: App, Timestamp: at.UnixMilli(),
		Salt: encode(salt), Signature: encode(signature), KeyURL: "https:/" + KeyPath}
}

// PlayerInfo returns the signed player info of Facebook Instant Games, issued at the given time.
func PlayerInfo(player string, at time.Time) string {
	encode := base64.RawURLEncoding.EncodeToString
	payload := encode(must(json.Marshal(Object{"algorithm": "HMAC-SHA256", "player_id": player,
		"issued_at": at.Unix(), "request_payload": rand.Text()})))
	return encode(mac(payload)) + "." + payload
}

func mac(text string) []byte {
	h := hmac.New(sha256.New, []byte(Secret))
	h.Write([]byte(text))
	return h.Sum(nil)
}
