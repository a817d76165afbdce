package shard

import (
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// ShardsMax is the largest number of shards of a table.
const ShardsMax = 1024

// Table maps each slot to the shard that serves it. It is immutable: a change produces a new table
// with a higher version.
//
// Slots are assigned by consistent hashing with bounded load. The first shard gets all slots. Each
// added shard takes the slots that hash highest with it, but only from shards that have a surplus.
// With n shards:
//
//   - each has Slots/n slots, rounded down or up, which is at most 5% above the mean for up to
//     226 shards;
//   - adding a shard moves Slots/(n+1) slots, rounded down, all to the new shard;
//   - adding a shard to NewTable(n) gives NewTable(n+1).
//
// Tables that were stored as slot ranges are equally balanced and grow the same way.
type Table struct {
	Version uint64
	shards  int
	owner   [grid.Slots]uint16

	migrations []Migration // sorted by slot
	settled    []settled   // sorted by slot
	planned    int         // number of migrations that the last reshard request started
	order      uint64      // ID of the last reshard request
	pace       Pace
	restore    *Restore // nil unless the cluster is loading a checkpoint
}

// NewTable returns version 1 of a table with n shards, where n is 1 to ShardsMax. Every node
// computes the same table. It takes about 200 µs per shard.
func NewTable(n int) *Table {
	t := &Table{Version: 1, shards: 1}
	for t.shards < n {
		t.addShard()
	}
	return t
}

// WithoutMoves returns a table with the same owners in which no slot is being moved.
func (t *Table) WithoutMoves() *Table {
	return &Table{Version: t.Version, shards: t.shards, owner: t.owner}
}

// addShard adds a shard and gives it its share of the slots.
func (t *Table) addShard() {
	t.shards++
	all := make([]int, t.shards)
	for i := range all {
		all[i] = i
	}
	t.spread(all)
}

// Spread returns the fewest slot moves that distribute all slots evenly over the given shards.
func (t *Table) Spread(over []int) (all []Destination) {
	next := Table{shards: t.shards, owner: t.owner}
	next.spread(over)
	for s := range next.owner {
		if next.owner[s] != t.owner[s] {
			all = append(all, Destination{grid.Slot(s), int(next.owner[s])})
		}
	}
	return all
}

// spread balances all slots over the given shards. Shards that are not listed lose all their slots.
func (t *Table) spread(over []int) {
	var load [ShardsMax]int
	for _, o := range t.owner {
		load[o]++
	}
	var keep [ShardsMax]int // minimum number of slots that each shard keeps
	take := func(to, want int) {
		for _, s := range preferred(to) {
			if load[to] >= want {
				return
			}
			if o := int(t.owner[s]); o != to && load[o] > keep[o] {
				load[o]--
				load[to]++
				t.owner[s] = uint16(to)
			}
		}
	}
	share := grid.Slots / len(over)
	// Move slots from overloaded shards to underloaded ones in two passes. The first pass leaves
	// each donor at least share+1 slots, and the second at least share. A single pass would take
	// too many slots from the first donors.
	for _, kept := range [...]int{share + 1, share} {
		for _, o := range over {
			keep[o] = kept
		}
		for _, to := range over {
			if load[to] < share {
				take(to, share)
			}
		}
	}
	// Distribute the remainder until no shard has more than share+1 slots.
	left := 0
	for o, n := range load {
		if keep[o] > 0 {
			keep[o] = share + 1
		}
		left += max(0, n-keep[o])
	}
	for _, to := range over {
		if left > 0 && load[to] == share {
			take(to, share+1)
			left--
		}
	}
}

// preferred returns all slots, sorted by descending hash of (shard, slot).
func preferred(shard int) *[grid.Slots]grid.Slot {
	var hashes [grid.Slots]uint64
	for s := range hashes {
		key := [...]byte{byte(shard >> 8), byte(shard), byte(s >> 8), byte(s)}
		hashes[s] = xxhash.Sum64(key[:])&^(grid.Slots-1) | uint64(s)
	}
	slices.Sort(hashes[:])
	order := new([grid.Slots]grid.Slot)
	for i, h := range hashes {
		order[len(order)-1-i] = grid.Slot(h % grid.Slots)
	}
	return order
}

// Shards returns the number of shards.
func (t *Table) Shards() int { return t.shards }

// Shard returns the shard that serves a slot.
func (t *Table) Shard(s grid.Slot) int { return int(t.owner[s]) }

// MovedSince returns the slots whose shard differs from the one in an earlier table, or all slots
// if there is none. It omits a slot that has left and returned in between; Since detects that.
func (t *Table) MovedSince(was *Table) *grid.SlotSet {
	if was == nil {
		return grid.EverySlot()
	}
	// Comparing blocks of memory finds the few changes without a look at each slot.
	const block = 64
	moved := new(grid.SlotSet)
	for first := 0; first < grid.Slots; first += block {
		if [block]uint16(t.owner[first:]) == [block]uint16(was.owner[first:]) {
			continue
		}
		for s := first; s < first+block; s++ {
			if t.owner[s] != was.owner[s] {
				moved.Add(grid.Slot(s))
			}
		}
	}
	return moved
}

// tableFields is the number of fields in an encoded table without migration state.
const tableFields = 3

// Append appends the stored form of the table: [version, shards, [owner…]], followed by the
// migration state and the restore in progress, if any.
func (t *Table) Append(b []byte) []byte {
	moved := len(t.migrations)+len(t.settled) > 0 || t.pace != Pace{} || t.order != 0
	switch {
	case t.restore != nil:
		b = pack.AppendArray(b, tableFields+4)
		moved = true
	case moved:
		b = pack.AppendArray(b, tableFields+3)
	default:
		b = pack.AppendArray(b, tableFields)
	}
	b = pack.AppendUint(b, t.Version)
	b = pack.AppendUint(b, uint64(t.shards))
	b = pack.AppendArray(b, grid.Slots)
	for _, o := range t.owner {
		b = pack.AppendUint(b, uint64(o))
	}
	if moved {
		b = t.appendMigrations(b)
	}
	if t.restore != nil {
		b = t.restore.append(b)
	}
	return b
}

// DecodeTable decodes a slot table that was encoded by Table.Append.
func DecodeTable(b []byte) (*Table, error) {
	c := pack.NewCursor(b)
	n := c.Array()
	t := &Table{Version: c.Uint()}
	shards := c.Uint()
	slots := c.Array()
	shardsInRange := 1 <= shards && shards <= ShardsMax
	isValid := n >= tableFields && shardsInRange && slots == grid.Slots
	if c.Err() == nil && !isValid {
		return nil, fmt.Errorf("decode a slot table: %d shards, %d slots", shards, slots)
	}
	t.shards = int(shards)
	for i := range slots {
		o := c.Uint()
		if c.Err() == nil && o >= shards {
			return nil, fmt.Errorf("decode a slot table: slot %d is given to shard %d of %d",
				i, o, shards)
		}
		if c.Err() != nil {
			break
		}
		t.owner[i] = uint16(o)
	}
	err := c.Err()
	if err == nil && n >= tableFields+3 {
		err = t.decodeMigrations(&c)
	}
	if err == nil && n >= tableFields+4 {
		err = t.decodeRestore(&c)
	}
	if err != nil {
		return nil, fmt.Errorf("decode a slot table: %w", err)
	}
	return t, nil
}
