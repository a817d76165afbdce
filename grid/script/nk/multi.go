package nk

import (
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
)

// multiUpdate changes names after its transaction, because they are stored outside it.
// nk.multi_update(accounts?: UserUpdateAccount[], writes?: StorageWriteRequest[],
// deletes?: StorageDeleteRequest[], wallets?: WalletUpdate[],
// updateLedger?: boolean): MultiUpdateResult - Changes profiles, objects and wallets atomically.
// Differs: usernames and display names change last, one at a time, so the rest may be committed
// even if a name is rejected; wallets behave as in `wallets_update`; up to 100 parts per call,
// where a part is one account, 128 objects or 100 wallets
func multiUpdate(c Call) {
	const failure = "error running multi update"
	b := backend.Batch{
		Wallets: readList(c, 4, c.optionalTable(4), "updates", readWalletChange),
		Writes:  readList(c, 2, c.optionalTable(2), "data", readObject),
		Deletes: readList(c, 3, c.optionalTable(3), "storage data", readObjectID),
	}
	c.applyLedgerFlag(5, b.Wallets)
	accounts := readList(c, 1, c.optionalTable(1), "account update data", readAccountChange)
	for _, a := range accounts {
		if a.UpdateRequest != (profile.UpdateRequest{User: a.User}) {
			b.Profiles = append(b.Profiles, a.UpdateRequest)
		}
	}
	result := c.commit(failure, &b)
	for _, a := range accounts {
		c.rename(failure+": all is done but names", a.User, a.username, a.displayName)
	}
	var acks, wallets any
	if c.JavaScript {
		acks, wallets = []any{}, []any{}
	}
	if len(b.Writes) > 0 {
		acks = ackList(b.Writes, result.Acks)
	}
	if len(b.Wallets) > 0 {
		wallets = list(c.balances(failure, b.Wallets, result), (*balance).record)
	}
	c.returnFields(Field{"storage_write_acks", acks}, Field{"wallet_update_acks", wallets})
}

func (c Call) commit(failure string, b *backend.Batch) backend.BatchResult {
	result, err := c.backend.Commit(c.CallContext(), b)
	c.check(failure, err)
	return result
}

// accountChange is one account update of multi_update. Nil fields stay unchanged.
type accountChange struct {
	profile.UpdateRequest
	username, displayName *string
}

func readAccountChange(f fields) accountChange {
	r := profile.UpdateRequest{User: f.holder(), Timezone: f.nullable("timezone"),
		Location: f.nullable("location"), Language: f.nullable("lang_tag"),
		AvatarURL: f.nullable("avatar_url"), Metadata: pointerIfSet(f.metadata("metadata"))}
	return accountChange{r, f.nullable("username"), f.nullable("display_name")}
}
