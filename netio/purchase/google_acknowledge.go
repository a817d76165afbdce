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

// AcknowledgementsMax is how many Google purchases a node tries to acknowledge at a time.
const AcknowledgementsMax = 10_000

// Acknowledge implements purchase.Stores. Google refunds a purchase that is not acknowledged within
// three days. A failure is not returned, because the purchase is already recorded and the caller
// must learn that it was new.
func (s *Stores) Acknowledge(ctx context.Context, p *purchase.Purchase, r *purchase.Receipt) {
	x := s.session(purchase.Google, r.Credentials)
	if p.Store != purchase.Google || !x.configured() || !needsAcknowledgement(p) {
		return
	}
	a := purchase.Acknowledgement{Token: p.Transaction, Resource: "products", Product: p.Product}
	if receipt, err := parseGoogleReceipt(r.Data); err == nil {
		a.App, a.Token = receipt.PackageName, receipt.PurchaseToken
	}
	if p.Subscription {
		a.Resource = "subscriptions"
	}
	s.changeBacklog(ctx, (*purchase.Backlog).Add, a)
	s.startAcknowledging(ctx, a, r.Credentials)
}

// UseBacklog makes acknowledgements survive a restart. Call it before the first Acknowledge.
func (s *Stores) UseBacklog(b *purchase.Backlog) { s.backlog = b }

// ResumeAcknowledging sends the acknowledgements in the backlog, and returns when ctx ends. It
// reads the backlog again every hour, to take over from nodes that have stopped.
func (s *Stores) ResumeAcknowledging(ctx context.Context) {
	var noOverride purchase.Credentials
	for tick := time.Tick(time.Hour); ctx.Err() == nil; {
		if s.session(purchase.Google, noOverride).configured() {
			err := s.backlog.Each(ctx,
				func(a purchase.Acknowledgement) { s.startAcknowledging(ctx, a, noOverride) })
			if err != nil && ctx.Err() == nil {
				s.warn(purchase.Google, "failed to read the unacknowledged purchases", err)
			}
		}
		select {
		case <-tick:
		case <-ctx.Done():
		}
	}
}

// changeBacklog adds or removes an acknowledgement. It only logs a failure.
func (s *Stores) changeBacklog(ctx context.Context,
	change func(*purchase.Backlog, context.Context, purchase.Acknowledgement) error,
	a purchase.Acknowledgement,
) {
	if s.backlog == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if err := change(s.backlog, ctx, a); err != nil {
		s.warn(purchase.Google, "failed to update the unacknowledged purchases", err)
	}
}

// startAcknowledging sends an acknowledgement in the background. It waits briefly, so that the
// first attempt has usually ended when it returns.
func (s *Stores) startAcknowledging(
	ctx context.Context, a purchase.Acknowledgement, override purchase.Credentials,
) {
	if !s.markAcknowledging(a.Token) {
		return
	}
	ctx, tried := context.WithTimeout(ctx, 500*time.Millisecond)
	go func() {
		defer tried()
		if s.retryAcknowledging(a, override, tried); s.closed.Err() == nil {
			s.changeBacklog(s.closed, (*purchase.Backlog).Remove, a)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.acknowledging, a.Token)
	}()
	<-ctx.Done()
}

func needsAcknowledgement(p *purchase.Purchase) bool {
	var x struct{ AcknowledgementState, ConsumptionState scalar }
	return json.Unmarshal([]byte(p.Response), &x) == nil && x.ConsumptionState != "1" &&
		(x.AcknowledgementState == "0" || x.AcknowledgementState == "ACKNOWLEDGEMENT_STATE_PENDING")
}

// markAcknowledging reports false if the token is already being acknowledged, or too many are.
func (s *Stores) markAcknowledging(token string) bool {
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

// retryAcknowledging sends an acknowledgement, for each configured app if it names none. It retries
// outages for a day and a half, and calls failed after each failed attempt.
func (s *Stores) retryAcknowledging(
	a purchase.Acknowledgement, override purchase.Credentials, failed func(),
) {
	apps := []string{a.App}
	if a.App == "" {
		apps = s.settings.Load().GooglePackages
	}
	path := a.Resource + "/" + url.PathEscape(a.Product) + "/tokens/" + url.PathEscape(a.Token) +
		":acknowledge"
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
