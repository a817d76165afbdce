package sim

import (
	"cmp"
	"fmt"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// owners checks that at most one shard serves a slot, and that the table names it (I4 in package shard).
//
// A replica that lags or replays its log rightly holds slots that have since left. So the check concerns only each
// group's newest state, and sees an entry when the first replica applies it. A step of a move is proposed only after
// its cause was applied somewhere, so the newest states are always consistent with each other.
//
// The check never waits or draws a random number, so it does not change a run. A restored cluster is a new world.
type owners struct {
	mu     sync.Mutex
	metas  []metaReplica // by node
	table  *shard.Table  // the newest that any node has applied
	shards []servedSlots // by shard
	exempt grid.SlotSet  // slots of which a scenario has made a stray copy
}

// metaReplica is the meta group's state in one process.
type metaReplica struct {
	life  *life
	state *meta.Machine
}

// servedSlots is the newest state of a shard.
type servedSlots struct {
	term  uint64
	index uint64
	slots grid.SlotSet
}

// watch registers a node's new process.
func (o *owners) watch(n *node, l *life, state *meta.Machine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	// A process may crash while it opens, and arrive here after its successor.
	if !l.crashed.Load() {
		o.metas[n.index] = metaReplica{l, state}
	}
}

// allowStray exempts a slot from the check.
func (o *owners) allowStray(s grid.Slot) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.exempt.Add(s)
}

// checkOwners fails the run if an entry breaks the invariant.
func (w *world) checkOwners(l *life, e host.AppliedEntry) {
	// A crashed single node goes on committing to its old disk, which the next process does not see.
	if l.crashed.Load() {
		return
	}
	err := w.owners.check(e)
	w.failIf(err != nil, "%v", err)
}

func (o *owners) check(e host.AppliedEntry) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var changed grid.SlotSet
	if e.Group != host.MetaGroup {
		if err := o.followShard(e, &changed); err != nil {
			return err
		}
	}
	o.followTable(&changed)
	if o.table == nil {
		return nil
	}
	for s := range changed.All() {
		owner := o.table.Shard(s)
		for number := range o.shards {
			if number != owner && o.shards[number].slots.Has(s) && !o.exempt.Has(s) {
				return fmt.Errorf("shard %d serves slot %d at index %d, but the table names shard %d in version %d",
					number, s, o.shards[number].index, owner, o.table.Version)
			}
		}
	}
	return nil
}

// followTable finds the newest table, and adds the slots that it has reassigned to changed. It asks the nodes, because
// a table takes effect a moment before its entry is reported, or comes from a restored snapshot.
func (o *owners) followTable(changed *grid.SlotSet) {
	for _, m := range o.metas {
		if m.state == nil {
			continue
		}
		table := m.state.Topology().Table
		if table == nil || m.life.crashed.Load() {
			continue
		}
		if o.table == nil || table.Version > o.table.Version {
			changed.Merge(table.MovedSince(o.table))
			o.table = table
		}
	}
}

// followShard records a shard's entry if it is the newest, and adds the slots that it has put in service to changed.
func (o *owners) followShard(e host.AppliedEntry, changed *grid.SlotSet) error {
	for len(o.shards) <= e.Group {
		o.shards = append(o.shards, servedSlots{})
	}
	newest := &o.shards[e.Group]
	// The term counts first, because a forced recovery reuses indexes.
	if cmp.Or(cmp.Compare(e.Term, newest.term), cmp.Compare(e.Index, newest.index)) <= 0 {
		return nil
	}
	touched, err := slotsOf(e.Data)
	if err != nil {
		return err
	}
	if e.Term != newest.term { // the state may have been restored or recovered
		touched = *grid.EverySlot()
	}
	newest.term = e.Term
	newest.index = e.Index
	state := e.State.(*shard.Machine)
	for s := range touched.All() {
		switch {
		case !state.Serves(s):
			newest.slots.Remove(s)
		case !newest.slots.Has(s):
			newest.slots.Add(s)
			changed.Add(s)
		}
	}
	return nil
}

// slotsOf returns the slots that a log entry's commands address. An entry puts no others in or out of service.
func slotsOf(entry []byte) (all grid.SlotSet, err error) {
	var e shard.Entry
	if err := e.Decode(entry); err != nil {
		return all, err
	}
	var c slot.Command
	for {
		more, err := e.Next(&c)
		if !more {
			return all, err
		}
		all.Add(c.Slot)
	}
}
