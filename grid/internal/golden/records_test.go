package golden_test

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

func playStorage(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	write := func(all ...storage.Object) *storage.WriteRequest { return &storage.WriteRequest{Objects: all} }
	slot1 := storage.ObjectID{Collection: "saves", Key: "slot1", Owner: ann.User}
	version := do(g, ann, storage.Write, write(
		storage.Object{Collection: "saves", Key: "slot1", Value: `{"a":1}`, Version: storage.AnyNew},
		storage.Object{Collection: "saves", Key: "slot2", Value: `{"b":2}`, Read: storage.ByAll, Write: storage.ByNone},
	)).Acks[0].Version
	journal := storage.Journal{Store: g.node, Collection: "saves"}
	g.step("journal").ok(journal.Begin(g.ctx, g.Micros()))
	g.step("journal")
	position, err := journal.Position(g.ctx)
	g.ok(position, err)
	do(g, ann, storage.Write,
		write(storage.Object{Collection: "saves", Key: "slot1", Value: `{"a":3}`, Version: version}))
	do(g, server, storage.Write, write(
		storage.Object{Collection: "saves", Key: "secret", Owner: ann.User, Value: "{}", Read: storage.ByNone},
		storage.Object{Collection: "saves", Key: "global", Value: `{"c":4}`, Read: storage.ByAll}))
	refuse(g, ann, storage.Write,
		write(storage.Object{Collection: "saves", Key: "slot1", Value: "{}", Version: version}))
	refuse(g, ann, storage.Write, write(storage.Object{Collection: "saves", Key: "slot2", Value: "{}"}))
	// Each of these requests has several mistakes.
	refuse(g, bob, storage.Write, write(storage.Object{Key: "a", Owner: ann.User, Value: "[]", Read: 9, Write: 9}))
	refuse(g, bob, storage.Write, write(storage.Object{Collection: "a", Key: "a", Owner: ann.User, Value: "[]", Read: 9,
		Write: 9}))
	refuse(g, bob, storage.Write,
		write(storage.Object{Collection: "a", Key: "a", Owner: ann.User, Value: "[]", Write: 9}))
	refuse(g, bob, storage.Write, write(storage.Object{Collection: "a", Key: "a", Owner: ann.User, Value: "[]"}))
	refuse(g, bob, storage.Write,
		write(storage.Object{Collection: "a", Key: "a", Owner: ann.User, Value: "{}"}, storage.Object{}))

	g.importRows(storage.Imported, storage.ImportedRow(&storage.Object{Collection: "saves", Key: "old", Owner: bob.User,
		Value: `{"d":5}`, Version: "version", Read: storage.ByAll, Write: storage.ByNone, Created: 1_700_000_001e6,
		Updated: 1_700_000_002e6}))
	do(g, ann, storage.Read,
		&storage.ReadRequest{Objects: []storage.ObjectID{slot1, {Collection: "saves", Key: "global"},
			{Collection: "saves", Key: "old", Owner: bob.User}}})
	page := do(g, ann, storage.List, &storage.ListRequest{Collection: "saves", Owner: ann.User, Limit: 1})
	do(g, ann, storage.List, &storage.ListRequest{Collection: "saves", Owner: ann.User, Cursor: page.Next})
	do(g, server, storage.List,
		&storage.ListRequest{Collection: "saves", Owner: ann.User, Limit: 2, ByPermission: true})
	page = do(g, server, storage.List, &storage.ListRequest{Collection: "saves", Public: true, Hidden: true})
	do(g, server, storage.List,
		&storage.ListRequest{Collection: "saves", Public: true, Hidden: true, Cursor: page.Next})
	refuse(g, server, index.Find, &index.FindRequest{Index: "missing", Query: "*", Order: []string{"-a", "b"}, Limit: 3,
		Reader: ann.User, Cursor: []byte("cursor")})

	slot1.Version = version
	refuse(g, ann, storage.Delete, &storage.DeleteRequest{Objects: []storage.ObjectID{slot1}})
	refuse(g, bob, storage.Delete, &storage.DeleteRequest{Objects: []storage.ObjectID{slot1}})
	do(g, ann, storage.Delete, &storage.DeleteRequest{Objects: []storage.ObjectID{{Collection: "saves", Key: "slot1"}}})
	do(g, server, storage.Delete, &storage.DeleteRequest{Objects: []storage.ObjectID{
		{Collection: "saves", Key: "old", Owner: bob.User, Version: "version"}, {Collection: "saves", Key: "global"}}})
	changed := func(id storage.ObjectID, o *storage.Object) { g.show(id, o) }
	g.step("follow").ok(journal.Follow(g.ctx, position, "", changed))
	g.step("newest").ok(journal.Newest(g.ctx, "", nil))
	g.step("keep").ok(storage.KeepJournals(g.ctx, g.node, []string{"saves"}, g.Micros()))
	g.erase(ann)
	g.pass(2 * storage.JournalUnusedMax)
	g.step("keep").ok(storage.KeepJournals(g.ctx, g.node, nil, g.Micros()))
}

