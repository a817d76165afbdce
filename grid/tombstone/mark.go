package tombstone

import (
	"context"
	"crypto/sha256"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// Marks stores the marks.
var Marks = Mark{}.table(record.Table{Name: "tombstone_marks",
	Indexes: []record.Index{tables.ByExpiry}})

// The kinds of marks.
const Friend, Group, Gifts = "friend", "group", "gifts"

// Mark stands for a deleted user's row in another feature.
//
//codec:generate row
type Mark struct {
	user    grid.ID `key:"deleted_id"`
	kind    string  `key:"kind"`
	sum     []byte  `key:"checksum"`
	expires int64   `column:"expires"`
	State   uint64  `column:"state"`    // defined by the feature; 0 if there is no mark
	Other   grid.ID `column:"other_id"` // set only for blocks and bans
	Since   int64   `column:"since"`    // defaults to when the account was created
}

// Of returns an empty mark for a user's relationship with another player or a group.
func Of(user grid.ID, kind string, other grid.ID) *Mark {
	sum := sha256.Sum256(append(user[:], other[:]...))
	return &Mark{user: user, kind: kind, sum: sum[:6]}
}

// Plan declares what Load reads.
func (m *Mark) Plan(p *record.Plan) { p.Get(Marks, m.key()...) }

// Load reads the mark, if it is stored.
func (m *Mark) Load(r record.Reader) error {
	row, err := r.Get(Marks, m.key()...)
	if row != nil {
		*m = markOf(row)
	}
	return err
}

// Put stores the mark if the user has a tombstone. The state 0 deletes it.
func (m *Mark) Put(tx record.Tx, state uint64, other grid.ID) error {
	if m.State, m.Other = state, other; state == 0 {
		return tx.Delete(Marks, m.key()...)
	}
	row, err := tx.Get(tombstones, record.UUID(m.user))
	if row == nil {
		return err
	}
	t := tombstoneOf(row)
	if m.expires = t.expires; m.Since == 0 {
		m.Since = t.Created
	}
	return tx.Put(Marks, m.row())
}

// Others returns the players or groups that a user's marks name.
func Others(ctx context.Context, s record.Store, user grid.ID, kind string) ([]grid.ID, error) {
	var all []grid.ID
	r := record.Range{Prefix: Of(user, kind, user).key()[:2], Limit: record.RowsMax}
	for {
		page, err := tables.Scan(ctx, s, Marks, r)
		for _, row := range page.Rows {
			if other := markOf(row).Other; other != (grid.ID{}) {
				all = append(all, other)
			}
		}
		if r.After = page.Next; r.After == nil || err != nil {
			return all, err
		}
	}
}
