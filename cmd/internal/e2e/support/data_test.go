package support_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// huge is an integer that a float64 cannot hold, and hugeValue is JSON that contains it.
const (
	huge      = 1<<53 + 1
	hugeValue = `{"seed":9007199254740993}`
)

func (f fixture) wallet(t *testing.T) {
	id := newPlayer(t, f.Node, "will")
	change := func(status int, request, reason string, coins route.Int64) route.Int64 {
		t.Helper()
		return admintest.Expect(t, status, f.staff, game.UpdateWallet, &game.UpdateWalletRequest{User: id,
			RequestID: request, Reason: reason, Amounts: map[string]route.Int64{"coins": coins}}).Balances["coins"]
	}
	change(400, "", "", 1)
	change(400, "a", "", -1) // an overdraft does not use up the request id
	expect(t, change(200, "a", "", huge), huge)
	expect(t, change(200, "a", "only the ledger identifies this retry", huge), huge)
	change(409, "a", "", 1)
	admintest.Must(t, f.staff, game.AnnotateLedger, &game.AnnotateLedgerRequest{User: id, Number: 1, Metadata: "{}"})
	expect(t, change(200, "a", "", huge), huge) // only the idempotency key identifies this retry
	expect(t, change(200, "b", "", huge), 2*huge)

	q := game.PlayerPageRequest{User: id, Limit: 1}
	q.Cursor = admintest.Must(t, f.staff, game.ListLedger, &q).Cursor
	page := admintest.Must(t, f.staff, game.ListLedger, &q)
	expect(t, page.Entries[0].Metadata+page.Cursor, "{}")
}

func (f fixture) storage(t *testing.T) {
	name := game.ObjectName{Owner: newPlayer(t, f.Node, "stan"), Collection: "bag", Key: "../?"}
	create := game.WriteObjectRequest{ObjectName: name, Value: "{}", Read: "all", Write: "none"}
	first := admintest.Must(t, f.staff, game.WriteObject, &create)
	admintest.Expect(t, 409, f.staff, game.WriteObject, &create)
	edit := game.WriteObjectRequest{ObjectName: name, Value: hugeValue, Version: first.Version}
	second := admintest.Must(t, f.staff, game.WriteObject, &edit)
	edit.Value = `{"stale":true}`
	admintest.Expect(t, 409, f.staff, game.WriteObject, &edit)
	remove := game.DeleteObjectRequest{ObjectName: name, Version: first.Version}
	admintest.Expect(t, 409, f.staff, game.DeleteObject, &remove)
	expect(t, admintest.Must(t, f.staff, game.GetObject, &name), second)
	expect(t, second.Read+" "+second.Write+" "+second.Value, "all none "+hugeValue)

	create.Owner = route.ID{1}
	admintest.Expect(t, 404, f.staff, game.WriteObject, &create)
	create.Owner, create.Collection = route.ID{}, "bags"
	admintest.Must(t, f.staff, game.WriteObject, &create)
	q := game.CollectionsRequest{Prefix: "ba", Limit: 1}
	for _, want := range []string{"bag", "bags"} {
		page := admintest.Must(t, f.staff, game.ListCollections, &q)
		expect(t, page.Collections[0], want)
		expect(t, len(admintest.Must(t, f.staff, game.ListObjects, &game.ObjectsRequest{Collection: want}).Objects), 1)
		q.Cursor = page.Cursor
	}
	expect(t, q.Cursor, "")

	remove.Version, edit.Version = second.Version, second.Version
	admintest.Must(t, f.staff, game.DeleteObject, &remove)
	admintest.Expect(t, 404, f.staff, game.WriteObject, &edit)
	expect(t, admintest.Must(t, f.staff, game.ListCollections, &q).Collections[0], "bags")
}

