package profile

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Table stores players' profiles. A player who has never edited their profile has no row.
var Table = &record.Table{
	Name: "profiles",
	Key:  []record.Column{{Name: "user_id", Type: record.TypeUUID}},
}

const updated = "updated" // name of the Profile.Updated field in the database

// Row returns the row of Table that stores a user's profile.
func (p *Profile) Row(user grid.ID) *record.Row {
	return &record.Row{Key: []record.Value{record.UUID(user)}, Doc: p.append(nil)}
}

// append encodes the profile as a database document.
func (p *Profile) append(b []byte) []byte {
	fields := 1
	for _, text := range p.texts() {
		if *text != "" {
			fields++
		}
	}
	b = pack.AppendMap(b, fields)
	for i, text := range p.texts() {
		if *text != "" {
			b = pack.AppendString(pack.AppendString(b, names[i]), *text)
		}
	}
	return pack.AppendInt(pack.AppendString(b, updated), p.Updated)
}

// decode reads a profile from its database document, skipping unknown fields.
func (p *Profile) decode(doc []byte) error {
	in, texts := pack.NewCursor(doc), p.texts()
	for range in.Map() {
		name := string(in.String())
		if i := slices.Index(names[:], name); i >= 0 {
			*texts[i] = string(in.String())
		} else if name == updated {
			p.Updated = in.Int()
		} else {
			in.Skip()
		}
	}
	return in.Done()
}

// load returns the users' profiles. A user without a stored profile gets an empty one.
func load(r record.Reader, users ...grid.ID) ([]Profile, error) {
	rows, err := r.GetMany(Table, tables.Keys(users)...)
	if err != nil {
		return nil, err
	}
	all := make([]Profile, len(users))
	for i, row := range rows {
		if row == nil {
			continue
		}
		if err := all[i].decode(row.Doc); err != nil {
			return nil, fmt.Errorf("the profile of %v: %w", users[i], err)
		}
	}
	return all, nil
}

// DeleteUser deletes a user's profile, if there is one.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	return store.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(Table, record.UUID(user))
	})
}
