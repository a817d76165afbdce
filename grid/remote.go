package grid

import (
	"errors"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid/pack"
)

// ErrRemote means that another node currently serves the slot. Use ShardClient.Ask to forward the
// query.
var ErrRemote = errors.New("the slot is served by another node: it is asked")

// StatusPartial is the status byte that marks a reply to ShardClient.Ask as incomplete.
// ShardClient.Read signals the same condition with ErrPartial. StatusPartial is not a fault.Code.
const StatusPartial = 0xfe

// staleFields is the length of the array that answers a Stale read. Its elements are the age of the
// data and the query's reply.
const staleFields = 2

// BeginStale appends the prefix of a Stale read's [age, reply] array; the caller appends the reply.
// age is the time in microseconds since the replica last held every acknowledged write. It is sent
// in milliseconds, rounded up.
func BeginStale(b []byte, age int64) []byte {
	ms := (max(age, 0) + 999) / 1000
	return pack.AppendUint(pack.AppendArray(b, staleFields), uint64(min(ms, math.MaxUint32)))
}

// CutStale splits the reply to a Stale read into its age in milliseconds and the inner reply, which
// aliases the input.
func CutStale(reply []byte) (age uint32, rest []byte, err error) {
	in := pack.NewCursor(reply)
	n, ms := in.Array(), in.Uint()
	switch err := in.Err(); {
	case err != nil:
		return 0, nil, fmt.Errorf("decode the age of a reply: %w", err)
	case n != staleFields || ms > math.MaxUint32:
		return 0, nil, fmt.Errorf("decode the age of a reply: %d fields, %d ms", n, ms)
	}
	return uint32(ms), in.Rest(), nil
}

// ReplyAge computes how out of date the reply to a Stale read is when it combines the replies of
// several slots. The oldest of those replies determines the age. At other read levels, replies have
// no age and pass through unchanged.
type ReplyAge struct {
	Level Level
	ms    uint32 // age of the oldest partial reply, in milliseconds
}

// Cut removes the age from the start of a partial reply, and keeps the highest age seen so far.
func (a *ReplyAge) Cut(part []byte) ([]byte, error) {
	if a.Level != Stale {
		return part, nil
	}
	age, rest, err := CutStale(part)
	a.ms = max(a.ms, age)
	return rest, err
}

// Begin appends the prefix that gives the age of the combined reply. It appends nothing unless the
// read level is Stale.
func (a *ReplyAge) Begin(b []byte) []byte {
	if a.Level != Stale {
		return b
	}
	return BeginStale(b, int64(a.ms)*1000)
}
