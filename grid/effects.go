package grid

import "github.com/thronggrid/throng/grid/event"

// Effects collects the pushes (messages to sessions) that one log entry produces. The node that
// proposed the entry sends them, so they are lost if it fails. Nothing may depend on their
// delivery: a client that misses one can read the state instead.
//
// To add a push, append its body to the result of Begin and pass that to Broadcast or Push. A
// Shards.Listen callback must not retain any part of an Effects.
type Effects struct {
	Pushes []Push
	Bytes  []byte   // backing buffer for the byte spans in Pushes
	Nodes  []uint32 // backing buffer for Push.Nodes
	// Due lists the slots that have new outbox messages to deliver, or new chat messages to
	// archive. It may contain duplicates.
	Due []Slot
	// Accounts lists the users whose accounts have changed; see Turn.AccountChanged.
	Accounts []ID
	// Comes is set when a slot starts migrating to this shard.
	Comes bool
	// Arrived lists the migrated slots that this shard has started to serve.
	Arrived []Slot
	// Events collects events for the event stream. It is nil if the event stream is disabled.
	Events *event.Batch
	// Miss is set if the latest command needed an evicted object; see Turn.Missed.
	Miss *Miss

	start int
}

// Push is a message to one session or to all sessions on a stream.
type Push struct {
	Kind   Kind
	Slot   Slot    // the stream's slot
	To     Address // the recipient; zero for a broadcast to Stream
	Stream Span    // the stream's key; empty if the push is for one session
	Body   Span    // the message, encoded as one msgpack array
	// Audience locates the encoded Audience of a broadcast. It is empty if everyone receives it.
	Audience Span
	// Nodes is the range of Effects.Nodes that lists the nodes with members on the stream, in
	// ascending order without duplicates. It is empty for a push to one session.
	Nodes Span
}

// Span is an index range in Effects.Bytes or Effects.Nodes.
type Span struct{ From, To uint32 }

// Address locates a session's connection.
type Address struct {
	Session SessionID
	Origin  Origin // the node that the client is connected to
	Conn    uint64 // the gateway's number for the connection
}

// Of returns the range of e.Bytes that s describes.
func (e *Effects) Of(s Span) []byte { return e.Bytes[s.From:s.To] }

// Begin starts a new push. Append the push's body to the returned buffer, and pass the result to
// Broadcast or Push.
func (e *Effects) Begin() []byte {
	e.start = len(e.Bytes)
	return e.Bytes
}

// NodesOf returns the destination nodes of a broadcast.
func (e *Effects) NodesOf(p *Push) []uint32 { return e.Nodes[p.Nodes.From:p.Nodes.To] }

// Broadcast adds a push for all sessions on a stream. The stream must belong to t.Slot.
func (e *Effects) Broadcast(t *Turn, key []byte, kind Kind, b []byte) {
	from := len(e.Nodes)
	if t.Members != nil {
		e.Nodes = t.Members.Nodes(key, e.Nodes)
	}
	e.broadcast(t.Slot, key, kind, b, from)
}

// BroadcastTo is like Broadcast but reaches only the given audience.
func (e *Effects) BroadcastTo(t *Turn, key []byte, to Audience, kind Kind, b []byte) {
	e.Broadcast(t, key, kind, b)
	e.Select(to)
}

// Select restricts the most recently added push, which must be a broadcast, to an audience.
func (e *Effects) Select(to Audience) {
	from := uint32(len(e.Bytes))
	e.Bytes = append(e.Bytes, to...)
	e.Pushes[len(e.Pushes)-1].Audience = Span{from, uint32(len(e.Bytes))}
}

// PushNodes is like Broadcast, but the caller chooses the gateway nodes that receive the push. The
// list of nodes must be ascending, but its last element may be out of order.
func (e *Effects) PushNodes(t *Turn, nodes []uint32, key []byte, kind Kind, b []byte) {
	from := len(e.Nodes)
	e.Nodes = append(e.Nodes, nodes...)
	e.broadcast(t.Slot, key, kind, b, from)
}

// broadcast adds a push for a stream. Its destination nodes are e.Nodes[from:].
func (e *Effects) broadcast(slot Slot, key []byte, kind Kind, b []byte, from int) {
	body := Span{uint32(e.start), uint32(len(b))}
	e.Bytes = append(b, key...)
	e.Pushes = append(e.Pushes, Push{Kind: kind, Slot: slot, Body: body,
		Stream: Span{body.To, uint32(len(e.Bytes))},
		Nodes:  Span{uint32(from), uint32(len(e.Nodes))}})
}

// Push adds a message for one session.
func (e *Effects) Push(to Address, kind Kind, b []byte) {
	e.Bytes = b
	e.Pushes = append(e.Pushes, Push{Kind: kind, To: to,
		Body: Span{uint32(e.start), uint32(len(b))}})
}

// Reset empties e so that it can be reused for the next log entry.
func (e *Effects) Reset() {
	*e = Effects{Pushes: e.Pushes[:0], Bytes: e.Bytes[:0], Nodes: e.Nodes[:0], Due: e.Due[:0],
		Accounts: e.Accounts[:0], Arrived: e.Arrived[:0], Events: e.Events}
}

// AllAccounts stands for every user in Turn.AccountChanged.
var AllAccounts ID

// AccountChanged holds the command's reply until no gateway has an older copy of the account.
func (t *Turn) AccountChanged(user ID) {
	if t.Effects != nil {
		t.Effects.Accounts = append(t.Effects.Accounts, user)
	}
}
