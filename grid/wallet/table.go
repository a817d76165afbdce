package wallet

import (
	"cmp"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Table stores the wallets' balances, and Entries stores their ledger entries.
var (
	Table = &record.Table{
		Name:    "wallets",
		Key:     []record.Column{{Name: "user_id", Type: record.TypeUUID}},
		Columns: []record.Column{{Name: "entries", Type: record.TypeUint}},
	}
	Entries = &record.Table{
		Name: "wallet_ledger",
		Key: []record.Column{
			{Name: "user_id", Type: record.TypeUUID}, {Name: "number", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "time", Type: record.TypeInt}},
	}
)

// wallet holds one user's balances, as decoded from the database.
type wallet struct {
	amounts Amounts
	entries uint64 // number of ledger entries
}

func (w *wallet) row(user grid.ID) *record.Row {
	return &record.Row{Key: []record.Value{record.UUID(user)},
		Columns: []record.Value{record.Uint(w.entries)}, Doc: w.amounts.appendMap(nil)}
}

// parseWallet decodes a row of the wallets table. A nil row gives an empty wallet.
func parseWallet(row *record.Row) (*wallet, error) {
	if row == nil {
		return &wallet{amounts: Amounts{}}, nil
	}
	in := pack.NewCursor(row.Doc)
	w := &wallet{readMap(&in), row.Columns[0].Uint()}
	if err := in.Done(); err != nil {
		return nil, fmt.Errorf("the wallet of %v: %w", row.Key[0], err)
	}
	return w, nil
}

// load reads the wallets that the changes affect.
func load(r record.Reader, changes []Change) (map[grid.ID]*wallet, error) {
	all := make(map[grid.ID]*wallet, len(changes))
	var users []grid.ID
	var keys [][]record.Value
	for i := range changes {
		if user := changes[i].User; all[user] == nil {
			all[user] = new(wallet)
			users, keys = append(users, user), append(keys, []record.Value{record.UUID(user)})
		}
	}
	rows, err := r.GetMany(Table, keys...)
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		if all[users[i]], err = parseWallet(row); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// The field names in the database document of a ledger entry.
const (
	changesField  = "changes"
	metadataField = "metadata"
	idField       = "id"
	updatedField  = "updated"
)

// entry returns the database row that records this wallet change in the ledger.
func (c *Change) entry(number uint64, now int64) *record.Row {
	return (&Entry{Number: number, Time: now, Amounts: c.Amounts, Metadata: c.Metadata}).row(c.User)
}

func (e *Entry) row(user grid.ID) *record.Row {
	doc := pack.AppendMap(make([]byte, 0, 64+len(e.Metadata)), 2)
	if e.ID != (grid.ID{}) {
		doc = pack.AppendString(pack.AppendString(pack.AppendMap(nil, 4), idField), e.ID.String())
		doc = pack.AppendInt(pack.AppendString(doc, updatedField), e.Updated)
	}
	doc = e.Amounts.appendMap(pack.AppendString(doc, changesField))
	doc = pack.AppendString(pack.AppendString(doc, metadataField), e.Metadata)
	return &record.Row{Key: []record.Value{record.UUID(user), record.Uint(e.Number)},
		Columns: []record.Value{record.Int(e.Time)}, Doc: doc}
}

// parseEntry decodes a ledger row, skipping unknown fields.
func parseEntry(row *record.Row) (e Entry, err error) {
	e.Number, e.Time = row.Key[1].Uint(), row.Columns[0].Int()
	in := pack.NewCursor(row.Doc)
	for range in.Map() {
		switch string(in.String()) {
		case changesField:
			e.Amounts = readMap(&in)
		case metadataField:
			e.Metadata = string(in.String())
		case idField:
			e.ID, err = grid.ParseID(string(in.String()))
		case updatedField:
			e.Updated = in.Int()
		default:
			in.Skip()
		}
	}
	if err := cmp.Or(in.Done(), err); err != nil {
		return e, fmt.Errorf("entry %d in the ledger of %v: %w", e.Number, row.Key[0], err)
	}
	return e, nil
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