func playProfiles(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	do(g, server, profile.Update, &profile.UpdateRequest{User: ann.User, AvatarURL: new("avatar"), Language: new("de"),
		Location: new("Berlin"), Timezone: new("CET"), Metadata: new(`{"a":1}`)})
	do(g, ann, profile.Get, &profile.GetRequest{Users: []grid.ID{ann.User}})
	do(g, ann, profile.Update, &profile.UpdateRequest{Language: new("fr"), Location: new("")})
	refuse(g, ann, profile.Update, &profile.UpdateRequest{})
	refuse(g, ann, profile.Update, &profile.UpdateRequest{Metadata: new("[]")})
	refuse(g, ann, profile.Update, &profile.UpdateRequest{Metadata: new("{}")})
	refuse(g, ann, profile.Update, &profile.UpdateRequest{User: bob.User, Metadata: new("[]")})
	for _, provider := range []string{account.Apple, account.Facebook, account.FacebookInstant, account.GameCenter,
		account.Google, account.Steam} {
		g.step("link").ok(g.accounts.Link(g.ctx, bob.User, account.Identity{Provider: provider, ID: provider + "-id"},
			nil))
	}
	old := profile.Profile{AvatarURL: "image", Timezone: "UTC", Metadata: `{"b":2}`, Updated: 1_700_000_001e6}
	g.importRows(bulk.Rows(profile.Table), old.Row(bob.User))
	do(g, ann, profile.Get, &profile.GetRequest{Users: []grid.ID{ann.User, id(0xe1)}, Names: []string{"bob", "cat"}})
	g.erase(ann)
}

// wholeWallets is the request with which a script asks for all balances in the reply.
type wholeWallets struct{ wallet.UpdateRequest }

func (r *wholeWallets) Fields() int { return 2 }
func (r *wholeWallets) Append(b []byte) []byte {
	return pack.AppendBool(r.UpdateRequest.Append(b), true)
}

func playWallets(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	pay := func(user grid.ID, amounts wallet.Amounts) *wallet.UpdateRequest {
		return &wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: amounts}}}
	}
	do(g, server, wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{
		{User: ann.User, Amounts: wallet.Amounts{"gold": 500, "gems": 7}, Metadata: `{"a":1}`},
		{User: bob.User, Amounts: wallet.Amounts{"gold": 3}}, {User: ann.User, Amounts: wallet.Amounts{"gold": -200}}}})
	refuse(g, server, wallet.Update, pay(bob.User, wallet.Amounts{"gold": -4}))
	refuse(g, server, wallet.Update, pay(id(0xe2), wallet.Amounts{"gold": 1}))
	refuse(g, server, wallet.Update, pay(bob.User, nil))
	script := server
	script.Script = true
	do(g, script, grid.Operation[*wholeWallets, wallet.UpdateReply]{Op: wallet.Update.Op, Decode: wallet.Update.Decode},
		&wholeWallets{*pay(ann.User, wallet.Amounts{"gems": 1})})
	do(g, ann, wallet.Get, &wallet.GetRequest{})
	do(g, server, wallet.Annotate, &wallet.AnnotateRequest{User: ann.User, Number: 2, Metadata: `{"b":2}`})
	refuse(g, server, wallet.Annotate, &wallet.AnnotateRequest{User: ann.User, Number: 9})
	page := do(g, server, wallet.Ledger, &wallet.LedgerRequest{User: ann.User, Limit: 2})
	do(g, server, wallet.Ledger, &wallet.LedgerRequest{User: ann.User, Cursor: page.Next})

	cat := g.cat
	entry, byID := wallet.ImportedEntryRows(cat.User, &wallet.Entry{Number: 4, Time: 1_700_000_001e6,
		Amounts: wallet.Amounts{"gold": -5}, Metadata: `{"c":3}`, ID: id(0xe3), Updated: 1_700_000_002e6})
	g.importRows(bulk.Rows(wallet.Table), wallet.ImportedRow(cat.User, wallet.Amounts{"gold": 6, "crystals": 0}, 4))
	g.importRows(bulk.Rows(wallet.Entries), entry)
	g.importRows(bulk.Rows(wallet.EntryIDs), byID)
	do(g, server, wallet.Ledger, &wallet.LedgerRequest{User: cat.User})
	do(g, server, wallet.Annotate, &wallet.AnnotateRequest{ID: id(0xe3), Metadata: `{"d":4}`})
	do(g, server, wallet.Get, &wallet.GetRequest{User: cat.User})
	g.erase(cat)

	// The results of numbered writes are stored for retries.
	numbered := func(client byte, seq uint64, gold int64) ([]byte, error) {
		q := pay(bob.User, wallet.Amounts{"gold": gold})
		return g.calls.CallNumbered(g.ctx, server, wallet.KindUpdate, q,
			grid.RequestID{Client: id(client), Seq: seq, Low: 4, Mark: grid.MarkOf(q.Append(nil))})
	}
	g.step("first").ok(numbered(0xe4, 5, 1))
	g.step("rejected").fails(numbered(0xe4, 6, -100))
	g.step("retried").ok(numbered(0xe4, 5, 1))
	g.step("retried").fails(numbered(0xe4, 6, -100))
	g.pass(time.Hour)
	g.step("expires").ok(numbered(0xe5, 4, 2))
}

