package storage

import (
	"bytes"

	"github.com/thronggrid/throng/grid/record"
)

const (
	// lanes is the number of independently numbered change sequences in a collection's journal.
	// With a single counter, concurrent writes from two nodes would always conflict.
	lanes = 16
	// laneChanges is how many recent changes are kept in each of a journal's ring buffers (lanes).
	laneChanges = 4096
)

var (
	laneColumn = record.Column{Name: "lane", Type: record.TypeUint}
	byLane     = [][]string{{"collection", "lane"}}
	byOwner    = [][]string{{"user_id"}}
)

// The tables that store the change journals. The package comment describes their columns.
var (
	journals = &record.Table{
		Name: "storage_journals", Key: []record.Column{{Name: "id", Type: record.TypeUint}}}
	heads = &record.Table{
		Name: "storage_heads", Owners: byLane,
		Key:     []record.Column{collectionColumn, laneColumn},
		Columns: []record.Column{{Name: "number", Type: record.TypeUint}}}
	changes = &record.Table{
		Name: "storage_changes", Owners: byLane,
		Key: []record.Column{collectionColumn, laneColumn, {Name: "place", Type: record.TypeUint}},
		Columns: []record.Column{
			{Name: "number", Type: record.TypeUint}, ownerColumn, keyColumn}}
	recent = &record.Table{
		Name: "storage_recent", Owners: byOwner,
		Key: []record.Column{
			collectionColumn, {Name: "updated", Type: record.TypeInt}, ownerColumn, keyColumn}}
)

// onlyRow is the key of the single row in the storage_journals table.
var onlyRow = []record.Value{record.Uint(0)}

// recentKey returns an object's key in the storage_recent table, which orders a collection's
// objects by update time.
func recentKey(key []record.Value, updated int64) []record.Value {
	return []record.Value{key[1], record.Int(updated), key[0], key[2]}
}

// changeKey returns the table key under which a journal stores the change with the given number.
// Keys wrap around, so that each lane's rows form a ring buffer.
func changeKey(collection record.Value, lane, number uint64) []record.Value {
	return []record.Value{collection, record.Uint(lane), record.Uint(number % laneChanges)}
}

// laneOf picks one of a journal's change sequences (lanes). The seed is usually a timestamp. The
// seed is hashed, because a coarse clock would otherwise select only some of the lanes.
func laneOf(seed int64) uint64 { return uint64(seed) * 0x9E3779B97F4A7C15 >> 32 % lanes }

// laneHeads reports which of the change journals' counters a storage write will read, so that those
// rows can be prefetched. It implements grid.Op.SharedReads.
func laneHeads(now int64, body []byte, want func(*record.Table, ...record.Value)) {
	var last []byte
	for _, n, in := openCommand(body); n > 0; n-- {
		if t, err := decodeTarget(&in); err == nil && !bytes.Equal(t.collection, last) {
			last = t.collection
			want(heads, record.String(string(last)), record.Uint(laneOf(now)))
		}
	}
}

// journal records each written or deleted object in its collection's change journal, if the
// collection has one. The seed selects which of the journal's counters to use. Writes that share a
// transaction have the same seed, so they update the same counter.
func journal(tx record.Tx, seed int64, all []change) error {
	for i := range all {
		if err := all[i].note(tx, laneOf(seed)); err != nil {
			return err
		}
	}
	return nil
}

// note records one object's write or deletion in the change journal of the object's collection.
func (c *change) note(tx record.Tx, lane uint64) error {
	at := []record.Value{c.key[1], record.Uint(lane)}
	head, err := tx.Get(heads, at...)
	if head == nil || err != nil { // no counter row means that the collection has no journal
		return err
	}
	number := head.Columns[0].Uint() + 1
	err = tx.Put(heads, &record.Row{Key: at, Columns: []record.Value{record.Uint(number)}})
	if err == nil {
		err = tx.Put(changes, &record.Row{Key: changeKey(c.key[1], lane, number),
			Columns: []record.Value{record.Uint(number), c.key[0], c.key[2]}})
	}
	if err == nil && c.was != nil {
		err = tx.Delete(recent, recentKey(c.key, c.was.updated)...)
	}
	if err == nil && c.to.value != nil {
		err = tx.Put(recent, &record.Row{Key: recentKey(c.key, c.to.updated)})
	}
	return err
}
