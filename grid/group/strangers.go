package group

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

// Listener is a user on a group's stream.
type Listener struct{ Group, User grid.ID }

// RemoveStrangers removes the listeners who are not members from their streams. There are such
// listeners after the database has gone back in time.
func RemoveStrangers(ctx context.Context, s *grid.Services, all []Listener) error {
	for some := range slices.Chunk(all, record.RowsMax) {
		keys := make([][]record.Value, len(some))
		for i, l := range some {
			keys[i] = []record.Value{record.UUID(l.Group), record.UUID(l.User)}
		}
		rows, err := tables.GetMany(ctx, s.Records, Members, keys...)
		for i := 0; err == nil && i < len(rows); i++ {
			if l := some[i]; !membershipOf(rows[i]).State.In() {
				key := grid.AppendKey(nil, grid.StreamGroup, l.Group[:])
				_, err = s.Calls.Repeat(ctx, grid.SlotOf(l.User[:]), session.KindLeave,
					session.LeaveCommand(l.User, 0, string(key)))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}
