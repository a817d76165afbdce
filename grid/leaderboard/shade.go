package leaderboard

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// What shadow-banned players submit lies beside a board, on its shade: another board at the same
// slot, with the same settings and periods. So what others read has no trace of it, and costs
// nothing more. Who has a record there reads the board with that record in its place: see seen.go.
//
// In each period the record of an owner is on the board or on its shade, never on both. It moves
// when the owner is shadow-banned, or no longer (place.go), and with the owner's next write: that
// may have been on its way before. What the studio's server writes goes where the record is. If
// there is none, the owner's slot says where it belongs, as it says the names.

// shadeEnd is what the key of a shade has behind that of its board.
const shadeEnd = "\x00"

func isShade(key string) bool { return strings.HasSuffix(key, shadeEnd) }

// shade returns the shade of a board, nil if there is none.
func (b *Boards) shade(x *board) *board {
	if b.shades == 0 {
		return nil
	}
	var room [keyBytesMax + len(shadeEnd)]byte
	s, _ := b.byName.Get(pack.View(append(append(room[:0], x.name...), shadeEnd...)))
	return s
}

// openShade returns the shade of a board in the period that runs, and makes it if there is none.
func (b *Boards) openShade(x *board, stamp int64) *board {
	s := b.shade(x)
	switch {
	case s == nil:
		s = &board{gen: b.gen, name: x.name + shadeEnd, settings: x.settings}
		s.metadata, s.stripes = "", 0
		s.now = period{end: x.now.end, set: ranking.New(b.gen)}
		b.add(s)
	case s.ended(stamp):
		s = b.nextPeriod(s, stamp)
	}
	return s
}

// dropEmptyShade drops a board that is a shade without records.
func (b *Boards) dropEmptyShade(x *board) {
	if isShade(x.name) && x.records() == 0 {
		b.drop(x)
	}
}

// lookAside finds the record of an owner who has none on the board: it may be on the shade.
func (s *spot) lookAside(b *Boards, stamp int64, owner *grid.ID) {
	if s.found {
		return
	}
	if x := b.shade(s.board); x != nil && !x.ended(stamp) {
		if place, old, found := x.now.locate(owner); found {
			s.place, s.was, s.found, s.aside = place, old, true, x
		}
	}
}

// crosses says whether a write is to the shade, or moves a record from there.
func (s *spot) crosses() bool { return s.hidden || s.aside != nil }

// beginAside is begin for a write that crosses.
func (b *Boards) beginAside(s *spot, x *board, stamp int64) *board {
	from := x
	if s.aside != nil {
		from = s.aside
	}
	if s.hidden {
		x = b.openShade(x, stamp)
	}
	if s.found && from.name != x.name {
		from, x = b.writable(from), b.writable(x)
		s.place = moveRecord(&from.now, &x.now, s.place)
		b.dropEmptyShade(from)
	}
	return x
}

// rank returns the rank of a record that was just written, as its owner sees it.
func (b *Boards) rank(x *board, place ranking.Ordinal) int {
	if !isShade(x.name) {
		return x.now.set.Rank(place) + 1
	}
	seen, _ := b.byName.Get(strings.TrimSuffix(x.name, shadeEnd))
	own := x.now.set.At(place)
	before, _ := seen.now.set.Seek(&own)
	return before + 1
}
