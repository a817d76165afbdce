package slot

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Internal commands, which only nodes can propose. Each body's fields are shown in brackets.
// "Source" and "destination" are the slots that send and receive outbox messages, and "number" is a
// message's sequence number.
const (
	KindDeliver      grid.Kind = 0x00F1 // applies outbox messages: [source, number, kind, body, …]
	KindAcknowledged grid.Kind = 0x00F2 // drops delivered messages: [destination, last number]
	KindDue          grid.Kind = 0x00F3 // runs scheduled work; the body is empty
	KindSweep        grid.Kind = 0x00F4 // cleans up after a dead gateway; the body is a Sweep
	KindDeleteUser   grid.Kind = 0x00F5 // deletes a user's data, except the account: [user]
)

const retryFull = time.Second

// AppendAcknowledged appends the body of a KindAcknowledged command, which confirms that the given
// slot has applied all outbox messages numbered up to last.
func AppendAcknowledged(b []byte, to grid.Slot, last uint64) []byte {
	b = pack.AppendArray(b, 2)
	b = pack.AppendUint(b, uint64(to))
	return pack.AppendUint(b, last)
}

// AppendDue appends the empty body of a KindDue command, which runs a slot's scheduled work.
func AppendDue(b []byte) []byte { return pack.AppendArray(b, 0) }

// Sweep is the body of KindSweep, which declares a node's earlier incarnations dead. shard.Machine
// records this in its grid.Fences and then applies the command to every slot of the shard.
type Sweep struct {
	Origin grid.Origin // the node's lowest live incarnation
	Grace  int64       // how long the dead incarnations' sessions can be resumed, in microseconds
}

// Append appends w, encoded as the body of KindSweep.
func (w *Sweep) Append(b []byte) []byte {
	b = pack.AppendArray(b, 2)
	b = pack.AppendUint(b, uint64(w.Origin))
	return pack.AppendInt(b, w.Grace)
}

// Decode decodes the body of KindSweep into w.
func (w *Sweep) Decode(body []byte) error {
	in := pack.NewCursor(body)
	n := in.Array()
	w.Origin, w.Grace = grid.Origin(in.Uint()), in.Int()
	return checkBody(&in, n, 2)
}

// checkBody finishes decoding a command body of n fields: it skips unknown trailing fields and
// returns any decoding error. The want argument is the number of required fields, which the caller
// has already read.
func checkBody(in *pack.Cursor, n, want int) error {
	for range n - want {
		in.Skip()
	}
	if err := in.Done(); err != nil {
		return fmt.Errorf("decode an internal command: %w", err)
	}
	if n < want {
		return fault.New(fault.InvalidArgument, "a command of %d fields: want %d", n, want)
	}
	return nil
}

// applyInternal executes an internal command.
func (s *Slot) applyInternal(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	var err error
	switch kind {
	case KindDeliver:
		err = s.deliver(t, body)
	case KindAcknowledged:
		err = s.acknowledged(body)
	case KindSettle:
		return s.settle(t, body, out)
	case KindDue:
		if !s.outbox.full() {
			s.tick(t)
		}
	case KindSweep:
		var w Sweep
		if err = w.Decode(body); err == nil {
			s.sweep(t, w.Grace)
		}
	case KindDeleteUser:
		if t.Users == nil { // releases without accounts do not know this command
			return out, unknownKind(kind)
		}
		err = s.deleteUser(t, body)
	default:
		return out, unknownKind(kind)
	}
	if err != nil {
		return out, err
	}
	return pack.AppendArray(out, 0), nil
}

// deliver applies outbox messages from another slot, skipping duplicates. Their replies are
// discarded; a destination responds with messages of its own.
func (s *Slot) deliver(t *grid.Turn, body []byte) error {
	in := pack.NewCursor(body)
	n := in.Array()
	source := in.Uint()
	if in.Err() == nil && (n < 1 || n%3 != 1 || source >= grid.Slots) {
		return fault.New(fault.InvalidArgument, "a delivery of %d fields from slot %d", n, source)
	}
	if err := checkMessages(in, n/3); err != nil {
		return err
	}
	applied := s.outbox.receipt(uint16(source))
	for len(in.Rest()) > 0 {
		var d message
		d.decode(&in)
		if d.number <= applied {
			continue
		}
		applied = d.number
		s.stamp++
		t.Stamp = s.stamp
		s.touch(d.kind)
		if f := s.writable(d.kind); f != nil {
			// An error means that the message is obsolete, for example because its session ended.
			_, _ = f.Apply(t, d.kind, d.body, nil)
		}
	}
	s.outbox.applied.Set(uint16(source), applied)
	return nil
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

func (s *Slot) acknowledged(body []byte) error {
	in := pack.NewCursor(body)
	n := in.Array()
	to, last := in.Uint(), in.Uint()
	if err := checkBody(&in, n, 2); err != nil {
		return err
	}
	if to >= grid.Slots {
		return fault.New(fault.InvalidArgument, "slot %d: there are %d", to, grid.Slots)
	}
	s.outbox.acknowledge(grid.Slot(to), last)
	return nil
}
