package importer

import (
	"fmt"

	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/storage"
)

var storageTable = Table{Name: "storage", Sets: []*bulk.Set{storage.Imported}, Read: readStorage}

func readStorage(r *Reader) error {
	if err := noteCollation(r); err != nil {
		return err
	}
	const query = `SELECT user_id, collection, "key", value, version, "read", "write", create_time,
		update_time FROM storage`
	var o storage.Object
	var value JSON
	var read, write int64
	dest := []any{&o.Owner, &o.Collection, &o.Key, &value, &o.Version, &read, &write,
		(*Time)(&o.Created), (*Time)(&o.Updated)}
	name := func() string {
		return fmt.Sprintf("%q/%q of user %v (%d bytes)", o.Collection, o.Key, o.Owner, len(value))
	}
	return r.Each(query, dest, func() error {
		switch {
		case o.Collection == "" || o.Key == "":
			r.Misfit(name(), "the collection or key is empty", "rename the object in Nakama")
			return nil
		case len(value) > storage.ValueBytesMax:
			r.Misfit(name(), fmt.Sprintf("the value exceeds %d bytes", storage.ValueBytesMax),
				"split it into several objects in Nakama")
			return nil
		case len(value) > storage.ValueBytesDefault:
			r.Note(name(), "the value is imported, but exceeds the default limit for new writes",
				"raise storage_value_bytes_max if the game writes this object")
		}
		if read < 0 || read > 2 || write < 0 || write > 1 {
			r.Note(name(), "a permission is out of range, and is imported as 0 (no player)",
				"set read to 0, 1 or 2 and write to 0 or 1 in Nakama")
		}
		o.Value, o.Read, o.Write = pack.View(value), permission(read, 2), permission(write, 1)
		r.PutRow(storage.Imported, storage.ImportedRow(&o))
		return nil
	})
}

// noteCollation adds a note if the source does not sort text by bytes.
func noteCollation(r *Reader) error {
	var database string
	return r.Each("SELECT current_database() WHERE 'a' < 'B'", []any{&database}, func() error {
		r.Note("the database "+database,
			`this database sorts keys by language, and Throng sorts them by bytes ("B" before "a")`,
			"sort storage lists in the game if their order matters")
		return nil
	})
}

// permission converts a storage permission. A number outside 0 to highest grants nothing.
func permission(number, highest int64) storage.Access {
	if number < 0 || number > highest {
		return storage.ByNone
	}
	return storage.AccessOf(number)
}
