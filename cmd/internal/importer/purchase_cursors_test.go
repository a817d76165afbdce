package importer_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/purchase"
)

func TestSavedPurchaseCursors(t *testing.T) {
	type timestamp struct{ Seconds, Nanos int64 }
	type purchasesListCursor struct {
		TransactionId, UserId string
		PurchaseTime          timestamp
		IsNext                bool
	}
	src := playerSource(t, 2)
	src.Exec(`insert into subscription (user_id, original_transaction_id, product_id, purchase_time, expire_time)
		select p(1), 's' || n, 'vip', to_timestamp(1e9 + n / 2 + 0.5), now() from generate_series(1, 5) n`)
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		importtest.Import(t, src, node)
		c := gameClient{t: t, node: node}
		for isNext, want := range map[bool]string{true: "s2 s1", false: "s5 s4"} {
			cursor := savedCursor(t, purchasesListCursor{"s3", playerID(1).String(), timestamp{1e9 + 1, 5e8}, isNext})
			body := fmt.Sprintf(`{"cursor":%q}`, cursor)
			reply := c.as(1).want(200, "POST /v2/iap/subscription", body)
			if got := stringsNamed("original_transaction_id", reply); got != want {
				t.Errorf("the player's list has %q, want %q", got, want)
			}
			c.as(2).want(400, "POST /v2/iap/subscription", body)
			all := backendCall(c, purchase.List,
				&purchase.ListRequest{Subscriptions: true, Cursor: oldcursor.Bytes(cursor)}).Purchases
			if len(all) != 2 || all[0].Transaction+" "+all[1].Transaction != want {
				t.Errorf("the list for all players has %+v, want %q", all, want)
			}
		}
	})
}
