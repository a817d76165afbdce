package leaderboard

import (
	"math"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// Boards is the state of all boards of one slot.
type Boards struct {
	gen        uint64 // the current copy-on-write generation; Clone increments it
	byName     paged.Map[*board, boardCodec]
	records    int                  // number of records in all boards and periods
	extraBytes int                  // bytes of record metadata and optional fields
	texts      int                  // bytes of board names and other strings
	timers     *btree.BTreeG[timer] // each board's next scheduled event; allocated on first use
	next       int64                // the time of the earliest timer
	// striped counts the striped boards whose first stripe is in this slot.
	striped int
	stripes int // number of stripes in this slot, excluding each board's first
	shadows int // number of hidden boards for shadow-banned players' records
	// hashCursors is set once a command has run at feature level 2 or above. Pagination cursors
	// then include a hash of the board's name, so that other boards can reject them.
	hashCursors bool

	hasSealed  bool  // a board has had a sealed period
	savedBytes int64 // the memory that sealed periods saved at the last sweep
}

// board is a whole leaderboard, one stripe of a leaderboard, or the hidden "shadow board" that
// holds the records of shadow-banned players. Descending boards store negated scores, so that the
// lowest stored value always ranks first.
type board struct {
	gen  uint64 // the Boards generation that may modify this board in place; others must copy it
	name string // the board's name, plus a suffix for a stripe or shadow board
	settings
	born    int64    // logical creation time of a striped board
	leaving uint64   // during deletion, a bit mask of the board's stripes that still exist
	part    stripe   // which stripe this is; zero for a first stripe or an unstriped board
	window  opening  // when a tournament's current round accepts scores
	now     period   // the current period, which receives all scores
	past    []period // retained past periods, oldest first; never modified in place
	// entrants is Nakama's count of the players in one tournament round; see InfoReply.Entrants.
	entrants Period
	held     holds // the periods whose callbacks have not succeeded
}

// New returns the state of a slot without boards.
func New() *Boards { return &Boards{gen: 1, next: math.MaxInt64} }

// Len returns the number of boards and their total number of records.
func (b *Boards) Len() (boards, records int) { return b.byName.Len() - b.shadows, b.records }

// Clone returns an immutable copy of the slot's boards in constant time. The copy supports only
// Encode, Segments and work on gaps, which may run on any goroutine while the original changes.
// Afterwards, the original copies shared data before modifying it. The caller must have exclusive
// access to b.
func (b *Boards) Clone() *Boards {
	c := &Boards{gen: b.gen, byName: b.byName.Clone(), records: b.records,
		shadows: b.shadows, hashCursors: b.hashCursors, hasSealed: b.hasSealed}
	b.gen++
	return c
}

// get returns the board with the given key, unless it is being deleted.
func (b *Boards) get(key string) (*board, bool) {
	x, ok := b.byName.Get(key)
	return x, ok && x.leaving == 0
}

// noBoard returns the error for a board that does not exist.
func noBoard(key string) error {
	return fault.Define(fault.NotFound, "board.not_found",
		"there is no board %q: create it first, with board.create and a server key",
		displayName(key))
}

// lookup returns the board or stripe to read. If the key names a whole striped board, the gateway
// must query every stripe. In that case lookup returns grid.ErrPartial, and appends the board's
// layout to the out buffer: [creation time, stripe count, sort order, period end, hashCursors].
func (b *Boards) lookup(key string, out []byte) (*board, []byte, error) {
	x, ok := b.get(key)
	if ok && x.stripes == 0 {
		return x, out, nil
	}
	if ok {
		out = pack.AppendInt(pack.AppendArray(out, partFields), x.born)
		out = pack.AppendUint(out, uint64(x.stripes))
		out = pack.AppendUint(out, uint64(x.sort))
		out = pack.AppendInt(out, x.now.end)
		return nil, pack.AppendBool(out, b.hashCursors), grid.ErrPartial
	}
	if s, ok := parseStripe(key); ok && s.number == 0 {
		x, ok := b.get(s.name)
		if ok && x.born == s.born && x.stripes == s.of {
			return x, out, nil
		}
	}
	return nil, out, noBoard(key)
}

// partFields is the number of fields in the description of a striped board that a slot returns to
// gateways.
const partFields = 5

// boardHash returns the hash of the board's name to include in cursors. It returns 0 if the
// slot has run no command since feature level 1.
func (b *Boards) boardHash(x *board) uint32 {
	if !b.hashCursors {
		return 0
	}
	return hashName(x.name)
}

// isStriped reports whether x is any stripe of a striped board, including the first.
func (x *board) isStriped() bool { return x.stripes > 0 || x.part.of > 0 }

// add inserts a board, updates the slot's size counters and schedules the board's timer.
func (b *Boards) add(x *board) {
	b.byName.Set(x.name, x)
	b.hasSealed = b.hasSealed || x.hasSealed()
	b.records += x.records()
	b.extraBytes += x.extraBytes()
	b.texts += x.texts()
	b.setTimer(x, math.MaxInt64)
	b.count(x, 1)
}

// drop removes a board and returns how many records it had.
func (b *Boards) drop(x *board) int {
	b.byName.Delete(x.name)
	b.dropTimer(x)
	b.count(x, -1)
	if s := b.shadow(x); s != nil {
		b.drop(s)
	}
	records := x.records()
	b.records -= records
	b.extraBytes -= x.extraBytes()
	b.texts -= x.texts()
	return records
}

// holds reports whether an owner's record belongs in this stripe. It is always true for a board
// without stripes.
func (x *board) holds(owner *grid.ID) bool {
	switch {
	case x.stripes > 0:
		return stripeOf(owner, x.stripes) == 0
	case x.part.of > 0:
		return stripeOf(owner, x.part.of) == x.part.number
	}
	return true
}

// count adds n to the slot's count of striped boards, stripes or shadow boards, depending on which
// of these x is. They are counted separately because their limits differ.
func (b *Boards) count(x *board, n int) {
	switch {
	case isShadow(x.name):
		b.shadows += n
	case x.stripes > 0:
		b.striped += n
	case x.part.of > 0:
		b.stripes += n
	}
}

// writable returns a version of the board that is safe to modify. If x is shared with a clone, it
// is replaced with a copy.
func (b *Boards) writable(x *board) *board {
	if x.gen == b.gen {
		return x
	}
	c := *x
	c.gen = b.gen
	c.now.fork(b.gen)
	b.byName.Set(c.name, &c)
	return &c
}

// key converts a score to a sort key, for which lower is better. Calling it on a sort key gives the
// score back.
func (s Sort) key(score int64) int64 {
	if s == Descending {
		return -score
	}
	return score
}

// appendRecord encodes a stored record for a reply.
func (x *board) appendRecord(b []byte, p *period, l *ranking.Line, rank int) []byte {
	note := ""
	if p.notes != nil {
		note = p.note(&l.Owner)
	}
	score, sub := x.scores(l)
	return appendRecord(b, &l.Owner, score, sub, shownStamp(l), rank, note, l.Detail)
}

// shownStamp returns a record's time. One that breaks ties by owner id has it only in its detail.
func shownStamp(l *ranking.Line) int64 {
	if l.Detail != nil && l.Detail.HasTimes() && isByOwner(l.Stamp) {
		return int64(l.Detail.Updated) * second
	}
	return l.Stamp
}

// appendForGateway encodes a stripe's record so that the gateway can reconstruct its sort key. It
// has the stored scores, and is marked if it is timed or belongs to an entrant without a score.
func (x *board) appendForGateway(b []byte, p *period, l *ranking.Line, rank int) []byte {
	if !isTimed(l) && !x.hasNoScore(l) {
		return x.appendRecord(b, p, l, rank)
	}
	b = appendScore(b, 5+markedFields, &l.Owner, x.sort.key(l.Score), x.sort.key(l.Sub), l.Stamp)
	return appendMarked(pack.AppendUint(b, uint64(rank)), p.note(&l.Owner), l.Detail)
}

// locate returns an owner's record in this period, along with the record's id.
func (p *period) locate(owner *grid.ID) (o ranking.Ordinal, r ranking.Record, found bool) {
	if o, found = p.set.Find(owner); !found {
		return 0, r, false
	}
	return o, p.set.At(o), true
}
