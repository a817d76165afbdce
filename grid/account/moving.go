package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
)

// MoveMarker returns the item of ImportedTombstones that exists from an import until the end of the
// move. Meanwhile passwords keep bcrypt hashes, because Nakama cannot check any other kind. The
// marker is in a slot, so that a sign-up does not depend on the database.
func MoveMarker() bulk.Item {
	key, value := TombstoneItem(grid.UserID("import", "unfinished"))
	return bulk.Item{Key: key, Value: value}
}

// Moving reports whether the game could still go back to Nakama.
func (c *Client) Moving(ctx context.Context) (bool, error) {
	values, err := readItems(ctx, &grid.Services{Calls: c.Calls}, [][]byte{MoveMarker().Key})
	return values[0] != nil, err
}
