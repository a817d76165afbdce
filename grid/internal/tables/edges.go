package tables

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// ResumeEdges makes a scan of friends or group memberships start at a pagination cursor. The range
// uses an index on (owner, state, time), and its prefix is the owner and optionally the state.
//
// The cursor is from grid.CursorOf with the same list, or from Nakama. Nakama's cursor holds the
// next row's state and its creation time in nanoseconds.
func ResumeEdges(r *record.Range, list, cursor []byte) (err error) {
	old, ok := oldcursor.Decode(cursor, "edgeListCursor")
	if !ok {
		r.After, err = grid.PositionOf(list, cursor)
		return err
	}
	state := old.Int("State")
	if state < 0 || len(r.Prefix) > 1 && r.Prefix[1].Uint() != uint64(state) {
		return grid.ErrCursor
	}
	from := []record.Value{record.Uint(uint64(state)), record.Int(old.Int("Position") / 1000)}
	r.From = from[len(r.Prefix)-1:]
	return nil
}
