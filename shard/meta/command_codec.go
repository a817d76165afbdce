package meta

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

const foundFields = 9

// Kind returns KindBootstrap.
func (c *Bootstrap) Kind() grid.Kind { return KindBootstrap }

// Append encodes the command as an array of its fields in declaration order. Gone is omitted if it
// is empty.
func (c *Bootstrap) Append(b []byte) []byte {
	fields := foundFields
	if len(c.Gone) > 0 {
		fields++
	}
	b = pack.AppendBytes(pack.AppendArray(b, fields), c.Cluster[:])
	b = pack.AppendUint(b, c.Incarnation)
	b = pack.AppendUint(b, c.Nonce)
	b = c.Founder.append(b)
	b = pack.AppendUint(b, c.Level)
	b = pack.AppendUint(b, uint64(c.Replicas))
	b = c.Table.Append(b)
	b = pack.AppendBytes(appendKeys(b, c.Tokens), c.Server)
	if len(c.Gone) > 0 {
		b = c.Gone.Append(b)
	}
	return b
}

func (c *Bootstrap) decode(in *pack.Cursor) {
	more := in.Fields(foundFields)
	decodeID(in, c.Cluster[:])
	c.Incarnation, c.Nonce = in.Uint(), in.Uint()
	c.Founder.decode(in)
	c.Level, c.Replicas = in.Uint(), small(in)
	// An invalid table decodes to nil, which Bootstrap.check rejects.
	c.Table, _ = shard.DecodeTable(in.Raw())
	c.Tokens, c.Server = decodeKeys(in), clone(in.Bytes())
	if more > 0 {
		var err error
		if c.Gone, err = grid.ReadFences(in); err != nil {
			c.Gone = grid.Fences{0} // an invalid node number, so that validation fails
		}
		more--
	}
	_ = in.End(more)
}

// Kind returns KindJoin.
func (c *Join) Kind() grid.Kind { return KindJoin }

// Append encodes the command as an array that holds the joining node's Profile.
func (c *Join) Append(b []byte) []byte { return c.Profile.append(pack.AppendArray(b, 1)) }

func (c *Join) decode(in *pack.Cursor) {
	more := in.Fields(1)
	c.Profile.decode(in)
	_ = in.End(more)
}

// Kind returns KindStart.
func (c *Start) Kind() grid.Kind { return KindStart }

// Append encodes the command as an array of its fields in declaration order.
func (c *Start) Append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 4), uint64(c.Number))
	b = pack.AppendUint(b, c.Incarnation)
	b = pack.AppendUint(b, c.Nonce)
	return c.Profile.append(b)
}

func (c *Start) decode(in *pack.Cursor) {
	more := in.Fields(4)
	c.Number, c.Incarnation, c.Nonce = number(in), in.Uint(), in.Uint()
	c.Profile.decode(in)
	_ = in.End(more)
}

// Kind returns KindDead.
func (c *DeclareDead) Kind() grid.Kind { return KindDead }

// Append encodes the command as [node number, node's incarnation].
func (c *DeclareDead) Append(b []byte) []byte { return appendPair(b, c.Number, c.Incarnation) }

func (c *DeclareDead) decode(in *pack.Cursor) { c.Number, c.Incarnation = decodePair(in) }

// Kind returns KindLeave.
func (c *Leave) Kind() grid.Kind { return KindLeave }

// Append encodes the command as [node number, node's incarnation].
func (c *Leave) Append(b []byte) []byte { return appendPair(b, c.Number, c.Incarnation) }

func (c *Leave) decode(in *pack.Cursor) { c.Number, c.Incarnation = decodePair(in) }

func appendPair(b []byte, number uint32, incarnation uint64) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 2), uint64(number))
	return pack.AppendUint(b, incarnation)
}

func decodePair(in *pack.Cursor) (node uint32, incarnation uint64) {
	more := in.Fields(2)
	node, incarnation = number(in), in.Uint()
	_ = in.End(more)
	return node, incarnation
}

// Kind returns KindForget.
func (c *Forget) Kind() grid.Kind { return KindForget }

// Append encodes the command as [node number].
func (c *Forget) Append(b []byte) []byte {
	return pack.AppendUint(pack.AppendArray(b, 1), uint64(c.Number))
}

func (c *Forget) decode(in *pack.Cursor) {
	more := in.Fields(1)
	c.Number = number(in)
	_ = in.End(more)
}

// Kind returns KindPlace.
func (c *Place) Kind() grid.Kind { return KindPlace }

// Append encodes the command as [shard number, [node number…], topology version].
func (c *Place) Append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 3), uint64(c.Shard))
	b = appendNumbers(b, c.Replicas)
	return pack.AppendUint(b, c.Version)
}

func (c *Place) decode(in *pack.Cursor) {
	more := in.Fields(3)
	c.Shard, c.Replicas, c.Version = small(in), decodeNumbers(in), in.Uint()
	_ = in.End(more)
}

// Kind returns KindReport.
func (c *Report) Kind() grid.Kind { return KindReport }

// Append encodes the command as [shard number, Raft configuration].
func (c *Report) Append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 2), uint64(c.Shard))
	return c.Configuration.append(b)
}

func (c *Report) decode(in *pack.Cursor) {
	more := in.Fields(2)
	c.Shard = small(in)
	c.Configuration.decode(in)
	_ = in.End(more)
}

// Kind returns KindSetLevel.
func (c *SetLevel) Kind() grid.Kind { return KindSetLevel }

// Append encodes the command as [feature level].
func (c *SetLevel) Append(b []byte) []byte {
	return pack.AppendUint(pack.AppendArray(b, 1), c.Level)
}

func (c *SetLevel) decode(in *pack.Cursor) {
	more := in.Fields(1)
	c.Level = in.Uint()
	_ = in.End(more)
}

// Kind returns KindSetKeys.
func (c *SetKeys) Kind() grid.Kind { return KindSetKeys }

// Append encodes the command as [[session token key…], server key, topology version].
func (c *SetKeys) Append(b []byte) []byte {
	b = appendKeys(pack.AppendArray(b, 3), c.Tokens)
	return pack.AppendUint(pack.AppendBytes(b, c.Server), c.Version)
}

func (c *SetKeys) decode(in *pack.Cursor) {
	more := in.Fields(3)
	c.Tokens, c.Server, c.Version = decodeKeys(in), clone(in.Bytes()), in.Uint()
	_ = in.End(more)
}

// Kind returns KindSetReplicas.
func (c *SetReplicas) Kind() grid.Kind { return KindSetReplicas }

// Append encodes the command as [replicas per shard, topology version].
func (c *SetReplicas) Append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 2), uint64(c.Replicas))
	return pack.AppendUint(b, c.Version)
}

func (c *SetReplicas) decode(in *pack.Cursor) {
	more := in.Fields(2)
	c.Replicas, c.Version = small(in), in.Uint()
	_ = in.End(more)
}

// small reads an integer. A value that is too large is clamped instead of overflowing, so that
// validation rejects it.
func small(in *pack.Cursor) int { return int(min(in.Uint(), math.MaxInt32)) }

// number reads a node number. It returns 0, which no node has, if the value is too large.
func number(in *pack.Cursor) uint32 {
	if n := in.Uint(); n <= NumberMax {
		return uint32(n)
	}
	return 0
}
