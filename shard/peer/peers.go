package peer

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Channel selects the handler for a message. The values are part of the wire format.
type Channel uint8

// Each channel carries one type of traffic between nodes.
const (
	Raft     Channel = 1 // Raft requests and replies
	Snapshot Channel = 2 // chunks of Raft snapshots, sent on a separate connection
	Requests Channel = 3 // commands and queries for the shards that a node leads
	Outcomes Channel = 4 // replies to messages on the Requests channel
	Pushes   Channel = 5 // pushes to sessions whose gateway is another node
	Relays   Channel = 6 // stream messages that bypass the Raft log
	Members  Channel = 7 // membership: joins, heartbeats, leaders
	Matches  Channel = 8 // requests and data for authoritative matches
	Accounts Channel = 9 // leases on cached accounts
	// ChannelsEnd is one more than the highest channel number.
	ChannelsEnd = 10
)

const (
	// BodyBytesMax is the maximum size of a message body or a reply.
	BodyBytesMax = 16 << 20
	// SilenceMax is how long a node may send nothing before its connection is closed.
	SilenceMax = 4 * time.Second
)

var (
	// ErrTooLarge means that nothing was sent: the body is longer than BodyBytesMax.
	ErrTooLarge = errors.New("the message exceeds the maximum size between nodes")
	// ErrUnreachable means that nothing was sent, because the node is not connected or its send
	// queue is full.
	ErrUnreachable = errors.New("the node cannot be reached at the moment")
	// ErrLost means that the connection ended before a reply arrived. The node may or may not have
	// processed the message.
	ErrLost = errors.New("the connection to the node was lost before it answered")
)

// Peers sends messages to the other nodes of the cluster. No method blocks, and all but Serve and
// Watch may be called from any goroutine.
type Peers interface {
	// Tell sends a one-way message and takes ownership of body. It returns ErrUnreachable or
	// ErrTooLarge if nothing was sent.
	Tell(node uint32, c Channel, body []byte) error
	// Call sends a request and takes ownership of body. The done callback receives the reply once,
	// on any goroutine and possibly before Call returns. It must not block or retain the reply.
	// There is no timeout, but the call fails if the peer is silent for SilenceMax.
	Call(node uint32, c Channel, body []byte, done Done)
	// Ask sends a request to an address rather than a node number, for example to join a cluster.
	// In other respects it works like Call.
	Ask(address string, c Channel, body []byte, done Done)
	// Serve sets the handler of a channel. Call it once per channel, before Start.
	Serve(c Channel, h Handler)
	// Watch registers a callback for changes in a node's connection state. Call Watch before Start.
	// The callback may run on any goroutine and must not block. Calls about the same node never
	// overlap, and the end of a connection is reported before the next one.
	Watch(f func(Event))
	// SetNodes sets the list of the cluster's other nodes, and disconnects any node that is not in
	// the list.
	SetNodes(nodes []Node)
}

// Done is the callback that receives the reply to a call. An error that matches ErrUnreachable or
// ErrTooLarge means that the call had no effect. ErrLost means that the call may have been
// processed. There are no other errors.
type Done func(answer []byte, err error)

// Handler processes an incoming message. It must not block or retain body. The from argument
// identifies the sender's incarnation, and is zero if the sender has not joined the cluster. The
// answer function is nil for a one-way message. Otherwise, call that function once, from any
// goroutine, and do not reuse the slice passed to it.
type Handler func(from grid.Origin, body []byte, answer func(body []byte))

// Node holds the number and address of a cluster node.
type Node struct {
	Number uint32
	// Address is host:port, or empty if unknown. A node without an address can still dial in.
	Address string
}

// State is the state of the connection to a node.
type State uint8

// The connection states that an Event can report.
const (
	Up   State = 1 // the node is connected
	Down State = 2 // the connection is lost
	// Gone means that the node's process has exited: it closed its connections, and its port then
	// refused a new one.
	Gone State = 3
	// Refused means that the peer permanently rejects this node. See Refusal.Permanent.
	Refused State = 4
)

// String returns the state in lower case.
func (s State) String() string {
	switch s {
	case Up:
		return "up"
	case Down:
		return "down"
	case Gone:
		return "gone"
	case Refused:
		return "refused"
	}
	return "unknown"
}

// Event reports a change in the state of the connection to a node.
type Event struct {
	// Node is the peer's node number and incarnation (start count), from the current or last
	// connection.
	Node   grid.Origin
	State  State
	Silent bool     // the peer is Down because its connection timed out
	Why    *Refusal // the reason, if State is Refused
}
