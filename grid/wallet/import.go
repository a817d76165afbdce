package wallet

import (
	"cmp"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// EntryIDs maps the UUID of each ledger entry imported from Nakama to the entry's key in Entries.
var EntryIDs = entryID{}.table(record.Table{Name: "wallet_ledger_ids"})

//codec:generate row
type entryID struct {
	id     grid.ID `key:"id"`
	user   grid.ID `column:"user_id"`
	number uint64  `column:"number"`
}

// ImportedRow returns the row of Table for a wallet with the given number of ledger entries.
func ImportedRow(user grid.ID, balances Amounts, entries uint64) *record.Row {
	return (&wallet{user, entries, balances}).row()
}

// ImportedEntryRows returns the rows of Entries and EntryIDs for an imported ledger entry.
func ImportedEntryRows(user grid.ID, e *Entry) (entryRow, idRow *record.Row) {
	return (&ledgerRow{user, *e}).row(), (&entryID{e.ID, user, e.Number}).row()
}

// Exported decodes a row of Table.
func Exported(row *record.Row) (user grid.ID, _ Amounts, _ error) {
	w, err := parseWallet(row)
	return w.user, w.amounts, err
}

// ExportedEntry decodes a row of Entries. An entry that was not imported gets a derived UUID.
func ExportedEntry(row *record.Row) (user grid.ID, _ Entry, _ error) {
	r, err := parseLedgerRow(row)
	if r.ID == (grid.ID{}) {
		// The number alone could repeat, because an import of the copy numbers the entries again.
		r.ID = grid.ClientID(r.user, fmt.Append(nil, "ledger ", r.Number, r.Time))
	}
	return r.user, r.Entry, err
}

// findEntry returns the owner and number of the imported ledger entry with the given UUID.
func findEntry(r record.Reader, id grid.ID) (user grid.ID, number uint64, _ error) {
	row, err := r.Get(EntryIDs, record.UUID(id))
	if row == nil {
		return user, 0, cmp.Or[error](err,
			fault.New(fault.NotFound, "no ledger has the entry %v", id))
	}
	e := entryIDOf(row)
	return e.user, e.number, nil
}

// deleteEntryIDs deletes the rows of EntryIDs that refer to the given rows of Entries.
func deleteEntryIDs(tx record.Tx, entries []*record.Row) error {
	for _, row := range entries {
		// A damaged entry must not prevent the deletion of its owner, so ignore decoding errors.
		if e, _ := parseLedgerRow(row); e.ID != (grid.ID{}) {
			if err := tx.Delete(EntryIDs, record.UUID(e.ID)); err != nil {
				return err
			}
		}
	}
	return nil
}

// positionOf returns the position in Entries after which a page starts. It also accepts a cursor
// that Nakama issued, which holds the UUID of the previous page's last entry.
func (s reader) positionOf(ctx context.Context, r *LedgerRequest) (after []byte, err error) {
	old, ok := oldcursor.Decode(r.Cursor, "walletLedgerListCursor")
	if !ok {
		return r.Cursor, nil
	}
	err = s.records.View(ctx, func(v record.Reader) error {
		user, number, err := findEntry(v, old.ID("Id"))
		if fault.CodeOf(err) == fault.NotFound || err == nil && user != r.User {
			return grid.ErrCursor
		}
		after = record.AppendTuple(nil, record.UUID(user), record.Uint(number))
		return err
	})
	return after, err
}
