package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// AnnotateRequest replaces the metadata of a ledger entry. Encoding: [user, entry number,
// metadata].
//
//codec:generate request read=.decode
type AnnotateRequest struct {
	User     grid.ID `codec:"user"`
	Number   uint64  // the number of the ledger entry
	Metadata string  // a JSON object
}

func (r *AnnotateRequest) validate() error { return checkMetadata([]byte(r.Metadata)) }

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

// AnnotateReply holds the updated ledger entry. Encoding: [entry].
//
//codec:generate decode=decodeAnnotateReply
type AnnotateReply struct{ Entry Entry }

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

func annotate(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	var r AnnotateRequest
	if err := r.decode(&in, in.Array()); err != nil {
		return out, err
	}
	var row *record.Row
	if r.Number <= record.UintMax {
		var err error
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
	c := Change{r.User, e.Amounts, e.Metadata}
	return e.append(pack.AppendArray(out, 1)), tx.Put(Entries, c.entry(e.Number, e.Time))
}
