package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// RemoveEntryRequest names a ledger entry. No later entry gets its number.
//
//codec:generate request command read=.read
type RemoveEntryRequest struct {
	User   grid.ID `codec:"user"`
	Number uint64  `audit:"detail"` // the number of the ledger entry
}

// RemoveEntryReply is empty.
//
//codec:generate reply
type RemoveEntryReply struct{}

func prepareRemoveEntry(_ *grid.Caller, r RemoveEntryRequest) (RemoveEntryRequest, error) {
	if r.Number > record.UintMax {
		return r, errNoEntry(r.User, r.Number)
	}
	return r, nil
}

func removeEntryReads(r RemoveEntryRequest, want func(*record.Table, ...record.Value)) {
	want(Entries, record.UUID(r.User), record.Uint(r.Number))
}

func removeEntry(tx record.Tx, _ int64, r RemoveEntryRequest) (done RemoveEntryReply, _ error) {
	row, err := entryRow(tx, r.User, r.Number)
	if e, _ := parseLedgerRow(row); e.Reverses != "" {
		err = fault.New(fault.FailedPrecondition,
			"a reversal cannot be removed, because it keeps entries from being reversed twice")
	} else if err == nil {
		err = deleteEntryIDs(tx, []*record.Row{row})
	}
	if err != nil {
		return done, err
	}
	return done, tx.Delete(Entries, row.Key...)
}
