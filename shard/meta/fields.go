package meta

import (
	"bytes"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/pack"
)

// append encodes the profile as [identity, peer address, client address, HTTP address, zone,
// LevelMin, LevelMax, DeadAfter in µs].
func (p *Profile) append(b []byte) []byte {
	b = pack.AppendBytes(pack.AppendArray(b, 8), p.Identity[:])
	b = pack.AppendString(b, p.Peer)
	b = pack.AppendString(b, p.Client)
	b = pack.AppendString(b, p.HTTP)
	b = pack.AppendString(b, p.Zone)
	b = pack.AppendUint(b, p.LevelMin)
	b = pack.AppendUint(b, p.LevelMax)
	return pack.AppendUint(b, uint64(p.DeadAfter.Microseconds()))
}

func (p *Profile) decode(in *pack.Cursor) {
	more := in.Fields(8)
	decodeID(in, p.Identity[:])
	p.Peer, p.Client, p.HTTP = string(in.String()), string(in.String()), string(in.String())
	p.Zone = string(in.String())
	p.LevelMin, p.LevelMax = in.Uint(), in.Uint()
	p.DeadAfter = time.Duration(min(in.Uint(), math.MaxInt64/1000)) * time.Microsecond
	_ = in.End(more)
}

// append encodes a Raft configuration as [term, log index, voting nodes, non-voting nodes].
func (c *Configuration) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 4), c.Term)
	b = pack.AppendUint(b, c.Index)
	return appendNumbers(appendNumbers(b, c.Voters), c.Learners)
}

func (c *Configuration) decode(in *pack.Cursor) {
	more := in.Fields(4)
	c.Term, c.Index = in.Uint(), in.Uint()
	c.Voters, c.Learners = decodeNumbers(in), decodeNumbers(in)
	_ = in.End(more)
}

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
		numbers = append(numbers, number(in))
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

// decodeID reads a 16-byte ID. Any other length leaves the ID zero, which fails validation.
func decodeID(in *pack.Cursor, id []byte) {
	if b := in.Bytes(); len(b) == len(id) {
		copy(id, b)
	}
}
