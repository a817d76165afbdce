package grid

import "github.com/thronggrid/throng/grid/event"

// Effects are the pushes of one entry: messages to sessions, sent by the node that
// proposed it, and lost with that node. Nothing may depend on their arrival: who
// missed one can find out by reading.
//
// A push's body is appended to what Begin returns and handed to Broadcast or Push.
// Who is handed an Effects by Shards.Listen may keep nothing of it.
type Effects struct {
	Pushes []Push
	Bytes  []byte   // what the spans of pushes point into
	Nodes  []uint32 // what Push.Nodes points into
	// Due names slots with new outbox messages; a slot may be listed more than once.
	Due []Slot
	// Comes says that a slot has begun to come from another shard, and Arrived that one is served.
	Comes, Arrived bool
	// Events takes what goes into the event stream: see Turn.Events. nil: there is none.
	Events *event.Batch

	start int
}

// Push is a message to one session, or to all that are present on a stream.
type Push struct {
	Kind   Kind
	Slot   Slot    // of the stream
	To     Address // the one session it is for; zero: all that are present on Stream
	Stream Span    // the stream's key; empty when it is for one session
	Body   Span    // one msgpack array
	// Audience says for whom on Stream it is: an Audience. What is for all has none.
	Audience Span
	// Nodes are the numbers of the nodes that have members on Stream, in Effects.Nodes,
	// rising, without duplicates. It is empty when the push is for one session.
	Nodes Span
}

// Span is a part of Effects.Bytes, or of Effects.Nodes.
type Span struct{ From, To uint32 }

// Address is where a session's connection is.
type Address struct {
	Session SessionID
	Origin  Origin // the gateway
	Conn    uint64 // the gateway's number for the connection
}

// Of returns the bytes of a span.
func (e *Effects) Of(s Span) []byte { return e.Bytes[s.From:s.To] }

// Begin returns the buffer to which the next push's body is appended.
func (e *Effects) Begin() []byte {
	e.start = len(e.Bytes)
	return e.Bytes
}

// NodesOf returns the nodes that a push to a stream is for.
func (e *Effects) NodesOf(p *Push) []uint32 { return e.Nodes[p.Nodes.From:p.Nodes.To] }

// Broadcast pushes to all sessions that are present on a stream of the turn's slot.
func (e *Effects) Broadcast(t *Turn, key []byte, kind Kind, b []byte) {
	from := len(e.Nodes)
	if t.Members != nil {
		e.Nodes = t.Members.Nodes(key, e.Nodes)
	}
	e.broadcast(t.Slot, key, kind, b, from)
}

// BroadcastTo is Broadcast to an audience.
func (e *Effects) BroadcastTo(t *Turn, key []byte, to Audience, kind Kind, b []byte) {
	e.Broadcast(t, key, kind, b)
	e.Select(to)
}

// Select has the last push, which is to a stream, be for an audience on it.
func (e *Effects) Select(to Audience) {
	from := uint32(len(e.Bytes))
	e.Bytes = append(e.Bytes, to...)
	e.Pushes[len(e.Pushes)-1].Audience = Span{from, uint32(len(e.Bytes))}
}

// PushNodes pushes something about a stream of the turn's slot to the gateways of some
// nodes, whose numbers rise, but for a last one perhaps.
func (e *Effects) PushNodes(t *Turn, nodes []uint32, key []byte, kind Kind, b []byte) {
	from := len(e.Nodes)
	e.Nodes = append(e.Nodes, nodes...)
	e.broadcast(t.Slot, key, kind, b, from)
}

// broadcast adds a push to a stream, for the nodes that stand in e.Nodes from an index on.
func (e *Effects) broadcast(slot Slot, key []byte, kind Kind, b []byte, from int) {
	body := Span{uint32(e.start), uint32(len(b))}
	e.Bytes = append(b, key...)
	e.Pushes = append(e.Pushes, Push{Kind: kind, Slot: slot, Body: body,
		Stream: Span{body.To, uint32(len(e.Bytes))},
		Nodes:  Span{uint32(from), uint32(len(e.Nodes))}})
}

// Push pushes to one session.
func (e *Effects) Push(to Address, kind Kind, b []byte) {
	e.Bytes = b
	e.Pushes = append(e.Pushes, Push{Kind: kind, To: to,
		Body: Span{uint32(e.start), uint32(len(b))}})
}

// Reset empties the effects for the next entry.
func (e *Effects) Reset() {
	*e = Effects{Pushes: e.Pushes[:0], Bytes: e.Bytes[:0], Nodes: e.Nodes[:0], Due: e.Due[:0],
		Events: e.Events}
}
