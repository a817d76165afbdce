package slot

import (
	"cmp"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Internal commands, which only nodes can propose. "Source" is the slot that sent the outbox
// messages, and "number" is a message's sequence number.
const (
	KindDeliver      grid.Kind = 0x00F1 // applies outbox messages: [source, number, kind, body, …]
	KindAcknowledged grid.Kind = 0x00F2 // drops delivered messages; see AppendAcknowledged
	KindDue          grid.Kind = 0x00F3 // runs scheduled work; the body is empty
	KindSweep        grid.Kind = 0x00F4 // cleans up after a dead gateway; the body is a Sweep
	KindDeleteUser   grid.Kind = 0x00F5 // deletes a user's data, except the account
)

const retryFull = time.Second

//codec:generate command
type acknowledgement struct {
	to   grid.Slot
	last uint64
}

// AppendAcknowledged appends the body of a KindAcknowledged command, which confirms that the given
// slot has applied all outbox messages numbered up to last.
func AppendAcknowledged(b []byte, to grid.Slot, last uint64) []byte {
	return appendAcknowledgement(b, acknowledgement{to, last})
}

// AppendDue appends the empty body of a KindDue command, which runs a slot's scheduled work.
func AppendDue(b []byte) []byte { return pack.AppendArray(b, 0) }

// Sweep is the body of KindSweep, which declares a node's earlier incarnations dead. shard.Machine
// records this in its grid.Fences and then applies the command to every slot of the shard.
//
//codec:generate command append=.Append
type Sweep struct {
	Origin grid.Origin // the node's lowest live incarnation
	Grace  int64       // how long the dead incarnations' sessions can be resumed, in microseconds
}

// Decode decodes the body of KindSweep into w.
func (w *Sweep) Decode(body []byte) (err error) {
	*w, err = w.Codec().Parse(body)
	return cmp.Or(err, checkEnd(body))
}

// checkEnd returns an error if any bytes follow the array in a command's body.
func checkEnd(body []byte) error {
	in := pack.NewCursor(body)
	in.Skip()
	return in.Done()
}

// strict adds checkEnd to a Handler.
func strict(h grid.Handler[*Slot]) grid.Handler[*Slot] {
	return func(s *Slot, t *grid.Turn, body, out []byte) ([]byte, error) {
		if err := checkEnd(body); err != nil {
			return out, err
		}
		return h(s, t, body, out)
	}
}

var internalCommands = grid.Handlers[*Slot]{
	KindDeliver:       (*Slot).deliver,
	KindAcknowledged:  strict(grid.Action((*Slot).acknowledged)),
	KindSettle:        strict(grid.Command((*Slot).settle)),
	KindDeleteUser:    grid.Action((*Slot).deleteUser),
	kindForgetSteps:   grid.Action((*Slot).forgetSteps),
	call.KindRemember: grid.Command((*Slot).remember),
	KindDue: grid.Action(func(s *Slot, t *grid.Turn, _ struct{}) error {
		if !s.outbox.full() {
			s.tick(t)
		}
		return nil
	}),
	KindSweep: strict(grid.Action(func(s *Slot, t *grid.Turn, w Sweep) error {
		s.sweep(t, w.Grace)
		return nil
	})),
}

// deliver applies outbox messages from another slot, skipping duplicates. Their replies are
// discarded; a destination responds with messages of its own.
func (s *Slot) deliver(t *grid.Turn, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	n := in.Array()
	source := in.Uint()
	if in.Err() == nil && (n < 1 || n%3 != 1 || source >= grid.Slots) {
		return out, fault.New(fault.InvalidArgument,
			"a delivery of %d fields from slot %d", n, source)
	}
	if err := checkMessages(in, n/3); err != nil {
		return out, err
	}
	applied := s.outbox.receipt(source)
	for len(in.Rest()) > 0 {
		var d message
		d.decode(&in)
		if d.number <= applied {
			continue
		}
		applied = d.number
		s.stamp++
		t.Stamp = s.stamp
		s.Execute(t, d.kind, d.body)
	}
	s.outbox.applied.Set(source, applied)
	return pack.AppendArray(out, 0), nil
}

// Execute implements grid.Local.
func (s *Slot) Execute(t *grid.Turn, kind grid.Kind, body []byte) {
	s.touch(kind)
	if f := s.writable(kind); f != nil {
		// An error means that the message is obsolete, for example because its session ended.
		_, _ = f.Apply(t, kind, body, nil)
	}
}

// checkMessages checks that all n messages can be decoded, so that a malformed batch is not partly
// applied.
func checkMessages(in pack.Cursor, n int) error {
	var d message
	for range n {
		d.decode(&in)
	}
	if err := in.Done(); err != nil {
		return fmt.Errorf("decode a delivery: %w", err)
	}
	return nil
}

func (s *Slot) acknowledged(_ *grid.Turn, a acknowledgement) error {
	if a.to >= grid.Slots {
		return fault.New(fault.InvalidArgument, "slot %d: there are %d", a.to, grid.Slots)
	}
	s.outbox.acknowledge(a.to, a.last)
	return nil
}
