package leaderboard

import (
	"cmp"
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// writeRecord executes a score write or submit, a tournament join or a grant of extra attempts. All
// of these are encoded as a WriteRequest.
func (b *Boards) writeRecord(
	t *grid.Turn, kind grid.Kind, in *pack.Cursor, n int, out []byte,
) ([]byte, error) {
	var r WriteRequest
	if _, err := r.decode(in, n); err != nil {
		return out, err
	}
	if t.FeatureLevel < 3 && len(r.Username) > grid.NameBytesMax { // fail as older replicas do
		return out, cmp.Or(checkNameAtLevel(t, r.Board), grid.NameTooLong(r.Username))
	}
	if err := ofRecord.checkAtLevel(t, r.Board, r.Metadata); err != nil {
		return out, err
	}
	by, err := decodeSender(in, n, writeFields)
	if err != nil {
		return out, err
	}
	if r.Username != "" {
		by.Names = r.Names
	}
	by.tournament = kind != KindWrite && kind != KindSubmitRecord
	by.joins = kind == KindJoin
	at, err := b.find(t, r.Board, &r.Owner, &by)
	if err == errRedirect {
		moved := r // pass a copy, so that r does not escape to the heap
		err = b.redirect(t, &moved, &moved.Owner, by)
	}
	if err != nil {
		return out, err
	}
	if by.Username != "" || t.FeatureLevel < 3 { // an owner without an account keeps r.Names
		r.Names = by.Names
	}
	switch kind {
	case KindJoin:
		return b.join(t, &at, &r, out)
	case KindAddAttempts:
		return b.addAttempts(t, &at, &r, out)
	case KindSubmitRecord, KindSubmitAttempt:
		return b.submitRecord(t, &at, &r, out)
	}
	return b.writeScore(t, &at, &r, out)
}

// writeScore writes a score to the owner's record, and appends the WriteReply.
func (b *Boards) writeScore(
	t *grid.Turn, at *location, r *WriteRequest, out []byte,
) ([]byte, error) {
	old, err := b.admit(at, t.Stamp)
	if err != nil {
		return out, err
	}
	score, sub, counts, err := at.board.count(r, old)
	if err != nil {
		return out, err
	}
	counts = counts || at.board.rules != nil // every accepted score uses an attempt
	x := b.begin(t, at)
	if counts {
		x = b.writable(x)
		b.store(x, at, r, score, sub, x.tie(&r.Owner), t.Stamp)
	}
	x.emitScore(t, &r.Owner, score, sub, counts)
	return b.appendWritten(t, x, at, out), nil
}

// appendWritten appends the WriteReply for a record of x. A tournament must be writable.
func (b *Boards) appendWritten(t *grid.Turn, x *board, at *location, out []byte) []byte {
	if x.rules != nil && t.FeatureLevel >= entrantsLastLevel {
		x.rankFirstEntrantsLast() // before the rank is computed
	}
	rank, fields := 0, 2
	switch {
	case x.unranked:
		fields = 3
	case !at.board.isStriped():
		rank = b.rank(x, at.place)
	}
	line := x.now.set.Line(at.place)
	out = x.appendRecord(pack.AppendArray(out, fields), &x.now, &line, rank)
	out = pack.AppendInt(out, x.now.end)
	if x.unranked {
		out = pack.AppendBool(out, true)
	}
	return out
}

// store inserts or updates a record with its optional fields and metadata. On a descending board,
// the score and subscore must already be negated. The timestamp tie orders equal scores.
func (b *Boards) store(x *board, at *location, r *WriteRequest, score, sub, tie, stamp int64) {
	set := x.now.set
	d := ranking.Detail{Created: secondsOf(stamp)}
	if !at.found {
		at.place = set.Insert(&ranking.Record{Owner: r.Owner, Score: score, Sub: sub, Stamp: tie})
		b.records++
		x.countEntrant(1)
	} else {
		old := set.At(at.place)
		d = ranking.Detail{}
		if was := set.Detail(at.place); was != nil {
			d = *was
		}
		if !d.HasTimes() {
			d.Created = secondsOf(old.Stamp)
			// The record exists but has no write count yet. On an ordinary board it came from a
			// SubmitRequest, so count one write. In a tournament it came from joining, which does
			// not count.
			if x.rules == nil {
				d.Writes = 1
			}
		}
		if old.Score != score || old.Sub != sub || old.Stamp != tie {
			set.Move(at.place, score, sub, tie)
		}
	}
	if r.Username != "" && r.Names != d.Names {
		d.Names = r.Names.Clone()
	}
	b.extraBytes += x.now.setDetail(at.place, d, stamp)
	if r.Metadata != "" {
		b.extraBytes += x.now.setMetadata(&r.Owner, r.Metadata)
	}
}

// operatorOf returns the operator that applies to a write.
func (x *board) operatorOf(r *WriteRequest) Operator {
	if r.Override {
		return r.Operator
	}
	return x.operator
}

// count applies a write's operator to the old record, which may be nil. It returns the new score
// and subscore as sort keys, and whether the record must be updated. A write that changes nothing
// normally needs no update. The exception is a non-zero decrement of a score that is already 0.
func (x *board) count(
	r *WriteRequest, old *ranking.Record,
) (score, sub int64, counts bool, err error) {
	op := x.operatorOf(r)
	if old == nil {
		if op != Decr { // Decr leaves a new record's score at 0
			score, sub = r.Score, r.Subscore
		}
		return x.sort.key(score), x.sort.key(sub), true, nil
	}
	score, okScore := op.count(x.sort, x.sort.key(old.Score), r.Score)
	sub, okSub := op.count(x.sort, x.sort.key(old.Sub), r.Subscore)
	if !okScore || !okSub {
		return 0, 0, false, errRange
	}
	score, sub = x.sort.key(score), x.sort.key(sub)
	if op == Incr || op == Decr {
		return score, sub, r.Score != 0 || r.Subscore != 0, nil
	}
	return score, sub, score != old.Score || sub != old.Sub, nil
}

// count applies the operator to a score or subscore, and reports whether the result is in range.
// The two are handled independently, so Best keeps the better score and the better subscore.
func (o Operator) count(s Sort, old, by int64) (now int64, ok bool) {
	switch o {
	case Set:
		return by, true
	case Incr:
		return add(old, by)
	case Decr:
		if by >= old {
			return 0, true
		}
		return add(old, -by)
	}
	if s.key(by) < s.key(old) {
		return by, true
	}
	return old, true
}

// byOwner is the base of the fake timestamps that break ties by owner id. The ranking orders equal
// scores by timestamp, but records from a WriteRequest must be ordered by owner id. Such records
// therefore store a fake timestamp derived from that id. It is later than any real time, so they
// lose ties against records from a SubmitRequest.
const byOwner = 1 << 62

// isByOwner reports whether a record's timestamp is such a fake one.
func isByOwner(stamp int64) bool { return stamp >= ranking.HighOwnersFirst }

// isTimed reports whether a record counts its writes, as one from a WriteRequest does, but breaks
// ties by time. Its Detail.Updated is then the second of its timestamp.
func isTimed(l *ranking.Line) bool { return hasWrites(l.Detail) && !isByOwner(l.Stamp) }

// tie returns the timestamp that makes a record break ties by owner id. Sort.tie reverses the order
// of only the id's first 62 bits. That is enough for random ids, but imported ranks must be exact
// for any id.
func (s *settings) tie(owner *grid.ID) int64 {
	if s.isImported() && s.sort == Descending {
		return ranking.HighOwnersFirst
	}
	return s.sort.tie(owner)
}

// tie returns a synthetic timestamp that makes records with equal scores sort by owner id, in the
// board's sort direction.
func (s Sort) tie(owner *grid.ID) int64 {
	n := int64(binary.BigEndian.Uint64(owner[:8]) >> 2)
	if s == Descending {
		n = byOwner - 1 - n
	}
	return byOwner | n
}
