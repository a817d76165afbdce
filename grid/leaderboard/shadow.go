package leaderboard

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// Records of shadow-banned players are stored on a shadow board: a second board in the same slot,
// with the same settings and periods. Other players' reads never touch the shadow board, so those
// reads reveal nothing and are not slowed down. A banned player's reads merge in that player's own
// record (view.go).
//
// In each period, an owner's record is on the public board or the shadow board, never both. The
// record moves when the ban is set or lifted (shadow_move.go). Because a write may be in flight at
// that moment, each write by the owner also moves the record if necessary. A backend's write goes
// to whichever board has the record. For a new record, the owner's slot supplies the ban status
// along with the names.

// shadowSuffix is appended to a board's key to form the key of its shadow board, which holds the
// records of shadow-banned players.
const shadowSuffix = "\x00"

func isShadow(key string) bool { return strings.HasSuffix(key, shadowSuffix) }

// shadow returns the hidden counterpart of board x, which holds the records of shadow-banned
// players. It returns nil if there is none.
func (b *Boards) shadow(x *board) *board {
	if b.shadows == 0 {
		return nil
	}
	var room [keyBytesMax + len(shadowSuffix)]byte
	s, _ := b.byName.Get(pack.View(append(append(room[:0], x.name...), shadowSuffix...)))
	return s
}

// openShadow returns the hidden counterpart of board x, which holds the records of shadow-banned
// players. If necessary, it creates the hidden board or advances it to the current period.
func (b *Boards) openShadow(x *board, stamp int64) *board {
	s := b.shadow(x)
	switch {
	case s == nil:
		s = x.newShadow(b.gen)
		b.add(s)
	case s.ended(stamp):
		s = b.nextPeriod(s, stamp)
	}
	return s
}

// newShadow returns an empty hidden board for the records of x's shadow-banned players.
func (x *board) newShadow(gen uint64) *board {
	s := &board{gen: gen, name: x.name + shadowSuffix, settings: x.settings, held: x.held}
	s.metadata, s.stripes = "", 0
	s.now = period{end: x.now.end, set: ranking.New(gen)}
	return s
}

// dropEmptyShadow drops x if it is a hidden board for shadow-banned players and has no records.
func (b *Boards) dropEmptyShadow(x *board) {
	if isShadow(x.name) && x.records() == 0 {
		b.drop(x)
	}
}

// findShadowed looks for the owner's record among the records of shadow-banned players. It does
// nothing if the record was already found on the public board.
func (s *location) findShadowed(b *Boards, stamp int64, owner *grid.ID) {
	if s.found {
		return
	}
	if x := b.shadow(s.board); x != nil && !x.ended(stamp) {
		if place, old, found := x.now.locate(owner); found {
			s.place, s.was, s.found, s.shadow = place, old, true, x
		}
	}
}

// touchesShadow reports whether a shadow ban hides the record, either before or after the write.
func (s *location) touchesShadow() bool { return s.hidden || s.shadow != nil }

// beginShadowed returns the board that a write belongs on: the hidden board if the owner is
// shadow-banned, otherwise the public one. It moves the existing record there if necessary.
func (b *Boards) beginShadowed(s *location, x *board, stamp int64) *board {
	from := x
	if s.shadow != nil {
		from = s.shadow
	}
	if s.hidden {
		x = b.openShadow(x, stamp)
	}
	if s.found && from.name != x.name {
		from, x = b.writable(from), b.writable(x)
		s.place = moveRecord(&from.now, &x.now, s.place)
		b.dropEmptyShadow(from)
	}
	return x
}

// rank returns the rank of a record that was just written. A shadow-banned owner gets the rank that
// the record would have on the public board.
func (b *Boards) rank(x *board, place ranking.Ordinal) int {
	if !isShadow(x.name) {
		return x.now.set.Rank(place) + 1
	}
	public, _ := b.byName.Get(strings.TrimSuffix(x.name, shadowSuffix))
	own := x.now.set.At(place)
	before, _ := public.now.set.Seek(&own)
	return before + 1
}
