package cluster

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// take handles a message on the Members channel. from is 0 if the sender has not joined yet. It
// runs on any goroutine and does not block.
func (n *Node) take(from grid.Origin, body []byte, answer func([]byte)) {
	if answer == nil {
		return // all messages on this channel are calls
	}
	in := pack.NewCursor(body)
	more := in.Array() - 1
	about := grid.Kind(min(in.Uint(), math.MaxUint16))
	if err := in.Err(); err != nil {
		answer(refused(fault.Of(err)))
		return
	}
	if from == 0 && about != aboutJoin {
		answer(refused(fault.New(fault.PermissionDenied,
			"a node that has not joined cannot send message type %d", about)))
		return
	}
	switch about {
	case aboutJoin:
		serve(&in, more, answer, n.takeJoin)
	case aboutPropose:
		serve(&in, more, answer, n.takeProposal)
	case aboutHeartbeat:
		n.takeHeartbeat(&in, answer)
	case aboutLastSeen:
		n.takeLastSeen(answer)
	case aboutStatus:
		serve(&in, more, answer, n.takeStatus)
	case aboutTransfer:
		serve(&in, more, answer, n.takeTransfer)
	case aboutInventory:
		n.takeInventory(from.Node(), answer)
	case aboutRecovery:
		n.takeRecovery(in.Bytes(), answer)
	case aboutSlots:
		serve(&in, more, answer, n.takeSlots)
	case aboutCut:
		serve(&in, more, answer, n.takeCut)
	case aboutCopy:
		serve(&in, more, answer, n.takeCopy)
	case aboutReport:
		serve(&in, more, answer, n.takeReport)
	case aboutFitness:
		n.takePoll(from.Node(), &in, more, answer)
	case aboutTimeline:
		n.takeTestimony(from.Node(), &in, answer)
	case aboutSuspect:
		n.takeSuspect(readNumber(&in), answer)
	case aboutProbe:
		n.takeProbe(answer)
	case aboutVacancy:
		n.takeVacancy(answer)
	case aboutAddress:
		answer(done(n.address()))
	default:
		answer(refused(fault.New(fault.Unimplemented,
			"unknown message type %d with %d fields", about, more)))
	}
}

// serve decodes a request's fields and passes them to its handler.
func serve[T any](in *pack.Cursor, fields int, answer func([]byte), take func(T, func([]byte))) {
	if r, err := pack.CodecOf[T]().Read(in, fields); err != nil {
		answer(refused(err))
	} else {
		take(r, answer)
	}
}

// Leads reports whether this node leads the meta group, and holds its lease.
func (n *Node) Leads() bool { return n.host.Confirmed(host.MetaGroup) }

//codec:generate request read=.read kind=aboutPropose
type proposeRequest struct {
	kind    grid.Kind
	command []byte `codec:"view"`
}

// takeProposal proposes a command, if this node leads the meta group.
func (n *Node) takeProposal(r proposeRequest, answer func([]byte)) {
	if !n.Leads() {
		answer(redirect(n.otherLeader()))
		return
	}
	n.host.Propose(r.kind, r.command, func(reply []byte, err error) {
		if err != nil {
			answer(refused(err))
			return
		}
		answer(done(reply))
	})
}

// otherLeader returns the last known meta leader, or the zero value if the leader is unknown or is
// this node.
func (n *Node) otherLeader() peer.Node {
	at := n.meta.Topology().Node(n.host.Leader(host.MetaGroup))
	if at == nil || at.Number == n.self.number {
		return peer.Node{}
	}
	return peer.Node{Number: at.Number, Address: at.Peer}
}

func (n *Node) takeTransfer(t transfer, answer func([]byte)) {
	n.transfers.add(t)
	answer(done(nil))
}

//codec:generate request read=.read kind=aboutJoin
type joinRequest struct {
	command  []byte `codec:"view"` // an encoded meta.Join
	passed   uint64 // 1 if a member is forwarding the request to the meta leader, or else 0
	expected Shape  `codec:"inline"`
	goModule bool   `codec:"omitempty"`
}

// takeJoin handles a join request, forwarding it to the meta leader if necessary. A redirect would
// not work, because the joining node can reach only its configured addresses.
func (n *Node) takeJoin(r joinRequest, answer func([]byte)) {
	leader := n.leader()
	switch {
	case n.Leads():
		// Check the joining node's settings first, because assigning a node number is permanent.
		if t := n.meta.Topology(); t.Version > 0 {
			if err := r.expected.Check(t); err != nil {
				answer(refused(err))
				return
			}
		}
		if n.options.GoModule && !r.goModule {
			answer(refused(ErrNoGoModule))
			return
		}
		n.takeProposal(proposeRequest{meta.KindJoin, r.command},
			func(reply []byte) { answer(n.joinReply(reply)) })
	case r.passed != 0 || leader == 0 || leader == n.self.number:
		answer(refused(errNoLeader))
	default:
		r.passed = 1
		n.peers.Call(leader, peer.Members, encode(&r), func(reply []byte, err error) {
			if err != nil {
				answer(refused(errNoLeader))
				return
			}
			answer(append([]byte(nil), reply...))
		})
	}
}
