package shard

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// Migration describes a slot that is moving to another shard.
type Migration struct {
	Slot  grid.Slot
	To    int
	Epoch uint64 // table version at which the migration started or restarted
}

// Move identifies one attempt to migrate a slot.
type Move struct {
	Slot  grid.Slot
	Epoch uint64
}

// Destination assigns a slot to a target shard.
type Destination struct {
	Slot grid.Slot
	To   int // target shard number
}

// Pace limits how fast slots migrate between shards.
type Pace struct {
	Paused bool   // stops all migrations; unfinished ones restart when unpaused
	Rate   uint64 // maximum bytes per second per node; 0 follows the latency of writes
}

// settled records the epoch of a slot's last completed migration.
type settled struct {
	slot  grid.Slot
	epoch uint64
}

func bySlot(m Migration, s grid.Slot) int { return int(m.Slot) - int(s) }

func settledBySlot(x settled, s grid.Slot) int { return int(x.slot) - int(s) }

// Migrations returns the pending migrations, sorted by slot. The caller must not modify them.
func (t *Table) Migrations() []Migration { return t.migrations }

// Migration returns the slot's pending migration, if any.
func (t *Table) Migration(s grid.Slot) (m Migration, is bool) {
	i, is := slices.BinarySearchFunc(t.migrations, s, bySlot)
	if is {
		m = t.migrations[i]
	}
	return m, is
}

// For returns the shard that should execute a command of the given kind on slot s. That is the
// slot's owner, except for the migration commands that the target shard executes.
func (t *Table) For(s grid.Slot, kind grid.Kind) int {
	if slot.ForDestination(kind) {
		if m, is := t.Migration(s); is {
			return m.To
		}
	}
	return t.Shard(s)
}

// Since returns the epoch of the slot's last completed migration, or 0 if it has never moved.
func (t *Table) Since(s grid.Slot) uint64 {
	if i, is := slices.BinarySearchFunc(t.settled, s, settledBySlot); is {
		return t.settled[i].epoch
	}
	return 0
}

// next returns a mutable copy of the slot table with its version incremented.
func (t *Table) next() *Table {
	c := *t
	c.Version++
	c.migrations = slices.Clone(t.migrations)
	c.settled = slices.Clone(t.settled)
	return &c
}

// Reshard returns a copy of the table that has add more shards, and a pending migration for each
// destination in all. The destinations must be sorted by slot. The order argument is the ID of the
// reshard request.
func (t *Table) Reshard(order uint64, add int, all []Destination) *Table {
	c := t.next()
	c.order = order
	c.shards += add
	for _, d := range all {
		if c.Shard(d.Slot) != d.To {
			c.migrations = append(c.migrations, Migration{Slot: d.Slot, To: d.To, Epoch: c.Version})
		}
	}
	c.planned = len(c.migrations)
	return c
}

// WithPace returns a table with the given migration speed. Pausing abandons the migration attempts
// in progress, so that the source shards can stop recording the slots' changes.
func (t *Table) WithPace(p Pace) *Table {
	c := t.next()
	if p.Paused && !t.pace.Paused {
		for i := range c.migrations {
			c.migrations[i].Epoch = c.Version
		}
	}
	c.pace = p
	return c
}

// Pace returns the speed limit for slot migrations.
func (t *Table) Pace() Pace { return t.pace }

// Uses reports whether a shard owns any slot or is the target of a migration.
func (t *Table) Uses(number int) bool {
	return slices.Contains(t.owner[:], uint16(number)) || slices.ContainsFunc(t.migrations,
		func(m Migration) bool { return m.To == number })
}

// Order returns the ID of the last reshard request, or 0 if there was none.
func (t *Table) Order() uint64 { return t.order }

// Goal returns a checksum of the owners that the slots will have after the pending migrations. It
// stays the same while they progress, and changes if they are cancelled.
func (t *Table) Goal() uint64 {
	owners := t.owner
	for _, m := range t.migrations {
		owners[m.Slot] = uint16(m.To)
	}
	b := make([]byte, 0, 2*len(owners))
	for _, owner := range &owners {
		b = binary.LittleEndian.AppendUint16(b, owner)
	}
	return xxhash.Sum64(b)
}

