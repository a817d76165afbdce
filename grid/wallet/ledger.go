package wallet

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Entry is one change in a wallet's ledger.
//
//codec:generate append=.append decode=readEntry
type Entry struct {
	Number   uint64  `key:"number"`  // position in the user's ledger, starting at 1
	Time     int64   `column:"time"` // Unix time in microseconds
	Amounts  Amounts `codec:"amounts" doc:"changes,map"`
	Metadata string  `doc:"metadata"`
	// the entry's UUID in Nakama; set only for imported entries
	ID grid.ID `codec:"omitempty" doc:"id,uuid,omitempty"`
	// when the metadata last changed, in Unix microseconds; set only for imported entries
	Updated int64 `codec:"grouped" doc:"updated,grouped"`
	// the server code that made the change, if any
	Function string `codec:"omitempty" doc:"function,omitempty"`
	Version  uint64 `codec:"omitempty" doc:"modules,omitempty"` // the version of its modules
	// in a reversal, JSON that selects the earlier entries that it has undone
	Reverses string `codec:"omitempty" doc:"reverses,omitempty"`
	// when the change was ordered, if it was made later, as a gift is; see orderTime
	ordered int64 `codec:"-" doc:"ordered,omitempty"`
	// how the entry came about; see origin.go
	origin string `codec:"-" doc:"origin,omitempty"`
	// the request id of a change by staff
	request string `codec:"-" doc:"request,omitempty"`
	// whether rules without a Level take the entry for an import
	importNote bool `codec:"-" doc:"import_note,omitempty"`
}

// entryRow returns the row of a ledger entry, or a NOT_FOUND error.
func entryRow(r record.Reader, user grid.ID, number uint64) (row *record.Row, err error) {
	if number <= record.UintMax {
		row, err = r.Get(Entries, record.UUID(user), record.Uint(number))
	}
	if row == nil && err == nil {
		err = errNoEntry(user, number)
	}
	return row, err
}

func errNoEntry(user grid.ID, number uint64) error {
	return fault.New(fault.NotFound,
		"the ledger of %v has no entry %d: see wallet.ledger", user, number)
}

// LedgerRequest asks for the changes of a user's wallet, the latest first.
//
//codec:generate request read=readLedger required=1
type LedgerRequest struct {
	User   grid.ID `codec:"user"`
	Limit  int     `codec:"limit"`  // page size, up to PageEntriesMax; 0 means the maximum
	Cursor []byte  `codec:"cursor"` // the Next value of the previous reply; nil for the first page
}

func readLimit(in *pack.Cursor) (int, error) {
	limit := in.Int()
	if limit < 0 || limit > PageEntriesMax {
		return 0, fault.New(fault.InvalidArgument,
			"a limit of %d entries: ask for up to %d at a time", limit, PageEntriesMax)
	}
	return int(limit), nil
}

// validate sets the default page size if the request has none.
func (r *LedgerRequest) validate() error {
	r.Limit = cmp.Or(r.Limit, PageEntriesMax)
	return nil
}

// LedgerReply is a page of a ledger. Encoding: [[entry, …], next or nil], each [number, time,
// [[currency, amount], …], metadata]. A short page need not be the last.
//
//codec:generate append=appendLedgerReply decode=decodeLedgerReply
type LedgerReply struct {
	Entries []Entry
	Next    []byte `codec:"cursor"` // cursor for the next page; nil on the last page
}

// reader implements the operations that read balances and ledgers.
type reader struct{ records record.Store }

func (s reader) ledger(
	ctx context.Context, _ *grid.Caller, r *LedgerRequest,
) (reply LedgerReply, err error) {
	after, err := s.positionOf(ctx, r)
	if err != nil {
		return reply, err
	}
	page, err := tables.Scan(ctx, s.records, Entries, record.Range{After: after, Backward: true,
		Prefix: []record.Value{record.UUID(r.User)}, Limit: r.Limit})
	if err != nil {
		return reply, err
	}
	reply.Next = page.Next
	for _, row := range page.Rows {
		e, err := parseLedgerRow(row)
		if err != nil {
			return reply, err
		}
		reply.Entries = append(reply.Entries, e.Entry)
	}
	return reply, nil
}
