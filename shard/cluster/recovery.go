package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// recovery is the plan for a forced recovery. All survivors store it before any of them executes
// it.
//
//codec:generate append=.append decode=.decode required=3
type recovery struct {
	// generation identifies this recovery. Its high bits count the cluster's recoveries, and its
	// low 16 bits are random. If both sides of a network partition start a recovery, the random
	// bits break the tie: the side with the lower generation is rejected.
	generation uint32
	survivors  []peer.Node `codec:"peers"`
	groups     []recoveredGroup
	// at is when the recovery was requested, in µs. Older versions leave it 0.
	at int64
	// keptUntil becomes host.Rollback.To.
	keptUntil int64 `codec:"omitempty"`
}

// recoveredGroup identifies the replica from which a group without a majority is rebuilt.
type recoveredGroup struct {
	node  uint32
	group int `codec:"size"`
	// lastTerm and lastIndex identify the last entry in the replica's log.
	lastTerm, lastIndex uint64
	term                uint64 // higher than any term that the group's replicas have seen
}

func (g *recoveredGroup) validate() error {
	if g.group > host.MetaGroup {
		return fmt.Errorf("there is no group %d", g.group)
	}
	return nil
}

const (
	// keyRecovery is the key under which the latest recovery plan is stored, even after it
	// completes.
	keyRecovery = "recovery"
	// randomBits is the number of random low bits in a generation, the number that identifies a
	// forced recovery.
	randomBits = 16
	// recoveriesMax is the maximum number of forced recoveries. The count must fit in the peer
	// handshake's 24-bit generation field, together with randomBits random bits.
	recoveriesMax = 1<<(24-randomBits) - 1
)

// loadRecovery reads the newest recovery that this node has agreed to.
func (n *Node) loadRecovery() error {
	b, err := n.host.Setting(keyRecovery)
	if err != nil || b == nil {
		return err
	}
	return parse("a recovery", b, n.recovery.decode)
}

// awaits reports whether a forced recovery is pending on this node, and the recovery plan lists the
// given node as a survivor.
func (n *Node) awaits(node uint32) bool {
	return n.recovering.Load() && slices.ContainsFunc(n.recovery.survivors,
		func(p peer.Node) bool { return p.Number == node })
}

// recoveredHere reports whether a forced recovery assigned the shard to this node, and the topology
// does not show the assignment yet.
func (n *Node) recoveredHere(number int, s *meta.Shard) bool {
	return slices.ContainsFunc(n.recovery.groups, func(at recoveredGroup) bool {
		return at.group == number && at.node == n.self.number && s.Term < at.term
	})
}

// proposal is a recovery plan queued for the heartbeat goroutine to store.
type proposal struct {
	recovery recovery
	answer   func(error)
}

