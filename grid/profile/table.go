package profile

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Table stores players' profiles. A player who has never edited their profile has no row.
var Table = &record.Table{
	Name: "profiles",
	Key:  []record.Column{{Name: "user_id", Type: record.TypeUUID}},
}

// Row returns the row of Table that stores a user's profile.
func (p *Profile) Row(user grid.ID) *record.Row {
	return &record.Row{Key: []record.Value{record.UUID(user)}, Doc: p.appendDocument(nil)}
}

// Exported decodes a row of Table.
func Exported(row *record.Row) (user grid.ID, _ Profile, _ error) {
	p, err := parseProfile(row)
	return row.Key[0].UUID(), p, err
}

// DeleteUser deletes a user's profile, if there is one.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	return store.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(Table, record.UUID(user))
	})
}
