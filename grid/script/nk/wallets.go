package nk

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// applyLedgerFlag reads Nakama's update_ledger argument. A job always writes the ledger, because
// its request must match the one that any release recorded.
func (c Call) applyLedgerFlag(n int, changes []wallet.Change) []wallet.Change {
	if c.has(n) && !c.Arg(n).Truthy && !job.Recorded(c.CallContext()) {
		for i := range changes {
			changes[i].NoLedger = true
		}
	}
	return changes
}

// nk.wallet_update(userId: string, changeset: Wallet, metadata?: Data,
// updateLedger?: boolean): WalletUpdateResult - Adds whole amounts to a wallet, or throws if a
// balance would be negative.
// Differs: the ledger is written unless the last argument is false, and always in a job;
// `previous` has 0 for a new currency
func walletUpdate(c Call) {
	b := c.changeWallets(c.applyLedgerFlag(4, []wallet.Change{{User: c.id(1, "user_id").OrSystem(),
		Amounts: c.amounts(2, c.table(2)), Metadata: c.metadata(3)}}))[0]
	if c.JavaScript {
		c.Return(b.record())
		return
	}
	c.Return(NewDictionary(b.updated))
	c.Return(NewDictionary(b.previous))
}

// nk.wallets_update(updates: WalletUpdate[], updateLedger?: boolean): WalletUpdateResult[] -
// Changes several wallets atomically.
// Differs: the ledger is written as in `wallet_update`; an unknown user fails the whole call,
// whereas Nakama skips that user; up to 10,000 changes per call
func walletsUpdate(c Call) {
	changes := readList(c, 1, c.table(1), "updates", readWalletChange)
	c.Return(list(c.changeWallets(c.applyLedgerFlag(2, changes)), (*balance).record))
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

// balance is a wallet's content before and after one change.
type balance struct {
	user              grid.ID
	previous, updated wallet.Amounts
}

func (b *balance) record() Record {
	return Record{{"previous", NewDictionary(b.previous)}, {"updated", NewDictionary(b.updated)},
		{"user_id", b.user.ForNakama().String()}}
}

// changeWallets applies wallet changes atomically.
func (c Call) changeWallets(changes []wallet.Change) []balance {
	const failure = "failed to update user wallet"
	if len(changes) == 0 || len(changes) > wallet.ChangesMax ||
		slices.ContainsFunc(changes, backend.IsEmptyChange) {
		return c.balances(failure, changes, c.commit(failure, &backend.Batch{Wallets: changes}))
	}
	result, err := c.backend.UpdateWallets(c.CallContext(), changes)
	c.check(failure, err)
	return c.balances(failure, changes, result)
}

// balances returns each wallet's full contents before and after its change. Currencies that the
// update's result omits are read from the current wallet.
func (c Call) balances(failure string, changes []wallet.Change, r backend.BatchResult) []balance {
	all, results, dropped := make([]balance, len(changes)), r.Wallets, false
	for i, change := range changes {
		b, empty := &all[i], backend.IsEmptyChange(change)
		b.user = change.User
		// The results are missing if a resumed job lost the write's reply (see job.ReplyDropped).
		// Leave the balances empty in that case.
		if dropped = dropped || !empty && len(results) == 0; dropped {
			continue
		}
		if r.Whole && !empty {
			b.updated, results = results[0], results[1:]
		} else {
			b.updated = wallet.Amounts{}
			current := must(c, failure, wallet.Get, &wallet.GetRequest{User: b.user})
			if maps.Copy(b.updated, current.Amounts); !empty {
				maps.Copy(b.updated, results[0])
				results = results[1:]
			}
		}
		b.previous = maps.Clone(b.updated)
		for currency, n := range change.Amounts {
			b.previous[currency] -= n
		}
	}
	return all
}

// ledgerList returns a wallet's changes, newest first. After the last page Lua's cursor is "".
// nk.wallet_ledger_list(userId: string, limit?: number, cursor?: string): WalletLedgerList - Lists
// a wallet's changes, newest first.
// Differs: entry IDs are not UUIDs, unless imported from Nakama
func ledgerList(c Call) {
	r := wallet.LedgerRequest{User: c.id(1, "user_id").OrSystem(), Cursor: c.cursor(3),
		Limit: c.intBetween(2, 100, 0, wallet.PageEntriesMax, "expects limit to be 0-100")}
	page := must(c, "failed to retrieve user wallet ledger", wallet.Ledger, &r)
	all := list(page.Entries, func(e *wallet.Entry) Record { return ledgerRecord(r.User, e) })
	next := alias.OfCursor(page.Next)
	c.returnFields(Field{"items", all}, Field{"cursor", ByLanguage{next, nullIfZero(next)}})
}

// nk.wallet_ledger_update(id: string, metadata: Data): WalletLedgerResult - Adds to a ledger
// entry's metadata.
// Differs: takes an ID from `wallet_ledger_list`; in a job it replaces the metadata
func ledgerUpdate(c Call) {
	id := c.CheckString(1)
	name, digits, _ := strings.Cut(id, ".")
	user, _ := grid.ParseID(name)
	number, _ := strconv.ParseUint(digits, 10, 64)
	r := wallet.AnnotateRequest{User: user, Number: number}
	if imported, err := grid.ParseID(id); err == nil {
		r = wallet.AnnotateRequest{ID: imported}
	} else {
		c.expect(number != 0 && ledgerID(user, number) == id, 1, "expects a valid id")
	}
	r.Metadata, r.Merge = c.encode(c.table(2)), !job.Recorded(c.CallContext())
	reply := must(c, "failed to update user wallet ledger", wallet.Annotate, &r)
	c.Return(ledgerRecord(cmp.Or(reply.User, user), &reply.Entry))
}

// ledgerID returns the ID that scripts use for a ledger entry, unless the entry has a UUID from
// Nakama.
func ledgerID(user grid.ID, number uint64) string {
	return user.String() + "." + strconv.FormatUint(number, 10)
}

func ledgerRecord(user grid.ID, e *wallet.Entry) Record {
	return Record{{"changeset", NewDictionary(e.Amounts)}, {"create_time", seconds(e.Time)},
		{"id", cmp.Or(alias.IDText(e.ID), ledgerID(user, e.Number))},
		{"metadata", JSON(e.Metadata)},
		{"update_time", seconds(cmp.Or(e.Updated, e.Time))},
		{"user_id", user.ForNakama().String()}}
}
