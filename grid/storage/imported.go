package storage

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/record"
)

// Imported is the set through which an import writes storage objects. Its rows come from
// ImportedRow.
var Imported = func() *bulk.Set {
	set := bulk.Rows(Objects)
	set.Write = writeImported
	return set
}()

// ImportedRow returns the row that stores an object with its own version and timestamps.
func ImportedRow(o *Object) *record.Row {
	s := stored{[]byte(o.Version), o.Created, o.Updated, o.Read, o.Write, []byte(o.Value), nil, 0}
	return &record.Row{Key: keyOf(o.Owner, o.Collection, o.Key), Doc: s.appendDocument(nil)}
}

// Exported decodes a row of Objects.
func Exported(row *record.Row) (Object, error) {
	s, err := parseStored(row)
	return s.object(row.Key), err
}

// writeImported stores or deletes objects, and updates the public index and the change journals.
func writeImported(ctx context.Context, s *grid.Services, items []bulk.Item) (err error) {
	rows, all := make([]*record.Row, len(items)), make([]change, len(items))
	for i, item := range items {
		if rows[i], err = bulk.DecodeRow(Objects, item); err == nil && item.Value != nil {
			all[i].to, err = parseStored(rows[i])
		}
		if err != nil {
			return err
		}
		all[i].key = rows[i].Key
	}
	seed := int64(grid.SlotOf(items[0].Key))
	return s.Records.Update(ctx, func(tx record.Tx) error {
		if err := loadImported(tx, items, all); err != nil {
			return err
		}
		if err := journalImported(tx, seed, all); err != nil {
			return err
		}
		return storeImported(tx, rows, all)
	})
}

// loadImported reads the objects that a batch replaces or deletes.
func loadImported(tx record.Tx, items []bulk.Item, all []change) error {
	var keys [][]record.Value
	var existing []*change
	for i := range all {
		if all[i].was = nil; !items[i].New {
			keys, existing = append(keys, all[i].key), append(existing, &all[i])
		}
	}
	rows, err := tx.GetMany(Objects, keys...)
	for i, row := range rows {
		if row != nil && err == nil {
			existing[i].was = new(stored)
			*existing[i].was, err = parseStored(row)
		}
	}
	return err
}

// journalImported is like journal, but finds the collections that have a journal with one read.
func journalImported(tx record.Tx, seed int64, all []change) error {
	var keys [][]record.Value
	position := map[string]int{} // of each collection in keys
	for i := range all {
		collection := all[i].key[1]
		if _, seen := position[collection.Text()]; !seen {
			position[collection.Text()] = len(keys)
			keys = append(keys, []record.Value{collection, record.Uint(laneOf(seed))})
		}
	}
	counters, err := tx.GetMany(heads, keys...)
	for i := 0; i < len(all) && err == nil; i++ {
		if counters[position[all[i].key[1].Text()]] != nil {
			err = all[i].note(tx, laneOf(seed))
		}
	}
	return err
}

func storeImported(tx record.Tx, rows []*record.Row, all []change) (err error) {
	var added []*record.Row
	for i := range all {
		if all[i].was == nil && len(rows[i].Doc) > 0 {
			added = append(added, rows[i])
		}
	}
	err = bulk.Add(tx, Objects, added)
	for i := 0; i < len(all) && err == nil; i++ {
		c := &all[i]
		if len(rows[i].Doc) == 0 {
			err = tx.Delete(Objects, c.key...)
		} else if c.was != nil {
			err = tx.Put(Objects, rows[i])
		}
		if err == nil {
			err = c.publish(tx, c.to.read == ByAll)
		}
	}
	return err
}
