package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// shadowVectors returns the test vectors for shadow-banning an offline player and then finding that player.
func shadowVectors(w *world) goldens {
	all, accounts := goldens{}, account.Client{Calls: calls{world: w}}
	x, _, err := accounts.Login(w.Context(), account.Registration{
		Provider: ProviderCustom, ID: "player-0002", Name: "eve"}, true)
	if err != nil {
		w.Fatal(err)
	}
	w.ask(all, "account_shadow", "the backend shadow-bans a player", &w.server,
		readOf(account.KindShadowAccount, grid.Leader, 90, &account.ShadowRequest{User: x.User, Shadowed: true}),
		names("user", "shadowed"), nil)
	w.ask(all, "account_find_shadowed", "the backend finds a player who is shadow-banned", &w.server,
		readOf(account.KindFindAccount, grid.Leader, 91, &account.FindRequest{User: x.User}),
		names("user", "name", "provider", "id"),
		names("user", "name", "created", "banned", "identities", "display name", "shadowed"))
	w.ask(all, "account_search", "the backend searches for players by name", &w.server,
		readOf(account.KindSearchAccounts, grid.Leader, 92, &account.SearchRequest{Text: "EV", Limit: 10}),
		names("text", "field", "limit", "cursor"), names("users", "next"))
	return all
}
