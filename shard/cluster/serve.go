package cluster

import (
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
	about := subject(in.Uint())
	if err := in.Err(); err != nil {
		answer(refused(fault.Of(err)))
		return
	}
	if from == 0 && about != aboutJoin {
		answer(refused(fault.New(fault.PermissionDenied,
			"a node that has not joined cannot send message type %d", about)))
		return
	}
	switch {
	case about == aboutJoin && more >= 4:
		n.takeJoin(&in, answer)
	case about == aboutPropose && more >= 2:
		n.takeProposal(&in, answer)
	case about == aboutHeartbeat && more >= 1:
		n.takeHeartbeat(&in, answer)
	case about == aboutLastSeen:
		n.takeLastSeen(answer)
	case about == aboutStatus && more >= 1:
		if in.Bool() {
			n.markLed()
		}
		answer(done(n.status(more >= 2 && in.Bool())))
	case about == aboutTransfer && more >= 3:
		n.takeTransfer(&in, answer)
	case about == aboutInventory:
		n.takeInventory(answer)
	case about == aboutRecovery && more >= 1:
		n.takeRecovery(&in, answer)
	case about == aboutSlots && more >= 1:
		answer(done(n.slotDigests(int(readNumber(&in)))))
	case about == aboutCut && more >= 3:
		n.takeCut(&in, answer)
	case about == aboutReport && more >= 2:
		n.takeReport(&in, answer)
	case about == aboutAddress:
		answer(done(n.address()))
	default:
		answer(refused(fault.New(fault.Unimplemented,
			"unknown message type %d with %d fields", about, more)))
	}
}

// Leads reports whether this node leads the meta group, and holds its lease.
func (n *Node) Leads() bool { return n.host.Confirmed(host.MetaGroup) }

// appendProposal encodes a command for the meta group as [aboutPropose, kind, command].
func appendProposal(b []byte, kind grid.Kind, command []byte) []byte {
	b = appendSubject(b, aboutPropose, 2)
	b = pack.AppendUint(b, uint64(kind))
	return pack.AppendBytes(b, command)
}

func (n *Node) takeProposal(in *pack.Cursor, answer func([]byte)) {
	kind, command := in.Uint(), in.Bytes()
	if err := in.Err(); err != nil {
		answer(refused(fault.Of(err)))
		return
	}
	n.proposeHere(grid.Kind(min(kind, 1<<16-1)), command, answer)
}

// proposeHere proposes a command, if this node leads the meta group.
func (n *Node) proposeHere(kind grid.Kind, command []byte, answer func([]byte)) {
	if !n.Leads() {
		answer(redirect(n.otherLeader()))
		return
	}
	n.host.Propose(kind, command, func(reply []byte, err error) {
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

func (n *Node) takeTransfer(in *pack.Cursor, answer func([]byte)) {
	var t transfer
	t.decode(in)
	if err := in.Err(); err != nil {
		answer(refused(fault.Of(err)))
		return
	}
	n.transfers.add(t)
	answer(done(nil))
}

// appendJoin encodes a request to join the cluster. The command is an encoded meta.Join. The passed
// argument is 1 if a member is forwarding the request to the meta leader, and 0 otherwise.
func appendJoin(b, command []byte, passed uint64, expected Shape) []byte {
	b = appendSubject(b, aboutJoin, 4)
	b = pack.AppendBytes(b, command)
	return expected.append(pack.AppendUint(b, passed))
}

// takeJoin handles a join request, forwarding it to the meta leader if necessary. A redirect would
// not work, because the joining node can reach only its configured addresses.
func (n *Node) takeJoin(in *pack.Cursor, answer func([]byte)) {
	command, passed := in.Bytes(), in.Uint()
	var expected Shape
	expected.decode(in)
	if err := in.Err(); err != nil {
		answer(refused(fault.Of(err)))
		return
	}
	leader := n.leader()
	switch {
	case n.Leads():
		// Check the joining node's settings first, because assigning a node number is permanent.
		if t := n.meta.Topology(); t.Version > 0 {
			if err := expected.Check(t); err != nil {
				answer(refused(err))
				return
			}
		}
		n.proposeHere(meta.KindJoin, command, func(reply []byte) { answer(n.joinReply(reply)) })
	case passed != 0 || leader == 0 || leader == n.self.number:
		answer(refused(errNoLeader))
	default:
		pass := appendJoin(nil, command, 1, expected)
		n.peers.Call(leader, peer.Members, pass, func(reply []byte, err error) {
			if err != nil {
				answer(refused(errNoLeader))
				return
			}
			answer(append([]byte(nil), reply...))
		})
	}
}
