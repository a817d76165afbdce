package storage

import (
	"github.com/thronggrid/throng/grid/record"
)

const (
	// lanes is how many counters number the changes of a collection. With one, any two nodes that
	// write to it at the same time would be in each other's way, and one would begin again.
	lanes = 16
	// laneChanges is how many of its last changes a lane keeps.
	laneChanges = 4096
)

var laneColumn = record.Column{Name: "lane", Type: record.TypeUint}

// The tables of journals: see the package's comment.
var (
	journals = &record.Table{
		Name: "storage_journals", Key: []record.Column{{Name: "id", Type: record.TypeUint}}}
	heads = &record.Table{
		Name:    "storage_heads",
		Key:     []record.Column{collectionColumn, laneColumn},
		Columns: []record.Column{{Name: "number", Type: record.TypeUint}}}
	changes = &record.Table{
		Name: "storage_changes",
		Key:  []record.Column{collectionColumn, laneColumn, {Name: "place", Type: record.TypeUint}},
		Columns: []record.Column{
			{Name: "number", Type: record.TypeUint}, ownerColumn, keyColumn}}
	recent = &record.Table{
		Name: "storage_recent",
		Key: []record.Column{
			collectionColumn, {Name: "updated", Type: record.TypeInt}, ownerColumn, keyColumn}}
)

// onlyRow is the key of the one row of journals. All collections are in one, so that any number of
// writes in a transaction need one read.
var onlyRow = []record.Value{record.Uint(0)}

// recentKey returns the key among the recent objects from that among all.
func recentKey(key []record.Value, updated int64) []record.Value {
	return []record.Value{key[1], record.Int(updated), key[0], key[2]}
}

// changeKey returns the key of the row that has, or had, the change with a number.
func changeKey(collection record.Value, lane, number uint64) []record.Value {
	return []record.Value{collection, record.Uint(lane), record.Uint(number % laneChanges)}
}

// journal notes changes that were done, in those collections that have a journal. The lane follows
// from seed, which writes that share a transaction have in common.
func journal(tx record.Tx, seed int64, all []change) error {
	row, err := tx.Get(journals, onlyRow...)
	if row == nil || err != nil {
		return err
	}
	lane := uint64(seed) * 0x9E3779B97F4A7C15 >> 32 % lanes // some clocks count in large steps
	for i := range all {
		if c := &all[i]; isWritten(row.Doc, c.key[1].Text()) {
			if err := c.note(tx, lane); err != nil {
				return err
			}
		}
	}
	return nil
}

// note puts a change into the journal of its collection.
func (c *change) note(tx record.Tx, lane uint64) error {
	at := []record.Value{c.key[1], record.Uint(lane)}
	head, err := tx.Get(heads, at...)
	if head == nil || err != nil { // who follows the journal misses the row, too, and begins anew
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
