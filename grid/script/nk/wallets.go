package nk

import (
	"cmp"
	"errors"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/wallet"
)

// applyLedgerFlag reads Nakama's update_ledger argument.
func (c Call) applyLedgerFlag(n int, changes []wallet.Change) []wallet.Change {
	if c.has(n) && !c.Arg(n).Truthy {
		c.api.SkipLedger(c.CallContext(), changes)
	}
	return changes
}

const walletFailure = "failed to update user wallet"

// nk.wallet_update(userId: string, changeset: Wallet, metadata?: Data,
// updateLedger?: boolean): WalletUpdateResult - Adds whole amounts to a wallet, or throws if a
// balance would be negative.
// Differs: the ledger is written unless the last argument is false;
// `previous` has 0 for a new currency
func walletUpdate(c Call) {
	changes := c.applyLedgerFlag(4, []wallet.Change{{User: c.id(1, "user_id").OrSystem(),
		Amounts: c.amounts(2, c.table(2)), Metadata: c.metadata(3)}})
	all, err := c.api.ChangeWallets(c.CallContext(), changes)
	c.check(walletFailure, err)
	b := all[0]
	if c.JavaScript {
		c.Return(balanceRecord(&b))
		return
	}
	c.Return(NewDictionary(b.Updated))
	c.Return(NewDictionary(b.Previous))
}

// nk.wallets_update(updates: WalletUpdate[], updateLedger?: boolean): WalletUpdateResult[] -
// Changes several wallets atomically, and skips deleted players.
// Differs: the ledger is written as in `wallet_update`; `transaction_bytes_max` limits a call
func walletsUpdate(c Call) {
	changes := readList(c, 1, c.table(1), "updates", readWalletChange)
	all, err := c.api.ChangeWalletsOfPlayers(c.CallContext(), c.applyLedgerFlag(2, changes))
	c.check(walletFailure, err)
	c.Return(list(all, balanceRecord))
}

func (c Call) amounts(n int, changeset Value) wallet.Amounts {
	all := make(wallet.Amounts)
	for currency, v := range c.object(n, changeset).entries {
		c.expect(v.Kind == KindNumber && v.Number == math.Trunc(v.Number), n,
			"expects changeset values to be whole numbers")
		c.expect(math.Abs(v.Number) < 1<<63, n, "expects changeset values to fit in 64 bits")
		all[currency.Native.String()] = int64(v.Number)
	}
	return all
}

func readWalletChange(f fields) wallet.Change {
	changeset := f.table("changeset")
	return wallet.Change{User: f.holder(), Amounts: f.c.amounts(f.n, changeset),
		Metadata: f.metadata("metadata")}
}

func balanceRecord(b *backend.Balance) Record {
	return Record{{"previous", NewDictionary(b.Previous)}, {"updated", NewDictionary(b.Updated)},
		{"user_id", b.User.ForNakama().String()}}
}

// ledgerList returns a wallet's changes, newest first. After the last page Lua's cursor is "".
// nk.wallet_ledger_list(userId: string, limit?: number, cursor?: string): WalletLedgerList - Lists
// a wallet's changes, newest first.
// Differs: entry IDs are not UUIDs, unless imported from Nakama
func ledgerList(c Call) {
	r := wallet.LedgerRequest{User: c.id(1, "user_id").OrSystem(), Cursor: c.cursor(3),
		Limit: c.intBetween(2, 100, 0, backend.LedgerEntriesMax, "expects limit to be 0-10000")}
	entries, cursor, err := c.api.Ledger(c.CallContext(), r)
	c.check("failed to retrieve user wallet ledger", err)
	all := list(entries, func(e *wallet.Entry) Record { return ledgerRecord(r.User, e) })
	next := alias.OfCursor(cursor)
	c.returnFields(Field{"items", all}, Field{"cursor", ByLanguage{next, nullIfZero(next)}})
}

// nk.wallet_ledger_update(id: string, metadata: Data): WalletLedgerResult - Adds to a ledger
// entry's metadata.
// Differs: takes an ID from `wallet_ledger_list`
func ledgerUpdate(c Call) {
	user, entry, err := c.api.Annotate(c.CallContext(), c.CheckString(1), c.encode(c.table(2)))
	c.expect(!errors.Is(err, backend.ErrLedgerID), 1, backend.ErrLedgerID.Message)
	c.check("failed to update user wallet ledger", err)
	c.Return(ledgerRecord(user, &entry))
}

func ledgerRecord(user grid.ID, e *wallet.Entry) Record {
	return Record{{"changeset", NewDictionary(e.Amounts)}, {"create_time", seconds(e.Time)},
		{"id", backend.LedgerID(user, e)},
		{"metadata", JSON(e.Metadata)},
		{"update_time", seconds(cmp.Or(e.Updated, e.Time))},
		{"user_id", user.ForNakama().String()}}
}
