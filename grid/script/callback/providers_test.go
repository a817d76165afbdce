package callback_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
)

// goProviders runs the providers of a Go module.
type goProviders struct {
	callback.Runtime
	validate map[string]func(*callback.Validation)
	logIn    func(*callback.Login)
}

func (r goProviders) EnterFor(_ context.Context, _ nk.Key, _ *grid.Caller, f func(nk.VM, callback.Run) error) error {
	return f(nil, func(k nk.Key, _ int, args ...any) ([]nk.Value, error) {
		if l, is := args[0].(*callback.Login); is {
			r.logIn(l)
		} else {
			r.validate[k.Name](args[0].(*callback.Validation))
		}
		return nil, nil
	})
}

func (goProviders) Fail(_ string, err error) error { return err }

func TestGoProviderThatIgnoresItsContext(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	s := callback.Set{Registered: map[nk.Key]bool{
		{Mode: nk.ValidatePurchase, Name: "hangs"}: true, {Mode: nk.ValidatePurchase, Name: "works"}: true}}
	s.Runtime = goProviders{validate: map[string]func(*callback.Validation){
		"hangs": func(*callback.Validation) {
			giveUp()
			<-t.Context().Done()
		},
		"works": func(v *callback.Validation) {
			v.Purchases = []purchase.Purchase{{Transaction: "a", Product: "gems", Store: purchase.Google}}
		}}}
	err := s.AddPurchaseProviders(purchase.Providers{{Name: "hangs", Code: 5}, {Name: "works", Code: 6}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = s.PurchaseProviders().Verify(ctx, &purchase.Receipt{Provider: "hangs"})
	if fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("got %v", err)
	}
	all, err := s.PurchaseProviders().Verify(t.Context(), &purchase.Receipt{Provider: "works"})
	if err != nil || all[0].StoreNumber() != 6 || all[0].Provider != "works" {
		t.Errorf("got %+v, %v", all, err)
	}
}

func TestLoginProviderThatHangs(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	s := callback.Set{Registered: map[nk.Key]bool{{Mode: nk.LoginProvider, Name: "p"}: true}}
	s.Runtime = goProviders{logIn: func(l *callback.Login) {
		if l.Payload == "hang" {
			giveUp()
			<-t.Context().Done()
		}
		l.Result.ID = l.Payload
	}}
	if _, err := s.VerifyLogin(ctx, "p", "hang"); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("got %v", err)
	}
	if p, err := s.VerifyLogin(t.Context(), "p", "ann"); err != nil || p.ID != "ann" {
		t.Errorf("got %+v, %v", p, err)
	}
	if _, err := s.VerifyLogin(t.Context(), "p", "\xff"); err == nil {
		t.Error("an id that is not UTF-8 was accepted")
	}
}
