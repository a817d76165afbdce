package gift

import (
	"context"

	"github.com/thronggrid/throng/grid/record"
)

// ForgetOrigin removes the fields of a stored gift that releases below level 7 do not have.
func ForgetOrigin(ctx context.Context, s record.Store, name string) error {
	return s.Update(ctx, func(tx record.Tx) error {
		_, g, err := loadForChange(tx, name)
		if err != nil {
			return err
		}
		return tx.Put(gifts, (&Record{Gift: g.Gift}).row())
	})
}
