package leaderboard

import (
	"bytes"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// cursor is a pagination position within one period of a board. It holds a record's full sort key
// rather than a rank. The next page therefore continues at the right point even if ranks shift, or
// if that record is moved or removed.
type cursor struct {
	back      bool  // read the records before the position, not after it
	period    int64 // the period's end, or 0 if the board never resets
	at        ranking.Record
	boardHash uint32 // a hash of the board's name, or 0
}

// beyond is a sentinel position that sorts after all records. A page past the end of a board uses
// it for its Previous cursor.
var beyond = ranking.Record{
	Score: math.MaxInt64, Sub: math.MaxInt64, Stamp: math.MaxInt64,
	Owner: grid.ID(bytes.Repeat([]byte{0xff}, len(grid.ID{}))),
}

// placeFields is the number of fields in an encoded sort position: score, subscore, timestamp and
// owner.
const placeFields = 4

// appendPlace encodes a record's position in the sort order. It writes the real scores, not the
// negated ones that descending boards store.
func (s Sort) appendPlace(b []byte, at *ranking.Record) []byte {
	b = pack.AppendInt(b, s.key(at.Score))
	b = pack.AppendInt(b, s.key(at.Sub))
	b = pack.AppendInt(b, at.Stamp)
	return pack.AppendBytes(b, at.Owner[:])
}

// readPlace decodes a sort position that appendPlace encoded.
func (s Sort) readPlace(in *pack.Cursor) (at ranking.Record, ok bool) {
	score, sub := in.Int(), in.Int()
	at.Stamp = in.Int()
	owner := in.Bytes()
	if in.Err() != nil || len(owner) != len(at.Owner) ||
		score == math.MinInt64 || sub == math.MinInt64 {
		return at, false
	}
	at.Score, at.Sub = s.key(score), s.key(sub)
	copy(at.Owner[:], owner)
	return at, true
}

// cursorFields is the number of fields in an encoded cursor, not counting the optional hash of the
// board's name.
const cursorFields = 2 + placeFields

// append encodes the cursor as [back, period, score, subscore, timestamp, owner]. The hash of the
// board's name follows, unless it is 0.
func (c *cursor) append(b []byte, s Sort) []byte {
	fields := cursorFields
	if c.boardHash != 0 {
		fields++
	}
	b = pack.AppendBool(pack.AppendArray(b, fields), c.back)
	b = s.appendPlace(pack.AppendInt(b, c.period), &c.at)
	if c.boardHash != 0 {
		b = pack.AppendUint(b, uint64(c.boardHash))
	}
	return b
}

// appendField appends the encoded cursor as a byte string.
func (c *cursor) appendField(b []byte, s Sort) []byte {
	var room [CursorBytesMax]byte
	return pack.AppendBytes(b, c.append(room[:0], s))
}

// CursorAt returns the cursor for the page after a record, or before it if back is set, in the
// period with the given end. The record need not exist. Its ties are broken by owner id.
func (r *InfoReply) CursorAt(end int64, back bool, at *Record) []byte {
	s := settings{sort: r.Sort, created: r.Created}
	c := cursor{back: back, period: end, at: ranking.Record{Owner: at.Owner,
		Score: s.sort.key(at.Score), Sub: s.sort.key(at.Subscore), Stamp: s.tie(&at.Owner)}}
	return c.append(nil, s.sort)
}

// hashName hashes a board's name, so that cursors from other boards can be rejected.
func hashName(name string) uint32 { return uint32(xxhash.Sum64String(name)) }

var (
	errCursor = fault.New(fault.InvalidArgument,
		"invalid cursor: send the unmodified cursor from a previous page, or omit it")
	errOtherCursor = fault.New(fault.InvalidArgument,
		"the cursor is for another board or an expired period: start again without a cursor")
)

// readCursor decodes and validates a cursor.
func (s Sort) readCursor(b []byte) (c cursor, err error) {
	in := pack.NewCursor(b)
	n := in.Array()
	c.back, c.period = in.Bool(), in.Int()
	at, ok := s.readPlace(&in)
	c.at = at
	if n > cursorFields {
		c.boardHash = uint32(in.Uint())
		n--
	}
	if !ok || len(b) > CursorBytesMax || in.Done() != nil || n != cursorFields || c.period < 0 {
		return c, errCursor
	}
	return c, nil
}

// expired reports whether the cursor belongs to a period that is over. The now argument is the end
// time of the current period. A cursor for a future period is accepted, because this replica may
// not have applied the latest reset yet.
func (c *cursor) expired(now int64) bool {
	return c.period != now && (now == 0 || c.period < now)
}

// seek returns the zero-based rank at which the cursor's page starts, and the maximum number of
// records on that page.
func (c *cursor) seek(p *periodView, limit int) (from, count int) {
	from, there := p.seek(&c.at)
	if c.back {
		return max(0, from-limit), min(from, limit)
	}
	if there {
		from++
	}
	return from, limit
}
