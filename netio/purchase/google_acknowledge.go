package purchase

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// AcknowledgementsMax is how many Google purchases a node tries to acknowledge at a time.
const AcknowledgementsMax = 10_000

// Acknowledge implements purchase.Stores. Google refunds a purchase that is not acknowledged within
// three days. A failure is not returned, because the purchase is already recorded and the caller
// must learn that it was new.
func (s *Stores) Acknowledge(ctx context.Context, p *purchase.Purchase, r *purchase.Receipt) {
	if p.Store == purchase.Google && needsAcknowledgement(p) &&
		s.session(purchase.Google, r.Credentials).configured() {
		receipt, _ := parseGoogleReceipt(r.Data) // the caller may no longer have it
		a := acknowledgementOf(p, receipt)
		s.changeBacklog(ctx, (*purchase.Backlog).Add, a)
		s.startAcknowledging(ctx, a, r.Credentials)
	}
	s.wake(ctx, p)
}

func acknowledgementOf(p *purchase.Purchase, r googleReceipt) purchase.Acknowledgement {
	token, _ := purchase.SplitItemID(p.Transaction)
	a := purchase.Acknowledgement{Token: cmp.Or(r.PurchaseToken, token), App: r.PackageName,
		Resource: "products", Product: p.Product}
	if p.Subscription {
		a.Resource = "subscriptions"
	}
	return a
}

// acknowledgeNotified acknowledges the purchase in a report if a player can receive it: it has an
// owner, it names a player, or a player has tried to validate it. Otherwise Google refunds it,
// unless a player validates it in time.
func (s session) acknowledgeNotified(ctx context.Context, r report, owned bool) error {
	if r.pending == nil {
		return nil
	}
	if !owned && r.buyer != (grid.ID{}) {
		err := (&account.Client{Calls: s.backlog.Services.Calls}).Check(ctx, r.buyer)
		if owned = err == nil; !owned && fault.CodeOf(err) != fault.NotFound {
			return err
		}
	}
	if !owned {
		if id, err := s.backlog.Linked(ctx, r.pending.Token); id != r.pending.Token {
			return err
		}
	}
	if err := s.backlog.Add(ctx, *r.pending); err != nil {
		return err
	}
	s.startAcknowledging(ctx, *r.pending, purchase.Credentials{})
	return nil
}

// resumeAcknowledging sends the acknowledgements in the backlog.
func (s *Stores) resumeAcknowledging(ctx context.Context) {
	var noOverride purchase.Credentials
	if !s.session(purchase.Google, noOverride).configured() {
		return
	}
	impatient, cancel := context.WithCancel(ctx)
	cancel() // do not wait for the first attempts
	err := s.backlog.Each(ctx,
		func(a purchase.Acknowledgement) { s.startAcknowledging(impatient, a, noOverride) })
	if err != nil && ctx.Err() == nil {
		s.warn(purchase.Google, "failed to read the unacknowledged purchases", err)
	}
}

// changeBacklog adds or removes an acknowledgement. It only logs a failure.
func (s *Stores) changeBacklog(ctx context.Context,
	change func(*purchase.Backlog, context.Context, purchase.Acknowledgement) error,
	a purchase.Acknowledgement,
) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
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
	defer tried()
	if s.spawn(func() {
		defer tried()
		if s.retryAcknowledging(a, override, tried) {
			s.changeBacklog(ctx, (*purchase.Backlog).Remove, a)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.acknowledging, a.Token)
	}) {
		<-ctx.Done()
	}
}

// needsAcknowledgement is true for at most one item of a purchase.
func needsAcknowledgement(p *purchase.Purchase) bool {
	var x struct {
		googleProducts
		AcknowledgementState, ConsumptionState scalar
	}
	if json.Unmarshal([]byte(p.Response), &x) != nil || x.ConsumptionState == "1" {
		return false
	}
	_, item := purchase.SplitItemID(p.Transaction)
	return (item == "" || len(x.ProductLineItem) > 0 && x.ProductLineItem[0].ProductID == item) &&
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
// outages for Google's three days, and calls failed after each failed attempt. It returns false if
// the node stops first.
func (s *Stores) retryAcknowledging(
	a purchase.Acknowledgement, override purchase.Credentials, failed func(),
) bool {
	apps := []string{a.App}
	if a.App == "" {
		apps = s.settings.Load().GooglePackages
	}
	path := a.Resource + "/" + url.PathEscape(a.Product) + "/tokens/" + url.PathEscape(a.Token) +
		":acknowledge"
	for pause, start := time.Second, time.Now(); ; pause = min(2*pause, 10*time.Minute) {
		ctx, cancel := context.WithTimeout(s.closed, timeout)
		x, err := s.session(purchase.Google, override), errGoogleUnknown
		for i := 0; i < len(apps) && err == errGoogleUnknown; i++ {
			_, err = x.callGoogle(ctx, apps[i], path, "{}", nil)
		}
		if cancel(); err == nil || s.closed.Err() != nil {
			return err == nil
		}
		s.acknowledgeFailed(err)
		if failed(); fault.CodeOf(err) != fault.Unavailable {
			return true // Google also refuses a purchase that is already acknowledged
		}
		if time.Since(start) > 72*time.Hour {
			s.count(purchase.Google, func(x *Stats) { x.Abandoned++ })
			s.log.Error("gave up acknowledging a purchase, which Google will refund",
				"product", a.Product, "transaction", a.Token, "error", err)
			return true
		}
		select {
		case <-time.After(pause):
		case <-s.draining.Done():
			return false
		}
	}
}

func (s *Stores) acknowledgeFailed(err error) {
	s.count(purchase.Google, func(x *Stats) { x.AcknowledgeFailures++ })
	s.warn(purchase.Google, "failed to acknowledge a purchase", err)
}
