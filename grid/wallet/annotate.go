package wallet

import (
	"cmp"
	"encoding/json"
	"strings"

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
	// Merge keeps the entry's members that Metadata does not have, as Nakama does.
	Merge bool `codec:"omitempty"`
}

func (r *AnnotateRequest) validate() error {
	if (r.User == grid.ID{}) == (r.ID == grid.ID{}) {
		return fault.New(fault.InvalidArgument, "name either a user or the id of an imported entry")
	}
	return checkMetadata([]byte(r.Metadata))
}

// checkMetadata validates a ledger entry's metadata.
func checkMetadata(metadata []byte) error {
	if len(metadata) > 0 && !grid.IsObject(metadata) {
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

func prepareAnnotate(c *grid.Caller, r AnnotateRequest) (AnnotateRequest, error) {
	return r, c.Limits.CheckMetadata(len(r.Metadata))
}

// merge returns a JSON object with the members of old and of changes, which takes precedence.
func merge(old, changes string) (string, error) {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(old), &members) != nil || len(members) == 0 {
		return changes, nil
	}
	_ = json.Unmarshal([]byte(changes), &members) // it is an object, or empty
	var out strings.Builder
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(members); err != nil || out.Len() > grid.MetadataBytesCeiling {
		return "", cmp.Or[error](err, fault.OverLimit(
			"the merged metadata has %d bytes: use up to %d", out.Len(), grid.MetadataBytesCeiling))
	}
	return strings.TrimSpace(out.String()), nil
}

func annotateReads(r AnnotateRequest, want func(*record.Table, ...record.Value)) {
	if r.ID != (grid.ID{}) {
		want(EntryIDs, record.UUID(r.ID))
	} else {
		want(Entries, record.UUID(r.User), record.Uint(r.Number))
	}
}

func annotate(tx record.Tx, now int64, r AnnotateRequest) (reply AnnotateReply, err error) {
	if r.ID != (grid.ID{}) {
		if r.User, r.Number, err = findEntry(tx, r.ID); err != nil {
			return reply, err
		}
	}
	row, err := entryRow(tx, r.User, r.Number)
	if err != nil {
		return reply, err
	}
	e, err := parseLedgerRow(row)
	if err != nil {
		return reply, err
	}
	if r.Merge {
		if r.Metadata, err = merge(e.Metadata, r.Metadata); err != nil {
			return reply, err
		}
	}
	e.setMetadata(r.Metadata)
	if e.ID != (grid.ID{}) {
		e.Updated = now
		reply.User = r.User
	}
	reply.Entry = e.Entry
	return reply, tx.Put(Entries, e.row())
}
