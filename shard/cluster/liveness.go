package cluster

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// A node sends heartbeatsPerDeath heartbeats per Options.DeadAfter, and at least one per
	// heartbeatMax. So a node can lose several in a row before it is cut off; see Node.fence.
	heartbeatsPerDeath = 10
	heartbeatMax       = time.Second
	// levelMin is the lowest feature level that this program can replay.
	levelMin = 1
	// registerPause is the delay before retrying a failed registration.
	registerPause = 20 * time.Millisecond
)

// liveness is this node's registration and heartbeat state. The keepAlive goroutine owns the
// non-atomic fields.
type liveness struct {
	every time.Duration // heartbeat interval

	founded     atomic.Bool   // the meta group has confirmed that the first topology exists
	registering atomic.Bool   // a registration request is in flight
	registered  atomic.Bool   // the meta group has accepted this incarnation
	since       atomic.Uint64 // topology version at registration; valid once registered is true
	logged      logOnce       // reasons for a delayed startup that were already logged
	confirmed   atomic.Int64  // the latest time passed to confirm, in µs
	answered    atomic.Int64  // like confirmed, but moved along with jumps of the clock
	dead        atomic.Bool   // a heartbeat reply reported this incarnation as dead

	cut atomic.Bool // clients are refused because this node may be declared dead
}

func (l *liveness) begin(n *Node) {
	l.every = min(n.options.DeadAfter/heartbeatsPerDeath, heartbeatMax)
	l.answered.Store(n.clock.Micros())
}

// keepAlive sends heartbeats until the node is closed.
func (n *Node) keepAlive() {
	for {
		pause := n.liveness.every
		switch {
		case n.judge.verdict.Load().excluded:
			// Stay silent, so that the cluster takes over this node's sessions and replicas.
		case n.liveness.registered.Load():
			n.sendHeartbeat()
			n.reconcile()
			if n.self.alone {
				n.judgeSingleDisk()
			}
		case n.liveness.registering.CompareAndSwap(false, true):
			n.register()
			pause = registerPause
		}
		n.fence()
		late := n.after(pause)
		select {
		case <-late.c:
		case <-n.transfers.wake:
			late.stop()
			n.runTransfers()
		case p := <-n.proposals:
			late.stop()
			n.agree(p)
		case why := <-n.rejected:
			late.stop()
			n.end(n.reject(why))
		case <-n.stop:
			late.stop()
			return
		}
	}
}

// profile is how this node describes itself in the topology.
func (n *Node) profile() meta.Profile {
	a := &n.options.Addresses
	return meta.Profile{Identity: n.self.identity, Peer: a.Peer, Client: a.Client, HTTP: a.HTTP,
		Zone: n.options.Zone, LevelMin: levelMin, LevelMax: shard.Level(),
		DeadAfter: n.options.DeadAfter}
}

// register registers this incarnation with the meta group. The first node of a new cluster creates
// the topology before it registers.
func (n *Node) register() {
	// A founder that was dead may have left the meta group. It then receives no topology until it
	// has registered.
	hasTopology := n.meta.Topology().Version > 0 || n.liveness.founded.Load()
	if n.founder() && !hasTopology {
		n.found()
		return
	}
	n.propose(n.start(), func(reply []byte, err error) {
		defer n.liveness.registering.Store(false)
		var r meta.Reply
		if err == nil {
			err = r.Decode(reply)
		}
		switch {
		case err == nil:
			// Set registered last, because Node.current relies on since once it is true.
			n.liveness.since.Store(r.Version)
			n.liveness.confirm(n.clock.Micros())
			n.liveness.registered.Store(true)
			n.kick()
		case superseded(err):
			n.noteBehind(false)
		case isPermanent(err):
			n.end(err)
		default:
			n.waitsFor("register this node with the cluster", err)
		}
	})
}

// start returns the command that registers this incarnation with the meta group.
func (n *Node) start() *meta.Start {
	at := n.host.Origin()
	return &meta.Start{Number: at.Node(), Incarnation: at.Incarnation(), Nonce: n.nonce,
		Profile: n.profile()}
}

// found proposes the first topology of a new cluster.
func (n *Node) found() {
	o := &n.options
	table, err := n.host.StoredTable()
	gone, goneErr := n.host.Gone()
	if err := errors.Join(err, goneErr); err != nil {
		n.end(err)
		return
	}
	if table == nil {
		table = o.Table
	}
	c := &meta.Bootstrap{Cluster: n.self.cluster, Incarnation: n.host.Incarnation(), Nonce: n.nonce,
		Founder: n.profile(), Level: shard.Level(), Replicas: o.Replicas, Table: table,
		Gone: gone}
	n.propose(c, func(_ []byte, err error) {
		defer n.liveness.registering.Store(false)
		switch {
		case err == nil:
			n.liveness.founded.Store(true)
		case isPermanent(err):
			n.end(err)
		}
	})
}

