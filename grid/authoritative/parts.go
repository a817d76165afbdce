package authoritative

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// A checkpoint that does not fit into one command is split. The host sends its first parts with
// kindPart, and then the last one with kindUpdate, which makes all of them the checkpoint.
const (
	partsLevel   = 6
	partBytesMax = checkpointBytesMax
	partsMax     = StateBytesMax/partBytesMax + 1 // the players take room too
	// savedBytesMax limits a whole checkpoint.
	savedBytesMax = partsMax*partBytesMax + checkpointBytesMax
)

// parts holds the first parts of a match's checkpoints. It is immutable.
type parts struct {
	current [][]byte
	next    [][]byte
	version uint64 // of the update that will complete next
}

// partCommand stores a part of the next checkpoint.
//
//codec:generate command
type partCommand struct {
	key     []byte `codec:"view"`
	host    grid.Origin
	epoch   uint64
	version uint64
	index   int
	data    []byte
}

func (c *partCommand) validate() error {
	return cmp.Or(checkSize("a part", len(c.data), partBytesMax), checkIndex(c.index, partsMax))
}

func checkIndex(index, count int) error {
	if index < 0 || index >= count {
		return fault.New(fault.OutOfRange, "there is no part %d of the checkpoint", index)
	}
	return nil
}

func (s *Matches) addPart(_ *grid.Turn, c partCommand) error {
	was, err := s.owned(c.key, c.host, c.epoch)
	if err != nil {
		return err
	}
	p, _ := s.parts.Get(string(c.key))
	if c.version <= was.version || c.version < p.version {
		return nil // a late duplicate
	}
	if c.version > p.version {
		p.version = c.version
		p.next = nil
	}
	if c.index != len(p.next) { // a duplicate is harmless
		return checkIndex(c.index, len(p.next))
	}
	p.next = append(slices.Clip(p.next), c.data)
	s.setParts(string(c.key), p)
	return nil
}

// appendToCheckpoint adds a step's history to the current checkpoint. It ignores c.index.
func (s *Matches) appendToCheckpoint(t *grid.Turn, c partCommand) error {
	was, err := s.owned(c.key, c.host, c.epoch)
	if err != nil || c.version <= was.version {
		return err
	}
	r := *was
	r.version = c.version
	r.checkpoint = slices.Concat(was.checkpoint, c.data)
	if len(r.checkpoint) > checkpointBytesMax {
		p, _ := s.parts.Get(string(c.key))
		if err := checkIndex(len(p.current), partsMax); err != nil {
			return err
		}
		p.current = append(slices.Clip(p.current), r.checkpoint[:partBytesMax])
		r.checkpoint = r.checkpoint[partBytesMax:]
		s.setParts(string(c.key), p)
	}
	s.put(t, was, r)
	return nil
}

// completeParts replaces the first parts of a match's checkpoint with an update's, if any.
func (s *Matches) completeParts(key string, version uint64) {
	var completed parts
	if p, _ := s.parts.Get(key); p.version == version {
		completed.current = p.next
	}
	s.setParts(key, completed)
}

// abandonParts drops an incomplete checkpoint.
func (s *Matches) abandonParts(key string) {
	p, _ := s.parts.Get(key)
	s.setParts(key, parts{current: p.current})
}

func (s *Matches) setParts(key string, p parts) {
	var was parts
	if len(p.current)+len(p.next) == 0 {
		was, _ = s.parts.Delete(key)
	} else {
		was, _ = s.parts.Set(key, p)
	}
	s.checkpoints.Bytes += p.bytes() - was.bytes()
}

func (p parts) bytes() (sum int64) {
	for _, data := range slices.Concat(p.current, p.next) {
		sum += int64(len(data))
	}
	return sum
}

//codec:generate command
type partQuery struct {
	key   []byte `codec:"view"`
	index int
}

//codec:generate reply
type partReply struct {
	data []byte `codec:"view"`
}

func (s *Matches) getPart(q partQuery) (partReply, error) {
	p, _ := s.parts.Get(string(q.key))
	if err := checkIndex(q.index, len(p.current)); err != nil {
		return partReply{}, err
	}
	return partReply{p.current[q.index]}, nil
}

// encode writes [key, version, current parts, next parts], and then each part as a value.
func (p parts) encode(e *pack.Encoder, key string) {
	b := pack.AppendString(pack.AppendArray(e.Begin(), 4), key)
	b = pack.AppendUint(b, p.version)
	b = pack.AppendUint(b, uint64(len(p.current)))
	e.End(pack.AppendUint(b, uint64(len(p.next))))
	for _, data := range slices.Concat(p.current, p.next) {
		e.End(pack.AppendBytes(e.Begin(), data))
	}
}

func decodeParts(d *pack.Decoder) (key string, p parts, err error) {
	head := d.Next()
	more := head.Fields(4)
	key = string(head.String())
	p.version = head.Uint()
	current := head.Uint()
	next := head.Uint()
	if err := head.End(more); err != nil {
		return "", p, err
	}
	if current > partsMax || next > partsMax || current+next == 0 {
		return "", p, fmt.Errorf("a checkpoint has %d and %d parts", current, next)
	}
	all := make([][]byte, current+next)
	for i := range all {
		in := d.Next()
		all[i] = bytes.Clone(in.Bytes())
		if err := in.Err(); err != nil {
			return "", p, err
		}
	}
	p.current = all[:current]
	p.next = all[current:]
	return key, p, nil
}