func (f fixture) notifications(t *testing.T) {
	id := newPlayer(t, f.Node, "nina")
	list := func(of route.ID) []game.StoredNotification {
		return admintest.Must(t, f.staff, game.ListNotifications, &game.NotificationsRequest{User: of}).Notifications
	}
	one := game.NewNotification{Subject: "Sorry", Code: 1, Persistent: true, RequestID: "one"}
	all := game.NewNotification{Subject: "News", Code: 1, Persistent: true, RequestID: "all"}
	admintest.Expect(t, 400, f.staff, game.SendNotification, &game.NotifyRequest{NewNotification: one})
	for range 2 {
		admintest.Must(t, f.staff, game.SendNotification, &game.NotifyRequest{User: id, NewNotification: one})
		admintest.Must(t, f.staff, game.Broadcast, &all)
	}
	expect(t, len(list(id)), 2)
	withdraw := game.WithdrawRequest{ID: list(route.ID{})[0].ID}
	edit := game.EditNotificationRequest{User: id, ID: withdraw.ID, Subject: "News", Content: hugeValue}
	admintest.Must(t, f.staff, game.EditNotification, &edit)
	expect(t, list(id)[1].Content+list(route.ID{})[0].Content, hugeValue+"{}")
	admintest.Must(t, f.staff, game.WithdrawBroadcast, &withdraw)
	admintest.Expect(t, 404, f.staff, game.EditNotification, &edit)
	admintest.Expect(t, 404, f.staff, game.WithdrawBroadcast, &withdraw)
	admintest.Must(t, f.staff, game.DeleteNotification, &game.DeleteNotificationRequest{User: id, ID: list(id)[0].ID})
	expect(t, len(list(id)), 0)
}

func (f fixture) purchases(t *testing.T) {
	id := newPlayer(t, f.Node, "pat")
	backend := f.Key(t, "shop", route.WalletsWrite).At(f.ClientAddr)
	noWallets := f.Key(t, "names", route.PlayersRead)
	for subscription, paid := range map[bool]string{false: "paid", true: "active"} {
		transaction := "GPA." + paid
		expect(t, backend.Do(t, http.MethodPost, "/v2/op/purchase.record", fmt.Sprintf(
			`{"purchases":[{"subscription":%v,"transaction":%q,"user":"%v","expires":%d}]}`,
			subscription, transaction, id, time.Now().Add(time.Hour).UnixMicro())).Status, http.StatusOK)
		expect(t, found(t, f.staff, transaction), "pat by purchase;")
		expect(t, found(t, noWallets, transaction), "")
		for _, want := range []string{"refunded", paid, "refunded"} {
			admintest.Must(t, f.staff, game.MarkRefund,
				&game.RefundRequest{Subscription: subscription, Transaction: transaction, Refunded: want != paid})
			q := game.PurchasesRequest{Subscriptions: subscription, User: id}
			expect(t, admintest.Must(t, f.staff, game.ListPurchases, &q).Purchases[0].Status, want)
		}
		f.run(t, "audit purchase.refund "+transaction, 0, "player=pat")
	}
	expect(t, backend.Do(t, http.MethodPost, "/v2/op/purchase.record",
		`{"purchases":[{"transaction":"GPA.paid","store":"custom","provider":"shop","code":100}]}`,
	).Status, http.StatusOK)
	refund := game.RefundRequest{Transaction: "GPA.paid", Refunded: true}
	admintest.Expect(t, 400, f.staff, game.MarkRefund, &refund)
	refund.Store = "shop"
	admintest.Must(t, f.staff, game.MarkRefund, &refund)
	both := admintest.Must(t, f.staff, game.ListPurchases, &game.PurchasesRequest{Transaction: "GPA.paid"}).Purchases
	expect(t, both[0].Store+" "+both[1].Store+" "+both[1].Status, "Apple shop refunded")

	for _, item := range []string{`"sword","environment":"sandbox"`, `"sword"`, `"shield"`} {
		expect(t, backend.Do(t, http.MethodPost, "/v2/op/purchase.record",
			`{"purchases":[{"transaction":"7","store":"custom","code":100,"product":`+item+`}]}`).Status, http.StatusOK)
	}
	refund = game.RefundRequest{Transaction: "7", Refunded: true, Product: new("sword")}
	admintest.Expect(t, 400, f.staff, game.MarkRefund, &refund)
	refund.Environment = "unknown"
	admintest.Must(t, f.staff, game.MarkRefund, &refund)
	order := admintest.Must(t, f.staff, game.ListPurchases, &game.PurchasesRequest{Transaction: "7"}).Purchases
	expect(t, len(order), 3)
	for _, p := range order {
		expect(t, p.Status == "refunded", p.Product == "sword" && p.Environment == "unknown")
	}
}
