package nk

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// fields reads the fields of a table that a script passed in. n is the argument number to use in
// error messages.
type fields struct {
	Table
	c Call
	n int
}

// readList applies the callback to each table in a list and returns the results. The list is
// argument n of the script's call, and may be nil.
func readList[T any](c Call, n int, tables Value, what string, read func(fields) T) (all []T) {
	for _, v := range c.array(n, tables).entries {
		if v.Kind != KindTable {
			c.ArgError(n, "expects a valid set of "+what)
		}
		all = append(all, read(fields{v.Table, c, n}))
	}
	return all
}

// expect raises "expects <name> to be <want>" unless ok is true.
func (f fields) expect(ok bool, name, want string) {
	if !ok {
		f.c.ArgError(f.n, "expects "+name+" to be "+want)
	}
}

// typed returns the named field of the script's table. It raises an error unless the value is nil
// or has the given kind.
func (f fields) typed(name string, kind Kind, want string) Value {
	v := f.Field(name)
	f.expect(v.Kind == KindNil || v.Kind == kind, name, want)
	return v
}

// nullable returns a string field, or nil if it is missing.
func (f fields) nullable(name string) *string {
	if v := f.typed(name, KindString, "string"); v.Kind != KindNil {
		return new(v.Text())
	}
	return nil
}

// optional returns a string field that may be missing, but must not be empty.
func (f fields) optional(name string) string {
	v := f.typed(name, KindString, "string")
	f.expect(v.Kind == KindNil || v.Text() != "", name, "a non-empty string")
	return v.Text()
}

func (f fields) required(name string) string {
	text := f.optional(name)
	f.expect(text != "", name, "supplied")
	return text
}

// owner returns the user_id field, or the zero ID if it is missing.
func (f fields) owner() grid.ID {
	if v := f.typed("user_id", KindString, "string"); v.Kind != KindNil {
		return f.c.idFrom(f.n, v.Text(), "expects user_id to be a valid ID")
	}
	return grid.ID{}
}

// user returns the user_id field, which is required.
func (f fields) user() grid.ID {
	user := f.owner()
	f.expect(user != grid.ID{}, "user_id", "a valid ID")
	return user
}

// holder returns the required user_id field of a wallet or profile, which may be the system user.
func (f fields) holder() grid.ID {
	f.expect(f.Field("user_id").Kind != KindNil, "user_id", "a valid ID")
	return f.owner().OrSystem()
}

// session returns the session_id field. If the field is not a UUID, it raises an error with the
// given message.
func (f fields) session(message string) grid.SessionID {
	id, err := grid.ParseID(alias.SessionText(f.Field("session_id").Text()))
	f.c.expect(err == nil, f.n, message)
	return alias.Session(id)
}

// table returns a required table field.
func (f fields) table(name string) Value {
	v := f.typed(name, KindTable, "table")
	f.expect(v.Kind != KindNil, name, "supplied")
	return v
}

// metadata returns an optional table field as a JSON object, or "" if it is missing.
func (f fields) metadata(name string) string {
	return f.c.encodeMetadata(f.c.object(f.n, f.typed(name, KindTable, "table")))
}

func (f fields) number(name string, fallback int64) int64 {
	if v := f.typed(name, KindNumber, "number"); v.Kind != KindNil {
		f.expect(!f.c.JavaScript || v.Number == math.Trunc(v.Number), name, "a whole number")
		return clamp(v.Number)
	}
	return fallback
}
