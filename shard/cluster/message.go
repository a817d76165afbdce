package cluster

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// The subjects of the requests on the Members channel. A request is a msgpack array: its subject,
// followed by its fields.
const (
	aboutJoin      grid.Kind = 1  // a new node requests a node number
	aboutPropose   grid.Kind = 2  // a command for the meta group
	aboutHeartbeat grid.Kind = 3  // a heartbeat: [3, heartbeat]
	aboutLastSeen  grid.Kind = 4  // request the age of each node's last heartbeat: [4]
	aboutTransfer  grid.Kind = 5  // transfer leadership
	aboutStatus    grid.Kind = 6  // request the node's status
	aboutInventory grid.Kind = 7  // request the node's inventory: [7]
	aboutRecovery  grid.Kind = 8  // ask the node to join a forced recovery: [8, encoded plan]
	aboutAddress   grid.Kind = 9  // the node's number and address: [9]
	aboutSlots     grid.Kind = 10 // the digests of a shard's slots
	aboutCut       grid.Kind = 11 // a step of a backup
	aboutReport    grid.Kind = 12 // request a report for the admin API
	aboutFitness   grid.Kind = 13 // request a fitness.Message: [13, testimony]
	aboutProbe     grid.Kind = 14 // measure a sync of the disk: [14]
	aboutVacancy   grid.Kind = 15 // request the time without a serving meta leader: [15]
	aboutCopy      grid.Kind = 16 // request a piece of a replica's files
	aboutSuspect   grid.Kind = 17 // ask whether a third node serves players: [17, its number]
	aboutTimeline  grid.Kind = 18 // exchange testimonies: [18, the receiver's number, testimony]
)

// request is a struct that holds the fields of a request.
type request interface {
	grid.Request
	Kind() grid.Kind
}

func encode(r request) []byte { return r.Append(appendSubject(nil, r.Kind(), r.Fields())) }

// parse runs a generated decoder on b. The first argument names the message in an error.
func parse(what string, b []byte, decode func(*pack.Cursor) error) error {
	if err := decode(new(pack.NewCursor(b))); err != nil {
		return fmt.Errorf("decode %s: %w", what, err)
	}
	return nil
}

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
func appendSubject(b []byte, s grid.Kind, fields int) []byte {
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
		leader.Number = readNumber(&in)
		again = true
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
//
//codec:generate request read=.read kind=aboutTransfer
type transfer struct {
	group int    `codec:"size"`
	term  uint64 // the leader's term
	to    uint32
}

// heartbeat is the periodic message that shows a node is alive. It also reports the state of the
// node's replicas.
//
//codec:generate append=.append decode=.decode required=3
type heartbeat struct {
	origin   grid.Origin
	sessions uint64
	replicas []Replica
	crowded  bool `codec:"omitempty"` // see host.Host.Crowded
}

// Replica is the state of a replica of a group, as its node reports it.
type Replica struct {
	Group   int `codec:"size"`
	Term    uint64
	Leads   bool // the replica is the leader and is serving
	Applied uint64
	Last    uint64 // index of the newest entry in its log
	// Voters and Learners are the group's latest configuration, and Index is its log index.
	Index            uint64
	Voters, Learners []uint32 `codec:"numbers"`
	// Digest is the hash of the replica's state, as last computed on request. Bytes is the
	// approximate size of that state. Only surveys fill in these two fields; heartbeats omit them.
	Digest host.Digest `codec:"-"`
	Bytes  uint64      `codec:"-"`
}

// serversMax bounds the members of one group's configuration that a heartbeat may name.
const serversMax = 1 << 10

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
