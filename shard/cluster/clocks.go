package cluster

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// clockReserve is how long before the handshake's limit the status reports two clocks, so that
	// a node that is restarted under OK can still connect a little later.
	clockReserve = 50 * time.Millisecond
	// A node with a wrong clock keeps its players for graceRounds, because NTP corrects the
	// machines of a cluster at different moments. The node's own time is still right.
	graceRounds = 12
	// recentPoll is shorter than the wait of clock.Settle, which must not rely on polls from before
	// a sleep.
	recentPoll = 3 * judgeEvery
	// singleClockEvery is how often a single node compares its time with the system clock.
	singleClockEvery = 2 * time.Second
)

// clockJudge is the state of judgeClock.
type clockJudge struct {
	apart    map[uint32]bool // the nodes whose clocks are near or beyond the handshake's limit
	outvoted int             // consecutive rounds in which a majority has had another time
	claimed  int64           // when this node claimed its restart, in µs, or 0
}

// clockVerdict compares this node's system clock with the other nodes'.
type clockVerdict struct {
	step     time.Duration // how far it is ahead of this node's time
	compared bool          // a majority has answered a recent poll
	shared   bool          // a majority agrees with it
	off      time.Duration // how far it is ahead of a majority that disagrees with it, or 0
}

// compareClocks applies clock.Agree to every measured node. A clock is off only if it agrees with
// no clock that a majority shares, so the clocks that are off are always a minority.
func compareClocks(
	t *meta.Topology, others map[uint32]observed, now int64, step time.Duration,
) clockVerdict {
	c := clockVerdict{step: step}
	nodes, recent, agreeing := 1, 1, 1 // each counts this node
	inMajority := false
	for node, o := range others {
		if o.measured || !t.Is(node, meta.Dead) {
			nodes++
		}
		if !o.measured {
			continue
		}
		if micros(now-o.at) < recentPoll {
			recent++
		}
		if clock.Agree(step-o.offset, o.margin) {
			agreeing++
			inMajority = inMajority || o.clockShared()
		} else if o.clockShared() {
			c.off = step - o.offset
		}
	}
	c.compared = 2*recent > nodes
	c.shared = 2*agreeing > nodes
	if c.shared || inMajority {
		c.off = 0
	}
	return c
}

func (o *observed) clockShared() bool { return o.report != nil && o.report.ClockShared }

// judgeClock fills in the clock fields of this node's report, lets its time follow the system
// clock, and returns the clock's problems.
func (n *Node) judgeClock(
	t *meta.Topology, others map[uint32]observed, own *fitness.Report,
) (clockVerdict, []Problem) {
	j := &n.judge.clock
	c := compareClocks(t, others, n.clock.Micros(), clock.Step(n.clock))
	j.noteApart(others, c.step)
	j.outvoted++
	if c.off == 0 {
		j.outvoted = 0
	}
	// The others' clocks may have jumped too since they were polled, so wait for new polls. But a
	// jump forward has ended this node's leases, and another node should lead at once.
	own.ClockWrong = j.outvoted >= settleRounds || c.off != 0 && c.step > clock.OffsetMax
	own.ClockShared = c.shared
	problems := j.problems(others, c)
	if kept, is := n.clock.(clock.Kept); is {
		c.step -= n.followClock(kept, c)
	}
	return c, problems
}

// inGrace reports whether the clock is wrong, but not yet for long enough to send players away.
func (j *clockJudge) inGrace() bool { return j.outvoted > 0 && j.outvoted < graceRounds }

// noteApart updates j.apart. A poll that was too slow to prove anything changes nothing.
func (j *clockJudge) noteApart(others map[uint32]observed, step time.Duration) {
	apart := make(map[uint32]bool)
	for node, o := range others {
		if !o.measured || o.report == nil {
			continue
		}
		distance := (step - o.offset).Abs()
		near := !clock.Agree(distance+clockReserve, o.margin)
		certainlyAgrees := clock.Agree(distance+o.margin, 0)
		if near || j.apart[node] && !certainlyAgrees {
			apart[node] = true
		}
	}
	j.apart = apart
}