// Recover starts the forced recovery identified by Loss.Plan. It returns once this node has stored
// the plan. The node then stops with ErrRecovering, and the other survivors follow.
func (n *Node) Recover(ctx context.Context, plan uint64) error {
	l, err := n.Loss(ctx)
	if err == nil {
		err = l.Refusal
	}
	if err != nil {
		return err
	}
	if l.Plan != plan {
		return fault.New(fault.Aborted,
			"the cluster has changed since the recovery was planned: run the command again")
	}
	var drawn [randomBits / 8]byte
	n.options.Random(drawn[:])
	l.recovery.generation |= uint32(binary.BigEndian.Uint16(drawn[:]))
	l.recovery.at = n.clock.Micros()
	agreed := make(chan error, 1)
	n.submit(proposal{l.recovery, func(err error) { agreed <- err }})
	select {
	case err := <-agreed:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// takeRecovery handles a request to join a forced recovery. It replies with success only after this
// node has restarted, because until then the node could still vote in its old Raft groups.
func (n *Node) takeRecovery(plan []byte, answer func([]byte)) {
	var r recovery
	err := parse("a recovery", plan, r.decode)
	switch {
	case err != nil:
		answer(refused(fault.New(fault.InvalidArgument, "%v", err)))
	case r.generation == n.generation:
		answer(done(nil))
	case r.generation > n.generation:
		n.submit(proposal{r, func(err error) {
			if err == nil {
				err = errStartsAgain
			}
			answer(refused(err))
		}})
	case n.recovering.Load():
		answer(refused(errOther))
	default:
		answer(refused(errLeftBehind))
	}
}

var (
	errStartsAgain = &fault.Error{Code: fault.Unavailable, Retry: survivorsPause,
		Message: "the node has agreed to the recovery and is restarting"}
	errOther = &fault.Error{Code: fault.Unavailable, Retry: survivorsPause,
		Message: "the node is part of another recovery that started at the same time"}
)

// submit queues a proposed forced recovery for this node to store.
func (n *Node) submit(p proposal) {
	select {
	case n.proposals <- p:
	default:
		p.answer(errOther)
	}
}

// agree stores a recovery plan and stops the node. The plan is executed after the restart.
func (n *Node) agree(p proposal) {
	err := n.host.PutSetting(keyRecovery, p.recovery.append(nil))
	p.answer(err)
	if err == nil {
		n.log.Warn("restarting for a forced recovery of the cluster",
			"survivors", len(p.recovery.survivors))
		n.end(ErrRecovering)
	}
}

// survivorsPause is the interval for polling whether all survivors have agreed.
const survivorsPause = 200 * time.Millisecond

// recover executes the stored plan for a forced recovery, and is idempotent. It waits until all
// surviving nodes have accepted the plan, so that none can help to form a majority under the old
// membership. It then makes this node the only voter of each Raft group that is rebuilt from this
// node's replica. Finally, it stores the plan's generation number.
func (n *Node) recover() error {
	if err := n.awaitSurvivors(); err != nil {
		return err
	}
	for i := range n.recovery.groups {
		if s := &n.recovery.groups[i]; s.node == n.self.number {
			from := host.Tail{Group: s.group, Term: s.lastTerm, Index: s.lastIndex}
			if err := n.host.ForceSoleVoter(&from, s.term); err != nil {
				return err
			}
		}
	}
	n.self.generation = n.generation
	rollback := host.Rollback{At: n.recovery.at, To: n.recovery.keptUntil, InPlace: true,
		Holds: n.options.HoldsRestored}
	n.witnesses.rollback.Store(&rollback)
	if err := errors.Join(n.host.RecordRollback(rollback), n.storeMembership()); err != nil {
		return err
	}
	n.recovering.Store(false)
	n.log.Warn("the cluster was recovered by force and continues with the data of the " +
		"surviving nodes")
	return n.begin()
}

// awaitSurvivors waits until all surviving nodes have agreed to the forced recovery.
func (n *Node) awaitSurvivors() error {
	message := pack.AppendBytes(appendSubject(nil, aboutRecovery, 1), n.recovery.append(nil))
	missing := slices.DeleteFunc(slices.Clone(n.recovery.survivors),
		func(p peer.Node) bool { return p.Number == n.self.number })
	for {
		errs := n.askEach(context.Background(), missing, message, joinTimeout,
			func(peer.Node, []byte) error { return nil })
		for i, m := range slices.Backward(missing) {
			switch err := errs[i]; {
			case err == nil:
				missing = slices.Delete(missing, i, i+1)
			case superseded(err):
				return n.reject(err)
			case n.liveness.logged.first(err.Error()):
				n.log.Warn("the recovery is waiting for a surviving node",
					"node", m.Number,
					"address", m.Address, "error", err)
			}
		}
		if len(missing) == 0 {
			return nil
		}
		n.ready.need(fmt.Errorf("the forced recovery waits for node %d at %s, which was running "+
			"when it began: start that node, or run 'throng admin recover' again",
			missing[0].Number, missing[0].Address))
		if err := n.pauseUnlessRecovering(survivorsPause); err != nil {
			return err
		}
	}
}

// pauseUnlessRecovering waits before the node has begun, and takes part in a forced recovery that
// starts meanwhile. After an error, the node must stop.
func (n *Node) pauseUnlessRecovering(d time.Duration) error {
	late := n.after(d)
	defer late.stop()
	select {
	case <-late.c:
		return nil
	case p := <-n.proposals:
		n.agree(p)
		return ErrRecovering
	case <-n.stop:
		return errors.New("the node was stopped before it had started")
	}
}

// askEach sends a message to the nodes' addresses concurrently and passes the replies to the
// callback, one at a time. The result has an error for each node that failed.
func (n *Node) askEach(
	ctx context.Context, nodes []peer.Node, message []byte, timeout time.Duration,
	take func(peer.Node, []byte) error,
) []error {
	return n.collect(ctx, len(nodes), timeout, func(i int, answered peer.Done) {
		n.peers.Ask(nodes[i].Address, peer.Members, slices.Clone(message), answered)
	}, func(i int, body []byte) error { return take(nodes[i], body) })
}
