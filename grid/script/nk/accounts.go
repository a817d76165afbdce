package nk

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/wallet"
)

// nk.account_get_id(userId: string): Account - Returns an account, or throws if it does not exist.
// Differs: only imported accounts have a `verify_time`
func accountGet(c Call) {
	user := c.id(1, "user ID")
	c.returnAccount("failed to get account for user_id "+user.String(), user)
}

func (c Call) account(failure string, user grid.ID) *account.Account {
	if user.OrSystem() == grid.SystemUser {
		return &account.Account{User: grid.SystemUser}
	}
	a, err := c.accounts.Get(c.CallContext(), user)
	c.check(failure, err)
	return a
}

// returnAccount returns a user's account to the script. The script gets nil if the account is
// deleted during the call.
func (c Call) returnAccount(failure string, user grid.ID) {
	c.Return(append(c.accountList(c.account(failure, user)), nil)[0])
}

// nk.accounts_get_id(userIds?: string[], deviceIds?: string[]): Account[] - Returns the accounts
// that exist.
// Differs: only imported accounts have a `verify_time`
func accountsGet(c Call) {
	const failure = "failed to get accounts"
	ctx, users := c.CallContext(), c.ids(1, "user ID")
	for _, device := range c.stringList(2, "device ID") {
		a, err := c.accounts.Of(ctx, account.Identity{Provider: account.Device, ID: device})
		if fault.CodeOf(err) != fault.NotFound {
			c.check(failure, err)
			users = append(users, a.User)
		}
	}
	players := slices.DeleteFunc(slices.Clone(users),
		func(id grid.ID) bool { return id == grid.ID{} })
	all, err := c.accounts.Many(ctx, players, nil)
	if c.check(failure, err); len(players) < len(users) {
		all = append(all, c.account(failure, grid.SystemUser))
	}
	c.Return(c.accountList(all...))
}

// accountList converts accounts for scripts. In Lua, each result also has the user's profile fields
// at its top level.
func (c Call) accountList(all ...*account.Account) []any {
	c = c.readingUsers(wallet.Table)
	id := func(a *account.Account) grid.ID { return a.User }
	return joinUsers(c, all, id, func(item **account.Account, u nakama.User) any {
		a := *item
		full, err := c.backend.Account(c.CallContext(), a, u)
		c.check("", err)
		r := accountFields(&full)
		if !c.JavaScript {
			r = append(userRecord(&u), r...)
		}
		// Approximate the time of the ban with a.Version, the time at which the account's tokens
		// were last revoked. A logout after the ban moves that time forward.
		if a.Banned {
			r = append(r, Field{"disable_time", seconds(int64(a.Version))})
		}
		return r
	})
}

// accountUpdate validates all fields before it changes any. It changes the username first, because
// that step fails if the name is already in use.
// nk.account_update_id(userId: string, username?: string, displayName?: string, timezone?: string,
// location?: string, langTag?: string, avatarUrl?: string, metadata?: Data): void - Changes a
// profile. Null keeps a field, and an empty string clears any field except the username.
// Differs: the username, display name and other fields change in separate steps, so an error may
// leave a partial update
func accountUpdate(c Call) {
	const failure = "error while trying to update user"
	user := c.id(1, "user ID").OrSystem()
	metadata, texts := 2, 3 // the positions of the metadata and of the first string
	if c.JavaScript {
		metadata, texts = 8, 2
	}
	r := profile.UpdateRequest{User: user, Timezone: c.optionalString(texts + 2),
		Location: c.optionalString(texts + 3), Language: c.optionalString(texts + 4),
		AvatarURL: c.optionalString(texts + 5), Metadata: pointerIfSet(c.metadata(metadata))}
	username, displayName := c.optionalString(texts), c.optionalString(texts+1)
	_, err := c.accounts.Get(c.CallContext(), user)
	if fault.CodeOf(err) != fault.NotFound {
		c.check(failure, err)
	} else if user != grid.SystemUser { // Nakama raises no error either
		c.warn("a script updated an account that does not exist", "user", user)
		return
	}
	c.check(failure, r.Check())
	if displayName != nil {
		c.check(failure, grid.Names{DisplayName: *displayName}.Check())
	}
	c.rename(failure, user, username, displayName)
	if r != (profile.UpdateRequest{User: user}) {
		must(c, failure, profile.Update, &r)
	}
}

// rename sets the username and display name, skipping either one if it is nil. An empty username is
// also skipped.
func (c Call) rename(failure string, user grid.ID, username, display *string) {
	if username != nil && *username != "" {
		must(c, failure, account.Rename, &account.RenameRequest{User: user, Name: *username})
	}
	if display != nil {
		must(c, failure, account.DisplayName, &account.RenameRequest{User: user, Name: *display})
	}
}

// nk.account_delete_id(userId: string, recorded?: boolean): void - Deletes an account and its data.
// Differs: the second argument has no effect: deletions are not recorded
func accountDelete(c Call) {
	must(c, "error while trying to delete account", account.Delete,
		&account.DeleteRequest{User: c.id(1, "user ID")})
}

// nk.account_export_id(userId: string): string - Returns all of a player's data as JSON.
// Differs: up to 8 MiB; [`throng admin user export`](commands.md) has no such limit
func accountExport(c Call) {
	data, err := c.backend.ExportAccount(c.CallContext(), c.id(1, "user ID"), StringBytesMax)
	c.check("error exporting account", err)
	c.spendBytes(len(data))
	c.ReturnString(string(data))
}

// nk.account_import_id(data: string, userId?: string): Account - Restores exported data into a new
// or existing account.
// Differs: objects get new timestamps, and the ledger gets an entry; a new account needs a custom
// ID, a device or a social login, may get a different user ID, and has no email address
func accountImport(c Call) {
	const failure = "error importing account"
	data, user := c.input(1, "data to be present"), c.optionalID(2, "user ID")
	user, err := c.backend.ImportAccount(c.CallContext(), []byte(data), user)
	c.expect(err != backend.ErrExportFormat, 1, "expects data to be a valid account export format")
	c.check(failure, err)
	c.returnAccount(failure, user)
}
