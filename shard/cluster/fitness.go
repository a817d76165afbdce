package cluster

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/fitness"
)

const (
	// judgeEvery is the interval of a round. Rounds fall on its multiples, like Raft's idle
	// heartbeats, so that they share wakeups.
	judgeEvery = 500 * time.Millisecond
	// A finding must hold for settleRounds before the node acts, so that a pause changes nothing.
	settleRounds = 3
	// hinderedRounds is longer, because the nodes notice the start and the end of a database outage
	// up to three seconds apart.
	hinderedRounds = 8
)

// judge is the state of keepJudging.
type judge struct {
	stalls  fitness.Stalls
	verdict atomic.Pointer[verdict]
	disk    diskJudge
	clock   clockJudge

	outside  finding // see fitness.View.Outside
	excluded finding // see fitness.View.Excludes
	rounds   int
	hindered int // rounds in a row; see fitness.Reports.IsAloneHindered
}

// verdict is the immutable result of a round.
type verdict struct {
	*fitness.View
	clock    clockVerdict
	problems []Problem
	excluded bool // the node takes no players and sends no heartbeats
	hindered bool // see fitness.Report
}

// finding is a condition that changes only after several rounds have contradicted it.
type finding struct {
	holds   bool
	against int
}

func (f *finding) update(now bool, roundsToEnd int) bool {
	f.against++
	if now == f.holds {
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
		n.checkSuspects()
		pause := judgeEvery - micros(n.clock.Micros())%judgeEvery
		if pause < judgeEvery/2 { // timers fire early while the node's time runs slow
			pause += judgeEvery
		}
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
	all := fitness.Reports{self: own}
	for node, o := range others {
		if o.report != nil {
			all[node] = o.report
		}
	}
	stallProblems := n.judgeStalls(own)
	own.Serving = n.ready.reached.Load() && !j.excluded.holds && all.HasQuorum(self, t.Meta.Voters)
	diskProblems := n.judgeDisk(own, all)
	n.judgeHindrances(own, all)
	clocks, clockProblems := n.judgeClock(t, others, own)
	n.restartInTurn(t, others, own)
	n.gossip.publish(own)

	shards := make([][]uint32, len(t.Shards))
	for i := range shards {
		shards[i] = t.Shards[i].Voters
	}
	v := &verdict{View: fitness.NewView(all, t.Meta.Voters, shards), clock: clocks,
		hindered: own.Hindered}
	v.excluded = j.excluded.update(v.Excludes(self) && !j.clock.inGrace(), 1)
	linkProblems := n.linkProblems(all, self)
	v.problems = slices.Concat(clockProblems, linkProblems, diskProblems, stallProblems)
	if j.verdict.Swap(v).excluded != v.excluded {
		chans.Wake(n.transfers.wake) // fence at once
	}
	outside := j.outside.update(v.Outside(self), 1)
	if outside || own.Impaired() {
		n.handOver(v, self)
	}
}

// judgeHindrances finds out whether other nodes could do the work that this one has to refuse.
func (n *Node) judgeHindrances(own *fitness.Report, all fitness.Reports) {
	if n.options.DatabaseDown != nil {
		own.NoDatabase = n.options.DatabaseDown()
	}
	if n.options.Full != nil {
		own.DiskLow, _ = n.options.Full()
	}
	n.judge.hindered++
	if !all.IsAloneHindered(own.Node) {
		n.judge.hindered = 0
	}
	own.Hindered = n.judge.hindered >= hinderedRounds
}

// IsHindered reports whether this node alone has no database or a low disk.
func (n *Node) IsHindered() bool { return n.judge.verdict.Load().hindered }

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
