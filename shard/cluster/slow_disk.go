package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/fitness"
)

const (
	// A slow disk must be normal for recoverRounds before the node leads again.
	recoverRounds = 20
	// Syncs must be slow for slowAfter before the status names them, so that a hiccup is ignored.
	slowAfter = 4 * time.Second
	// idleProbeEvery is how often a cluster's node measures a disk that is idle and was fast.
	idleProbeEvery = 5 * time.Second
	// probesWaitingMax limits the requests for the next probe. Each node sends one at a time.
	probesWaitingMax = 256
	// A write takes up to writeSyncs syncs in a row, and a change of leader up to electionSyncs.
	writeSyncs    = 4
	electionSyncs = 12
)

// diskJudge is the state of judgeDisk.
type diskJudge struct {
	peers   fitness.Probes
	wake    chan struct{}     // requests a probe
	waiting chan func([]byte) // answers to the nodes that wait for the next probe

	outpaced finding       // the disk is much slower than the others
	slow     bool          // the disk is slow, whatever the others do
	slowFor  time.Duration // rises to slowAfter while syncs are slow, and falls to 0 otherwise
	counted  int64         // time of the last call to count, in µs
}

// startProbing starts measuring the disk on request. Call it before any group or peer is started.
func (n *Node) startProbing() {
	n.judge.disk.wake = make(chan struct{}, 1)
	n.judge.disk.waiting = make(chan func([]byte), probesWaitingMax)
	n.host.UseOutpaced(n.outpaced)
	n.running.Go(n.keepProbing)
}

// judgeDisk fills in the disk fields of this node's report, and returns the disk's problems.
func (n *Node) judgeDisk(own *fitness.Report, all fitness.Reports) []Problem {
	j := &n.judge.disk
	syncs := n.host.SyncTimes()
	own.SyncMin = syncs.Shortest.Microseconds()
	own.SyncMax = syncs.Longest.Microseconds()
	outpaced := syncs.Shortest >= fitness.SuspectSync && n.outpacedInAGroup(syncs.Shortest)
	own.DiskSlow = j.outpaced.update(outpaced, recoverRounds)

	if all.NeedsSyncs() || syncs.Idle >= idleProbeEvery {
		chans.Wake(j.wake)
	}
	if syncs.Latest >= fitness.SuspectSync {
		for _, node := range *n.others.Load() {
			n.requestProbe(node.Number)
		}
	} else {
		j.peers.Forget()
	}
	j.count(syncs.Latest, n.clock.Micros())
	return j.problems()
}

// judgeSingleDisk is judgeDisk for a single node, which runs no rounds and lets an idle disk rest.
func (n *Node) judgeSingleDisk() {
	j := &n.judge.disk
	latest := n.host.SyncTimes().Latest
	if latest >= fitness.SlowSync {
		chans.Wake(j.wake)
	}
	j.count(latest, n.clock.Micros())
	n.judge.verdict.Store(&verdict{View: new(fitness.View), problems: j.problems()})
}

// count records one round's sync time.
func (j *diskJudge) count(sync time.Duration, now int64) {
	elapsed := min(micros(now-j.counted), heartbeatMax) // ignore a pause of the process
	j.counted = now
	if sync >= fitness.SlowSync {
		j.slowFor = min(j.slowFor+elapsed, slowAfter)
	} else {
		j.slowFor = max(j.slowFor-2*elapsed, 0)
	}
	j.slow = j.slowFor == slowAfter || j.slow && j.slowFor > 0
}

func (j *diskJudge) problems() []Problem {
	var text string
	switch {
	case j.outpaced.holds:
		text = "has a much slower disk than the other nodes, and hands over its leaderships"
	case j.slow:
		text = fmt.Sprintf("has a slow disk: syncs take %v or more, which delays writes and "+
			"restarts", fitness.SlowSync)
	default:
		return nil
	}
	return []Problem{degraded(CheckSlowDisk, text,
		"check the disk of its data directory, and what else uses that disk")}
}

func (n *Node) outpaced(voters []uint32, sync time.Duration) bool {
	return n.judge.disk.peers.Outpaced(voters, sync, n.clock.Micros())
}

// outpacedInAGroup reports whether the meta group or one of this node's shards can commit much
// faster than in the given time.
func (n *Node) outpacedInAGroup(sync time.Duration) bool {
	t := n.meta.Topology()
	for i := range t.Shards {
		voters := t.Shards[i].Voters
		if slices.Contains(voters, n.self.number) && n.outpaced(voters, sync) {
			return true
		}
	}
	return n.outpaced(t.Meta.Voters, sync)
}

// timeForSyncs returns how long a number of syncs takes on the cluster's slowest disk.
func (n *Node) timeForSyncs(count int) time.Duration {
	slowest := n.host.SyncTimes().Longest
	for _, r := range n.judge.verdict.Load().Reports {
		slowest = max(slowest, micros(r.SyncMax))
	}
	return time.Duration(count) * min(slowest, fitness.ToleratedSync)
}

// probeReply is the time that a node needs for a sync.
//
//codec:generate append=.append decode=.decode
type probeReply struct {
	took int64 // in µs
}

// requestProbe asks a node to measure its disk.
func (n *Node) requestProbe(node uint32) {
	peers := &n.judge.disk.peers
	if !peers.Begin(node, n.clock.Micros()) {
		return
	}
	n.call(node, appendSubject(nil, aboutProbe, 0), func(body []byte, err error) {
		var r probeReply
		if err == nil {
			body, _, _, err = answerOf(body)
		}
		if err == nil {
			err = parse("a sync time", body, r.decode)
		}
		if err != nil {
			peers.Fail(node)
			return
		}
		peers.End(node, n.clock.Micros(), r.took)
	})
}

// takeProbe answers after the next probe.
func (n *Node) takeProbe(answer func([]byte)) {
	select {
	case n.judge.disk.waiting <- answer:
		chans.Wake(n.judge.disk.wake)
	default:
		answer(refused(fault.New(fault.ResourceExhausted, "too many nodes wait for this disk")))
	}
}

// keepProbing measures the disk whenever it is woken, until the node is closed.
func (n *Node) keepProbing() {
	j := &n.judge.disk
	for !chans.Closed(n.stop) {
		select {
		case <-j.wake:
			waiting := len(j.waiting) // later requests need a later probe
			reply := n.probe()
			for range waiting {
				answer := <-j.waiting
				answer(slices.Clone(reply))
			}
		case <-n.stop:
		}
	}
}

// probe measures the disk, and returns the reply for other nodes.
func (n *Node) probe() []byte {
	took, err := n.host.ProbeDisk()
	if err != nil { // the next real write reports the failure
		return refused(fault.Of(err))
	}
	r := probeReply{took: max(took, n.host.SyncTimes().Latest).Microseconds()}
	return done(r.append(nil))
}
