package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.users_get_id(userIds: string[] | null, facebookIds?: string[]): User[] - Looks up public
// profiles by ID.
func usersGetID(c Call) {
	ids := c.ids(1, "user ID")
	linked, err := c.accounts.UsersOf(c.CallContext(), account.Facebook,
		c.stringList(2, "Facebook ID"))
	c.check("failed to get users", err)
	c.returnUsers(append(ids, linked...), nil)
}

// nk.users_get_username(usernames: string[]): User[] - Looks up public profiles by username.
func usersGetUsername(c Call) {
	c.table(1)
	c.returnUsers(nil, c.stringList(1, "username"))
}

// nk.users_get_random(count: number): User[] - Returns up to 1,000 random players.
func usersGetRandom(c Call) {
	accounts := account.Client{Calls: c.replayable()}
	ids, err := accounts.Some(c.CallContext(), c.randomCount())
	c.check("failed to get users", err)
	c.returnUsers(ids, nil)
}

// nk.users_search(text: string, field?: "name" | "username" | "display_name" | "email",
// limit?: number, cursor?: string): Users & Page - Finds players by the beginning of a name, or by
// email address.
// Differs: Throng only: `(text, field, limit, cursor)` [finds
// players](../howto/sql.md#search-for-players) by name or email address
func usersSearch(c Call) {
	page := must(c, "failed to search users", account.Search, &account.SearchRequest{
		Text: c.CheckString(1), Field: c.OptString(2, ""),
		Limit: c.limit(3, account.SearchPageMax), Cursor: c.cursor(4)})
	users := joinUsers(c, page.Users, func(r account.SearchResult) grid.ID { return r.User },
		func(_ *account.SearchResult, u nakama.User) nakama.User { return u })
	c.returnPage("users", list(users, userRecord), page.Next)
}

func (c Call) returnUsers(ids []grid.ID, names []string) {
	users, err := c.backend.Users(c.CallContext(), ids, names)
	c.check("", err)
	c.Return(list(users, userRecord))
}

// usersBan skips users that do not exist.
// nk.users_ban_id(userIds: string[]): void - Bans players and ends their sessions.
// nk.users_unban_id(userIds: string[]): void - Lifts bans.
func usersBan(banned bool) func(Call) {
	return func(c Call) {
		for _, id := range c.ids(1, "user ID") {
			r := account.BanRequest{User: id, Banned: banned}
			find(c, "failed to ban users", account.Ban, &r)
		}
	}
}

// readingUsers returns a Call whose reads share a database round trip; see nakama.ReadingUsers.
func (c Call) readingUsers(more ...*record.Table) Call {
	c.ctx = nakama.ReadingUsers(c.CallContext(), more...)
	return c
}

// joinUsers looks up the user that each item refers to, and passes the item and the user to the
// join function. A failed lookup raises a script error.
func joinUsers[T, R any](c Call, items []T, id func(T) grid.ID, join func(*T, nakama.User) R) []R {
	out, err := backend.JoinUsers(c.CallContext(), c.backend, items, id, join)
	c.check("", err)
	return out
}
