package storage

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

var (
	ownerColumn      = record.Column{Name: "user_id", Type: record.TypeUUID}
	collectionColumn = record.Column{Name: "collection", Type: record.TypeString}
	keyColumn        = record.Column{Name: "key", Type: record.TypeString}
)

// Objects is the table of all storage objects, keyed by owner first.
var Objects = &record.Table{
	Name: "storage_objects", Key: []record.Column{ownerColumn, collectionColumn, keyColumn},
	Indexes:  []record.Index{{Name: byCollection, Columns: []string{"collection"}}},
	Versions: []record.Version{{Level: 3, Indexes: 1}},
}

// Public is the table that indexes publicly readable objects.
var Public = &record.Table{Name: "storage_public", Owners: byOwner,
	Key: []record.Column{collectionColumn, keyColumn, ownerColumn}}

// keyOf returns an object's key in the Objects table.
func keyOf(owner grid.ID, collection, key string) []record.Value {
	return []record.Value{record.UUID(owner), record.String(collection), record.String(key)}
}

// publicKey converts a key of the Objects table to a key of the Public table.
func publicKey(key []record.Value) []record.Value {
	return []record.Value{key[1], key[2], key[0]}
}

// objectKey converts a key of the Public table to a key of the Objects table.
func objectKey(public []record.Value) []record.Value {
	return []record.Value{public[2], public[0], public[1]}
}

// stored is the document of an object's row. Its slices alias the row.
//
//codec:generate row
type stored struct {
	version []byte `doc:"version,text"`
	created int64  `doc:"created"`
	updated int64  `doc:"updated"`
	read    Access `doc:"read,access,omitempty"`
	write   Access `doc:"write,access,omitempty"`
	value   []byte `doc:"value,text"`
	// the source of the last write; see grid.Source
	function []byte `doc:"function,text,omitempty"`
	modules  uint64 `doc:"modules,omitempty"`
}

// Written returns the source and the time of the last write to a row of Objects.
func Written(row *record.Row) (grid.Source, int64, error) {
	s, err := parseStored(row)
	return grid.Source{Function: string(s.function), Version: s.modules}, s.updated, err
}

// The format text encodes bytes as a string, and decodes them without copying.
func appendText(b, text []byte) []byte { return pack.AppendString(b, text) }
func readText(in *pack.Cursor) []byte  { return in.String() }

// object builds an Object from the decoded document and its row key.
func (s *stored) object(key []record.Value) Object {
	return Object{Owner: key[0].UUID(), Collection: key[1].Text(), Key: key[2].Text(),
		Value: string(s.value), Version: string(s.version), Read: s.read, Write: s.write,
		Created: s.created, Updated: s.updated}
}

// userRows is the number of objects that DeleteUser deletes per transaction.
const userRows = 100

// DeleteUser deletes a user's objects in batches. It is safe to retry. Objects written concurrently
// may survive.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: userRows}
	return tables.Drain(ctx, store, Objects, owned, func(tx record.Tx, page record.Page) error {
		all := make([]change, len(page.Rows))
		for i, row := range page.Rows {
			was, _ := parseStored(row) // ignore errors, so that corrupt objects are deleted too
			all[i] = change{key: row.Key, was: &was}
			if err := tx.Delete(Objects, row.Key...); err != nil {
				return err
			}
			if err := tx.Delete(Public, publicKey(row.Key)...); err != nil {
				return err
			}
		}
		return journal(tx, int64(grid.SlotOf(user[:])), all)
	})
}
