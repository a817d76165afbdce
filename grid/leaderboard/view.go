package leaderboard

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// periodView is a board's period as one reader sees it: the public records, plus the reader's own
// hidden record if the reader is shadow-banned.
type periodView struct {
	// period has the public records, or is nil if it does not exist. Its set is nil if it is
	// sealed, so use the view's methods.
	*period
	shadow *period      // the hidden board's period, if it has the reader's record; otherwise nil
	own    ranking.Line // the shadow-banned reader's own record
	at     int          // number of public records that rank before the reader's own

	board *board
	part  part // the public records that were last used: all of them, unless the period is sealed
}

// view returns a board's period, identified by its end time, as one reader sees it. The reader id
// is set only for a shadow-banned player, whose own hidden record is then included.
func (b *Boards) view(x *board, ends int64, reader *grid.ID) (s periodView) {
	s.board, s.period = x, x.period(ends)
	if *reader == (grid.ID{}) {
		return s
	}
	shadow := b.shadow(x)
	if shadow == nil {
		return s
	}
	if s.period != nil {
		ends = s.end
	}
	p := shadow.period(ends)
	if p == nil || p.end != ends {
		return s
	}
	o, found := p.set.Find(reader)
	if !found {
		return s
	}
	if s.period == nil { // the period has no public records, so use an empty set for them
		s.period = &period{end: ends, set: ranking.New(0)}
	}
	s.shadow, s.own = p, p.set.Line(o)
	s.at, _ = s.seekPublic(&s.own.Record)
	return s
}

// ends returns the end times of the past periods in which the reader can see any records. An
// imported board may have very many periods, so only the latest PeriodsMax are considered.
func (b *Boards) ends(x *board, reader *grid.ID) []int64 {
	all := make([]int64, 0, min(len(x.past), PeriodsMax))
	for i := max(0, len(x.past)-PeriodsMax); i < len(x.past); i++ {
		all = append(all, x.past[i].end)
	}
	if *reader == (grid.ID{}) {
		return all
	}
	if shadow := b.shadow(x); shadow != nil {
		for i := max(0, len(shadow.past)-PeriodsMax); i < len(shadow.past); i++ {
			p := &shadow.past[i]
			if _, has := p.set.Find(reader); has && !slices.Contains(all, p.end) {
				// this period has only hidden records, including the reader's
				all = append(all, p.end)
			}
		}
		slices.Sort(all)
	}
	return all
}

// len returns the number of records that the reader can see.
func (s *periodView) len() int {
	if s.shadow != nil {
		return s.period.len() + 1
	}
	return s.period.len()
}

// useChunk makes s.part a chunk of the sealed period.
func (s *periodView) useChunk(i int) {
	if s.part.period == nil || s.part.number != i {
		s.part = s.board.loadChunk(s.period, i)
	}
}

// readPublic is like ranking.Set.Read for the public records, but stops at the end of a chunk.
func (s *periodView) readPublic(from int, dst []ranking.Line) int {
	if s.sealed == nil {
		return s.set.Read(from, dst)
	}
	if from >= s.sealed.count {
		return 0
	}
	s.useChunk(s.sealed.chunkAt(from))
	return s.part.set.Read(from-s.part.before, dst)
}

// seekPublic is like ranking.Set.Seek for the public records.
func (s *periodView) seekPublic(k *ranking.Record) (before int, there bool) {
	if s.sealed == nil {
		return s.set.Seek(k)
	}
	s.useChunk(s.sealed.file.chunkFor(k))
	before, there = s.part.set.Seek(k)
	return s.part.before + before, there
}

// read copies records into dst, starting at a zero-based rank, and returns how many it copied. A
// shadow-banned reader's own record is included. It may stop early, so callers must loop, and
// append the records before they read more.
func (s *periodView) read(from int, dst []ranking.Line) int {
	switch {
	case s.shadow == nil:
		return s.readPublic(from, dst)
	case from < s.at:
		return s.readPublic(from, dst[:min(len(dst), s.at-from)])
	case from > s.at:
		return s.readPublic(from-1, dst)
	}
	dst[0] = s.own
	return 1
}

// append encodes a record for a reply. The position argument is the record's zero-based rank.
func (s *periodView) append(x *board, out []byte, l *ranking.Line, position int) []byte {
	p := s.period
	if s.shadow != nil && position == s.at {
		p = s.shadow
	} else if s.sealed != nil {
		p = s.part.period
	}
	if x.isStriped() {
		return x.appendForGateway(out, p, l, position+1)
	}
	return x.appendRecord(out, p, l, position+1)
}

// seek returns how many records rank before k, and whether k itself is present. A shadow-banned
// reader's own record is included.
func (s *periodView) seek(k *ranking.Record) (before int, there bool) {
	before, there = s.seekPublic(k)
	if s.shadow != nil {
		there = there || s.own.Record == *k
		if s.own.Before(k) {
			before++
		}
	}
	return before, there
}

// find returns an owner's record and the number of records that rank before it.
func (s *periodView) find(owner *grid.ID) (l ranking.Line, before int, found bool) {
	if s.shadow != nil && s.own.Owner == *owner {
		return s.own, s.at, true
	}
	in, o, found := s.board.findIn(s.period, owner)
	if !found {
		return l, 0, false
	}
	s.part, before = in, in.before+in.set.Rank(o)
	if s.shadow != nil && s.at <= before {
		before++
	}
	return in.set.Line(o), before, true
}

// readReader reads the user id that precedes the fields of a shadow-banned player's query. It
// returns the id, or zero for other queries, and the number of remaining fields.
func readReader(in *pack.Cursor, n int) (reader grid.ID, fields int, err error) {
	if n == 0 || in.Kind() != pack.KindBytes {
		return reader, n, nil
	}
	err = readOwner(in, &reader)
	return reader, n - 1, err
}

// appendQueryHeader appends a query's array header. If the reader is shadow-banned (the id is not
// zero), it also appends the reader's id as the first field.
func appendQueryHeader(b []byte, fields int, reader *grid.ID) []byte {
	if *reader == (grid.ID{}) {
		return pack.AppendArray(b, fields)
	}
	return pack.AppendBytes(pack.AppendArray(b, fields+1), reader[:])
}

// appendAsOwner encodes a backend's query with an extra flag, which asks for the board as the
// record's owner sees it. A backend reads on the player's behalf, so the player's record must
// appear even under a shadow ban.
func (r *AroundRequest) appendAsOwner(b []byte) []byte {
	b = pack.AppendString(pack.AppendArray(b, max(r.Fields(), aroundFields+1)), r.Board)
	b = pack.AppendInt(appendLimit(grid.AppendWhom(b, r.Owner), r.Limit), r.Period)
	if b = pack.AppendBool(b, true); r.ExtraBehind {
		b = pack.AppendBool(b, true)
	}
	return b
}

// aroundFields is how many fields an AroundRequest has, up to and including the period.
const aroundFields = 4

// readOptions reads the optional flags after the period field. It reports whether the board should
// be shown as the record's owner sees it; see appendAsOwner.
func (r *AroundRequest) readOptions(in *pack.Cursor, n int) (asOwner bool) {
	asOwner = n > aroundFields && in.Bool()
	r.ExtraBehind = n > aroundFields+1 && in.Bool()
	return asOwner
}

// readerOf returns the caller's user id if the caller is shadow-banned, and otherwise zero.
func readerOf(c *grid.Caller) (reader grid.ID) {
	if c.Shadowed {
		return c.User
	}
	return reader
}
