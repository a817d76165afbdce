package gift

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

// loadClaim merges a user's claim with its mark, whose state is the number of the next gift.
func loadClaim(r record.Reader, user grid.ID) (claim, *tombstone.Mark, error) {
	m := tombstone.Of(user, tombstone.Gifts, user)
	row, err := r.Get(claims, record.UUID(user))
	c, damaged := parseClaim(row)
	err = cmp.Or(err, damaged, m.Load(r))
	m.Since = cmp.Or(m.Since, c.since)
	return claim{user, max(c.last+1, m.State) - 1, m.Since}, m, err
}

func deleteUser(ctx context.Context, s record.Store, user grid.ID) error {
	return s.Update(ctx, func(tx record.Tx) error {
		c, m, err := loadClaim(tx, user)
		return cmp.Or(err, m.Put(tx, c.last+1, grid.ID{}), tx.Delete(claims, c.key()...))
	})
}

// Restore lets a restored account receive the gifts that the deleted one had not received. It
// reports whether it has changed anything.
func Restore(tx record.Tx, user grid.ID) (bool, error) {
	c, m, err := loadClaim(tx, user)
	if err != nil || m.State == 0 {
		return false, err
	}
	return true, cmp.Or(tx.Put(claims, c.row()), m.Put(tx, 0, grid.ID{}))
}
