package sim

import (
	"errors"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// fate is a command's outcome as seen by the client.
type fate int

const (
	done    fate = iota
	failed       // the command was not applied and never will be
	unknown      // the command may have been applied, or may be later
)

// request is the interface of all request types.
type request interface {
	Fields() int
	Append(b []byte) []byte
}

// prepare converts a client request into a command or query, as a gateway does.
func (c *client) prepare(kind grid.Kind, r request) (slot grid.Slot, key, body []byte) {
	op := c.ops[kind]
	in := pack.NewCursor(r.Append(nil))
	key, body, err := op.Accept(&c.caller, &in, r.Fields(), nil)
	c.w.failIf(err != nil, "prepare %s: %v", op.Name, err)
	c.w.count(op.Name, 1)
	return grid.SlotOfStream(key, op.OfStream), key, body
}

// write runs one command of a client.
func (c *client) write(kind grid.Kind, r request) (answer, fate) {
	a, fate := c.repeat(kind, grid.MarkOf(r.Append(nil)), func() (grid.Slot, []byte) {
		slot, _, body := c.prepare(kind, r) // prepare each attempt again, because the slot may change
		return slot, body
	})
	c.w.failIf(fate == done && a.status == byte(fault.Aborted), "a request was forgotten: %q", a.body)
	return a, fate
}

// repeat sends a command, under one request id, until its outcome is known or the client gives up.
func (c *client) repeat(
	kind grid.Kind, mark uint32, prepare func() (grid.Slot, []byte),
) (answer, fate) {
	seq, ok := c.numbers.begin()
	if !ok {
		return answer{}, failed
	}
	defer c.numbers.end(seq)
	fate := failed // becomes unknown if any attempt may have been applied
	for until := time.Now().Add(giveUp); time.Now().Before(until); c.nextNode() {
		slot, body := prepare()
		id := c.numbers.request(seq)
		id.Mark = mark
		a, now := c.attempt(kind, slot, id, body)
		switch {
		case now == done:
			return a, done
		case now == unknown:
			fate = unknown
		case fate == failed && !c.patient && c.rand.IntN(2) == 0:
			return answer{}, failed
		}
	}
	return answer{}, fate
}

// attempt sends a command to one node once, and follows redirects, as package netio
// does.
func (c *client) attempt(kind grid.Kind, s grid.Slot, id grid.RequestID, body []byte) (answer, fate) {
	for sentOn := 0; ; sentOn++ {
		a, fate := c.attemptAt(kind, s, id, body)
		if fate != done || a.status != grid.StatusRedirect {
			return a, fate
		}
		e, to, err := grid.ReadRedirect(a.body)
		c.w.failIf(err != nil || sentOn == 2, "a command is sent on %d times: %v", sentOn+1, err)
		if c.w.failed() != nil {
			return a, failed
		}
		c.ops[kind].Scatter.Learn(e.Body)
		to.Client = id.Client
		s, id, body = e.Slot, to, e.Body
		c.w.count("commands sent on", 1)
	}
}

func (c *client) attemptAt(kind grid.Kind, s grid.Slot, id grid.RequestID, body []byte) (answer, fate) {
	c.tries++
	n := c.w.nodes[c.node]
	l := c.shards(n)
	if l == nil {
		return answer{}, failed
	}
	if !c.reaches(n) {
		c.leave(n, s, kind, id, body)
		return answer{}, unknown
	}
	ref := grid.Ref{ID: c.tries, Kind: kind}
	if err := l.Write(s, kind, id, body, ref); err != nil {
		if strings.Contains(err.Error(), "disk_free_min") {
			c.w.count("commands refused for want of space", 1)
		}
		return answer{}, failed
	}
	c.note(n)
	l.Flush()
	a, ok := c.wait()
	switch {
	case !ok || a.err != nil && fault.Of(a.err).Unknown:
		return a, unknown
	case a.err != nil:
		return a, failed
	case fault.Code(a.status) == fault.ResourceExhausted && strings.Contains(string(a.body), "disk_free_min"):
		c.w.count("commands refused for want of space", 1) // the leader's disk is full
		return a, failed
	case fault.Code(a.status) == fault.Unavailable: // the slot rejects commands while it waits for other slots
		return a, failed
	}
	return a, done
}

// read retries a query until it is answered or times out. The reply is nil for NotFound. The first attempt usually goes
// to a random node, to test that a deposed leader rejects reads.
func (c *client) read(level grid.Level, kind grid.Kind, r request) ([]byte, bool) {
	if c.rand.IntN(3) > 0 {
		c.node = c.rand.IntN(len(c.w.nodes))
	}
	for until := time.Now().Add(giveUp / 4); time.Now().Before(until); c.nextNode() {
		reply, err := c.ask(level, kind, r)
		if err == nil {
			return reply, true
		}
		code := fault.CodeOf(err)
		// A stale read retries NotFound, because the replica may just be lagging.
		if code == fault.NotFound && level != grid.Stale {
			return nil, true
		}
		c.w.failIf(code != fault.Unavailable && code != fault.NotFound, "read: %v", err)
		if level == grid.Leader && strings.Contains(err.Error(), "could not confirm") {
			c.w.count("leases that were over", 1)
		}
	}
	return nil, false
}

var errDown = fault.New(fault.Unavailable, "the simulated node is down or does not answer")

// ask sends a query to one node without retrying. If the result spans several slots, ask merges their replies.
func (c *client) ask(level grid.Level, kind grid.Kind, r request) ([]byte, error) {
	slot, _, body := c.prepare(kind, r)
	reply, err := c.query(level, slot, kind, body)
	op := c.ops[kind]
	switch {
	case !errors.Is(err, grid.ErrPartial):
		return reply, err
	case op.Scatter == nil:
		return op.Complete(body, reply, nil)
	}
	if level == grid.Linearizable {
		level = grid.Leader // query the remaining slots at their leaders
	}
	return op.Scatter.Gather(body, reply, func(s grid.Slot, k grid.Kind, b, out []byte) ([]byte, error) {
		more, err := c.query(level, s, k, b)
		return append(out, more...), err
	}, nil)
}

// query sends a single-slot query to one node without retrying. A linearizable read first confirms leadership and then
// reads the local replica. The node forwards queries that it cannot answer.
func (c *client) query(
	level grid.Level, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	n := c.w.nodes[c.node]
	l := c.shards(n)
	if l == nil || !c.reaches(n) {
		return nil, errDown
	}
	here := level
	if level == grid.Linearizable {
		err = c.confirm(l, slot)
		here = []grid.Level{grid.Stale, grid.Leader}[c.rand.IntN(2)]
	}
	if err == nil && !n.whileAlive(c.opened[n].life, func() {
		reply, err = l.Read(slot, here, kind, body, nil)
	}) {
		return nil, errDown
	}
	if err == grid.ErrRemote {
		here = level
		reply, err = c.askRemote(l, slot, level, kind, body)
	}
	if here == grid.Stale && (err == nil || errors.Is(err, grid.ErrPartial)) {
		if age, rest, broken := grid.CutStale(reply); broken == nil {
			reply, c.age = rest, time.Duration(age)*time.Millisecond
		} else {
			err = broken
		}
	}
	return reply, err
}

// askRemote has the node forward a read to another one.
func (c *client) askRemote(
	l grid.ShardClient, s grid.Slot, level grid.Level, kind grid.Kind, body []byte,
) ([]byte, error) {
	c.tries++
	if err := l.Ask(s, level, kind, body, grid.Ref{ID: c.tries, Kind: kind}); err != nil {
		return nil, err
	}
	l.Flush()
	a, ok := c.wait()
	switch {
	case !ok:
		return nil, errDown
	case a.err != nil:
		return nil, a.err
	case a.status == grid.StatusPartial:
		return a.body, grid.ErrPartial
	case a.status != 0:
		in := pack.NewCursor(a.body)
		refusal, err := fault.Decode(&in)
		c.w.failIf(err != nil, "decode an error: %v", err)
		return nil, refusal
	}
	return a.body, nil
}

func (c *client) confirm(l grid.ShardClient, s grid.Slot) error {
	c.tries++
	if err := l.Confirm(s, grid.Ref{ID: c.tries}); err != nil {
		return err
	}
	l.Flush()
	switch a, ok := c.wait(); {
	case !ok:
		return errDown
	case a.err != nil:
		return a.err
	case !a.confirmed:
		return errDown
	}
	return nil
}
