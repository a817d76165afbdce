package meta

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}

func (p *Profile) check() error {
	switch {
	case p.Identity == Identity{}:
		return invalid("the node has no identity: it draws 16 random bytes before it joins")
	case p.Peer == "":
		return invalid("the node names no peer address: set advertise_peer_addr")
	case max(len(p.Peer), len(p.Client), len(p.HTTP)) > AddressBytesMax:
		return invalid("an address of more than %d bytes: use a shorter one", AddressBytesMax)
	case len(p.Zone) > ZoneBytesMax:
		return invalid("a zone of %d bytes: use up to %d", len(p.Zone), ZoneBytesMax)
	case p.LevelMin > p.LevelMax:
		return invalid("feature levels from %d to %d: there are none", p.LevelMin, p.LevelMax)
	case p.DeadAfter <= 0:
		return fault.Define(fault.InvalidArgument, "meta.no_dead_after", "dead_after must be set")
	}
	return nil
}

// checkStart validates an incarnation number.
func checkStart(incarnation uint64) error {
	if incarnation < 1 || grid.OriginOf(0, incarnation+1).Node() != 0 {
		return invalid("incarnation %d: they begin with 1 and stay below 1<<40-1", incarnation)
	}
	return nil
}

func (c *Bootstrap) check() error {
	if err := checkStart(c.Incarnation); err != nil {
		return err
	}
	if err := c.Founder.check(); err != nil {
		return err
	}
	if err := checkFirstKeys(c.Tokens, c.Server); err != nil {
		return err
	}
	switch {
	case c.Cluster == grid.ID{}:
		return invalid("the cluster has no id: draw 16 random bytes")
	case c.Table == nil:
		return invalid("the slot table of the new cluster cannot be read")
	case c.Level < c.Founder.LevelMin || c.Level > c.Founder.LevelMax:
		return invalid("feature level %d: the founder knows %d to %d",
			c.Level, c.Founder.LevelMin, c.Founder.LevelMax)
	case checkFences(c.Gone) != nil || len(c.Gone) > 0 && c.Gone[0].Node() == 1:
		return invalid("the nodes that are gone: %v, by rising number, from 2", c.Gone)
	}
	return checkReplicas(c.Replicas)
}

func (c *Join) check() error { return c.Profile.check() }

func (c *Start) check() error {
	if err := checkStart(c.Incarnation); err != nil {
		return err
	}
	return c.Profile.check()
}

func (c *DeclareDead) check() error { return nil }
func (c *Leave) check() error       { return nil }
func (c *Forget) check() error      { return nil }
func (c *SetLevel) check() error    { return nil }

func (c *Place) check() error {
	if c.Shard >= shard.ShardsMax {
		return invalid("shard %d: there are at most %d", c.Shard, shard.ShardsMax)
	}
	return checkGroup(c.Replicas)
}

func checkGroup(replicas []uint32) error {
	if n := len(replicas); n < 1 || n > ReplicasMax {
		return invalid("%d replicas: a shard has 1 to %d", n, ReplicasMax)
	}
	return checkAscending(replicas)
}

func (c *Report) check() error {
	if c.Shard > MetaGroup {
		return invalid("shard %d: there are at most %d", c.Shard, shard.ShardsMax)
	}
	return c.Configuration.check()
}

func (c *Configuration) check() error {
	if n := len(c.Voters); n < 1 {
		return invalid("a configuration without voters")
	}
	if max(len(c.Voters), len(c.Learners)) > NodesMax {
		return invalid("a configuration of more than %d nodes", NodesMax)
	}
	if err := checkAscending(c.Voters); err != nil {
		return err
	}
	return checkAscending(c.Learners)
}

func (c *SetKeys) check() error { return checkKeys(c.Tokens, c.Server) }

func (c *Reshard) check() error {
	last := -1
	for _, d := range c.Moves {
		if int(d.Slot) <= last || d.Slot >= grid.Slots || d.To >= shard.ShardsMax {
			return invalid("slot %d stands behind slot %d, and is sent to shard %d: name each "+
				"once, by rising number, below %d", d.Slot, last, d.To, grid.Slots)
		}
		last = int(d.Slot)
	}
	for _, nodes := range c.Founders {
		if err := checkGroup(nodes); err != nil {
			return err
		}
	}
	last = -1
	for _, n := range c.Leaving {
		if n <= last {
			return invalid("shard %d stands behind shard %d: name each once, by rising number",
				n, last)
		}
		last = n
	}
	return nil
}

func (c *Restart) check() error { return checkMoves(c.Moves) }
func (c *Switch) check() error  { return checkMoves(c.Moves) }
func (c *Cancel) check() error  { return nil }
func (c *SetPace) check() error { return nil }
func (c *Retire) check() error  { return nil }
func (c *Drain) check() error   { return nil }

func checkMoves(all []shard.Move) error {
	for _, m := range all {
		if m.Slot >= grid.Slots {
			return invalid("slot %d: there are %d", m.Slot, grid.Slots)
		}
	}
	return nil
}

func (c *SetReplicas) check() error { return checkReplicas(c.Replicas) }

func checkReplicas(n int) error {
	if n < 1 || n > ReplicasMax {
		return invalid("%d replicas: use 1 to %d", n, ReplicasMax)
	}
	return nil
}

// checkFirstKeys validates a cluster's session token keys and server key, which may also be absent
// altogether. A single node stores its keys elsewhere, and a new cluster briefly has none.
func checkFirstKeys(tokens [][]byte, server []byte) error {
	if len(tokens)+len(server) == 0 {
		return nil
	}
	return checkKeys(tokens, server)
}

func checkKeys(tokens [][]byte, server []byte) error {
	if n := len(tokens); n < 1 || n > TokenKeysMax {
		return invalid("%d session-token keys: there are 1 or %d", n, TokenKeysMax)
	}
	for _, k := range append(tokens[:len(tokens):len(tokens)], server) {
		if n := len(k); n < 1 || n > KeyBytesMax {
			return invalid("a key of %d bytes: use 1 to %d", n, KeyBytesMax)
		}
	}
	return nil
}

// checkAscending requires strictly ascending node numbers, so that each set has one encoding.
func checkAscending(numbers []uint32) error {
	var last uint32
	for _, n := range numbers {
		if n <= last {
			return invalid("node %d stands behind node %d: name each once, by rising number",
				n, last)
		}
		last = n
	}
	return nil
}
