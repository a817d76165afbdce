package callback

import (
	"context"

	"github.com/thronggrid/throng/grid/purchase"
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
		err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
			if vm == nil {
				_, err := run(k, 0, n)
				return err
			}
			_, err := run(k, 0, s.Host.StoredPurchase(&n.Purchase), n.Payload, n.Type,
				n.Key().String(), n.PaymentKey().String())
			return err
		})
		if err != nil {
			return s.Runtime.Fail(k.Mode, err)
		}
		return nil
	}
}
