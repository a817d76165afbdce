// Package bulk is the server's side of an import. It presents a feature's data as a Set, a
// key-value collection that an importer reads and writes in batches.
//
// The importer's own records are also stored here, so that they stay with the data in backups: its
// state, and a manifest that lists the imported items. This package does not interpret either. See
// cmd/internal/importer for the algorithm.
//
// Every request is idempotent. Sets must be safe for concurrent use.
package bulk

import (
	"context"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// BatchItemsMax is the maximum number of items in one batch of an import.
	BatchItemsMax = 1000
	// ItemBytesMax is the maximum size of one imported item.
	ItemBytesMax = 7 << 20
	// BatchBytes is the size that an importer's batch exceeds only if it has a single item.
	BatchBytes = 512 << 10
)

// Item is one entry of a Set.
type Item struct {
	Key   []byte
	Value []byte // nil deletes the item
	// New is a hint that the key was absent before the import. If the batch is being retried, the
	// item may already exist with this value.
	New bool
}

// Set is one kind of imported data. Its functions receive keys in ascending order.
type Set struct {
	// Name identifies the set in reports and in the manifest. It must never change.
	Name string
	// Read returns one value per key, or nil for an absent item. It builds the values from the
	// stored data, in exactly the encoding that Write takes.
	Read func(ctx context.Context, s *grid.Services, keys [][]byte) ([][]byte, error)
	// Write stores a batch of items or deletes one; a batch never does both. Each item changes
	// atomically. Write is idempotent, and triggers no hooks, events or notifications.
	Write func(ctx context.Context, s *grid.Services, items []Item) error
	// Comparable, if set, returns a value without the parts that the server changes by itself. An
	// import sees no changes in these parts, in the source or on the server.
	Comparable func(value []byte) []byte
	// Ordered makes the importer write one batch at a time, in key order.
	Ordered bool
	// Finish, if set, runs after all sets have been written. It is idempotent.
	Finish func(ctx context.Context, s *grid.Services) error
	// Describe, if set, formats a key for a message.
	Describe func(key []byte) string
	// Table is the record table of a set that Rows created, and nil for other sets.
	Table *record.Table
}

// Hash returns the checksum of an item. It is zero only if the value is empty, which stands for an
// absent item.
func (s *Set) Hash(key, value []byte) uint64 {
	if len(value) == 0 {
		return 0
	}
	if s.Comparable != nil {
		value = s.Comparable(value)
	}
	var d xxhash.Digest
	d.ResetWithSeed(xxhash.Sum64(key))
	_, _ = d.Write(value) // never fails
	return max(d.Sum64(), 1)
}

// SlotKey returns a key that starts with two bytes for the slot. Such keys sort by slot, so a batch
// touches few slots.
func SlotKey(slot grid.Slot, rest []byte) []byte {
	key := binary.BigEndian.AppendUint16(make([]byte, 0, 2+len(rest)), uint16(slot))
	return append(key, rest...)
}

// BySlot splits n keys made by SlotKey into ranges [from, to) that share a slot, and calls f for
// the ranges concurrently.
func BySlot(n int, key func(i int) []byte, f func(slot grid.Slot, from, to int) error) error {
	var slots []grid.Slot
	var starts []int
	for i := range n {
		k := key(i)
		if len(k) < 2 || binary.BigEndian.Uint16(k) >= grid.Slots {
			return fault.New(fault.InvalidArgument, "the key %.32x does not start with a slot", k)
		}
		if slot := grid.Slot(binary.BigEndian.Uint16(k)); i == 0 || slot != slots[len(slots)-1] {
			slots, starts = append(slots, slot), append(starts, i)
		}
	}
	starts = append(starts, n)
	return call.Each(len(slots), func(i int) error { return f(slots[i], starts[i], starts[i+1]) })
}
