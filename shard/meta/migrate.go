package meta

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

// levelMigrations is the first feature level that supports slot migration.
const levelMigrations = 2

func (c *Reshard) apply(t *Topology, _ int64) (uint32, bool, error) {
	switch {
	case t.Level < levelMigrations:
		return 0, false, refused("slots do not move before the upgrade of the cluster is ended: " +
			"run 'throng admin finalise'")
	case t.Table.Restore() != nil:
		return 0, false, refused("the cluster is restoring a checkpoint; retry when it is ready")
	case c.Order != 0 && c.Order == t.Table.Order():
		return 0, false, nil // a retry of a request that was already applied
	case len(t.Table.Migrations()) > 0:
		return 0, false, t.busy()
	case c.Version != t.Table.Version:
		return 0, false, fault.New(fault.Aborted, "the slot table has changed since this was "+
			"planned: it was at version %d, and is at %d; plan it anew, by the same command",
			c.Version, t.Table.Version)
	case len(t.Shards)+len(c.Founders) > shard.ShardsMax:
		return 0, false, refused("this would make %d shards: at most %d can there be, those that "+
			"have ended included", len(t.Shards)+len(c.Founders), shard.ShardsMax)
	}
	for _, nodes := range c.Founders {
		for _, n := range nodes {
			if !t.Is(n, Live) {
				return 0, false, refused("node %d is not live: no shard can begin there", n)
			}
		}
		t.Shards = append(t.Shards, Shard{Replicas: nodes, Placed: t.Version})
	}
	for _, n := range c.Leaving {
		if _, err := t.running(n); err != nil {
			return 0, false, err
		}
		t.Shards[n].Leaving = true
	}
	for _, d := range c.Moves {
		s, err := t.running(d.To)
		if err != nil {
			return 0, false, err
		}
		if s.Leaving {
			return 0, false, refused("shard %d is to end: it takes no slots", d.To)
		}
	}
	return t.replaceTable(t.Table.Reshard(c.Order, len(c.Founders), c.Moves))
}

// busy returns the error for resharding while migrations are pending.
func (t *Topology) busy() error {
	return refused("%d slots are on their way already: see 'throng admin watch', or have them "+
		"stay with 'throng admin cancel'", len(t.Table.Migrations()))
}

// running returns a shard, or an error if it does not exist or is retired.
func (t *Topology) running(number int) (*Shard, error) {
	s, err := t.shard(number)
	if err == nil && s.Retired() {
		return nil, fault.New(fault.NotFound, "shard %d has ended", number)
	}
	return s, err
}

func (c *Restart) apply(t *Topology, _ int64) (uint32, bool, error) {
	return t.replaceTable(t.Table.Restart(c.Moves))
}

func (c *Switch) apply(t *Topology, _ int64) (uint32, bool, error) {
	if n := c.complete(t.Table); int(n) == len(c.Moves) {
		return n, false, nil // a retry
	}
	_, changed, err := t.replaceTable(t.Table.Switch(c.Moves))
	return c.complete(t.Table), changed, err
}

// complete returns how many of the command's moves the table has switched.
func (c *Switch) complete(t *shard.Table) (n uint32) {
	for _, m := range c.Moves {
		if t.Since(m.Slot) == m.Epoch {
			n++
		}
	}
	return n
}

func (c *Cancel) apply(t *Topology, _ int64) (uint32, bool, error) {
	stays := false
	for i := range t.Shards {
		if s := &t.Shards[i]; s.Leaving {
			s.Leaving = false
			stays = true
		}
	}
	if len(t.Table.Migrations()) == 0 {
		return 0, stays, nil
	}
	return t.replaceTable(t.Table.Cancel())
}

func (c *SetPace) apply(t *Topology, _ int64) (uint32, bool, error) {
	next := t.Table.Pace()
	if c.Paused != nil {
		next.Paused = *c.Paused
	}
	if c.Rate != nil {
		next.Rate = *c.Rate
	}
	if t.Level < levelMigrations || t.Table.Pace() == next {
		return 0, false, nil
	}
	return t.replaceTable(t.Table.WithPace(next))
}

func (c *Retire) apply(t *Topology, _ int64) (uint32, bool, error) {
	s, err := t.shard(c.Shard)
	switch {
	case err != nil || s.Retired():
		return 0, false, err
	case !s.Leaving || t.Table.Uses(c.Shard):
		return 0, false, refused("shard %d is not to end, or serves slots yet", c.Shard)
	}
	*s = Shard{Placed: t.Version, Term: s.Term, Index: s.Index}
	return 0, true, nil
}

// replaceTable installs a new slot table. A nil table means that the command's move is no longer in
// progress, which is an error.
func (t *Topology) replaceTable(next *shard.Table) (uint32, bool, error) {
	if next == nil {
		return 0, false, fault.Define(fault.Aborted, "meta.stale_move",
			"the slot's move has ended or restarted")
	}
	t.Table = next
	return 0, true, nil
}
