package meta

import (
	"bytes"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// This file holds the formats that codec tags name, and the fields of the topology's encoding. A
// value that is out of range is decoded as one that fails validation.

// readID reads a 16-byte ID. Any other length gives the zero ID.
func readID(in *pack.Cursor) (id [16]byte) {
	if b := in.Bytes(); len(b) == len(id) {
		copy(id[:], b)
	}
	return id
}

// readNumber reads a node number. It returns 0, which no node has, if the value is too large.
func readNumber(in *pack.Cursor) uint32 {
	if n := in.Uint(); n <= NumberMax {
		return uint32(n)
	}
	return 0
}

func small(in *pack.Cursor) int { return int(min(in.Uint(), math.MaxInt32)) }

func readSlot(in *pack.Cursor) grid.Slot { return grid.Slot(min(in.Uint(), math.MaxUint16)) }

func appendMicros(b []byte, d time.Duration) []byte {
	return pack.AppendUint(b, uint64(d.Microseconds()))
}

func readMicros(in *pack.Cursor) time.Duration {
	return time.Duration(min(in.Uint(), math.MaxInt64/1000)) * time.Microsecond
}

// readTable returns nil for an invalid table.
func readTable(in *pack.Cursor) *shard.Table {
	t, _ := shard.DecodeTable(in.Raw())
	return t
}

func readGone(in *pack.Cursor) grid.Fences {
	if gone, err := grid.ReadFences(in); err == nil {
		return gone
	}
	return grid.Fences{0}
}

// appendDestinations encodes one flat array: [slot, shard, slot, shard, …].
func appendDestinations(b []byte, all []shard.Destination) []byte {
	b = pack.AppendArray(b, 2*len(all))
	for _, d := range all {
		b = pack.AppendUint(pack.AppendUint(b, uint64(d.Slot)), uint64(d.To))
	}
	return b
}

func readDestinations(in *pack.Cursor) (all []shard.Destination) {
	for range in.Array() / 2 {
		all = append(all, shard.Destination{Slot: readSlot(in), To: small(in)})
	}
	return all
}

// Append encodes the command as one flat array: [slot, epoch, slot, epoch, …].
func (c *Restart) Append(b []byte) []byte {
	b = pack.AppendArray(b, 2*len(c.Moves))
	for _, m := range c.Moves {
		b = pack.AppendUint(pack.AppendUint(b, uint64(m.Slot)), m.Epoch)
	}
	return b
}

func (c *Restart) decode(in *pack.Cursor) error {
	for range in.Array() / 2 {
		c.Moves = append(c.Moves, shard.Move{Slot: readSlot(in), Epoch: in.Uint()})
	}
	return in.Err()
}

// Append encodes the command like Restart.
func (c *Switch) Append(b []byte) []byte { return (*Restart)(c).Append(b) }

func (c *Switch) decode(in *pack.Cursor) error { return (*Restart)(c).decode(in) }

func appendNumbers(b []byte, numbers []uint32) []byte {
	b = pack.AppendArray(b, len(numbers))
	for _, n := range numbers {
		b = pack.AppendUint(b, uint64(n))
	}
	return b
}

// decodeNumbers reads an array of node numbers. It returns nil for an empty array.
func decodeNumbers(in *pack.Cursor) []uint32 {
	var numbers []uint32
	for range in.Array() {
		numbers = append(numbers, readNumber(in))
	}
	return numbers
}

// appendKeys encodes session token keys as an array of byte strings.
func appendKeys(b []byte, keys [][]byte) []byte {
	b = pack.AppendArray(b, len(keys))
	for _, k := range keys {
		b = pack.AppendBytes(b, k)
	}
	return b
}

func decodeKeys(in *pack.Cursor) [][]byte {
	var keys [][]byte
	for range in.Array() {
		keys = append(keys, clone(in.Bytes()))
	}
	return keys
}

// clone copies b, returning nil if it is empty.
func clone(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	return bytes.Clone(b)
}
