package purchase

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ocsp"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

// Like Apple's server library, the node asks the OCSP responders of the signing certificate and of
// its issuer. Unlike that library, it accepts a certificate if there is no valid answer, because an
// outage would otherwise stop all purchases.

const (
	revocationTimeout = 2 * time.Second  // for one certificate; two must fit into timeout
	revocationLife    = 15 * time.Minute // how long a good status is cached
	revocationPause   = time.Minute      // before a responder that has failed is asked again
	// revocationsMax limits the cache. Only certificates from Apple enter it, and those are few.
	revocationsMax     = 256
	revocationBytesMax = 64 << 10 // of a response
)

var errRevoked = purchase.Refusal("Apple has revoked a certificate of its signature.")

// revocations caches the status of certificates.
type revocations struct {
	mu     sync.Mutex
	byCert map[string]*revocation // by DER encoding
}

// revocation is the status of one certificate.
type revocation struct {
	failing atomic.Bool // the last request got no valid answer

	mu      sync.Mutex // is held during a request, so that callers share it
	revoked bool       // final, so that neither an outage nor a replayed answer can undo it
	next    time.Time  // when to ask again
}

func (all *revocations) of(cert *x509.Certificate) *revocation {
	all.mu.Lock()
	defer all.mu.Unlock()
	r := all.byCert[string(cert.Raw)]
	if r == nil {
		if all.byCert == nil || len(all.byCert) == revocationsMax {
			all.byCert = make(map[string]*revocation)
		}
		r = new(revocation)
		all.byCert[string(cert.Raw)] = r
	}
	return r
}

// checkRevocation refuses a verified chain with a revoked certificate. The time of signing does not
// matter, because whoever has stolen the key can choose it.
func (s session) checkRevocation(chain []*x509.Certificate) error {
	for i := range len(chain) - 1 {
		if s.isRevoked(chain[i], chain[i+1]) {
			return errRevoked
		}
	}
	return nil
}

func (s session) isRevoked(cert, issuer *x509.Certificate) bool {
	if len(cert.OCSPServer) == 0 {
		return false
	}
	r := s.revocations.of(cert)
	if !r.failing.Load() {
		r.mu.Lock()
	} else if !r.mu.TryLock() { // during an outage, only one caller waits for the timeout
		return false
	}
	defer r.mu.Unlock()
	if r.revoked || time.Now().Before(r.next) {
		return r.revoked
	}
	revoked, err := s.askResponder(cert, issuer)
	r.revoked = revoked
	r.failing.Store(err != nil)
	r.next = time.Now().Add(revocationLife)
	if err != nil {
		r.next = time.Now().Add(revocationPause)
		s.warn(s.store, "a certificate is accepted without a check for revocation",
			fmt.Errorf("ask Apple's OCSP responder: %w", err))
	}
	return revoked
}

// askResponder reports whether a certificate is revoked. The URL is trusted because the issuer has
// signed it.
func (s session) askResponder(cert, issuer *x509.Certificate) (revoked bool, _ error) {
	question, err := ocsp.CreateRequest(cert, issuer, &ocsp.RequestOptions{Hash: crypto.SHA256})
	if err != nil {
		return false, err
	}
	// Other callers use the answer too, so it must not depend on one request's context.
	ctx, cancel := context.WithTimeout(s.closed, revocationTimeout)
	defer cancel()
	q := request{URL: cert.OCSPServer[0], OCSP: question}
	reply, outage := provider.Send(ctx, s.http, q, revocationBytesMax)
	if outage != nil {
		return false, errors.New(outage.Cause)
	}
	if reply.Status != http.StatusOK {
		return false, fmt.Errorf("HTTP status %d", reply.Status)
	}
	answer, err := ocsp.ParseResponseForCert(reply.Body, cert, issuer)
	switch {
	case err != nil:
		return false, fmt.Errorf("its response is invalid: %.200s", err.Error())
	case !isFromResponder(answer, issuer):
		return false, errors.New("its response is signed by a certificate for another purpose")
	case answer.Status == ocsp.Revoked:
		return true, nil
	case answer.Status != ocsp.Good:
		return false, errors.New("it does not know the certificate")
	case !answer.NextUpdate.IsZero() && time.Now().After(answer.NextUpdate):
		return false, errors.New("its response has expired")
	}
	return false, nil
}

// isFromResponder reports whether the issuer or its delegate has signed an answer. Package ocsp
// accepts any certificate of the issuer, including the one in question.
func isFromResponder(answer *ocsp.Response, issuer *x509.Certificate) bool {
	signer := answer.Certificate
	return signer == nil || signer.Equal(issuer) ||
		slices.Contains(signer.ExtKeyUsage, x509.ExtKeyUsageOCSPSigning)
}
