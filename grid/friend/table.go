package friend

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// byState names the index that orders a user's relationships by state and then by age.
const byState = "by_state"

// Table stores each relationship as two rows, one per user.
var Table = side{}.table(record.Table{Name: "friends",
	Indexes: []record.Index{{Name: byState, Columns: []string{"user_id", "state", "updated"}}}})

// Counts stores each user's number of relationships in each state.
var Counts = counters{}.table(record.Table{Name: "friend_counts"})

// side is one user's side of a relationship.
//
//codec:generate row
type side struct {
	user     grid.ID `key:"user_id"`
	other    grid.ID `key:"friend_id"`
	state    State   `column:"state"`
	updated  int64   `column:"updated"`
	metadata string  `doc:"metadata,omitempty"`
	// changed is set only by an import. Nakama orders lists by creation time, so an imported row
	// has that time in updated, and the time of the last change here.
	changed int64 `doc:"changed,omitempty"`
}

// put stores this user's row of the relationship, or deletes the row if the relationship has ended.
func (s *side) put(tx record.Tx) error {
	if s.state == unrelated {
		return tx.Delete(Table, s.key()...)
	}
	return tx.Put(Table, s.row())
}

// load reads each user's row of the relationship between two users.
func load(r record.Reader, user, other grid.ID) (mine, theirs side, err error) {
	mine = side{user: user, other: other, state: unrelated}
	theirs = side{user: other, other: user, state: unrelated}
	rows, err := r.GetMany(Table, mine.key(), theirs.key())
	for i, s := range []*side{&mine, &theirs} {
		if err == nil && rows[i] != nil {
			*s, err = parseSide(rows[i])
		}
	}
	return mine, theirs, err
}
