package router

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/peer"
)

// remote executes the commands forwarded by one other node. To route a result back, it tags each
// command with a grid.Ref: Conn holds the sender's client and batch numbers, ID holds the command's
// index in the batch, and Came holds the sender's incarnation.
type remote struct {
	router *Router
	node   uint32
	reads  *reads

	mu      sync.Mutex // serializes use of clients
	clients [2]grid.ShardClient
}

func (r *Router) remote(node uint32) *remote {
	if g, found := r.remotes.Load(node); found {
		return g.(*remote)
	}
	g := &remote{router: r, node: node, reads: newReads(r, node)}
	g.clients = [2]grid.ShardClient{r.Host.Open(g.deliver), r.Host.OpenInternal(g.deliver)}
	first, _ := r.remotes.LoadOrStore(node, g)
	return first.(*remote)
}

// takeRequests handles a request batch or a leader announcement from another node.
func (r *Router) takeRequests(from grid.Origin, body []byte, _ func([]byte)) {
	switch {
	case len(body) == 0 || from == 0:
	case body[0] == leadsMessage:
		r.takeLeads(from, body[1:])
	case body[0] == batchMessage:
		r.remote(from.Node()).take(from, body)
	}
}

// take handles a batch of forwarded requests. It submits the commands to local shards and queues
// the queries. It stops at a malformed request, so the remaining requests time out on the sender.
func (g *remote) take(from grid.Origin, body []byte) {
	internal, client, batch, rest, err := readHead(body)
	if err != nil {
		return
	}
	answers := reply{node: g.node}
	defer answers.send(g.router)
	g.mu.Lock()
	defer g.mu.Unlock()
	to := g.clients[0]
	if internal {
		to = g.clients[1]
	}
	defer to.Flush()
	defer g.reads.start()
	for place := uint32(0); len(rest) > 0; place++ {
		level, request, more, err := readRequest(rest)
		in := pack.NewCursor(request)
		var cmd slot.Command
		if err != nil || cmd.Decode(&in) != nil || in.Done() != nil {
			return
		}
		rest = more
		n := itemID{client, batch, place}
		if level != command {
			read := query{itemID: n, from: from, level: grid.Level(level),
				request: slices.Clone(request)}
			if err := g.reads.add(read); err != nil {
				answers.fail(g.router, from, n, &cmd, err)
			}
			continue
		}
		ref := grid.Ref{Conn: uint64(client)<<32 | uint64(batch), Came: int64(from), ID: place,
			Kind: cmd.Kind, Slot: cmd.Slot}
		if err := to.Write(cmd.Slot, cmd.Kind, cmd.ID, cmd.Body, ref); err != nil {
			answers.fail(g.router, from, n, &cmd, err)
		}
	}
}

// deliver sends the results of commands back to the node that forwarded the commands.
func (g *remote) deliver(o *grid.Outcomes) {
	answers := reply{node: g.node}
	for i, ref := range o.Refs {
		n := itemID{uint32(ref.Conn >> 32), uint32(ref.Conn), ref.ID}
		from := grid.Origin(ref.Came)
		if o.Err != nil {
			answers.fail(g.router, from, n,
				&slot.Command{Slot: ref.Slot, Kind: ref.Kind}, o.Err)
			continue
		}
		status, body := o.Body(i)
		answers.add(g.router, from, n, status, body)
	}
	o.Release()
	answers.send(g.router)
}

// A reply collects the results of forwarded requests into one message for the requesting node.
type reply struct {
	node    uint32
	to      grid.Origin
	message []byte
}

// begin appends the header for one request's result. It first sends the pending message if that is
// full, or is addressed to another incarnation of the node.
func (p *reply) begin(r *Router, to grid.Origin, n itemID) (from int) {
	if to != p.to || len(p.message) > messageBytes {
		p.send(r)
		p.to = to
	}
	if len(p.message) == 0 {
		p.message = binary.BigEndian.AppendUint64(p.message, uint64(to))
	}
	p.message = beginOutcome(p.message, n)
	return len(p.message)
}

func (p *reply) add(r *Router, to grid.Origin, n itemID, status byte, body []byte) {
	from := p.begin(r, to, n)
	p.message = endOutcome(append(append(p.message, status), body...), from)
}

