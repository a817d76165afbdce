package social

import (
	"context"
	"crypto/x509"
	_ "embed" // for the code-signing roots
	"encoding/binary"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/netio/provider"
)

const (
	// certificatesMax is how many Game Center key URLs are cached, including invalid ones.
	certificatesMax = 128
	// intermediatesMax is how many certificates are downloaded to complete a chain.
	intermediatesMax = 2
)

var (
	// appleKeyURL does not match all of apple.com, because some hosts there serve uploaded files.
	appleKeyURL = regexp.MustCompile(
		`^https://(static|sandbox)\.gc\.apple\.com/public-key/[\w-]{1,64}\.cer$`)
	// usualKeyURL matches the 99 URLs that follow Apple's numbering. They bypass the limit on new
	// URLs, so that a flood of invented URLs cannot block the real one.
	usualKeyURL = regexp.MustCompile(`^https://static\..*/gc-prod-[1-9]\d?\.cer$`)
	// authorityURL matches the URLs from which intermediate certificates may be downloaded.
	authorityURL = regexp.MustCompile(`^https?://([a-z0-9-]+\.)+(digicert|apple)\.com/`)
	appleName    = regexp.MustCompile(`^Apple,? Inc\.$`)
)

// codeSigningRoots holds the roots of DigiCert, which issues Game Center's certificates. The
// system's and Mozilla's roots are for TLS, and drop roots that are still valid for code signing.
//
//go:embed gamecenter_roots.pem
var codeSigningRoots []byte

func (c check) gameCenter(ctx context.Context) (p signin.Player, err error) {
	proof := c.GameCenter
	if !slices.Contains(c.GameCenterBundleIDs, proof.BundleID) {
		return p, refuse("the bundle ID %.100q is not in gamecenter_bundle_ids", proof.BundleID)
	}
	// GameKit counts milliseconds, although Nakama's field is named timestamp_seconds. A value that
	// is too small for milliseconds is read as seconds.
	signed := time.UnixMilli(proof.Timestamp)
	if proof.Timestamp < 1e11 {
		signed = time.Unix(proof.Timestamp, 0)
	}
	if err := c.checkAge(signed); err != nil {
		return p, err
	}
	cert, err := c.certificate(ctx, proof.KeyURL)
	if err != nil {
		return p, err
	}
	data := []byte(proof.PlayerID + proof.BundleID)
	data = binary.BigEndian.AppendUint64(data, uint64(proof.Timestamp))
	data = append(data, provider.Base64(proof.Salt)...)
	if cert.CheckSignature(x509.SHA256WithRSA, data, provider.Base64(proof.Signature)) != nil {
		return p, errSignature
	}
	return signin.Player{ID: proof.PlayerID, Use: c.use(string(data), c.SignatureAgeMax)}, nil
}

// certificate returns the verified certificate at a URL that a client has supplied.
func (c check) certificate(ctx context.Context, address string) (*x509.Certificate, error) {
	if !appleKeyURL.MatchString(address) {
		return nil, refuse("the key URL is not under https://static.gc.apple.com/public-key/")
	}
	now := c.options.Now()
	k, found := c.certificates.Get(address)
	if !found {
		if !usualKeyURL.MatchString(address) && !c.unusualURLs.allow(now) {
			return nil, c.unavailable("too many unknown key URLs were requested")
		}
		k = new(cached[*x509.Certificate])
		if other, found, _ := c.certificates.PeekOrAdd(address, k); found {
			k = other
		}
	}
	current := func(cert *x509.Certificate) bool { return !now.After(cert.NotAfter) }
	cert, err := k.(*cached[*x509.Certificate]).get(ctx, c, current,
		func(ctx context.Context) (*x509.Certificate, error) {
			return c.fetchCertificate(ctx, address)
		})
	if err == nil && !current(cert) {
		err = refuse("the certificate has expired")
	}
	return cert, err
}

func (c check) fetchCertificate(ctx context.Context, address string) (*x509.Certificate, error) {
	r, err := c.send(ctx, request{URL: address})
	if err != nil {
		return nil, err
	}
	if r.status == http.StatusNotFound || r.status/100 == 3 {
		return nil, refuse("there is no certificate at the key URL (HTTP status %d)", r.status)
	}
	cert, err := x509.ParseCertificate(r.body)
	if err != nil {
		return nil, c.unexpected(r)
	}
	if !slices.ContainsFunc(cert.Subject.Organization, appleName.MatchString) {
		return nil, refuse("the certificate's organization is not Apple Inc")
	}
	return cert, c.verifyChain(ctx, cert)
}

// verifyChain checks that a code-signing certificate leads to a trusted root. Apple publishes only
// the certificate itself, so each issuer is downloaded from the URL in the certificate below it.
func (c check) verifyChain(ctx context.Context, cert *x509.Certificate) error {
	o := x509.VerifyOptions{Roots: c.settings.Load().Roots, Intermediates: x509.NewCertPool(),
		CurrentTime: c.options.Now(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageCodeSigning}}
	if o.Roots == nil {
		o.Roots = x509.NewCertPool()
		o.Roots.AppendCertsFromPEM(codeSigningRoots)
	}
	for last, n := cert, 0; ; n++ {
		_, err := cert.Verify(o)
		if err == nil {
			return nil
		}
		i := slices.IndexFunc(last.IssuingCertificateURL, authorityURL.MatchString)
		if i < 0 || n == intermediatesMax || !errors.As(err, new(x509.UnknownAuthorityError)) {
			return refuse("the certificate chain is invalid (%v)", err)
		}
		r, err := c.send(ctx, request{URL: last.IssuingCertificateURL[i]})
		if err != nil {
			return err
		}
		if last, err = x509.ParseCertificate(r.body); err != nil {
			return c.unexpected(r)
		}
		o.Intermediates.AddCert(last)
	}
}
