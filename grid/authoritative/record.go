package authoritative

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// record is the replicated state of one match.
type record struct {
	directory.Entry
	host       grid.Origin
	epoch      uint64 // incremented each time a host takes the match over
	version    uint64 // update number within the epoch; stale updates are ignored
	checkpoint []byte // the match's last saved state (see loop.save), or nil
}

// change is the body of a command from a host to a match's slot. It holds the match's new record
// and the players to remove. Encoding: [stream key, the five fields of record, [player to remove,
// …]].
type change struct {
	record
	leave []Player
}

const changeFields = 7

// checkpointBytesMax limits a checkpoint, which holds the handler's state and the player lists.
const checkpointBytesMax = 2 * StateBytesMax

func (c *change) append(b []byte) []byte {
	b = c.Entry.Append(pack.AppendBytes(pack.AppendArray(b, changeFields), match.Key(c.ID)))
	b = pack.AppendUint(pack.AppendUint(pack.AppendUint(b, uint64(c.host)), c.epoch), c.version)
	return appendPlayers(pack.AppendBytes(b, c.checkpoint), c.leave)
}

func readChange(in *pack.Cursor) (c change, err error) {
	more := in.Fields(changeFields)
	key := in.Bytes()
	if c.Entry, err = directory.DecodeEntry(in); err != nil {
		return c, err
	}
	c.host, c.epoch, c.version = grid.Origin(in.Uint()), in.Uint(), in.Uint()
	if saved := in.Bytes(); len(saved) > 0 {
		c.checkpoint = bytes.Clone(saved)
	}
	if c.leave, err = readPlayers(in); err != nil {
		return c, err
	}
	if !bytes.Equal(key, match.Key(c.ID)) || match.SortOf(c.ID) != match.Authoritative {
		return c, errNotFound
	}
	return c, cmp.Or(in.End(more), checkRate(c.Rate),
		checkSize("a module's name", len(c.Module), ModuleBytesMax),
		checkSize("a label", len(c.Label), LabelBytesMax),
		checkSize("a checkpoint", len(c.checkpoint), checkpointBytesMax))
}

func checkRate(rate int) error {
	if rate < 1 || rate > RateMax {
		return fault.New(fault.InvalidArgument, "%d ticks a second: use 1 to %d", rate, RateMax)
	}
	return nil
}

// Encode writes a snapshot of the slot's match records: [count], followed by each record in key
// order. Records use the same encoding as commands (see change).
func (s *Matches) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(s.byKey.Len())))
	s.byKey.Scan(func(_ string, r *record) bool {
		e.End((&change{record: *r}).append(e.Begin()))
		return e.Err() == nil
	})
}

// Decode reads a snapshot written by Encode, and consumes nothing after it.
func Decode(d *pack.Decoder) (*Matches, error) {
	head := d.Next()
	more := head.Fields(1)
	count := head.Uint()
	if err := head.End(more); err != nil {
		return nil, fmt.Errorf("decode authoritative match count: %w", err)
	}
	s, last := New(), grid.ID{}
	for i := range count {
		c, err := readChange(d.Next())
		if err == nil && bytes.Compare(c.ID[:], last[:]) <= 0 {
			err = fmt.Errorf("id is out of order after %v", last)
		}
		if err != nil {
			return nil, fmt.Errorf("match %d of %d: %w", i+1, count, err)
		}
		s.put(nil, nil, &c.record)
		last = c.ID
	}
	return s, nil
}
