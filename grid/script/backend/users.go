package backend

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/wallet"
)

// Users looks up users by ID and by username, omitting duplicates and unknown users. The zero ID
// selects the system user.
func (c Client) Users(ctx context.Context, ids []grid.ID, names []string) ([]nakama.User, error) {
	players := slices.Clone(ids)
	for i := range players {
		players[i] = players[i].OrSystem()
	}
	users, _, err := nakama.LoadUsers(nakama.ReadingUsers(ctx), c.Calls,
		grid.Caller{Server: true, Script: c.Script}, players, names, true)
	return users, err
}

// JoinUsers looks up the user that each item refers to, and passes the item and the user to the
// join function. It skips items whose user was just deleted.
func JoinUsers[T, R any](
	ctx context.Context, c Client, items []T, id func(T) grid.ID, join func(*T, nakama.User) R,
) (out []R, _ error) {
	ids := make([]grid.ID, len(items))
	for i := range items {
		ids[i] = id(items[i])
	}
	users, err := c.Users(ctx, ids, nil)
	byID := make(map[string]*nakama.User, len(users))
	for i := range users {
		byID[users[i].ID] = &users[i]
	}
	for i := range items {
		if u := byID[ids[i].ForNakama().String()]; u != nil {
			out = append(out, join(&items[i], *u))
		}
	}
	return out, err
}

// Account combines a user's profile with their login identities and wallet. Without record tables
// the wallet is empty.
func (c Client) Account(
	ctx context.Context, a *account.Account, u nakama.User,
) (nakama.Account, error) {
	r, err := Do(ctx, c, wallet.Get, &wallet.GetRequest{User: a.User})
	if err != nil && !withoutTables(err) {
		return nakama.Account{}, wrap("failed to get the wallet", err)
	}
	return nakama.NewAccount(u, a, r.Amounts), nil
}
