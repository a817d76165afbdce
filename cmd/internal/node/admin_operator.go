package node

import (
	"context"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/operator"
)

// operatorView implements operator.Cluster.
type operatorView struct{ *Node }

var _ operator.Cluster = operatorView{}

// recordTraffic samples the client port's counters for the console's charts, until ctx is done.
func (n *Node) recordTraffic(ctx context.Context) {
	for {
		s, now := n.edge.Stats(), time.Now()
		n.traffic.Record(now, int(max(0, s.Connections-s.HTTPIdle)), &s.Totals)
		next := now.Truncate(operator.Step).Add(operator.Step)
		if !clock.Wait(n.clock, next.Sub(now), ctx.Done()) {
			return
		}
	}
}

func (v operatorView) Samples(
	ctx context.Context, after int,
) (map[uint32][]operator.Sample, []uint32) {
	return gather[[]operator.Sample](ctx, v.Node, topicTraffic, after)
}

func (v operatorView) Slots() (m operator.SlotMap) {
	table := v.core.Topology.Topology().Table
	targets := map[grid.Slot]int{}
	for _, move := range table.Migrations() {
		targets[move.Slot] = move.To
	}
	for slot := range grid.Slot(grid.Slots) {
		target, moving := targets[slot]
		if !moving {
			target = table.Shard(slot)
		}
		m.Add(table.Shard(slot), target)
	}
	return m
}

func (v operatorView) PlanDrain(
	ctx context.Context, node uint32,
) (plan operator.DrainPlan, err error) {
	moves, err := v.core.Topology.Topology().PlanDrain(node)
	if err != nil {
		return plan, err
	}
	for _, move := range moves {
		plan.Moves = append(plan.Moves, operator.ReplicaMove(move))
	}
	return plan, v.checkDrainRoom(ctx, moves)
}

func (v operatorView) Settings(ctx context.Context, node uint32) ([]operator.Setting, error) {
	if node == 0 {
		return v.settings(struct{}{}), nil
	}
	all, _ := gather[[]operator.Setting](ctx, v.Node, topicSettings, struct{}{})
	if all[node] == nil {
		return nil, fault.New(fault.Unavailable,
			"node %d did not send its configuration: check that it is running", node)
	}
	return all[node], nil
}

// currentConfig returns the configuration with the changes of the latest reload.
func (n *Node) currentConfig() *config.Config {
	if next := n.reloaded.Load(); next != nil {
		return n.config.Reloaded(next)
	}
	return n.config
}

// settings returns the configuration that is in effect, without secrets.
func (n *Node) settings(struct{}) (all []operator.Setting) {
	c := n.currentConfig()
	for _, section := range c.Sections() {
		for _, k := range section.Keys {
			all = append(all, operator.Setting{
				Section: section.Title, Name: k.Name, Value: k.Public(), Reloadable: k.Reloadable,
				Origin: c.Origin(k.Name).Of(k.Name), Doc: strings.ReplaceAll(k.Doc, "`", ""),
			})
		}
	}
	return all
}
