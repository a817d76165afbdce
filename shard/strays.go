package shard

import "github.com/thronggrid/throng/grid"

// Serves reports whether a slot is in use and in service on this shard. It is safe for concurrent
// use.
func (m *Machine) Serves(s grid.Slot) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.slots.get(s) != nil
}

// Stray is a slot that a shard serves although the table assigns it to another.
type Stray struct {
	Slot  grid.Slot
	Epoch uint64 // the epoch in which to delete it
	// Switched is set if the copy arrived in the attempt that the table has switched. Its parts
	// then went to the wrong shard, and the owner has never had its data.
	Switched bool
}

// Strays returns the slots that this shard, which has the given number, serves although the table
// assigns them to another. Releases up to feature level 6 could activate a copy whose move had
// restarted.
//
// The steps begin, freeze and drop delete a stray, in the returned epoch. If this replica is behind
// and the slot has really moved, they only repeat that move's steps, or are rejected as stale.
//
// Strays visits every slot of the shard. It is safe for concurrent use.
func (m *Machine) Strays(t *Table, number int) (all []Stray) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for s := range m.slots.all() {
		if t.Shard(s) == number {
			continue
		}
		x := m.slots.move(s)
		epoch, is := x.strayEpoch(t, s)
		if is {
			switched := x != nil && x.epoch == t.Since(s)
			all = append(all, Stray{Slot: s, Epoch: epoch, Switched: switched})
		}
	}
	return all
}

// strayEpoch returns the epoch in which to delete a served slot that the table assigns to another
// shard. It returns false if the table may just be too old. x may be nil.
func (x *move) strayEpoch(t *Table, s grid.Slot) (epoch uint64, is bool) {
	if x != nil && x.out != nil { // the deletion has begun
		return x.epoch, t.Version >= x.epoch
	}
	arrived := uint64(RestoreEpoch)
	if x != nil {
		arrived = x.epoch
	}
	pending, _ := t.Migration(s)
	attemptIsOver := t.Version > arrived && pending.Epoch != arrived
	return arrived + 1, attemptIsOver
}
