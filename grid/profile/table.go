package profile

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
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

// parse decodes a row of Table. A nil row gives an empty profile.
func parse(row *record.Row) (p Profile, err error) {
	if row != nil {
		if err = p.decode(row.Doc); err != nil {
			err = fmt.Errorf("the profile of %v: %w", row.Key[0], err)
		}
	}
	return p, err
}

// DeleteUser deletes a user's profile, if there is one.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	return store.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(Table, record.UUID(user))
	})
}
