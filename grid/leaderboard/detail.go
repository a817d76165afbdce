package leaderboard

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// setDetail counts one more write to a record, and sets what is to be known of it besides, in a
// period of a writable board. It returns how many bytes more that takes.
func (p *period) setDetail(o ranking.Ordinal, d ranking.Detail, stamp int64) int {
	d.Updated, d.Writes = secondsOf(stamp), min(d.Writes+1, math.MaxInt32)
	return p.replaceDetail(o, d)
}

// isNamed says whether a record says these names of its owner.
func (p *period) isNamed(o ranking.Ordinal, names grid.Names) bool {
	d := p.set.Detail(o)
	return d != nil && d.Names == names
}

// setNames sets what the owner of a record is called, in a period of a writable board. It returns
// how many bytes more that takes.
func (p *period) setNames(o ranking.Ordinal, names grid.Names) int {
	var d ranking.Detail
	if was := p.set.Detail(o); was != nil {
		d = *was
	}
	d.Names = names.Clone()
	return p.replaceDetail(o, d)
}

func (p *period) replaceDetail(o ranking.Ordinal, d ranking.Detail) int {
	was := bytesOf(p.set.Detail(o))
	p.set.SetDetail(o, d)
	grown := bytesOf(p.set.Detail(o)) - was
	p.noted += grown
	return grown
}

// move gives a record another score, in a period of a writable board. One that ranks by its owner
// among equals goes on to do so.
func (p *period) move(o ranking.Ordinal, score, sub, stamp int64) {
	d := p.set.Detail(o)
	if d == nil || d.Writes == 0 {
		p.set.Move(o, score, sub, stamp)
		return
	}
	p.setDetail(o, *d, stamp)
	p.set.Move(o, score, sub, p.set.At(o).Stamp)
}

// remove removes a record, from a period of a writable board. It returns how many bytes it took
// besides.
func (p *period) remove(o ranking.Ordinal) int {
	freed := bytesOf(p.set.Detail(o))
	p.noted -= freed
	owner := p.set.At(o).Owner
	p.set.Delete(o)
	return freed + p.dropNote(&owner)
}

// detail returns what a record has besides, nil for nothing.
func (r *Record) detail() *ranking.Detail {
	if r.Writes == 0 && r.Username == "" && r.ExtraAttempts == 0 {
		return nil
	}
	return &ranking.Detail{Names: r.Names, Created: uint32(r.Created),
		Updated: secondsOf(r.Stamp), Writes: uint32(r.Writes), Extra: int32(r.ExtraAttempts)}
}

// bytesOf is about how much memory a detail takes, nil for none.
func bytesOf(d *ranking.Detail) int {
	if d == nil {
		return 0
	}
	return detailBytes + len(d.Username) + len(d.DisplayName)
}

// secondsOf returns the seconds since 1970 of a logical time, until the year 2106.
func secondsOf(stamp int64) uint32 {
	return uint32(min(max(stamp/second, 0), math.MaxUint32))
}
