package node

import (
	"context"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/meta"
)

// orders implements the admin API's requests to reshard, drain and transfer leadership.
type orders struct{ *Node }

var _ admin.Controller = orders{}

func (o orders) Reshard(ctx context.Context, w *admin.ReshardRequest, version uint64) error {
	if !o.ready.Load() {
		return o.errNotReady()
	}
	t := o.core.Topology.Topology()
	c, err := t.Reshard(meta.ReshardRequest(*w))
	if err != nil {
		return err
	}
	if c.Version < version {
		return fault.New(fault.Aborted, "the plan uses slot table version %d, but this node is "+
			"still at version %d: rerun the same command", version, c.Version)
	}
	// The operator may have taken long to confirm.
	if err := o.checkReshardRoom(ctx, t, c, o.gatherSlotSizes(ctx)); err != nil {
		return err
	}
	// If the slot table has changed since the plan, the meta group rejects the command.
	c.Version, c.Order = version, rand.Uint64()
	return o.core.Cluster.Order(ctx, c)
}

func (o orders) Moves(ctx context.Context) admin.Moves {
	t := o.core.Topology.Topology().Table
	if t == nil {
		return admin.Moves{}
	}
	p, all := t.Pace(), t.Migrations()
	out := admin.Moves{Version: t.Version, Planned: t.Planned(), Left: len(all),
		Paused: p.Paused, Rate: p.Rate, Steps: map[string]int{},
		ID: strconv.FormatUint(t.Order(), 16), Goal: strconv.FormatUint(t.Goal(), 16)}
	if len(all) > 0 {
		m := all[0]
		out.Next = &admin.NextMove{Slot: int(m.Slot), From: t.Shard(m.Slot), To: m.To}
	}
	if len(all) > 0 && o.ready.Load() {
		addProgress(&out, t, o.gatherMoves(ctx))
	}
	for number := range t.Shards() {
		if state := o.core.Shards.Machine(number); state != nil {
			for _, x := range state.Moving() {
				out.Steps[x.Step()]++
			}
		}
	}
	return out
}

func (o orders) SetPace(ctx context.Context, paused *bool, rate *uint64) error {
	return o.propose(ctx, &meta.SetPace{Paused: paused, Rate: rate})
}

func (o orders) Cancel(ctx context.Context) error { return o.propose(ctx, &meta.Cancel{}) }

func (o orders) Drain(ctx context.Context, node uint32, undo bool) error {
	if !undo && o.ready.Load() {
		// If the drain is impossible, the meta group says so from a newer topology.
		moves, _ := o.core.Topology.Topology().PlanDrain(node)
		if err := o.checkDrainRoom(ctx, moves); err != nil {
			return err
		}
	}
	return o.propose(ctx, &meta.Drain{Number: node, Undo: undo})
}

func (o orders) Transfer(ctx context.Context, number int, node uint32) error {
	if !o.ready.Load() {
		return o.errNotReady()
	}
	return o.core.Cluster.Transfer(ctx, number, node)
}

func (o orders) propose(ctx context.Context, c meta.Command) error {
	if !o.ready.Load() {
		return o.errNotReady()
	}
	return o.core.Cluster.Order(ctx, c)
}

const (
	// planWait is how long Plan retries while a shard is electing a leader, and planPause is the
	// retry interval.
	planWait  = 3 * time.Second
	planPause = 200 * time.Millisecond
)

func (o orders) Plan(ctx context.Context, w *admin.ReshardRequest) (*admin.Plan, error) {
	for until := time.Now().Add(planWait); ; {
		p, err := o.planNow(ctx, w)
		if fault.CodeOf(err) != fault.Unavailable || time.Now().After(until) {
			return p, err
		}
		if !clock.Wait(o.clock, planPause, ctx.Done()) {
			return nil, err
		}
	}
}

func (o orders) planNow(ctx context.Context, w *admin.ReshardRequest) (*admin.Plan, error) {
	if !o.ready.Load() {
		return nil, o.errNotReady()
	}
	s, err := o.core.Cluster.Survey(ctx, false)
	if err != nil {
		return nil, err
	}
	// Use one topology version, so that the plan shown is the plan that gets executed.
	t, now := s.Topology, clusterOf(s, !o.clustered)
	c, err := t.Reshard(meta.ReshardRequest(*w))
	if err == nil {
		err = checkLeaders(t, c, now)
	}
	if err != nil {
		return nil, err
	}
	sizes := o.gatherSlotSizes(ctx)
	if err := o.checkReshardRoom(ctx, t, c, sizes); err != nil {
		return nil, err
	}
	return planOf(t, c, now, sizes), nil
}

// planOf describes the shards before and after a reshard.
func planOf(t *meta.Topology, c *meta.Reshard, now *admin.Cluster, sizes slotSizes) *admin.Plan {
	p := &admin.Plan{Version: c.Version, Moves: len(c.Moves)}
	at := map[int]int{} // shard number to index in p.Shards
	for i := range now.Shards {
		s := &now.Shards[i]
		at[s.Shard] = len(p.Shards)
		bytes := sizes.ofShard(s)
		p.Shards = append(p.Shards, admin.PlannedShard{Shard: s.Shard, Slots: s.Slots,
			After: s.Slots, Bytes: bytes, BytesAfter: bytes})
	}
	for i := range c.Founders {
		number := len(t.Shards) + i
		at[number] = len(p.Shards)
		p.Shards = append(p.Shards, admin.PlannedShard{Shard: number, New: true})
	}
	for _, n := range c.Leaving {
		p.Shards[at[n]].Ends = true
	}
	for _, d := range c.Moves {
		from, to := &p.Shards[at[t.Table.Shard(d.Slot)]], &p.Shards[at[d.To]]
		bytes := sizes.ofSlot(from, d.Slot)
		from.After, from.BytesAfter = from.After-1, from.BytesAfter-min(bytes, from.BytesAfter)
		to.After, to.BytesAfter = to.After+1, to.BytesAfter+bytes
		p.Bytes += bytes
	}
	return p
}

// checkLeaders rejects a resharding plan that moves slots to or from a leaderless shard. Such a
// migration would stall and block all other migrations.
func checkLeaders(t *meta.Topology, c *meta.Reshard, now *admin.Cluster) error {
	moves := map[int]bool{}
	for _, d := range c.Moves {
		moves[t.Table.Shard(d.Slot)], moves[d.To] = true, true
	}
	for i := range now.Shards {
		if s := &now.Shards[i]; s.Leader == 0 && moves[s.Shard] {
			return fault.New(fault.Unavailable, "shard %d has no leader, so slots cannot move to "+
				"or from it: see 'throng admin status'", s.Shard)
		}
	}
	return nil
}
