package node

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/cluster"
)

// progressWait limits how long a node that hangs can delay the progress of a reshard.
const progressWait = 500 * time.Millisecond

// movesReport is one node's part of the running reshard.
type movesReport struct {
	assembly.MoveProgress
	Failing *admin.FailingMove
}

func (n *Node) movesReport() movesReport {
	return movesReport{n.core.MoveProgress(), n.failingMove()}
}

// gatherMoves returns the reports of the nodes that answer in time, in node order.
func (n *Node) gatherMoves(ctx context.Context) (all []movesReport) {
	ctx, cancel := context.WithTimeout(ctx, progressWait)
	defer cancel()
	reports, _ := gather[movesReport](ctx, n, topicMoves, nil)
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		all = append(all, reports[node])
	}
	return all
}

// addProgress adds the nodes' reports to m. It leaves out the size and the time if a source shard
// is missing from them.
func addProgress(m *admin.Moves, t *shard.Table, reports []movesReport) {
	reported := map[int]bool{}
	var bytes uint64
	var seconds float64 // the nodes send in parallel, so the slowest one decides
	for _, r := range reports {
		for _, number := range r.Shards {
			reported[number] = true
		}
		if r.Failing != nil {
			m.Failing = append(m.Failing, *r.Failing)
		}
		if r.Bytes > 0 {
			bytes += uint64(r.Bytes)
			seconds = max(seconds, float64(r.Bytes)/r.Speed) // infinite without a speed
		}
	}
	for _, x := range t.Migrations() {
		if !reported[t.Shard(x.Slot)] {
			return
		}
	}
	m.BytesLeft = &bytes
	if bytes > 0 && seconds < math.MaxInt32 && !m.Paused && len(m.Failing) == 0 {
		m.SecondsLeft = new(math.Ceil(seconds))
	}
}

// failingMove returns the first of this node's moves that keep failing, or nil.
func (n *Node) failingMove() *admin.FailingMove {
	all := n.core.FailingMoves()
	if len(all) == 0 {
		return nil
	}
	f := all[0]
	remedy := "make sure that both shards and the meta group have a leader that this node " +
		"reaches, or run 'throng admin cancel'"
	if f.Busy() {
		remedy = "reduce the writes to this slot, or run 'throng admin cancel' and move it at a " +
			"quieter time"
	}
	if errors.Is(f.Err, shard.ErrNotWhole) {
		remedy = "restore or abandon the period ('throng admin period'), and the move continues; " +
			"or run 'throng admin cancel'"
	}
	if f.NoRoom() {
		remedy = "free space on that disk or enlarge it, and the move continues; or run 'throng " +
			"admin cancel'"
	}
	return &admin.FailingMove{Slot: int(f.Slot), Attempts: f.Attempts, Cause: f.Err.Error(),
		Do: remedy, Others: len(all) - 1}
}

// moveProblems reports a move from this node that keeps failing.
func (n *Node) moveProblems() []cluster.Problem {
	f := n.failingMove()
	if f == nil {
		return nil
	}
	return []cluster.Problem{{Check: checkReshard, Text: f.String(), Remedy: f.Do}}
}

// slotSizes holds the size of each slot in use, by shard.
type slotSizes map[int]map[grid.Slot]uint64

// slotSizes returns the sizes for the shards that this node leads.
func (n *Node) slotSizes() slotSizes {
	all := slotSizes{}
	for number := range n.core.Topology.Topology().Shards {
		state := n.core.Shards.Machine(number)
		if state == nil {
			continue
		}
		all[number] = map[grid.Slot]uint64{}
		for _, s := range state.Slots() {
			all[number][s] = uint64(state.SlotBytes(s))
		}
	}
	return all
}

// gatherSlotSizes asks the leaders for their sizes.
func (n *Node) gatherSlotSizes(ctx context.Context) slotSizes {
	reports, _ := gather[slotSizes](ctx, n, topicSlots, nil)
	all := slotSizes{}
	for _, r := range reports {
		maps.Copy(all, r)
	}
	return all
}

// ofShard returns a shard's size. Without a report, that is only its memory use.
func (z slotSizes) ofShard(s *admin.ClusterShard) (bytes uint64) {
	slots, reported := z[s.Shard]
	if !reported {
		return s.Bytes
	}
	for _, n := range slots {
		bytes += n
	}
	return bytes
}

// ofSlot returns the size of one of a shard's slots. Without a report, that is the average.
func (z slotSizes) ofSlot(s *admin.PlannedShard, at grid.Slot) uint64 {
	slots, reported := z[s.Shard]
	if !reported {
		return s.Bytes / uint64(max(s.Slots, 1))
	}
	return slots[at]
}