// waitsFor logs that startup is blocked by err. It logs each distinct error once, and nothing until
// startup has taken logWaitAfter.
func (n *Node) waitsFor(what string, err error) {
	if n.sinceStart() >= logWaitAfter && n.liveness.logged.first(err.Error()) {
		n.log.Info("waiting to "+what, "error", err)
	}
}

// sendHeartbeat sends a heartbeat to the meta leader.
func (n *Node) sendHeartbeat() {
	// One interval of silence is normal here. The other half allows for a late reply.
	lastUnanswered := n.silence() > n.liveness.every*3/2
	if lastUnanswered {
		n.askVoters()
	}
	sent := n.clock.Micros()
	n.ask(n.heartbeatMessage(), func(body []byte, err error) {
		if err == nil {
			n.takeHeartbeatReply(body, sent)
		}
	})
}

// takeHeartbeatReply handles the meta leader's reply to a heartbeat, sent at the given time (µs).
func (n *Node) takeHeartbeatReply(body []byte, sent int64) {
	in := pack.NewCursor(body)
	more := in.Fields(1)
	alive := in.Bool()
	if in.End(more) != nil {
		return
	}
	if !alive {
		n.liveness.dead.Store(true)
		n.end(ErrDead)
		return
	}
	n.liveness.confirm(sent)
}

// confirm records that no meta leader counts this node's silence from before a time (µs).
func (l *liveness) confirm(at int64) {
	raise(&l.confirmed, at)
	raise(&l.answered, at)
}

func raise(value *atomic.Int64, to int64) {
	for {
		was := value.Load()
		if to <= was || value.CompareAndSwap(was, to) {
			return
		}
	}
}

// silence returns the longest time for which a meta leader may have missed this node. It leaves
// out jumps of the clock, which often hit all nodes at once.
func (n *Node) silence() time.Duration {
	return micros(n.clock.Micros() - n.liveness.answered.Load())
}

func (n *Node) heartbeatMessage() []byte {
	return n.heartbeat().append(appendSubject(nil, aboutHeartbeat, 1))
}

func (n *Node) heartbeat() *heartbeat {
	return &heartbeat{origin: n.host.Origin(), sessions: uint64(n.options.Sessions()),
		replicas: n.replicas(), crowded: n.host.Crowded()}
}

// replicas returns the state of this node's replicas.
func (n *Node) replicas() (out []Replica) {
	for group := range host.MetaGroup + 1 {
		if s, ok := n.host.Status(group); ok {
			out = append(out, Replica{Group: group, Term: s.Term, Leads: s.Serves,
				Applied: s.Applied, Last: s.Last, Index: s.ConfigurationIndex,
				Voters: s.Voters, Learners: s.Learners, Digest: s.Digest})
		}
	}
	return out
}

// takeHeartbeat handles a heartbeat on the meta leader and records its arrival time.
func (n *Node) takeHeartbeat(in *pack.Cursor, answer func([]byte)) {
	var s heartbeat
	if err := s.decode(in); err != nil {
		answer(refused(fault.New(fault.InvalidArgument, "decode a heartbeat: %v", err)))
		return
	}
	if !n.Leads() {
		answer(redirect(n.otherLeader()))
		return
	}
	at := n.meta.Topology().Node(s.origin.Node())
	alive := at != nil && at.State == meta.Live && at.Incarnation == s.origin.Incarnation()
	if alive {
		n.heartbeats.note(&s, n.clock.Micros())
	}
	// Recheck the lease to confirm the topology above was current (invariant I4 in doc.go).
	if !n.Leads() {
		answer(redirect(n.otherLeader()))
		return
	}
	answer(done(pack.AppendBool(pack.AppendArray(nil, 1), alive)))
}

// fence stops serving clients when this node is unfit or may have been declared dead. It resumes
// serving once the meta leader acknowledges a heartbeat.
func (n *Node) fence() {
	l := &n.liveness
	silent := n.silence()
	// Half of DeadAfter leaves time to close the sessions before other nodes may take them over.
	mayBeDead := l.dead.Load() || silent > n.options.DeadAfter/2
	cut := mayBeDead || n.judge.verdict.Load().excluded
	if l.cut.Swap(cut) == cut {
		return
	}
	if cut {
		n.log.Error("cut off from the cluster: sessions are closed, so that they can be resumed "+
			"on another node", "silent", silent.Round(time.Millisecond))
	} else {
		n.log.Info("back in the cluster: clients are served again")
	}
	n.options.Isolate(cut)
}
