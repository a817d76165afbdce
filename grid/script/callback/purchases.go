package callback

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
)

// PurchaseCallback returns the function that is registered for a store's notifications about
// purchases or about subscriptions. It returns nil if there is none.
func (s *Set) PurchaseCallback(store purchase.Store, subscription bool) purchase.Callback {
	k := nk.Key{Mode: nk.NotificationMode(store, subscription)}
	if !s.Registered[k] {
		return nil
	}
	return func(ctx context.Context, n *purchase.Notification) error {
		started := false
		err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
			started = true
			if vm == nil {
				_, err := run(k, 0, n)
				return err
			}
			_, err := run(k, 0, s.Host.NotifiedPurchase(&n.Purchase), n.Payload, n.Type,
				n.Key().String(), n.PaymentKey().String())
			return err
		})
		if !started {
			return fmt.Errorf("%w: %w", job.ErrInterrupted, err)
		}
		s.logAnomalies(ctx, job.Job{Handler: k.Mode, Subject: n.Purchase.Transaction,
			At: n.Purchase.Updated / 1e6})
		if err != nil {
			return s.Runtime.Fail(k.Mode, err)
		}
		return nil
	}
}
