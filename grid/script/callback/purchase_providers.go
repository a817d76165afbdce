package callback

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Validation is the argument of a Go provider's function that validates a receipt.
type Validation struct {
	Receipt   purchase.Receipt
	Purchases []purchase.Purchase // the result
}

// Delivery is the argument of a Go provider's function that handles a store's message.
type Delivery struct {
	Message       *purchase.Message
	Notifications []purchase.Notification // the result; only Type and Purchase are needed
}

// AddPurchaseProviders adds the providers that one language has registered. It fails if a name or
// a code is already taken.
func (s *Set) AddPurchaseProviders(all purchase.Providers) (err error) {
	for _, p := range all {
		functions := purchaseProvider{s, p}
		p.Verify = functions.verify
		p.Read = functions.read
		s.purchaseProviders, err = s.purchaseProviders.With(p)
		if err != nil {
			return err
		}
	}
	return nil
}

// PurchaseProviders returns the registered providers. The list must not be modified.
func (s *Set) PurchaseProviders() purchase.Providers { return s.purchaseProviders }

// purchaseProvider calls the functions of one provider.
type purchaseProvider struct {
	set *Set
	purchase.Provider
}

func (p *purchaseProvider) verify(
	ctx context.Context, r *purchase.Receipt,
) ([]purchase.Purchase, error) {
	k := nk.Key{Mode: nk.ValidatePurchase, Name: p.Name}
	if r.Subscription {
		k.Mode = nk.ValidateSubscription
	}
	if !p.set.Registered[k] {
		return nil, fault.New(fault.FailedPrecondition,
			"The provider %q has no function %s.", p.Name, k.Mode)
	}
	v := &Validation{Receipt: *r}
	err := p.set.callProvider(ctx, k, r.User, func(vm nk.VM, run Run) error {
		err := v.run(k, vm, run)
		for i := 0; i < len(v.Purchases) && err == nil; i++ {
			v.Purchases[i].Subscription = v.Receipt.Subscription
			v.Purchases[i].Response = cmp.Or(v.Purchases[i].Response, "{}")
			err = p.Accept(&v.Purchases[i])
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(v.Purchases) == 0 {
		return nil, purchase.Refusal("The provider found no purchase in it.")
	}
	budget.MarkChanged(ctx) // the provider may have consumed the receipt, so do not shed its record
	return v.Purchases, nil
}

// run calls the provider's function and stores its result.
func (v *Validation) run(k nk.Key, vm nk.VM, run Run) error {
	if vm == nil {
		if _, err := run(k, 0, v); err != nil {
			return err
		}
		return checkCount(len(v.Purchases))
	}
	var args []any
	for _, object := range []map[string]any{v.Receipt.Payload, v.Receipt.Overrides} {
		text, err := json.Marshal(object)
		if err != nil {
			return fmt.Errorf("a script cannot receive the payload or the overrides: %w", err)
		}
		if object == nil {
			text = nil
		}
		args = append(args, nk.JSON(text))
	}
	out, err := run(k, 1, args...)
	if err != nil {
		return err
	}
	v.Purchases, err = readResults(out[0], func(f *resultFields) purchase.Purchase {
		return f.purchase(v.Receipt.Subscription)
	})
	return err
}

func (p *purchaseProvider) read(
	ctx context.Context, m *purchase.Message,
) ([]purchase.Notification, error) {
	k := nk.Key{Mode: nk.HandleNotification, Name: p.Name}
	d := &Delivery{Message: m}
	err := p.set.callProvider(ctx, k, grid.ID{}, func(vm nk.VM, run Run) error {
		err := d.run(k, vm, run)
		now := p.set.Host.Now().UnixMicro()
		for i := 0; i < len(d.Notifications) && err == nil; i++ {
			err = p.AcceptNotification(&d.Notifications[i], m.Body, now)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return d.Notifications, nil
}

// run calls the provider's function and stores its result.
func (d *Delivery) run(k nk.Key, vm nk.VM, run Run) error {
	if vm == nil {
		if _, err := run(k, 0, d); err != nil {
			return err
		}
		return checkCount(len(d.Notifications))
	}
	m := d.Message
	out, err := run(k, 1, string(m.Body), stringLists(m.Header), stringLists(m.Query))
	if err != nil {
		return err
	}
	d.Notifications, err = readResults(out[0], (*resultFields).notification)
	return err
}

func stringLists(all map[string][]string) nk.Dictionary {
	lists := make(map[string][]any, len(all))
	for name, values := range all {
		for _, value := range values {
			lists[name] = append(lists[name], value)
		}
	}
	return nk.NewDictionary(lists)
}
