package profile

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// MergeRequest sets keys of a player's metadata, like PostgreSQL's operator || for jsonb.
//
//codec:generate request read=.read
type MergeRequest struct {
	User grid.ID `codec:"user"`
	// a JSON object. Each value, even an object or null, replaces the key's whole value
	Metadata string
}

// MergeReply is the empty reply to a MergeRequest.
//
//codec:generate reply
type MergeReply struct{}

//codec:generate command
type mergeCommand struct {
	User     grid.ID
	Metadata string
	BytesMax int
}

func prepareMerge(c *grid.Caller, r MergeRequest) (mergeCommand, error) {
	most := cmp.Or(c.Limits.Of(grid.MetadataBytesBound), grid.MetadataBytesDefault)
	return mergeCommand{r.User, r.Metadata, most},
		cmp.Or(c.Limits.CheckMetadata(len(r.Metadata)), checkText(metadata, []byte(r.Metadata)))
}

func merge(tx record.Tx, now int64, c mergeCommand) (none MergeReply, _ error) {
	accounts, can := tx.(interface{ CheckAccount(grid.ID) error })
	if can && c.User != grid.SystemUser {
		if err := accounts.CheckAccount(c.User); err != nil {
			return none, err
		}
	}
	row, err := tx.Get(Table, record.UUID(c.User))
	if err != nil {
		return none, err
	}
	p, err := parseProfile(row)
	var keys map[string]json.RawMessage // raw, so that numbers keep their digits
	var text strings.Builder
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	if err := cmp.Or(err, json.Unmarshal([]byte(cmp.Or(p.Metadata, "{}")), &keys),
		json.Unmarshal([]byte(cmp.Or(c.Metadata, "{}")), &keys), out.Encode(&keys)); err != nil {
		return none, fault.New(fault.FailedPrecondition, "read the stored metadata: %v", err)
	}
	p.Metadata, p.Updated = strings.TrimSpace(text.String()), now
	if n := len(p.Metadata); n > c.BytesMax {
		return none, grid.MetadataBytesBound.Exceeded(fault.InvalidArgument, n, c.BytesMax)
	}
	event.Of(tx).Add(profileUpdated, event.ID(c.User))
	return none, tx.Put(Table, p.Row(c.User))
}