// Planned returns how many migrations the last reshard request started with.
func (t *Table) Planned() int { return t.planned }

// Restart returns a copy of the table in which the given migrations start over, under a new epoch.
// It returns nil if none of them is in progress.
func (t *Table) Restart(all []Move) *Table {
	return t.change(all, func(c *Table, i int) { c.migrations[i].Epoch = c.Version })
}

// Switch returns a table in which the given moves are complete and their targets own the slots, or
// nil if none of them is in progress.
func (t *Table) Switch(all []Move) *Table {
	return t.change(all, func(c *Table, i int) {
		m := c.migrations[i]
		c.owner[m.Slot] = uint16(m.To)
		c.migrations = slices.Delete(c.migrations, i, i+1)
		k, was := slices.BinarySearchFunc(c.settled, m.Slot, settledBySlot)
		if !was {
			c.settled = slices.Insert(c.settled, k, settled{slot: m.Slot})
		}
		c.settled[k].epoch = m.Epoch
	})
}

// change returns a modified copy of the table, or nil if none of the given migrations is still in
// progress. For every one that is, it calls each with the copy and the migration's index in the
// copy's list.
func (t *Table) change(all []Move, each func(c *Table, i int)) *Table {
	c := t.next()
	changed := false
	for _, m := range all {
		i, is := slices.BinarySearchFunc(c.migrations, m.Slot, bySlot)
		if is && c.migrations[i].Epoch == m.Epoch {
			each(c, i)
			changed = true
		}
	}
	if !changed {
		return nil
	}
	return c
}

// Cancel returns a table without pending migrations.
func (t *Table) Cancel() *Table {
	c := t.next()
	c.migrations = nil
	return c
}

// appendMigrations encodes the table's migration state as three arrays:
//
//	pending migrations    [slot, target shard, epoch, …]
//	completed migrations  [slot, epoch, …]
//	reshard request       [paused, rate limit, number of migrations, request ID]
func (t *Table) appendMigrations(b []byte) []byte {
	b = pack.AppendArray(b, 3*len(t.migrations))
	for _, m := range t.migrations {
		b = pack.AppendUint(pack.AppendUint(b, uint64(m.Slot)), uint64(m.To))
		b = pack.AppendUint(b, m.Epoch)
	}
	b = pack.AppendArray(b, 2*len(t.settled))
	for _, x := range t.settled {
		b = pack.AppendUint(pack.AppendUint(b, uint64(x.slot)), x.epoch)
	}
	b = pack.AppendBool(pack.AppendArray(b, 4), t.pace.Paused)
	b = pack.AppendUint(pack.AppendUint(b, t.pace.Rate), uint64(t.planned))
	return pack.AppendUint(b, t.order)
}

// decodeMigrations reads what appendMigrations wrote.
func (t *Table) decodeMigrations(c *pack.Cursor) error {
	last := -1
	rising := func(s uint64) (grid.Slot, error) {
		if s >= grid.Slots || int(s) <= last {
			return 0, fmt.Errorf("slot %d is invalid or out of order after slot %d", s, last)
		}
		last = int(s)
		return grid.Slot(s), nil
	}
	for range c.Array() / 3 {
		s, err := rising(c.Uint())
		to := c.Uint()
		if err != nil || to >= uint64(t.shards) {
			return fmt.Errorf("invalid migration to shard %d of %d: %w", to, t.shards, err)
		}
		t.migrations = append(t.migrations, Migration{Slot: s, To: int(to), Epoch: c.Uint()})
	}
	last = -1
	for range c.Array() / 2 {
		s, err := rising(c.Uint())
		if err != nil {
			return err
		}
		t.settled = append(t.settled, settled{s, c.Uint()})
	}
	more := c.Fields(3)
	t.pace = Pace{Paused: c.Bool(), Rate: c.Uint()}
	t.planned = int(min(c.Uint(), grid.Slots))
	if more > 0 { // older tables have no request ID
		t.order = c.Uint()
		more--
	}
	return c.End(more)
}
