package cluster

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// subject is the type of a message on the Members channel. A message is a msgpack array that starts
// with its subject. The comments below list the elements of each array.
type subject uint64

const (
	aboutJoin      subject = 1  // a new node requests a node number; see appendJoin
	aboutPropose   subject = 2  // a command for the meta group: [2, kind, command]
	aboutHeartbeat subject = 3  // a heartbeat: [3, heartbeat]
	aboutLastSeen  subject = 4  // request the age of each node's last heartbeat: [4]
	aboutTransfer  subject = 5  // transfer leadership: [5, group, leader's term, new leader]
	aboutStatus    subject = 6  // request the node's status: [6, compute digests?, omit sizes?]
	aboutInventory subject = 7  // list the node's replicas for a forced recovery: [7]
	aboutRecovery  subject = 8  // ask the node to join a forced recovery: [8, plan]
	aboutAddress   subject = 9  // the node's number and address: [9]
	aboutSlots     subject = 10 // the digests of a shard's slots: [10, shard]
	aboutCut       subject = 11 // a step of a backup: [11, backup ID, cutStep, shard]
	aboutReport    subject = 12 // request a report for the admin API: [12, topic, request]
)

// outcome is the first field of a reply to another node. It indicates whether the request
// succeeded.
type outcome uint64

const (
	outcomeDone outcome = 0 // success: [0, body]
	// Retry at the meta leader: [1, leader's number or 0 if unknown, leader's address].
	outcomeRedirect outcome = 1
	outcomeRefused  outcome = 2 // failure: [2, error]
)

// appendSubject appends a message header. fields is the number of fields after the subject.
func appendSubject(b []byte, s subject, fields int) []byte {
	return pack.AppendUint(pack.AppendArray(b, 1+fields), uint64(s))
}

// done encodes a success reply.
func done(body []byte) []byte {
	b := pack.AppendUint(pack.AppendArray(nil, 2), uint64(outcomeDone))
	return pack.AppendBytes(b, body)
}

// redirect encodes a reply that refers the caller to the meta leader. It includes the leader's
// address, which the caller may not know yet.
func redirect(leader peer.Node) []byte {
	b := pack.AppendUint(pack.AppendArray(nil, 3), uint64(outcomeRedirect))
	return pack.AppendString(pack.AppendUint(b, uint64(leader.Number)), leader.Address)
}

// refused encodes an error reply.
func refused(err error) []byte {
	b := pack.AppendUint(pack.AppendArray(nil, 2), uint64(outcomeRefused))
	return fault.Of(err).Append(b)
}

// answerOf decodes a reply into a body or an error. For a redirect it returns the meta leader and
// true.
func answerOf(answer []byte) (body []byte, leader peer.Node, again bool, err error) {
	in := pack.NewCursor(answer)
	more := in.Fields(2)
	switch o := outcome(in.Uint()); {
	case in.Err() != nil:
	case o == outcomeDone:
		body = in.Bytes()
	case o == outcomeRedirect:
		leader.Number, again = readNumber(&in), true
		if more > 0 {
			leader.Address = string(in.String())
			more--
		}
	case o == outcomeRefused:
		return nil, leader, false, fault.Read(&in)
	default:
		return nil, leader, false, fault.New(fault.Internal, "invalid reply kind %d: want 0 to 2",
			o)
	}
	if err := in.End(more); err != nil {
		return nil, leader, false, fmt.Errorf("decode a node's reply: %w", err)
	}
	return body, leader, again, nil
}

// transfer tells a leader to transfer leadership.
type transfer struct {
	group int
	term  uint64 // the leader's term
	to    uint32
}

func (t *transfer) append(b []byte) []byte {
	b = appendSubject(b, aboutTransfer, 3)
	b = pack.AppendUint(b, uint64(t.group))
	b = pack.AppendUint(b, t.term)
	return pack.AppendUint(b, uint64(t.to))
}

func (t *transfer) decode(in *pack.Cursor) {
	t.group = int(min(in.Uint(), 1<<31))
	t.term = in.Uint()
	t.to = readNumber(in)
}

// heartbeat is the periodic message that shows a node is alive. It also reports the state of the
// node's replicas.
type heartbeat struct {
	origin   grid.Origin
	sessions uint64
	replicas []Replica
}

// Replica is the state of a replica of a group, as its node reports it.
type Replica struct {
	Group   int
	Term    uint64
	Leads   bool // the replica is the leader and is serving
	Applied uint64
	Last    uint64 // index of the newest entry in its log
	// Voters and Learners are the group's latest configuration, and Index is its log index.
	Index    uint64
	Voters   []uint32
	Learners []uint32
	// Digest is the hash of the replica's state, as last computed on request. Bytes is the
	// approximate size of that state. Only surveys fill in these two fields; heartbeats omit them.
	Digest host.Digest
	Bytes  uint64
}

const (
	heartbeatFields = 3
	replicaFields   = 8
	// serversMax bounds the members of one group's configuration that a heartbeat may name.
	serversMax = 1 << 10
)

func (s *heartbeat) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, heartbeatFields), uint64(s.origin))
	b = pack.AppendUint(b, s.sessions)
	b = pack.AppendArray(b, len(s.replicas))
	for i := range s.replicas {
		r := &s.replicas[i]
		b = pack.AppendUint(pack.AppendArray(b, replicaFields), uint64(r.Group))
		b = pack.AppendUint(b, r.Term)
		b = pack.AppendBool(b, r.Leads)
		b = pack.AppendUint(b, r.Applied)
		b = pack.AppendUint(b, r.Last)
		b = pack.AppendUint(b, r.Index)
		b = appendNumbers(b, r.Voters)
		b = appendNumbers(b, r.Learners)
	}
	return b
}

func (s *heartbeat) decode(in *pack.Cursor) error {
	more := in.Fields(heartbeatFields)
	*s = heartbeat{origin: grid.Origin(in.Uint()), sessions: in.Uint()}
	n := in.Array()
	for range n {
		var r Replica
		more := in.Fields(replicaFields)
		r.Group, r.Term, r.Leads = int(min(in.Uint(), 1<<31)), in.Uint(), in.Bool()
		r.Applied, r.Last, r.Index = in.Uint(), in.Uint(), in.Uint()
		r.Voters, r.Learners = readNumbers(in), readNumbers(in)
		if in.End(more) != nil {
			break
		}
		s.replicas = append(s.replicas, r)
	}
	if err := in.End(more); err != nil {
		return fmt.Errorf("decode a heartbeat: %w", err)
	}
	return nil
}

func appendNumbers(b []byte, numbers []uint32) []byte {
	b = pack.AppendArray(b, len(numbers))
	for _, n := range numbers {
		b = pack.AppendUint(b, uint64(n))
	}
	return b
}

func readNumber(in *pack.Cursor) uint32 { return uint32(min(in.Uint(), 1<<32-1)) }

func readNumbers(in *pack.Cursor) (out []uint32) {
	n := in.Array()
	for range min(n, serversMax) {
		out = append(out, readNumber(in))
	}
	for range n - serversMax {
		in.Skip()
	}
	return out
}
