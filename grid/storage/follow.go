package storage

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// Journal is a feed of the changes to a collection, for keeping a copy of the collection up to
// date. Build the copy with Begin, Position and Newest, then call Follow repeatedly. A Journal is
// safe for concurrent use.
type Journal struct {
	Store      record.Store
	Collection string
}

// Position is a point in a change journal. A journal consists of several independently numbered
// sequences of changes, called lanes. A Position holds the latest change number of each lane.
type Position [lanes]uint64

// ErrBehind means that the journal no longer has all changes since the requested position. The
// caller must rebuild its copy of the collection.
var ErrBehind = errors.New("the collection's journal no longer has this position")

// Check validates the collection name.
func (j Journal) Check() error { return checkNames([]byte(j.Collection), []byte("any")) }

func (j Journal) headKeys() (keys [][]record.Value) {
	for lane := range uint64(lanes) {
		keys = append(keys, []record.Value{record.String(j.Collection), record.Uint(lane)})
	}
	return keys
}

// Position returns the journal's current position. It includes all writes that were acknowledged
// before the call.
func (j Journal) Position(ctx context.Context) (p Position, err error) {
	rows, err := tables.GetMany(ctx, j.Store, heads, j.headKeys()...)
	if err != nil {
		return p, err
	}
	for lane, row := range rows {
		if row == nil {
			return p, ErrBehind
		}
		p[lane] = row.Columns[0].Uint()
	}
	return p, nil
}

// Newest returns a page of object ids, most recently written first, and a cursor that is nil on the
// last page. If key is not empty, only objects with that key are listed. Newest may miss concurrent
// writes, but Follow reports them.
func (j Journal) Newest(
	ctx context.Context, key string, after []byte,
) (ids []ObjectID, next []byte, err error) {
	page, err := tables.Scan(ctx, j.Store, recent, record.Range{Backward: true, After: after,
		Prefix: []record.Value{record.String(j.Collection)}, Limit: record.RowsMax})
	for _, row := range page.Rows {
		if of := row.Key[3].Text(); key == "" || key == of {
			ids = append(ids, ObjectID{Owner: row.Key[2].UUID(), Key: of})
		}
	}
	return ids, page.Next, err
}

// Follow calls f for each object that changed after the given position. If key is not empty, only
// objects with that key are reported. f receives the current object, or nil if it was deleted.
// Follow returns the new position, or ErrBehind.
func (j Journal) Follow(
	ctx context.Context, from Position, key string, f func(ObjectID, *Object),
) (Position, error) {
	to, err := j.Position(ctx)
	if err != nil {
		return from, err
	}
	var keys [][]record.Value
	var numbers []uint64
	for lane := range uint64(lanes) {
		if to[lane] < from[lane] || to[lane]-from[lane] > laneChanges {
			return from, ErrBehind
		}
		for n := from[lane] + 1; n <= to[lane]; n++ {
			keys = append(keys, changeKey(record.String(j.Collection), lane, n))
			numbers = append(numbers, n)
		}
	}
	var ids []ObjectID
	seen := make(map[ObjectID]bool)
	for some := range slices.Chunk(keys, record.RowsMax) {
		rows, err := tables.GetMany(ctx, j.Store, changes, some...)
		if err != nil {
			return from, err
		}
		for i, row := range rows {
			if row == nil || row.Columns[0].Uint() != numbers[i] {
				return from, ErrBehind
			}
			id := ObjectID{Owner: grid.ID(row.Columns[1].UUID()), Key: row.Columns[2].Text()}
			if !seen[id] && (key == "" || key == id.Key) {
				seen[id], ids = true, append(ids, id)
			}
		}
		numbers = numbers[len(rows):]
	}
	err = j.Read(ctx, ids, func(id ObjectID, o *Object) bool { f(id, o); return true })
	if err != nil {
		return from, err
	}
	return to, nil
}

// Read loads the objects with the given ids and calls f for each, in order, until f returns false.
// A missing object is passed as nil. The callback runs outside any transaction.
func (j Journal) Read(
	ctx context.Context, ids []ObjectID, f func(ObjectID, *Object) (more bool),
) error {
	for some := range slices.Chunk(ids, copyObjects) {
		keys := make([][]record.Value, len(some))
		for i, id := range some {
			keys[i] = keyOf(id.Owner, j.Collection, id.Key)
		}
		rows, err := tables.GetMany(ctx, j.Store, Objects, keys...)
		if err != nil {
			return err
		}
		for i, row := range rows {
			var o *Object
			if row != nil {
				s, err := parseStored(row)
				if err != nil {
					return err
				}
				o = new(s.object(row.Key))
			}
			if !f(some[i], o) {
				return nil
			}
		}
	}
	return nil
}
