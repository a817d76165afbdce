package cluster

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// judgeEvery is the interval of a round. Rounds fall on its multiples, like Raft's idle
	// heartbeats, so that they share wakeups.
	judgeEvery = 500 * time.Millisecond
	// A finding must hold for settleRounds before the node acts, so that a pause changes nothing.
	settleRounds = 3
)

// judge is the state of keepJudging.
type judge struct {
	stalls  fitness.Stalls
	verdict atomic.Pointer[verdict]
	disk    diskJudge

	excluded finding
	rounds   int
}

// verdict is the immutable result of a round.
type verdict struct {
	*fitness.View
	problems []Problem
	excluded bool // the node takes no players and sends no heartbeats
}

// finding is a condition that changes only after several rounds have contradicted it.
type finding struct {
	holds   bool
	against int
}

func (f *finding) update(now bool, roundsToEnd int) bool {
	if f.against++; now == f.holds {
		f.against = 0
	} else if now && f.against >= settleRounds || !now && f.against >= roundsToEnd {
		*f = finding{holds: now}
	}
	return f.holds
}

// keepJudging decides whether this node is fit to serve and to lead, until it is closed.
func (n *Node) keepJudging() {
	for {
		n.judgeRound()
		for _, node := range n.connections.connected() {
			n.poll(node)
		}
		pause := max(judgeEvery-micros(n.clock.Micros())%judgeEvery, judgeEvery/2)
		due := n.clock.Micros() + pause.Microseconds()
		if !clock.Wait(n.clock, pause, n.stop) {
			return
		}
		n.judge.stalls.Add(due, n.clock.Micros())
	}
}

func (n *Node) judgeRound() {
	j, t, self := &n.judge, n.meta.Topology(), n.host.Origin().Node()
	others, missing := n.observe()
	own := &fitness.Report{Node: self, Missing: missing, LeadsMeta: n.host.Serving(host.MetaGroup)}
	all, mixed := fitness.Reports{self: own}, false
	for node, o := range others {
		if o.report != nil {
			all[node] = o.report
		}
		mixed = mixed || o.measured && o.report == nil
	}
	stallProblems := n.judgeStalls(own)
	own.Serving = n.ready.reached.Load() && !j.excluded.holds && all.HasQuorum(self, t.Meta.Voters)
	diskProblems := n.judgeDisk(own, all, mixed)
	step := clock.Step(n.clock)
	off := compareClocks(t, others, own, step)
	n.gossip.publish(own, n.followClock(own, step))

	shards := make([][]uint32, len(t.Shards))
	for i := range shards {
		shards[i] = t.Shards[i].Voters
	}
	v := &verdict{View: fitness.NewView(all, t.Meta.Voters, shards)}
	v.excluded = j.excluded.update(v.Excludes(self), 1)
	v.problems = append(problemsOf(own, all.Broken(self), off), diskProblems...)
	v.problems = append(v.problems, stallProblems...)
	if j.verdict.Swap(v).excluded != v.excluded {
		chans.Wake(n.transfers.wake) // fence at once
	}
	if v.excluded || own.Impaired() {
		n.handOver(v, self)
	}
}

// compareClocks fills in the clock fields of this node's report, and returns how far its system
// clock is off. If no majority agrees on a time, only a clock that has jumped counts as wrong.
func compareClocks(
	t *meta.Topology, others map[uint32]observed, own *fitness.Report, step time.Duration,
) (off time.Duration) {
	nodes, agree := 1, 1
	off = step
	for node, o := range others {
		if o.measured || !t.Is(node, meta.Dead) {
			nodes++
		}
		switch ahead := step - o.offset; {
		case !o.measured:
		case ahead.Abs()-o.margin <= clock.OffsetMax:
			agree++
		case o.report != nil && o.report.ClockShared:
			off = ahead
		}
	}
	own.ClockShared = 2*agree > nodes
	own.ClockWrong = !own.ClockShared && off.Abs() > clock.OffsetMax
	return off
}

// followClock makes this node's time follow its system clock if a majority confirms that clock. It
// returns how far the time has jumped.
func (n *Node) followClock(own *fitness.Report, step time.Duration) time.Duration {
	switch kept, is := n.clock.(clock.Kept); {
	case !is || !own.ClockShared:
	case step > clock.OffsetMax:
		kept.Keeper().Adopt(step)
		return step
	case step < -clock.LeadMax:
		n.end(ErrSetBack)
	}
	return 0
}

// handOver transfers each leadership for which there is a fitter node.
func (n *Node) handOver(v *verdict, self uint32) {
	n.judge.rounds++
	for group := range host.MetaGroup + 1 {
		if !n.host.Serving(group) {
			continue
		}
		s, _ := n.host.Status(group)
		if to := v.Successors(self, s.Voters); to != nil { // rotate, since one may be lagging
			n.transfers.add(transfer{group: group, to: to[(group+n.judge.rounds)%len(to)]})
		}
	}
}
