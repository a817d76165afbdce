package wallet_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/wallet"
)

// A retry of a change by staff must find that change whatever happens to its metadata, and nothing else.
func TestStaffChangeIsFoundByItsOwnField(t *testing.T) {
	e := newEconomy(t)
	ann := e.users[0]
	coin := wallet.Amounts{"coins": 1}
	note := func(id string) string { return `{"admin_request":"` + id + `"}` }
	staff := grid.Caller{Server: true, Cause: grid.CauseStaff}
	_, err := call.Do(t.Context(), e.calls, staff, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: ann, Amounts: coin, Metadata: note("new")}}})
	slottest.Must(t, err)
	wallet.StoreAsLevel6(t, e.services.Records, ann, wallet.Entry{Amounts: coin, Metadata: note("old")})
	e.change("", wallet.Change{Amounts: coin, Metadata: note("backend")})
	e.change("daily", wallet.Change{Amounts: coin, Metadata: note("script")})
	e.change("", wallet.Change{Amounts: coin})

	for range 2 {
		for id, want := range map[string]uint64{"new": 1, "old": 2, "backend": 0, "script": 0, "edited": 0} {
			found, err := wallet.FindStaffChange(t.Context(), e.services.Records, ann, id)
			slottest.Must(t, err)
			if (found != nil) != (want != 0) || found != nil && found.Number != want {
				t.Errorf("%s: found %+v, want entry %d", id, found, want)
			}
		}
		for number := range uint64(5) {
			e.annotate(ann, number+1, note("edited"))
		}
	}
}

func TestBackendsGrantIsNoCorrectionByHand(t *testing.T) {
	e := newEconomy(t)
	ann := e.users[0]
	e.pay(ann, "daily", 2, 1000)
	bought := purchase.Purchase{User: ann, Store: purchase.Apple, Transaction: "1", Product: "pack"}
	credit := &wallet.UpdateRequest{Changes: []wallet.Change{{User: ann, Amounts: wallet.Amounts{"coins": 50}}}}
	_, err := call.Do(t.Context(), e.calls, studio, bundle.Write, &bundle.Request{Writes: []bundle.Part{
		bundle.Of(purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{bought}}),
		bundle.Of(wallet.Update, credit)}})
	slottest.Must(t, err)
	if doubt := e.correct("daily", nil).Doubt; doubt != "" {
		t.Errorf("after a purchase: %s", doubt)
	}
	e.pay(ann, "", 0, 50)
	if doubt := e.correct("daily", nil).Doubt; !strings.Contains(doubt, "credited") {
		t.Errorf("after a credit: %q", doubt)
	}
}