// followClock moves this node's time toward its system clock if a majority confirms that clock. It
// returns how far the time has jumped.
func (n *Node) followClock(kept clock.Kept, c clockVerdict) (jump time.Duration) {
	if c.shared && c.step > clock.OffsetMax {
		jump = c.step
		// If the jump counted as silence, all nodes would fence themselves or be declared dead.
		n.liveness.answered.Add(jump.Microseconds())
		n.heartbeats.leads(false, 0, 0)
		kept.Keeper().Adopt(jump)
		n.gossip.shift(jump)
	}
	if c.shared {
		clock.Slew(kept)
	} else {
		clock.StopSlew(kept)
	}
	// Without a majority to compare with, a jump forward may still have been a sleep.
	if c.compared || c.step <= clock.OffsetMax {
		clock.Settle(kept)
	}
	return jump
}

// followClockAlone lets the time of a single node converge on its system clock, until it is closed.
func (n *Node) followClockAlone() {
	kept, is := n.clock.(clock.Kept)
	for is && clock.Wait(n.clock, singleClockEvery, n.stop) {
		clock.Slew(kept)
		clock.Settle(kept)
	}
}

// MayLead reports whether this node's time is good enough to stamp log entries. It is not if the
// node may have slept, or has started with a fast clock. Neither bars a majority that is serving.
// The receiver is nil while the node is being opened.
func (n *Node) MayLead(c clock.Clock) bool {
	switch {
	case clock.Step(c) > clock.OffsetMax:
		return n != nil && n.judge.verdict.Load().clock.compared
	case clock.SetBack(c):
		return n != nil && n.ready.reached.Load()
	}
	return true
}

func (j *clockJudge) problems(others map[uint32]observed, c clockVerdict) (all []Problem) {
	if c.off != 0 {
		return []Problem{degraded(CheckClock, "has a clock that is "+describeOffset(c.off),
			"correct its system clock; the node then rejoins by itself")}
	}
	for _, node := range slices.Sorted(maps.Keys(j.apart)) {
		o := others[node]
		if c.shared && !o.clockShared() {
			continue // that node reports it
		}
		text := fmt.Sprintf("has a clock that is %s, compared with node %d",
			describeOffset(c.step-o.offset), node)
		all = append(all, degraded(CheckClock, text, fmt.Sprintf("synchronize the clocks with NTP "+
			"or chrony: nodes that are over %v apart cannot connect again", clock.OffsetMax)))
	}
	if c.shared && c.step < -clock.OffsetMax {
		all = append(all, leadProblem(-c.step))
	}
	return all
}

// leadProblem describes a node whose time is ahead of its correct system clock.
func leadProblem(lead time.Duration) Problem {
	text := "has a time that is " + describeOffset(lead) + " of its system clock"
	if lead > clock.LeadMax {
		return degraded(CheckTimeAhead, text, "wait: the nodes restart one at a time, once the "+
			"others are serving; or restart it yourself")
	}
	return Problem{Check: CheckTimeAhead, Text: text, Warning: true,
		Remedy: "wait: its time runs slow until the clock has caught up"}
}

// unjudgedJump reports a jump of the system clock since the verdict, which is then out of date.
func (n *Node) unjudgedJump(c clockVerdict) []Problem {
	if !c.compared || clock.Agree(clock.Step(n.clock)-c.step, 0) {
		return nil
	}
	return []Problem{degraded(CheckClock, "has a clock that has just jumped",
		"retry when the nodes have compared their clocks, in a second")}
}

func describeOffset(ahead time.Duration) string {
	distance := ahead.Abs().Round(50 * time.Millisecond)
	if ahead < 0 {
		return fmt.Sprint(distance, " behind")
	}
	return fmt.Sprint(distance, " ahead")
}
