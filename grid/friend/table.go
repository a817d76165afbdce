package friend

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

var userColumn = record.Column{Name: "user_id", Type: record.TypeUUID}

// byState names the index that orders a user's relationships by state and then by age.
const byState = "by_state"

// Table stores each relationship as two rows, one per user.
var Table = &record.Table{
	Name: "friends",
	Key:  []record.Column{userColumn, {Name: "friend_id", Type: record.TypeUUID}},
	Columns: []record.Column{
		{Name: "state", Type: record.TypeUint}, {Name: "updated", Type: record.TypeInt}},
	Indexes: []record.Index{{Name: byState, Columns: []string{"user_id", "state", "updated"}}},
}

// Counts stores each user's number of relationships in each state.
var Counts = &record.Table{
	Name: "friend_counts",
	Key:  []record.Column{userColumn},
	Columns: []record.Column{
		{Name: "friends", Type: record.TypeUint}, {Name: "sent", Type: record.TypeUint},
		{Name: "received", Type: record.TypeUint}, {Name: "blocked", Type: record.TypeUint}},
}

// side is one user's side of a relationship, stored as a row of Table.
type side struct {
	user, other grid.ID
	state       State
	updated     int64
	metadata    string
	// changed is set only by an import. Nakama orders lists by creation time, so an imported row
	// has that time in updated, and the time of the last change here.
	changed int64
}

func (s *side) key() []record.Value {
	return []record.Value{record.UUID(s.user), record.UUID(s.other)}
}

// put stores this user's row of the relationship, or deletes the row if the relationship has ended.
func (s *side) put(tx record.Tx) error {
	if s.state == unrelated {
		return tx.Delete(Table, s.key()...)
	}
	return tx.Put(Table, s.row())
}

func (s *side) row() *record.Row {
	row := &record.Row{Key: s.key(),
		Columns: []record.Value{record.Uint(uint64(s.state)), record.Int(s.updated)}}
	var fields []byte
	n := 0
	if s.metadata != "" {
		fields, n = pack.AppendString(pack.AppendString(fields, "metadata"), s.metadata), n+1
	}
	if s.changed != 0 {
		fields, n = pack.AppendInt(pack.AppendString(fields, "changed"), s.changed), n+1
	}
	if n > 0 {
		row.Doc = append(pack.AppendMap(nil, n), fields...)
	}
	return row
}

// read decodes a row of Table into s. It skips unknown document fields, which a later version may
// add.
func (s *side) read(row *record.Row) error {
	s.user, s.other = row.Key[0].UUID(), row.Key[1].UUID()
	s.state, s.updated = State(row.Columns[0].Uint()), row.Columns[1].Int()
	if len(row.Doc) == 0 {
		return nil
	}
	in := pack.NewCursor(row.Doc)
	for range in.Map() {
		switch string(in.String()) {
		case "metadata":
			s.metadata = string(in.String())
		case "changed":
			s.changed = in.Int()
		default:
			in.Skip()
		}
	}
	if err := in.Done(); err != nil {
		return fault.New(fault.Internal, "decode friend row (user %v, friend %v): %v",
			s.user, s.other, err)
	}
	return nil
}

// load reads each user's row of the relationship between two users.
func load(r record.Reader, user, other grid.ID) (mine, theirs side, err error) {
	mine = side{user: user, other: other, state: unrelated}
	theirs = side{user: other, other: user, state: unrelated}
	rows, err := r.GetMany(Table, mine.key(), theirs.key())
	for i, s := range []*side{&mine, &theirs} {
		if err == nil && rows[i] != nil {
			err = s.read(rows[i])
		}
	}
	return mine, theirs, err
}
