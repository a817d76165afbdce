package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

func TestImportedReceiptsAreSeen(t *testing.T) {
	src := importtest.NewSource(t)
	src.Exec(`insert into purchase (transaction_id, product_id, refund_time, raw_response) values
		('a', 'gems', to_timestamp(5e8), '{"a":1}'), ('b', 'gems', to_timestamp(5e8), to_jsonb(repeat('x', 5000000)))`)
	src.Exec(`insert into subscription (original_transaction_id, product_id, purchase_time, expire_time, refund_time)
		values ('s', 'vip', '0001-01-01', to_timestamp(9e8), to_timestamp(5e8))`)
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		if report := importtest.Import(t, src, node); len(src.NotesOnRows(report.Notes)) != 1 {
			t.Errorf("want a note about the large response: %+v", report.Notes)
		}
		replays := []purchase.Purchase{{Transaction: "a", User: grid.ID{1}}, {Transaction: "b"},
			{Subscription: true, Transaction: "s", Period: 1, Expires: 9e14}}
		reply, err := call.Do(t.Context(), node.Services.Calls, grid.Caller{Server: true}, purchase.Record,
			&purchase.RecordRequest{Purchases: replays})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range reply.Purchases {
			if !p.SeenBefore || p.Refunded != 5e14 || p.User != (grid.ID{}) {
				t.Errorf("%+v", p)
			}
		}
	})
}

func TestImportedSamsungIDsAreSeenInAnyCase(t *testing.T) {
	src, mock := playerSource(t, 1), storetest.New(t)
	src.Exec(`insert into purchase (transaction_id, product_id, store)
		select unnest('{AB,Ab,CD,cd}'::text[]), 'gems', 4`)
	c := gameClient{t: t, node: importtest.StartNode(t, mock.Flags(t)...)}
	importtest.Import(t, src, c.node)
	for _, id := range []string{"AB", "ab", "CD"} {
		mock.SellSamsung(strings.ToLower(id))
		c.as(1).want(200, "POST /v2/iap/purchase/samsung", `{"purchase_id":"`+id+`"}`, `"seen_before":true`)
	}
}

func TestProvidersPurchasesAreImportedAndExported(t *testing.T) {
	src, to := importtest.NewSource(t), importtest.NewSource(t)
	src.Exec(`insert into purchase (transaction_id, product_id, store) values ('a', 'gems', 1000), ('b', 'gems', 0)`)
	c := gameClient{t: t, node: importtest.StartNode(t)}
	importtest.Import(t, src, c.node)
	reply := backendCall(c, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{
		{Transaction: "a", Store: purchase.Custom, Code: 1000, Provider: "shop"},
		{Transaction: "b", Store: purchase.Custom, Code: 1000, Provider: "shop", Response: "paid=1"}}})
	if a, b := reply.Purchases[0], reply.Purchases[1]; !a.SeenBefore || a.Provider != "shop" || b.SeenBefore {
		t.Errorf("%+v", reply)
	}
	report := export(t, importtest.ExportOptions(to, c.node))
	expectRows(t, to, `select replace(transaction_id, chr(31), '|'), store, jsonb_typeof(raw_response) from purchase`,
		"(a,1000,object) (b,0,object) (b|1000,1000,object)")
	if !strings.Contains(fmt.Sprint(report.Notes), "same transaction id") {
		t.Errorf("want a note about the repeated id: %+v", report.Notes)
	}

	again := gameClient{t: t, node: importtest.StartNode(t)}
	importtest.Import(t, to, again.node)
	reply = backendCall(again, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{
		{Transaction: "b", Store: purchase.Custom, Code: 1000, Provider: "shop"}}})
	if !reply.Purchases[0].SeenBefore {
		t.Error("the receipt is new again after an export and an import")
	}
}

func TestPurchasesWithOneIDSurviveExportAndImport(t *testing.T) {
	var all []purchase.Purchase
	for _, store := range []int{0, 3, 1000} {
		for _, id := range []string{"7", "7#1000"} {
			for _, environment := range []purchase.Environment{purchase.Sandbox, purchase.Production} {
				for _, product := range []string{"sword", "shield"} {
					p := purchase.Purchase{Transaction: id, Environment: environment, Product: product}
					p.SetStore(store)
					all = append(all, p)
				}
			}
		}
	}
	// The second ID looks like the form that release 0.6.0 exported.
	all = append(all, purchase.Purchase{Transaction: "8", Product: "sword"},
		purchase.Purchase{Transaction: "8#1000", Product: "sword", Store: purchase.Custom, Code: 1000})
	expectSeen := func(c gameClient, seen bool) {
		t.Helper()
		for _, p := range backendCall(c, purchase.Record, &purchase.RecordRequest{Purchases: all}).Purchases {
			if p.SeenBefore != seen {
				t.Errorf("want seen %t: %+v", seen, p)
			}
		}
	}
	db := importtest.NewSource(t)
	first := gameClient{t: t, node: importtest.StartNode(t)}
	expectSeen(first, false)
	export(t, importtest.ExportOptions(db, first.node))
	second := gameClient{t: t, node: importtest.StartNode(t)}
	importtest.Import(t, db, second.node)
	expectSeen(second, true)
}

func TestImportOfAnEarlierExportsProviderIDs(t *testing.T) {
	src := importtest.NewSource(t)
	src.Exec(`insert into purchase (transaction_id, product_id, store)
		values ('b#1000', 'gems', 1000), ('b', 'gems', 0)`)
	c := gameClient{t: t, node: importtest.StartNode(t)}
	importtest.Import(t, src, c.node)
	reply := backendCall(c, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{
		{Transaction: "b", Product: "gems", Store: purchase.Custom, Code: 1000}}})
	if !reply.Purchases[0].SeenBefore {
		t.Error("the receipt is new again")
	}
}
