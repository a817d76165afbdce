package grid

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Scatter serves requests for an object that is spread over several slots, such as a striped board.
// A request first goes to the object's home slot, which is chosen by the object's name and knows
// the other slots.
//
//   - For a read, the home slot returns its own part with ErrPartial. Gather fetches the rest.
//   - For a write that belongs in another slot, the home slot returns a Redirect. Learn caches
//     the destination.
//
// Objects in a single slot need neither step, so they pay no overhead.
type Scatter interface {
	// Gather completes the home slot's partial reply to a query by reading the other slots. It
	// appends the whole reply to out, or returns out unchanged on error. It runs on an event loop
	// if all slots are local, and otherwise on a goroutine that may block.
	Gather(body, part []byte, read Read, out []byte) ([]byte, error)
	// Learn caches the destination of a redirected command, so that Prepare can route directly next
	// time. It is safe for concurrent use.
	Learn(body []byte)
}

// Read answers a query of one slot from memory, as ShardClient.Read does.
type Read func(slot Slot, kind Kind, body, out []byte) ([]byte, error)

// Redirect is the error that Apply returns, without changing anything, for a command that belongs
// to another slot. The edge transparently sends Body to Slot with the same kind and request id. A
// redirect is not stored as the request's result. Features must ensure that a command needs only a
// few redirects.
type Redirect struct {
	Slot Slot
	Body []byte
}

// StatusRedirect is the status byte of an outcome that holds an encoded Redirect. It is not a
// fault.Code.
const StatusRedirect = 0xff

// Error describes the redirect for callers that do not follow it.
func (e *Redirect) Error() string { return fmt.Sprintf("the command belongs to slot %d", e.Slot) }

// redirectFields is the number of fields in an encoded Redirect.
const redirectFields = 5

// Append encodes the redirect as an array of the destination slot, the Seq, Low and Mark fields of
// the command's request id, and the command's body.
func (e *Redirect) Append(b []byte, id *RequestID) []byte {
	b = pack.AppendUint(pack.AppendArray(b, redirectFields), uint64(e.Slot))
	b = pack.AppendUint(b, id.Seq)
	b = pack.AppendUint(b, id.Low)
	b = pack.AppendUint(b, uint64(id.Mark))
	return pack.AppendBytes(b, e.Body)
}

// ReadRedirect decodes the output of Redirect.Append. Body aliases the input, and id.Client is not
// encoded, so the caller must fill it in.
func ReadRedirect(outcome []byte) (e Redirect, id RequestID, err error) {
	in := pack.NewCursor(outcome)
	n := in.Array()
	slot := in.Uint()
	id.Seq, id.Low = in.Uint(), in.Uint()
	mark := in.Uint()
	e.Body = in.Bytes()
	switch err := in.Done(); {
	case err != nil:
		return e, id, fmt.Errorf("decode a redirect: %w", err)
	case n != redirectFields || slot >= Slots || mark > 1<<32-1:
		return e, id, fmt.Errorf("decode a redirect: %d fields, slot %d, mark %d",
			n, slot, mark)
	}
	e.Slot, id.Mark = Slot(slot), uint32(mark)
	return e, id, nil
}

// Gathering assembles the reply to a read that spans several slots. A Gathering handles one read at
// a time.
type Gathering struct {
	Level Level // the consistency level at which the slots are queried
	// Read queries one slot.
	Read Read

	age ReplyAge
	cut Read // g.readPart, cached to avoid an allocation per read
}

// Finish appends the complete reply to out, given the partial reply from the first slot. On error
// it returns out unchanged.
func (g *Gathering) Finish(s Scatter, body, part, out []byte) ([]byte, error) {
	g.age = ReplyAge{Level: g.Level}
	if g.cut == nil {
		g.cut = g.readPart
	}
	part, err := g.age.Cut(part)
	if err != nil {
		return out, err
	}
	reply, err := s.Gather(body, part, g.cut, out)
	if err != nil {
		return out, err
	}
	if g.Level == Stale {
		var room [16]byte
		reply = slices.Insert(reply, len(out), g.age.Begin(room[:0])...)
	}
	return reply, nil
}

// readPart queries one slot. A reply to a Stale read starts with the age of its data, which
// readPart records and removes.
func (g *Gathering) readPart(slot Slot, kind Kind, body, out []byte) ([]byte, error) {
	reply, err := g.Read(slot, kind, body, out)
	if err != nil || g.Level != Stale {
		return reply, err
	}
	part, err := g.age.Cut(reply[len(out):])
	if err != nil {
		return out, err
	}
	return append(reply[:len(out)], part...), nil
}

// Follow records a redirect so that later commands go directly to the right slot.
func (o *Op) Follow(to *Redirect) error {
	if o.Scatter == nil {
		return fault.New(fault.Internal, "%s does not support redirects", o.Name)
	}
	o.Scatter.Learn(to.Body)
	return nil
}
