package purchase

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// AcknowledgementsMax is how many Google purchases may wait for acknowledgement on a node.
const AcknowledgementsMax = 10_000

// Acknowledge implements purchase.Stores. Google refunds a purchase that is not acknowledged within
// three days. A failure is not returned, because the purchase is already recorded and the caller
// must learn that it was new.
func (s *Stores) Acknowledge(ctx context.Context, p *purchase.Purchase, r *purchase.Receipt) {
	x := s.session(purchase.Google, r.Credentials)
	if p.Store != purchase.Google || !x.configured() || !needsAcknowledgement(p) {
		return
	}
	apps, token, resource := x.GooglePackages, p.Transaction, "products/"
	if receipt, err := parseGoogleReceipt(r.Data); err == nil {
		apps, token = []string{receipt.PackageName}, receipt.PurchaseToken
	}
	if p.Subscription {
		resource = "subscriptions/"
	}
	if !s.beginAcknowledging(token) {
		return
	}
	path := resource + url.PathEscape(p.Product) + "/tokens/" + url.PathEscape(token)
	ctx, tried := context.WithTimeout(ctx, 500*time.Millisecond)
	go func() {
		defer tried()
		s.retryAcknowledging(apps, path+":acknowledge", x.override, tried)
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.acknowledging, token)
	}()
	<-ctx.Done() // wait briefly, so that the first attempt usually ends before the client's reply
}

func needsAcknowledgement(p *purchase.Purchase) bool {
	var x struct{ AcknowledgementState, ConsumptionState scalar }
	return json.Unmarshal([]byte(p.Response), &x) == nil && x.ConsumptionState != "1" &&
		(x.AcknowledgementState == "0" || x.AcknowledgementState == "ACKNOWLEDGEMENT_STATE_PENDING")
}

// beginAcknowledging reports false if the token is already being acknowledged, or too many are.
func (s *Stores) beginAcknowledging(token string) bool {
	s.mu.Lock()
	busy, full := s.acknowledging[token], len(s.acknowledging) >= AcknowledgementsMax
	if !full {
		s.acknowledging[token] = true
	}
	s.mu.Unlock()
	if full {
		s.acknowledgeFailed(errors.New("too many acknowledgements are waiting"))
	}
	return !busy && !full
}

// retryAcknowledging posts to the path for each app until Google knows the purchase. It retries
// outages for a day and a half, and calls failed after each failed attempt.
func (s *Stores) retryAcknowledging(
	apps []string, path string, override purchase.Credentials, failed func(),
) {
	for pause := time.Second; ; pause *= 2 {
		ctx, cancel := context.WithTimeout(s.closed, timeout)
		x, err := s.session(purchase.Google, override), errGoogleUnknown
		for i := 0; i < len(apps) && err == errGoogleUnknown; i++ {
			_, err = x.callGoogle(ctx, apps[i], path, "{}", nil)
		}
		if cancel(); err == nil {
			return
		}
		s.acknowledgeFailed(err)
		if failed(); fault.CodeOf(err) != fault.Unavailable || pause > 24*time.Hour {
			return
		}
		select {
		case <-time.After(pause):
		case <-s.closed.Done():
			return
		}
	}
}

func (s *Stores) acknowledgeFailed(err error) {
	s.count(purchase.Google, func(x *Stats) { x.AcknowledgeFailures++ })
	s.warn(purchase.Google, "failed to acknowledge a purchase", err)
}