func playPurchases(g *game) {
	ann, server := g.ann, g.server
	record := func(all ...purchase.Purchase) *purchase.RecordRequest { return &purchase.RecordRequest{Purchases: all} }
	coins := purchase.Purchase{Transaction: "t1", User: ann.User, Product: "coins", Store: purchase.Google,
		Environment: purchase.Production, Purchased: 1_800_000_001e6, Response: `{"a":1}`}
	pass := purchase.Purchase{Subscription: true, Transaction: "t2", User: ann.User, Product: "pass",
		Store:       purchase.Samsung,
		Environment: purchase.Sandbox, Purchased: 1_800_000_002e6, Refunded: 1_800_000_004e6, Reversed: 1_800_000_003e6,
		Expires: 1_950_000_005e6, Period: 1_800_000_006e6, AsOf: 1_800_000_007e6, Response: `{"b":2}`,
		Notification: `{"c":3}`}
	do(g, server, purchase.Record, record(coins, pass, purchase.Purchase{Transaction: "t3", Product: "gems"}))
	refuse(g, server, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{coins}, OnlyNew: true})
	refuse(g, server, purchase.Record, record(purchase.Purchase{Store: 99}))
	coins.Refunded = 1_800_000_008e6
	do(g, server, purchase.Record, record(coins))
	page := do(g, server, purchase.List, &purchase.ListRequest{Limit: 1})
	do(g, server, purchase.List, &purchase.ListRequest{Cursor: page.Next})
	do(g, server, purchase.List, &purchase.ListRequest{Subscriptions: true, User: ann.User, Product: "pass"})
	do(g, server, purchase.List, &purchase.ListRequest{Transaction: "t1"})

	deliver := func(s purchase.Step) *purchase.DeliverRequest {
		return &purchase.DeliverRequest{Notification: id(0xf1), Step: s}
	}
	do(g, server, purchase.Deliver, deliver(purchase.Begin))
	refuse(g, server, purchase.Deliver, deliver(purchase.Begin))
	do(g, server, purchase.Deliver, deliver(purchase.Failed))
	do(g, server, purchase.Deliver, deliver(purchase.Done))
	refuse(g, server, purchase.Deliver, deliver(purchase.Begin))

	backlog := purchase.Backlog{Services: &g.services}
	open := purchase.Acknowledgement{Token: "token", App: "app", Resource: "products", Product: "coins"}
	g.step("backlog").ok(backlog.Add(g.ctx, open))
	g.step("backlog").ok(backlog.Each(g.ctx, func(a purchase.Acknowledgement) { g.show(a) }))
	g.step("backlog").ok(backlog.Remove(g.ctx, open))
	g.erase(ann)
}

func playBundles(g *game) {
	ann, server := g.ann, g.server
	save := storage.Object{Collection: "saves", Key: "slot1", Owner: ann.User, Value: `{"a":1}`}
	pay := func(gold int64) bundle.Part {
		return bundle.Of(wallet.Update,
			&wallet.UpdateRequest{Changes: []wallet.Change{{User: ann.User, Amounts: wallet.Amounts{"gold": gold}}}})
	}
	write := bundle.Of(storage.Write, &storage.WriteRequest{Objects: []storage.Object{save}})
	drop := bundle.Of(storage.Delete, &storage.DeleteRequest{Objects: []storage.ObjectID{save.ID()}})
	do(g, server, bundle.Write, &bundle.Request{Writes: []bundle.Part{write, pay(5),
		bundle.Of(profile.Update, &profile.UpdateRequest{User: ann.User, Location: new("Oslo")}),
		bundle.Of(purchase.Record,
			&purchase.RecordRequest{Purchases: []purchase.Purchase{{Transaction: "t1", User: ann.User}}}),
	}})
	refuse(g, server, bundle.Write, &bundle.Request{Writes: []bundle.Part{drop, pay(-6)}})
	do(g, server, bundle.Write, &bundle.Request{Writes: []bundle.Part{drop, pay(-5)}})
	refuse(g, server, bundle.Write, &bundle.Request{})
	refuse(g, server, bundle.Write, &bundle.Request{Writes: []bundle.Part{
		bundle.Of(notification.Withdraw, &notification.WithdrawRequest{ID: id(1)})}})
}