// fail appends an error as a request's result. If the shard was unavailable on this node, the
// result names the last known leader instead.
func (p *reply) fail(r *Router, to grid.Origin, n itemID, c *slot.Command, err error) {
	from := p.begin(r, to, n)
	f := fault.Of(err)
	if leaderless(err) {
		at, known := r.shardOf(c.Slot, c.Kind), leadership(0)
		if at >= 0 {
			known = leadership(r.leaders[at].Load())
		}
		p.message = appendRefusal(p.message, f.Unknown, at, known)
	} else {
		p.message = f.Append(append(p.message, byte(f.Code)))
	}
	p.message = endOutcome(p.message, from)
}

func (p *reply) send(r *Router) {
	if len(p.message) > 0 {
		// If the connection is down, the requesting node retries, so ignore the error.
		_ = r.Peers.Tell(p.node, peer.Outcomes, p.message)
		p.message = nil
	}
}

// takeOutcomes handles the replies to requests that this node forwarded.
func (r *Router) takeOutcomes(from grid.Origin, body []byte, _ func([]byte)) {
	if len(body) < 8 || grid.Origin(binary.BigEndian.Uint64(body)) != r.Origin() {
		return // the message is truncated, or was meant for this node before it restarted
	}
	var out *grid.Outcomes
	var of *client
	for rest := body[8:]; len(rest) > 0; {
		n, outcome, more, err := readOutcome(rest)
		if err != nil {
			break
		}
		rest = more
		c := r.client(n.client)
		if c == nil {
			continue
		}
		if c != of {
			of.deliverSome(out)
			of, out = c, r.newOutcomes()
		}
		r.settle(c, from.Node(), n, outcome, out)
	}
	of.deliverSome(out)
}

// deliverSome passes request results to the client. It delivers nothing if o is empty or c is nil.
func (c *client) deliverSome(o *grid.Outcomes) {
	switch {
	case c == nil:
	case len(o.Refs) == 0:
		o.Release()
	default:
		c.deliver(o)
	}
}

func (r *Router) newOutcomes() *grid.Outcomes {
	if o, ok := r.pool.Get().(*grid.Outcomes); ok {
		return o
	}
	return &grid.Outcomes{Recycle: r.recycle}
}

// recycleOutcomes keeps a released result buffer for reuse, unless it has grown too large.
func (r *Router) recycleOutcomes(o *grid.Outcomes) {
	if cap(o.Bytes) > messageBytes {
		return
	}
	invariant.Poison(o.Bytes)
	*o = grid.Outcomes{Refs: o.Refs[:0], Ends: o.Ends[:0], Bytes: o.Bytes[:0], Recycle: r.recycle}
	r.pool.Put(o)
}

func (r *Router) client(number uint32) *client {
	clients := *r.clients.Load()
	if int(number) >= len(clients) {
		return nil
	}
	return clients[number]
}

// settle completes a forwarded request by adding its result to out. If the node was not the leader,
// it retries the request instead. It ignores results that are duplicated, late or from the wrong
// node.
func (r *Router) settle(c *client, from uint32, n itemID, outcome []byte, out *grid.Outcomes) {
	c.inFlight.Lock()
	b := c.inFlight.batches[n.batch]
	if b == nil || b.node != from || n.place >= uint32(len(b.items)) || b.items[n.place].done {
		c.inFlight.Unlock()
		return
	}
	t := b.items[n.place]
	if outcome[0] != refused {
		c.settle(b, &b.items[n.place])
		c.inFlight.Unlock()
		out.Refs = append(out.Refs, t.ref)
		out.Bytes = append(out.Bytes, outcome...)
		out.Ends = append(out.Ends, uint32(len(out.Bytes)))
		return
	}
	request, until := slices.Clone(b.bytes[t.from:t.to]), b.until
	c.settle(b, &b.items[n.place])
	c.inFlight.Unlock()
	unknown, at, leader, err := readRefusal(outcome)
	if err == nil && at >= 0 && at < len(r.leaders) {
		r.correct(at, from, leader)
	}
	unknown = (unknown || err != nil) && t.level == command
	r.hold(c, t.ref, t.level, t.hasID, request, unknown, until)
}
