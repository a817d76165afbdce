package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// AnnotateRequest replaces the metadata of a ledger entry. Encoding: [user, entry number,
// metadata], optionally followed by ID.
//
//codec:generate request read=.decode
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
//codec:generate append=appendAnnotateReply decode=decodeAnnotateReply
type AnnotateReply struct {
	Entry Entry
	User  grid.ID `codec:"omitempty"` // the wallet's owner; set only for imported entries
}

// prepareAnnotate validates a request to replace a ledger entry's metadata, and builds the command
// body.
func prepareAnnotate(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r AnnotateRequest
	if err := r.decode(in, n); err != nil {
		return nil, out, err
	}
	return c.User[:], r.Append(pack.AppendArray(out, r.Fields())), nil
}

// annotateReads implements grid.Op.Reads.
func annotateReads(body []byte, want func(*record.Table, ...record.Value)) {
	in := pack.NewCursor(body)
	var r AnnotateRequest
	if _ = r.decode(&in, in.Array()); r.ID != (grid.ID{}) {
		want(EntryIDs, record.UUID(r.ID))
	} else {
		want(Entries, record.UUID(r.User), record.Uint(r.Number))
	}
}

func annotate(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	var r AnnotateRequest
	if err := r.decode(&in, in.Array()); err != nil {
		return out, err
	}
	var row *record.Row
	var err error
	if r.ID != (grid.ID{}) {
		if r.User, r.Number, err = findEntry(tx, r.ID); err != nil {
			return out, err
		}
	}
	if r.Number <= record.UintMax {
		row, err = tx.Get(Entries, record.UUID(r.User), record.Uint(r.Number))
		if err != nil {
			return out, err
		}
	}
	if row == nil {
		return out, fault.New(fault.NotFound,
			"the ledger of %v has no entry %d: see wallet.ledger", r.User, r.Number)
	}
	e, err := parseEntry(row)
	if err != nil {
		return out, err
	}
	e.Metadata = r.Metadata
	reply := AnnotateReply{Entry: e}
	if e.ID != (grid.ID{}) {
		reply.Entry.Updated, reply.User = now, r.User
	}
	return appendAnnotateReply(out, reply), tx.Put(Entries, reply.Entry.row(r.User))
}
