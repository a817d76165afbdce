package nk

import (
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.multi_update(accounts?: UserUpdateAccount[], writes?: StorageWriteRequest[],
// deletes?: StorageDeleteRequest[], wallets?: WalletUpdate[],
// updateLedger?: boolean): MultiUpdateResult - Changes profiles, objects and wallets atomically.
// Differs: a new username must be free before the call; wallets behave as in `wallets_update`;
// `transaction_bytes_max` limits a call
func multiUpdate(c Call) {
	const failure = "error running multi update"
	b := backend.Batch{
		Wallets: readList(c, 4, c.optionalTable(4), "updates", readWalletChange),
		Writes:  readList(c, 2, c.optionalTable(2), "data", readObject),
		Deletes: readList(c, 3, c.optionalTable(3), "storage data", readObjectID),
	}
	c.applyLedgerFlag(5, b.Wallets)
	accounts := readList(c, 1, c.optionalTable(1), "account update data", readAccountChange)
	result, err := c.api.MultiUpdate(c.CallContext(), &b, accounts)
	c.check(failure, err)
	var acks, wallets any
	if c.JavaScript {
		acks, wallets = []any{}, []any{}
	}
	if len(b.Writes) > 0 {
		acks = ackList(b.Writes, result.Acks)
	}
	if len(b.Wallets) > 0 {
		balances, err := c.api.Balances(c.CallContext(), b.Wallets, result)
		c.check(failure, err)
		wallets = list(balances, balanceRecord)
	}
	c.returnFields(Field{"storage_write_acks", acks}, Field{"wallet_update_acks", wallets})
}

func readAccountChange(f fields) backend.AccountChange {
	r := profile.UpdateRequest{User: f.holder(), Timezone: f.nullable("timezone"),
		Location: f.nullable("location"), Language: f.nullable("lang_tag"),
		AvatarURL: f.nullable("avatar_url"), Metadata: pointerIfSet(f.metadata("metadata"))}
	return backend.AccountChange{UpdateRequest: r, Username: f.nullable("username"),
		DisplayName: f.nullable("display_name")}
}
