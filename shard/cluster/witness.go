package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/timeline"
)

// The nodes and the database are witnesses of each node's timeline. A starting node compares its
// timeline with all that it can reach before it starts a replica. It votes together with another
// node only after that has testified, because an unreachable one may know better.

const (
	keyTimeline = "timeline"
	// advanceEvery is how often a node that writes reaches a new point, at the cost of one sync.
	// With the interval of the polls, it sets the shortest step back that is noticed.
	advanceEvery = time.Second
	// testimonyTimeout is how long a start waits for a witness that neither answers nor refuses.
	testimonyTimeout = 2 * time.Second
)

// ErrWentBack means that the node's data directory, or its whole cluster, has gone back in time.
// The node must restart.
var ErrWentBack = errors.New("the data has gone back in time: the node restarts to catch up")

// testimony is what one node tells another about their past.
//
//codec:generate append=.append decode=.decode
type testimony struct {
	yours timeline.Point // the receiver's latest point that the sender has seen
	// isCopy is set if the sender runs on a copy of its directory, and so may be part of a copy of
	// the whole cluster.
	isCopy   bool
	rollback host.Rollback `codec:"inline"`
}

// witnesses holds this node's timeline, and who has confirmed it.
type witnesses struct {
	*timeline.Timeline
	rollback atomic.Pointer[host.Rollback] // the one with which this run serves
	// laterRollback is one that another node has reported since.
	laterRollback atomic.Pointer[host.Rollback]
	testified     sync.Map    // the numbers of the nodes
	areAsked      atomic.Bool // until then, the node does not know whether it is behind
	wake          chan struct{}
}

func (n *Node) openTimeline() error {
	w := &n.witnesses
	w.wake = make(chan struct{}, 1)
	rollback, rollbackErr := n.host.Rollback()
	saved, err := n.host.Setting(keyTimeline)
	if err := errors.Join(rollbackErr, err); err != nil {
		return err
	}
	w.rollback.Store(&rollback)
	w.Timeline, err = timeline.Open(timeline.Options{Saved: saved, Run: n.host.Incarnation(),
		Nonce: n.nonce, Home: n.host.Identity(), Now: n.clock.Micros, IsNew: n.self.number == 0,
		Save: func(b []byte) error { return n.host.PutSetting(keyTimeline, b) }})
	return err
}

// MayVoteWith implements host.Options.MayVoteWith. The node may be nil.
func (n *Node) MayVoteWith(other uint32) bool {
	if n == nil || n.witnesses.Status().IsBehind {
		return false
	}
	_, hasTestified := n.witnesses.testified.Load(other)
	return hasTestified || n.witnesses.IsNew()
}

// Rollback returns the cluster's latest rollback, as of this start.
func (n *Node) Rollback() host.Rollback { return *n.witnesses.rollback.Load() }

// IsCopy reports whether the node runs on a copy of its data directory, and no other node has
// shown that the original is no longer in use. ForgetCopy ends that.
func (n *Node) IsCopy() bool { return n.witnesses.Status().IsCopy }

// ForgetCopy records that the copy no longer shares anything with its original.
func (n *Node) ForgetCopy() {
	n.witnesses.ForgetCopy()
	chans.Wake(n.witnesses.wake)
}

func (n *Node) testimonyFor(node uint32) *testimony {
	w := &n.witnesses
	return &testimony{yours: w.Seen(node), isCopy: w.Status().IsCopy,
		rollback: *w.rollback.Load()}
}

// hear checks another node's testimony. It does not block.
func (n *Node) hear(from uint32, t *testimony) {
	w := &n.witnesses
	if !w.Check(t.yours) {
		n.noteBehind(true)
	}
	own := *w.rollback.Load()
	if both := mergeRollbacks(own, t.rollback); both != own && !n.recovering.Load() {
		w.laterRollback.Store(&both)
		chans.Wake(w.wake)
	}
	if !t.isCopy {
		w.ForgetCopy()
	}
	w.testified.Store(from, true)
}

// mergeRollbacks returns the later rollback. Several nodes may have recorded the same one at
// different times, and then it holds restored work if it does on any of them.
func mergeRollbacks(own, other host.Rollback) host.Rollback {
	if other.To == 0 {
		return own
	}
	earlier, later := other, own
	if other.At > own.At {
		earlier, later = own, other
	}
	if isSame := later.To < earlier.At; isSame && earlier.Holds {
		later.Holds = true
	}
	return later
}

// noteBehind stops this node's part in its groups at once. keepTimeline then restarts it. The
// argument is set if the node may have voted without this witness.
func (n *Node) noteBehind(mayBeLate bool) {
	w := &n.witnesses
	n.host.Mute()
	w.MarkBehind()
	if mayBeLate && n.liveness.registered.Load() {
		w.MarkLate()
	}
	chans.Wake(w.wake)
}

