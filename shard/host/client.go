package host

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
)

var (
	errNotServing = &fault.Error{Code: fault.Unavailable, Retry: 200 * time.Millisecond,
		Message: "this shard has no leader here at the moment; retry"}
	errLeaseOver = &fault.Error{Code: fault.Unavailable, Retry: 200 * time.Millisecond,
		Message: "this node could not confirm in time that it still leads the shard; retry"}
	errQueueFull = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
		Message: "too many commands are queued for this shard; send fewer at a time and retry"}
	errTableBehind = &fault.Error{Code: fault.Unavailable, Retry: 200 * time.Millisecond,
		Message: "this node's slot table does not have the move yet; retry"}
	errNotUpToDate = &fault.Error{Code: fault.Unavailable, Retry: 200 * time.Millisecond,
		Message: "this replica has not yet caught up with its log; retry"}
)

// stage buffers a client's commands and linearizable reads for one Raft group until Flush.
type stage struct {
	group    *Group // nil while the buffer is empty
	commands []byte // concatenated encoded commands
	ends     []int  // end offset of each command
	refs     []grid.Ref
	confirms []grid.Ref
}

// add appends an encoded command.
func (s *stage) add(command []byte, ref grid.Ref) {
	s.commands = append(s.commands, command...)
	s.close(ref)
}

// close records the end offset and reference of the command just appended to s.commands.
func (s *stage) close(ref grid.Ref) {
	s.ends = append(s.ends, len(s.commands))
	s.refs = append(s.refs, ref)
}

// reset discards the buffered commands, and releases the buffer if it is oversized.
func (s *stage) reset() {
	if cap(s.commands) > keptBytesMax {
		s.commands = nil
	}
	s.commands = s.commands[:0]
	s.ends = s.ends[:0]
	s.refs = s.refs[:0]
	s.confirms = s.confirms[:0]
	s.group = nil
}

// client implements grid.ShardClient. It belongs to one goroutine, but other goroutines may call
// its deliver callback.
type client struct {
	host     *Host
	deliver  grid.Deliver
	gate     *gate.Gate // rejects writes when resources are low; nil admits all
	internal bool       // see OpenInternal
	stages   []stage    // indexed by group, grown on demand
	used     []int      // groups that have buffered requests
}

// stage returns the buffer in which this client collects requests for g until Flush.
//
// If the replica was dropped and restarted since the last Flush, the buffer still belongs to the
// old replica, which rejects its commands.
func (c *client) stage(g *Group) *stage {
	for len(c.stages) <= g.number {
		c.stages = append(c.stages, stage{})
	}
	s := &c.stages[g.number]
	if s.group == nil {
		s.group = g
		c.used = append(c.used, g.number)
	}
	return s
}

// Write buffers a command until Flush.
func (c *client) Write(
	s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	if s >= grid.Slots {
		return noSuchSlot(s)
	}
	if slot.ForDestination(kind) && c.host.isBehind(body) {
		return errTableBehind
	}
	g := c.host.groupFor(s, kind)
	if g == nil || !g.Serving() {
		c.host.count.refused.Add(1)
		return errNotServing
	}
	if c.gate.Closed() {
		if err := c.gate.Check(c.host.demands[kind]); err != nil {
			return err
		}
	}
	// Of the server's own commands, only deliveries grow with the players' activity.
	essential := c.internal && kind != slot.KindDeliver
	if err := c.host.allowances.Admit(s, body); err != nil && !essential {
		c.host.count.full.Add(1)
		return err
	}
	st := c.stage(g)
	if g.queue.bytes.Load()+int64(len(st.commands)) > QueueBytesMax {
		c.host.count.full.Add(1)
		return errQueueFull
	}
	command := slot.Command{Slot: s, Kind: kind, ID: id, Body: body}
	st.commands = command.Append(st.commands)
	st.close(ref)
	return nil
}

// Confirm buffers a leadership check for a linearizable read until Flush.
func (c *client) Confirm(s grid.Slot, ref grid.Ref) error {
	if s >= grid.Slots {
		return noSuchSlot(s)
	}
	g := c.host.leader(s)
	if g == nil {
		return errNotServing
	}
	st := c.stage(g)
	st.confirms = append(st.confirms, ref)
	return nil
}

// Flush submits all buffered commands and reads to their groups.
func (c *client) Flush() {
	commands := 0
	anyFull := false
	for _, i := range c.used {
		s := &c.stages[i]
		g := s.group
		if len(s.refs) > 0 {
			if full, err := g.queue.add(c, s); err != nil {
				c.refuse(s, err)
			} else {
				commands += len(s.refs)
				anyFull = anyFull || full
			}
		}
		if len(s.confirms) > 0 {
			g.addConfirms(c, s.confirms)
		}
		s.reset()
	}
	c.used = c.used[:0]
	if commands > 0 {
		c.host.batcher.queued(commands, anyFull)
	}
}

func noSuchSlot(s grid.Slot) error {
	return fault.New(fault.InvalidArgument, "slot %d: there are %d", s, grid.Slots)
}

// refuse fails staged commands with err, returning their bytes so that the caller can retry.
func (c *client) refuse(s *stage, err error) {
	c.host.count.refused.Add(uint64(len(s.refs)))
	o := c.host.takeOutcomes()
	o.Refs = append(o.Refs, s.refs...)
	o.Bytes = append(o.Bytes, s.commands...)
	o.Err = err
	c.deliver(o)
}

// Ask always fails, because a host does not forward reads to other nodes.
func (c *client) Ask(s grid.Slot, _ grid.Level, _ grid.Kind, _ []byte, _ grid.Ref) error {
	if s >= grid.Slots {
		return noSuchSlot(s)
	}
	return errNotServing
}

// Read answers a query from memory.
func (c *client) Read(
	s grid.Slot, level grid.Level, kind grid.Kind, body, out []byte,
) ([]byte, error) {
	if s >= grid.Slots {
		return out, noSuchSlot(s)
	}
	if kind == call.KindSlotBatch {
		return call.AnswerSlotBatch(c, c.host.clock, body, out)
	}
	g := c.host.group(s)
	if g == nil {
		return out, errNotServing
	}
	if level == grid.Stale {
		return g.readStale(s, kind, body, out)
	}
	return g.readLeader(s, kind, body, out)
}
