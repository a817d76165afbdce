package wire

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// accountVectors returns the test vectors for account, profile and wallet requests and their replies.
func accountVectors(w *world) goldens {
	all, alice, accounts := goldens{}, w.alice.User, account.Client{Calls: calls{world: w}}
	_, _, err := accounts.Login(w.Context(), account.Registration{
		Provider: ProviderCustom, ID: "player-0001", Name: "alice"}, true)
	if err != nil {
		w.Fatal(err)
	}
	w.ask(all, "account_find", "the backend finds who logs in with an id", &w.server,
		readOf(account.KindFindAccount, grid.Leader, 70, &account.FindRequest{
			Identity: account.Identity{Provider: ProviderCustom, ID: "player-0001"}}),
		names("user", "name", "provider", "id"),
		names("user", "name", "created", "banned", "identities", "display name"))
	w.ask(all, "account_ban", "the backend keeps a player out", &w.server,
		readOf(account.KindBanAccount, grid.Leader, 71, &account.BanRequest{User: alice, Banned: true}),
		names("user", "banned"), nil)
	w.ask(all, "account_logout", "a player's tokens are void", &w.alice,
		readOf(account.KindLogoutAll, grid.Leader, 72, &account.LogoutRequest{}), names("user"), nil)

	w.ask(all, "profile_update", "a player changes the language, and clears the location", &w.alice,
		writeOf(profile.KindUpdate, 73, 7, 7, &profile.UpdateRequest{Language: new("no"), Location: new("")}),
		names("seq", "low", "user", "avatar_url", "language", "location", "timezone", "metadata"), nil)
	w.ask(all, "account_display_name", "a player chooses a display name", &w.alice,
		readOf(account.KindDisplayName, grid.Leader, 82, &account.RenameRequest{Name: "Ålice"}),
		names("user", "display name"), nil)
	w.ask(all, "profile_get", "players by ids and names, one of which exists", &w.bob,
		readOf(profile.KindGet, grid.Leader, 74, &profile.GetRequest{
			Users: []grid.ID{alice}, Names: []string{"alice", "nobody"}}),
		names("users", "names"), names("users"))

	w.ask(all, "wallet_update", "the backend gives and takes", &w.server,
		writeOf(wallet.KindUpdate, 75, 8, 8, &wallet.UpdateRequest{Changes: []wallet.Change{
			{User: alice, Amounts: wallet.Amounts{"coins": 100, "gems": 5}, Metadata: `{"for":"a win"}`},
			{User: alice, Amounts: wallet.Amounts{"coins": -30}}}}),
		names("seq", "low", "changes"), names("wallets"))
	w.ask(all, "wallet_get", "a player's own wallet", &w.alice,
		readOf(wallet.KindGet, grid.Leader, 76, &wallet.GetRequest{}), names("user"), names("amounts"))
	w.ask(all, "wallet_ledger", "the latest change of a wallet", &w.server,
		readOf(wallet.KindLedger, grid.Leader, 77, &wallet.LedgerRequest{User: alice, Limit: 1}),
		names("user", "limit", "cursor"), names("entries", "next"))
	w.ask(all, "wallet_annotate", "another note on a change of a wallet", &w.server,
		writeOf(wallet.KindAnnotate, 83, 9, 9,
			&wallet.AnnotateRequest{User: alice, Number: 1, Metadata: `{"for":"a draw"}`}),
		names("seq", "low", "user", "number", "metadata"), names("entry"))
	w.ask(all, "bundle_write", "a player pays for an object", &w.server,
		writeOf(bundle.KindWrite, 84, 10, 10, &bundle.Request{Writes: []bundle.Part{
			bundle.Of(wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{
				{User: alice, Amounts: wallet.Amounts{"coins": -5}}}}),
			bundle.Of(storage.Write, &storage.WriteRequest{Objects: []storage.Object{
				{Collection: "things", Key: "sword", Owner: alice, Value: `{"edge":2}`}}})}}),
		names("seq", "low", "writes"), names("replies"))
	w.ask(all, "purchase_record", "the backend records a purchase", &w.server,
		writeOf(purchase.KindRecord, 85, 11, 11, &purchase.RecordRequest{Purchases: []purchase.Purchase{
			{Transaction: "2001", User: alice, Product: "gems", Environment: purchase.Production}}}),
		names("seq", "low", "purchases", "only new"), names("purchases"))
	w.ask(all, "purchase_list", "a player's purchases", &w.server,
		readOf(purchase.KindList, grid.Leader, 86, &purchase.ListRequest{User: alice}),
		names("subscriptions", "user", "transaction", "product", "limit", "cursor"),
		names("purchases", "next", "previous"))
	w.ask(all, "purchase_deliver", "the backend starts to handle a store's notification", &w.server,
		writeOf(purchase.KindDeliver, 87, 12, 12, &purchase.DeliverRequest{Notification: grid.ID{1}}),
		names("seq", "low", "notification", "step"), nil)

	w.ask(all, "account_rename", "a player changes the own name", &w.alice,
		readOf(account.KindRenameAccount, grid.Leader, 79, &account.RenameRequest{Name: "alice2"}),
		names("user", "name"), nil)
	w.ask(all, "account_link", "the backend sets the password of a player's e-mail address", &w.server,
		readOf(account.KindLinkAccount, grid.Leader, 80, &account.LinkRequest{User: alice,
			Identity: account.Identity{Provider: account.Email, ID: "alice@example.com"}, Password: "correct horse"}),
		names("user", "provider", "id", "password"), nil)
	w.ask(all, "account_unlink", "a player unlinks the custom id, whatever it is", &w.alice,
		readOf(account.KindUnlinkAccount, grid.Leader, 81, &account.UnlinkRequest{
			Identity: account.Identity{Provider: account.Custom}}),
		names("user", "provider", "id"), nil)
	w.ask(all, "account_delete", "a player deletes the own account", &w.alice,
		readOf(account.KindDeleteAccount, grid.Leader, 78, &account.DeleteRequest{}), names("user"), nil)
	return all
}

// Random fills b from a counter, so that the vectors are deterministic.
func (c calls) Random(b []byte) {
	c.world.drawn++
	binary.BigEndian.PutUint64(b, c.world.drawn)
}
