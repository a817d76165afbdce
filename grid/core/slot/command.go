package slot

import (
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Command is one write to one slot, as stored in a log entry.
type Command struct {
	Slot grid.Slot
	Kind grid.Kind
	ID   grid.RequestID
	Body []byte // msgpack array from Op.Prepare; points into the log entry's buffer
}

// commandFields is the length of an encoded Command. Its elements are Slot, Kind, the four fields
// of ID (Client, Seq, Low and Mark) and Body. ID.Life follows unless it is grid.Brief.
const commandFields = 7

// Append appends the command in its log format.
func (c *Command) Append(b []byte) []byte {
	fields := commandFields
	if c.ID.Life != grid.Brief {
		fields++
	}
	b = pack.AppendArray(b, fields)
	b = pack.AppendUint(b, uint64(c.Slot))
	b = pack.AppendUint(b, uint64(c.Kind))
	b = pack.AppendBytes(b, c.ID.Client[:])
	b = pack.AppendUint(b, c.ID.Seq)
	b = pack.AppendUint(b, c.ID.Low)
	b = pack.AppendUint(b, uint64(c.ID.Mark))
	b = append(b, c.Body...)
	if c.ID.Life != grid.Brief {
		b = pack.AppendUint(b, uint64(c.ID.Life))
	}
	return b
}

// mark returns a fingerprint for detecting a different request that reuses the request id. Hashing
// Body would not work, because Body includes the caller's session id, which may differ on a retry.
func (c *Command) mark() uint32 { return c.ID.Mark ^ uint32(c.Kind) }

// Decode reads one command. Body aliases the cursor's input.
func (c *Command) Decode(in *pack.Cursor) error {
	more := in.Fields(commandFields)
	number, kind, client := in.Uint(), in.Uint(), in.Bytes()
	c.ID.Seq, c.ID.Low = in.Uint(), in.Uint()
	mark := in.Uint()
	c.Body = in.Raw()
	life := uint64(grid.Brief)
	if more > 0 {
		life = in.Uint()
		more--
	}
	if err := in.End(more); err != nil {
		return fmt.Errorf("decode a command: %w", err)
	}
	switch {
	case number >= grid.Slots:
		return fmt.Errorf("decode a command: slot %d, want less than %d", number, grid.Slots)
	case kind > 0xffff:
		return fmt.Errorf("decode a command: kind %d, want at most 65535", kind)
	case mark > math.MaxUint32:
		return fmt.Errorf("decode a command: mark %d, want at most 2^32-1", mark)
	case life > uint64(grid.OfStep):
		return fmt.Errorf("decode a command: a request id with the unknown life %d", life)
	case len(client) != len(c.ID.Client):
		return fmt.Errorf("decode a command: a client id of %d bytes, want 16", len(client))
	}
	c.Slot, c.Kind = grid.Slot(number), grid.Kind(kind)
	c.ID.Mark = uint32(mark)
	c.ID.Life = grid.Life(life)
	copy(c.ID.Client[:], client)
	return nil
}
