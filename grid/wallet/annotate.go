package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// AnnotateRequest replaces the metadata of a ledger entry. Encoding: [user, entry number,
// metadata], optionally followed by ID.
//
//codec:generate request command read=.read
type AnnotateRequest struct {
	User     grid.ID `codec:"user,nil"`
	Number   uint64  // the number of the ledger entry
	Metadata string  // a JSON object
	// ID selects an imported entry by its UUID, instead of by User and Number.
	ID grid.ID `codec:"omitempty"`
}

func (r *AnnotateRequest) validate() error {
	if (r.User == grid.ID{}) == (r.ID == grid.ID{}) {
		return fault.New(fault.InvalidArgument, "name either a user or the id of an imported entry")
	}
	return checkMetadata([]byte(r.Metadata))
}

// checkMetadata validates a ledger entry's metadata.
func checkMetadata(metadata []byte) error {
	switch {
	case len(metadata) > MetadataBytesMax:
		return fault.New(fault.InvalidArgument,
			"metadata of %d bytes: use up to %d", len(metadata), MetadataBytesMax)
	case len(metadata) > 0 && !grid.IsObject(metadata):
		return fault.New(fault.InvalidArgument, "metadata must be a JSON object")
	}
	return nil
}

// AnnotateReply holds the updated ledger entry. Encoding: [entry], optionally followed by User.
//
//codec:generate reply
type AnnotateReply struct {
	Entry Entry
	User  grid.ID `codec:"omitempty"` // the wallet's owner; set only for imported entries
}

func prepareAnnotate(_ *grid.Caller, r AnnotateRequest) (AnnotateRequest, error) { return r, nil }

func annotateReads(r AnnotateRequest, want func(*record.Table, ...record.Value)) {
	if r.ID != (grid.ID{}) {
		want(EntryIDs, record.UUID(r.ID))
	} else {
		want(Entries, record.UUID(r.User), record.Uint(r.Number))
	}
}

func annotate(tx record.Tx, now int64, r AnnotateRequest) (reply AnnotateReply, err error) {
	var row *record.Row
	if r.ID != (grid.ID{}) {
		if r.User, r.Number, err = findEntry(tx, r.ID); err != nil {
			return reply, err
		}
	}
	if r.Number <= record.UintMax {
		row, err = tx.Get(Entries, record.UUID(r.User), record.Uint(r.Number))
		if err != nil {
			return reply, err
		}
	}
	if row == nil {
		return reply, fault.New(fault.NotFound,
			"the ledger of %v has no entry %d: see wallet.ledger", r.User, r.Number)
	}
	e, err := parseLedgerRow(row)
	if err != nil {
		return reply, err
	}
	if e.Metadata = r.Metadata; e.ID != (grid.ID{}) {
		e.Updated, reply.User = now, r.User
	}
	reply.Entry = e.Entry
	return reply, tx.Put(Entries, e.row())
}
