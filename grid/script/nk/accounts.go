package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.account_get_id(userId: string): Account - Returns an account, or throws if it does not exist.
// Differs: only an import or a code by e-mail sets `verify_time`
func accountGet(c Call) {
	user := c.id(1, "user ID")
	c.returnAccount("failed to get account for user_id "+user.String(), user)
}

func (c Call) account(failure string, user grid.ID) *account.Account {
	a, err := c.api.FindAccount(c.CallContext(), user)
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
// Differs: only an import or a code by e-mail sets `verify_time`
func accountsGet(c Call) {
	users, devices := c.ids(1, "user ID"), c.stringList(2, "device ID")
	all, err := c.api.FindAccounts(c.CallContext(), users, devices)
	c.check("failed to get accounts", err)
	c.Return(c.accountList(all...))
}

// accountList converts accounts for scripts. In Lua, each result also has the user's profile fields
// at its top level.
func (c Call) accountList(all ...*account.Account) []any {
	full, err := c.api.Describe(c.CallContext(), all...)
	c.check("", err)
	return list(full, func(a *backend.FullAccount) Record {
		r := accountFields(&a.Account)
		if !c.JavaScript {
			r = append(userRecord(&a.User), r...)
		}
		if a.Banned {
			r = append(r, Field{"disable_time", a.BanTime})
		}
		return r
	})
}

// nk.account_update_id(userId: string, username?: string, displayName?: string, timezone?: string,
// location?: string, langTag?: string, avatarUrl?: string, metadata?: Data): void - Changes a
// profile. Null keeps a field, and an empty string clears any field except the username.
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
	found, err := c.api.UpdateAccount(c.CallContext(), &backend.AccountChange{UpdateRequest: r,
		Username: c.optionalString(texts), DisplayName: c.optionalString(texts + 1)})
	if c.check(failure, err); !found {
		c.warn("a script updated an account that does not exist", "user", user)
	}
}

// nk.account_metadata_merge(userId: string, metadata: Data): boolean - Sets keys of a player's
// metadata atomically, and keeps the others. Returns false if there is no such player.
// Differs: Throng only: `(user_id, metadata)` [merges keys](../howto/sql.md#merge-metadata) into a
// player's metadata
func accountMetadataMerge(c Call) {
	user, keys := c.id(1, "user ID"), c.object(2, c.table(2))
	c.expect(keys.Table.Len() == 0, 2, "expects a table with string keys")
	found, err := c.api.MergeMetadata(c.CallContext(), user, c.encode(keys))
	c.check("error while trying to update user", err)
	c.Return(found)
}

// nk.account_delete_id(userId: string, recorded?: boolean): void - Deletes an account and its data.
// Differs: the second argument has no effect: deletions are not recorded
func accountDelete(c Call) {
	must(c, "error while trying to delete account", account.Delete,
		&account.DeleteRequest{User: c.id(1, "user ID")})
}

// nk.account_export_id(userId: string): string - Returns all of a player's data as JSON.
// Differs: up to 16 MiB; [`throng admin user export`](commands.md) has no such limit
func accountExport(c Call) {
	data, err := c.api.ExportAccount(c.CallContext(), c.id(1, "user ID"), StringBytesMax)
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
	user, err := c.api.ImportAccount(c.CallContext(), []byte(data), user)
	c.expect(err != backend.ErrExportFormat, 1, "expects data to be a valid account export format")
	c.check(failure, err)
	c.returnAccount(failure, user)
}