// takeTestimony serves a node that is starting.
func (n *Node) takeTestimony(from uint32, in *pack.Cursor, answer func([]byte)) {
	var t testimony
	to := readNumber(in)
	if err := t.decode(in); err != nil {
		answer(refused(fault.New(fault.InvalidArgument, "decode a testimony: %v", err)))
		return
	}
	if to != n.self.number {
		answer(refused(fault.New(fault.NotFound, "node %d is not at this address", to)))
		return
	}
	n.hear(from, &t)
	answer(done(n.testimonyFor(from).append(nil)))
}

// askWitnesses compares timelines with the database, and with the nodes that answer.
func (n *Node) askWitnesses(ctx context.Context) {
	if n.witnesses.IsNew() {
		return
	}
	var database sync.WaitGroup
	defer database.Wait()
	if n.options.Recorded != nil {
		database.Go(func() {
			ctx, cancel := clock.WithTimeout(ctx, n.clock, testimonyTimeout)
			defer cancel()
			n.witnesses.Check(n.options.Recorded(ctx, n.timelineRow()))
		})
	}
	others := slices.DeleteFunc(slices.Clone(n.self.peers),
		func(p peer.Node) bool { return p.Address == "" })
	ask := func(i int, answered peer.Done) {
		message := appendSubject(nil, aboutTimeline, 2)
		message = pack.AppendUint(message, uint64(others[i].Number))
		message = n.testimonyFor(others[i].Number).append(message)
		n.peers.Ask(others[i].Address, peer.Members, message, answered)
	}
	n.collect(ctx, len(others), testimonyTimeout, ask, func(i int, body []byte) error {
		var t testimony
		err := parse("a testimony", body, t.decode)
		if err == nil {
			n.hear(others[i].Number, &t)
		}
		return err
	})
}

func (n *Node) timelineRow() timeline.Row {
	return timeline.Row{Cluster: n.self.cluster, Node: n.self.number}
}

// keepTimeline advances and stores the timeline, and ends the node when it learns of a step back.
func (n *Node) keepTimeline() {
	w := &n.witnesses
	// A single node without a database has no witness.
	advances := !n.self.alone || n.options.Recorded != nil
	var progress uint64
	for {
		var late deadline
		if advances { // on a multiple of the interval, to share a wakeup with the polls
			late = n.after(advanceEvery - micros(n.clock.Micros())%advanceEvery)
		}
		select {
		case <-late.c:
		case <-w.wake:
		case <-n.stop:
			late.stop()
			return
		}
		late.stop()
		if now := n.host.Progress(); now != progress {
			progress = now
			w.Advance()
		}
		if n.ready.reached.Load() {
			w.MarkCaughtUp()
		}
		w.KeepSeen(func(node uint32) bool { return !n.hasForgotten(node) })
		if err := n.storeTimeline(); err != nil {
			n.end(err)
			return
		}
	}
}

// hasForgotten reports whether a node has certainly been removed from the cluster.
func (n *Node) hasForgotten(node uint32) bool {
	t := n.meta.Topology()
	return n.current(t) && node <= t.Numbers && t.Node(node) == nil
}

// storeTimeline returns ErrWentBack once it has stored a reason to restart.
func (n *Node) storeTimeline() error {
	w := &n.witnesses
	isBehind := w.Status().IsBehind // first, so that Store includes it
	if err := w.Store(); err != nil {
		return err
	}
	if r := w.laterRollback.Load(); r != nil {
		n.log.Warn("another node reports that the cluster has gone back to an earlier state")
		later := *r
		later.Holds = later.Holds || n.options.HoldsRestored
		return errors.Join(n.host.RecordRollback(later), ErrWentBack)
	}
	if isBehind {
		return ErrWentBack
	}
	return nil
}

// CompareWith returns an error unless the database agrees with this node's timeline. If it does
// not, the node restarts.
func (n *Node) CompareWith(ctx context.Context, database record.Store) error {
	agrees, err := n.timelineRow().Compare(ctx, database, n.witnesses.Timeline)
	if agrees || err != nil {
		return err
	}
	n.noteBehind(true)
	return fault.New(fault.Unavailable, "%v", ErrWentBack)
}

// KeepRecorded makes the database a witness of this node, until ctx ends.
func (n *Node) KeepRecorded(ctx context.Context, database record.Store) {
	var recorded timeline.Point
	for {
		if n.witnesses.Reached() != recorded {
			// After an error, the next round tries again. Requests report an outage.
			if p, err := n.timelineRow().Replace(ctx, database, n.witnesses.Timeline); err == nil {
				recorded = p
			}
		}
		if n.witnesses.Status().IsBehind {
			n.noteBehind(true)
			return
		}
		if !clock.Wait(n.clock, advanceEvery, ctx.Done()) {
			return
		}
	}
}

// Timeline returns the node's timeline, for tests and tools.
func (n *Node) Timeline() *timeline.Timeline { return n.witnesses.Timeline }
