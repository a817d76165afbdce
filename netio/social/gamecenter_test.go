package social

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

func TestGameCenterSignature(t *testing.T) {
	w := newWorld(t)
	w.accept(gameCenter(w.GameCenter("ann", w.now())))
	w.refuse(gameCenter(w.GameCenter("ann", w.now().Add(-time.Hour))), "expired")
	w.refuse(gameCenter(w.GameCenter("ann", w.now().Add(time.Hour))), "future")
	p := w.GameCenter("ann", w.now())
	p.PlayerID = "bob"
	w.refuse(gameCenter(p), "signature")
	p.BundleID = "other"
	w.refuse(gameCenter(p), "gamecenter_bundle_ids")
	w.requests(2) // the certificate and its issuer
}

func TestGameCenterKeyURL(t *testing.T) {
	w := newWorld(t)
	p := w.GameCenter("ann", w.now())
	for _, p.KeyURL = range []string{w.URL + mock.KeyPath, "http:/" + mock.KeyPath, p.KeyURL + "?x", p.KeyURL + "\n",
		"https://static.gc.apple.com.example.com/public-key/a.cer", "https://forums.apple.com/public-key/a.cer",
		"https://static.gc.apple.com@example.com/public-key/a.cer", "https://static.gc.apple.com/public-key/../a.cer"} {
		w.refuse(gameCenter(p), "key URL")
	}
	w.requests(0)
	p.KeyURL = "https://static.gc.apple.com/public-key/gc-prod-1.cer"
	w.Override(p.KeyURL[len("https:/"):], mock.Reply(302, "", "Location", w.URL+mock.KeyPath))
	w.refuse(gameCenter(p), "302")
	w.refuse(gameCenter(p), "302")
	w.requests(1)
	for i := range 200 {
		p.KeyURL = fmt.Sprintf("https://static.gc.apple.com/public-key/%d.cer", i)
		if _, err := w.v.Verify(t.Context(), gameCenter(p)); err == nil {
			t.Errorf("accepted %s", p.KeyURL)
		}
	}
	w.requests(throttleBurst)
	w.accept(gameCenter(w.GameCenter("ann", w.now())))
}

func TestGameCenterChain(t *testing.T) {
	w := newWorld(t)
	for reason, der := range map[string][]byte{
		"organization": w.Certificate(func(c *x509.Certificate) { c.Subject.Organization[0] = "Pear Inc." }),
		"expired":      w.Certificate(func(c *x509.Certificate) { c.NotAfter = w.now().Add(-time.Minute) }),
		"key usage":    w.Certificate(func(c *x509.Certificate) { c.ExtKeyUsage[0] = x509.ExtKeyUsageServerAuth }),
		"chain":        w.Certificate(func(c *x509.Certificate) { c.IssuingCertificateURL[0] = w.URL }),
		"authority":    mock.New(t).Certificate(nil),
	} {
		w.Override(mock.KeyPath, mock.Reply(200, string(der)))
		w.refuse(gameCenter(w.GameCenter("ann", w.now())), reason)
		w.pass(time.Minute)
	}
}

// TestRealGameCenter uses Apple's and DigiCert's public certificates and a real signature. They were published in the
// tests of Parse Server (github.com/parse-community/parse-server), and the signature comes from XtraLife's test app.
func TestRealGameCenter(t *testing.T) {
	w := newWorld(t)
	serve := func(path, file string) *x509.Certificate {
		text, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(text)
		w.Override(path, mock.Reply(200, string(block.Bytes)))
		cert, _ := x509.ParseCertificate(block.Bytes)
		return cert
	}
	p := signin.GameCenterProof{PlayerID: "G:1965586982", BundleID: "cloud.xtralife.gamecenterauth",
		Timestamp: 1565257031287, Salt: "DzqqrQ==", KeyURL: "https:/" + mock.KeyPath,
		Signature: "uqLBTr9Uex8zCpc1UQ1MIDMitb+HUat2Mah4Kw6AVLSGe0gGNJXlih2i5X+0ZwVY0S9zY2NHWi2gFjmhjt/4kxWGMkupqX" +
			"X5H/qhE2m7hzox6lZJpH98ZEUbouWRfZX2ZhUlCkAX09oRNi7fI7mWL1/o88MaI/y6k6tLr14JTzmlxgdyhw+QRLxRPA6NuvUlRS" +
			"JpyJ4aGtNH5/wHdKQWL8nUnFYiYmaY8R7IjzNxPfy8UJTUWmeZvMSgND4u8EjADPsz7ZtZyWAPi8kYcAb6M8k0jwLD3vrYCB8XXy" +
			"O2RQb/FY2TM4zJuI7PzLlvvgOJXbbfVtHx7Evnm5NYoyzgzw=="}
	roots := x509.NewCertPool()
	w.v.Configure(Settings{GameCenterBundleIDs: []string{p.BundleID}, SignatureAgeMax: time.Minute, Roots: roots})
	// The root of the 2019 certificate has been retired, so trust the certificate itself.
	roots.AddCert(serve(mock.KeyPath, "gc-prod-4.pem"))
	w.millis.Store(p.Timestamp)
	if _, err := w.v.Verify(t.Context(), gameCenter(p)); err != nil {
		t.Error(err)
	}

	// The 2021 certificate must lead to a built-in root.
	w.v.Configure(Settings{})
	w.millis.Store(serve(mock.KeyPath, "gc-prod-6.pem").NotBefore.UnixMilli())
	serve("/cacerts.digicert.com/DigiCertTrustedG4CodeSigningRSA4096SHA3842021CA1.crt", "digicert-ca1.pem")
	cert, err := check{Verifier: w.v}.certificate(t.Context(), p.KeyURL)
	if err != nil {
		t.Fatal(err)
	}

	// So must its successors, although browsers distrust what that root issues after 14 September 2026. Verification
	// reads the parsed dates, so changing them leaves the signature valid.
	for year := 2026; year < 2036; year++ {
		cert.NotBefore = time.Date(year, 10, 1, 0, 0, 0, 0, time.UTC)
		cert.NotAfter = cert.NotBefore.AddDate(1, 0, 0)
		w.millis.Store(cert.NotBefore.UnixMilli())
		if err := (check{Verifier: w.v}).verifyChain(t.Context(), cert); err != nil {
			t.Errorf("issued in %d: %v", year, err)
		}
	}
}

func TestCodeSigningRoots(t *testing.T) {
	var got []string
	for block, rest := pem.Decode(codeSigningRoots); block != nil; block, rest = pem.Decode(rest) {
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%x until %d", sha256.Sum256(cert.Raw), cert.NotAfter.Year()))
	}
	want := []string{
		"552f7bdcf1a7af9e6ce672017f4f12abf77240c78e761ac203d1d9d20ac89988 until 2038",
		"7353b6d6c2d6da4247773f3f07d075decb5134212bead0928ef1f46115260941 until 2046",
		"26c56ad2208d1e9b152f66853bf4797cbeb7552c1f3f477251e8cb1ae7e797bf until 2046",
		"31ad6648f8104138c738f39ea4320133393e3a18cc02296ef97c2ac9ef6731d0 until 2038",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
