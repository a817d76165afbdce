package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.users_get_id(userIds: string[] | null, facebookIds?: string[]): User[] - Looks up public
// profiles by ID.
func usersGetID(c Call) {
	ids, facebook := c.ids(1, "user ID"), c.stringList(2, "Facebook ID")
	c.returnUsers(c.api.UsersByID(c.CallContext(), ids, facebook))
}

// nk.users_get_username(usernames: string[]): User[] - Looks up public profiles by username.
func usersGetUsername(c Call) {
	c.table(1)
	c.returnUsers(c.api.Users(c.CallContext(), nil, c.stringList(1, "username")))
}

// nk.users_get_random(count: number): User[] - Returns up to 1,000 random players.
func usersGetRandom(c Call) { c.returnUsers(c.api.RandomUsers(c.CallContext(), c.randomCount())) }

// nk.users_search(text: string, field?: "name" | "username" | "display_name" | "email",
// limit?: number, cursor?: string, inside?: boolean): Users & Page - Finds players by the beginning
// or any part of a name, or by email address.
// Differs: Throng only: `(text, field, limit, cursor, inside)` [finds
// players](../howto/sql.md#search-for-players) by name or email address
func usersSearch(c Call) {
	page := must(c, "failed to search users", account.Search, &account.SearchRequest{
		Text: c.CheckString(1), Field: c.OptString(2, ""),
		Limit: c.limit(3, account.SearchPageMax), Cursor: c.cursor(4), Inside: c.OptBool(5, false)})
	users, err := backend.JoinUsers(c.CallContext(), c.api.Client, page.Users,
		func(r account.SearchResult) grid.ID { return r.User },
		func(_ *account.SearchResult, u nakama.User) nakama.User { return u })
	c.check("", err)
	c.returnPage("users", list(users, userRecord), page.Next)
}

func (c Call) returnUsers(users []nakama.User, err error) {
	c.check("", err)
	c.Return(list(users, userRecord))
}

// usersBan skips users that do not exist.
// nk.users_ban_id(userIds: string[]): void - Bans players and ends their sessions.
// nk.users_unban_id(userIds: string[]): void - Lifts bans.
func usersBan(banned bool) func(Call) {
	return func(c Call) {
		c.check("failed to ban users", c.api.Ban(c.CallContext(), c.ids(1, "user ID"), banned))
	}
}
