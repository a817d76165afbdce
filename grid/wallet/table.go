package wallet

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Table stores the wallets' balances, and Entries stores their ledger entries.
var (
	Table   = wallet{}.table(record.Table{Name: "wallets"})
	Entries = ledgerRow{}.table(record.Table{Name: "wallet_ledger"})
)

// wallet holds one user's balances.
//
//codec:generate row
type wallet struct {
	user    grid.ID `key:"user_id"`
	entries uint64  `column:"entries"` // number of ledger entries
	amounts Amounts `doc:",map"`
}

// ledgerRow is a ledger entry with its owner.
//
//codec:generate row order=ID,Updated
type ledgerRow struct {
	user grid.ID `key:"user_id"`
	Entry
}

func appendUUID(b []byte, id grid.ID) []byte { return pack.AppendString(b, id.String()) }

func readUUID(in *pack.Cursor) (grid.ID, error) { return grid.ParseID(string(in.String())) }

// load reads the wallets that the changes affect.
func load(r record.Reader, changes []Change) (map[grid.ID]*wallet, error) {
	all := make(map[grid.ID]*wallet, len(changes))
	var users []grid.ID
	var keys [][]record.Value
	for i := range changes {
		if user := changes[i].User; all[user] == nil {
			all[user] = &wallet{user: user, amounts: Amounts{}}
			users, keys = append(users, user), append(keys, []record.Value{record.UUID(user)})
		}
	}
	rows, err := r.GetMany(Table, keys...)
	for i, row := range rows {
		if row != nil && err == nil {
			*all[users[i]], err = parseWallet(row)
		}
	}
	return all, err
}

// DeleteUser deletes a user's wallet and ledger in batches. It is safe to retry.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: PageEntriesMax}
	return tables.Drain(ctx, store, Entries, owned, func(tx record.Tx, page record.Page) error {
		if err := deleteEntryIDs(tx, page.Rows); err != nil {
			return err
		}
		if err := tables.Delete(tx, Entries, page.Rows); err != nil || page.Next != nil {
			return err
		}
		return tx.Delete(Table, record.UUID(user))
	})
}
