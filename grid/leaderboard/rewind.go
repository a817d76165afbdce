package leaderboard

import (
	"cmp"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// isAhead reports whether the board has left the period that contains a logical time.
func (x *board) isAhead(now int64) bool {
	end := x.endAfter(now)
	return end != 0 && (x.now.end == 0 || x.now.end > end)
}

// eachEarly calls f for each board whose period or round at a logical time has already ended.
func (b *Boards) eachEarly(now int64, f func(*board)) {
	b.byName.Ascend("", paged.Any, func(item boardItem) bool {
		x := item.Value()
		if x.isAhead(now) || !x.ended(now) && !x.window.pending && x.windowAt(now).pending {
			f(x)
		}
		return true
	})
}

// Early returns the names of the boards and tournaments that a Rewind to now would reopen.
func (b *Boards) Early(now int64) (boards, tournaments []string) {
	b.eachEarly(now, func(x *board) {
		if x.isAhead(now) {
			x.readFrom(x.endAfter(now))
		}
		switch {
		case x.part.of != 0 || isShadow(x.name):
		case x.rules != nil:
			tournaments = append(tournaments, x.name)
		default:
			boards = append(boards, x.name)
		}
	})
	return boards, tournaments
}

// readFrom reads the sealed periods from the given end on. A Rewind makes their records current,
// which cannot be deferred, so damage must fail the query that precedes it.
func (x *board) readFrom(end int64) {
	for i := range x.past {
		p := &x.past[i]
		isReopened := p.end == end || (p.end > end && !p.pinned)
		if !isReopened || p.sealed == nil {
			continue
		}
		for chunk := range p.sealed.file.table().chunks {
			p.sealed.file.rows(chunk)
		}
	}
}

// Rewind implements grid.RewoundState. It makes the true period current again, and adds the scores
// that were written to later ones.
func (b *Boards) Rewind(t *grid.Turn, _ int64) {
	b.rewindGaps(t.Stamp)
	var names []string
	b.eachEarly(t.Stamp, func(x *board) { names = append(names, x.name) })
	for _, name := range names {
		b.byName.Maintain(t.Swap, name, func() { b.reopen(t, name) })
	}
	for _, name := range names {
		if public, hidden := strings.CutSuffix(name, shadowSuffix); hidden {
			b.hideDuplicates(public)
		}
	}
}

// hideDuplicates merges the public record of each owner who also has a hidden one. A write that
// raced with a shadow ban can leave the two in different periods, which reopen has made one.
func (b *Boards) hideDuplicates(name string) {
	x, _ := b.byName.Get(name)
	s := b.shadow(x)
	hidden := make([]ranking.Line, s.now.len())
	s.now.set.Read(0, hidden)
	for i := range hidden {
		if owner := &hidden[i].Owner; x.now.end == s.now.end && x.now.has(owner) {
			x, s = b.writable(x), b.writable(s)
			bytes := x.now.extraBytes + s.now.extraBytes
			s.mergeRecord(&x.now, owner)
			b.records--
			b.extraBytes += x.now.extraBytes + s.now.extraBytes - bytes
		}
	}
}

func (b *Boards) reopen(t *grid.Turn, name string) {
	x, _ := b.byName.Get(name)
	x = b.writable(x)
	was, end := x.due(), x.endAfter(t.Stamp)
	x.held.announced = min(x.held.announced, t.Stamp/second) // the root will queue jobs again
	if x.window = x.windowAt(t.Stamp); !x.isAhead(t.Stamp) {
		b.setTimer(x, was)
		return
	}
	var kept, future []period
	for _, p := range x.past {
		if p.end > end && !p.pinned {
			future = append(future, p)
		} else {
			kept = append(kept, p)
		}
	}
	if x.past = kept; !x.now.pinned {
		future, x.now = append(future, x.now), period{end: x.now.end, set: ranking.New(b.gen)}
	}
	b.setTimer(x, was)
	x = b.nextPeriod(x, t.Stamp)
	for _, p := range future {
		records, bytes := p.len()+x.now.len(), p.extraBytes+x.now.extraBytes
		x.merge(&p)
		b.records += x.now.len() - records
		b.extraBytes += x.now.extraBytes - bytes
	}
	if x.part.of == 0 && !isShadow(name) {
		x.updateCatalog(t, true) // a full catalog drops finished tournaments
	}
}

// merge moves a later period's records to the current one.
func (x *board) merge(p *period) {
	x.unseal(p)
	p.fork(x.gen)
	for one := make([]ranking.Line, 1); p.set.Len() > 0; {
		p.set.Read(0, one)
		x.mergeRecord(p, &one[0].Owner)
	}
}

// mergeRecord moves an owner's record from p to the current period. If the owner has one there, the
// two are combined as if the record in p had been written later.
func (x *board) mergeRecord(p *period, owner *grid.ID) {
	from, r, _ := p.locate(owner)
	o, old, found := x.now.locate(owner)
	if !found {
		if x.now.len() < BoardRecordsMax {
			moveRecord(p, &x.now, from)
		} else {
			p.remove(from)
		}
		return
	}
	var none ranking.Detail
	was, d := *cmp.Or(x.now.set.Detail(o), &none), *cmp.Or(p.set.Detail(from), &none)
	note := p.note(owner)
	wasTimed, lateTimed := isTimed(new(x.now.set.Line(o))), isTimed(new(p.set.Line(from)))
	p.remove(from)
	switch {
	case x.rules != nil && d.Writes == 0: // the owner has only joined the later round
		r = old
	case x.rules != nil && was.Writes == 0: // or the earlier one
	case x.operator == Best:
		sub := min(old.Sub, r.Sub)
		if old.Before(&r) {
			r, note = old, ""
		}
		if d.Writes > 0 && !lateTimed { // Nakama's rules keep the best subscore independently
			r.Sub = sub
		}
	case x.operator == Incr || x.operator == Decr:
		if score, sub, err := addPair(old.Score, old.Sub, r.Score, r.Sub); err == nil {
			r.Score, r.Sub = score, sub
		}
	}
	d = mergeDetails(was, d)
	hasTimes := wasTimed || lateTimed
	if hasTimes && !isByOwner(r.Stamp) {
		d.Updated = secondsOf(r.Stamp)
	} else if d.HasTimes() { // such records break ties by owner id
		r.Stamp = x.tie(owner)
	}
	x.now.set.Move(o, r.Score, r.Sub, r.Stamp)
	if d != was {
		x.now.replaceDetail(o, d)
	}
	if note != "" {
		x.now.setMetadata(owner, note)
	}
}

// mergeDetails combines the optional fields of an owner's two records.
func mergeDetails(early, late ranking.Detail) ranking.Detail {
	extra := int64(early.Extra) + int64(late.Extra)
	return ranking.Detail{Names: cmp.Or(late.Names, early.Names),
		Created: cmp.Or(early.Created, late.Created), Updated: max(early.Updated, late.Updated),
		Writes: min(early.Writes+late.Writes, math.MaxInt32),
		Extra:  int32(max(-AttemptsMax, min(extra, AttemptsMax)))}
}
