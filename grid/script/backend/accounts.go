package backend

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/wallet"
)

// FindAccount returns an account. The zero ID selects the system user.
func (a *API) FindAccount(ctx context.Context, user grid.ID) (*account.Account, error) {
	if user.OrSystem() == grid.SystemUser {
		return &account.Account{User: grid.SystemUser}, nil
	}
	return a.Accounts().Get(ctx, user)
}

// FindAccounts returns the accounts that have one of the user IDs or device IDs.
func (a *API) FindAccounts(
	ctx context.Context, users []grid.ID, devices []string,
) ([]*account.Account, error) {
	players := slices.DeleteFunc(slices.Clone(users),
		func(id grid.ID) bool { return id == grid.ID{} })
	system := len(players) < len(users)
	for _, device := range devices {
		x, err := a.Accounts().Of(ctx, account.Identity{Provider: account.Device, ID: device})
		if err == nil {
			players = append(players, x.User)
		} else if IgnoreMissing(err) != nil {
			return nil, err
		}
	}
	all, err := a.Accounts().Many(ctx, players, nil)
	if system {
		all = append(all, &account.Account{User: grid.SystemUser})
	}
	return all, err
}

// FullAccount is an account with its profile and wallet.
type FullAccount struct {
	nakama.Account
	Banned bool
	// BanTime is when the account's tokens were last revoked, in Unix seconds. That approximates
	// the time of a ban, but a later logout moves it forward.
	BanTime int64
}

// Describe adds the profiles and wallets to accounts. It skips accounts that were just deleted.
func (a *API) Describe(ctx context.Context, all ...*account.Account) (_ []FullAccount, err error) {
	ctx = nakama.ReadingUsers(ctx, wallet.Table)
	id := func(x *account.Account) grid.ID { return x.User }
	out, failed := JoinUsers(ctx, a.Client, all, id,
		func(x **account.Account, u nakama.User) FullAccount {
			full := FullAccount{Banned: (*x).Banned, BanTime: int64((*x).Version) / 1e6}
			if err == nil {
				full.Account, err = a.Account(ctx, *x, u)
			}
			return full
		})
	return out, cmp.Or(failed, err)
}

// AccountChange is an update of an account. Nil fields and an empty username change nothing.
type AccountChange struct {
	profile.UpdateRequest
	Username, DisplayName *string
}

func (c *AccountChange) changesProfile() bool {
	return c.UpdateRequest != profile.UpdateRequest{User: c.User}
}

// UpdateAccount changes all fields or none. Like Nakama, it returns no error if the account does
// not exist.
func (a *API) UpdateAccount(ctx context.Context, c *AccountChange) (found bool, err error) {
	if _, err := a.FindAccount(ctx, c.User); err != nil {
		return false, IgnoreMissing(err)
	}
	if err := cmp.Or(c.Check(), c.checkDisplayName()); err != nil {
		return true, err
	}
	if !c.changesProfile() {
		return true, a.rename(ctx, c)
	}
	return true, a.withNames(ctx, []AccountChange{*c}, func() error {
		return run(ctx, a, profile.Update, &c.UpdateRequest)
	})
}

// MergeMetadata merges a JSON object into an account's metadata, if the account exists.
func (a *API) MergeMetadata(ctx context.Context, user grid.ID, keys string) (found bool, _ error) {
	err := run(ctx, a, profile.Merge, &profile.MergeRequest{User: user.OrSystem(), Metadata: keys})
	return err == nil, IgnoreMissing(err)
}

// MultiUpdate commits a batch together with the changes to accounts. It removes the wallet changes
// of deleted players from the batch, as ChangeWalletsOfPlayers does.
func (a *API) MultiUpdate(
	ctx context.Context, b *Batch, accounts []AccountChange,
) (result BatchResult, err error) {
	for i := range accounts {
		if c := &accounts[i]; c.changesProfile() {
			b.Profiles = append(b.Profiles, c.UpdateRequest)
		}
	}
	err = a.withNames(ctx, accounts, func() error {
		return a.skippingDeleted(ctx, &b.Wallets, func() (err error) {
			result, err = a.Commit(ctx, b)
			return err
		})
	})
	return result, err
}

// UsersByID looks up users by their IDs and by their Facebook IDs.
func (a *API) UsersByID(
	ctx context.Context, ids []grid.ID, facebook []string,
) ([]nakama.User, error) {
	linked, err := a.Accounts().UsersOf(ctx, account.Facebook, facebook)
	if err != nil {
		return nil, wrap("failed to get users", err)
	}
	return a.Users(ctx, append(ids, linked...), nil)
}

// RandomUsers returns up to count random users.
func (a *API) RandomUsers(ctx context.Context, count int) ([]nakama.User, error) {
	ids, err := (&account.Client{Calls: a.Replayable(ctx)}).Some(ctx, count)
	if err != nil {
		return nil, wrap("failed to get users", err)
	}
	return a.Users(ctx, ids, nil)
}

// Ban sets or lifts bans. It skips users that do not exist.
func (a *API) Ban(ctx context.Context, users []grid.ID, banned bool) (err error) {
	for i := 0; i < len(users) && err == nil; i++ {
		r := account.BanRequest{User: users[i], Banned: banned}
		err = IgnoreMissing(run(ctx, a, account.Ban, &r))
	}
	return err
}
