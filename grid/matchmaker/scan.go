package matchmaker

import (
	"math"
	"slices"

	"github.com/thronggrid/throng/grid/query"
)

// batchMax is how many sketches a scan reads at a time.
const batchMax = 64

// scan calls f with the tickets for which a ticket's query may hold, and whose queries may hold for
// it, from where its last search was cut off, until f returns false. It returns how many it has
// looked at.
func (x *index) scan(w *waiter, f func(posting) bool) (looked int) {
	goOn := true
	x.searches, x.refused = x.searches+1, [len(x.refused)]uint32{}
	look := func(p *posting) bool {
		if looked++; p.needs&^w.offers == 0 && w.needs&^p.offers == 0 && p.place != w.place &&
			(p.rest == 0 || *x.refusal(p.rest) != p.rest) {
			if x.batch = append(x.batch, *p); len(x.batch) == batchMax {
				goOn = x.sift(w, f)
			}
		}
		return goOn
	}
	next := 0
	if w.resume != nil && w.resume.list == recent {
		next, _ = x.findRecent(w.resume.number)
	} else {
		from, to := x.span(w)
		x.lists.Ascend(from,
			func(p posting) bool { return p.list == from.list && p.value <= to && look(&p) })
	}
	for ; goOn && next < len(x.recent); next++ {
		look(&x.recent[next])
	}
	x.sift(w, f)
	return looked
}

// refusal returns where it is noted that the rest with a number does not hold in this search.
func (x *index) refusal(rest uint32) *uint32 { return &x.refused[rest%uint32(len(x.refused))] }

// span returns the part of a list that a ticket's search has to read.
func (x *index) span(w *waiter) (from posting, to float64) {
	key := x.rarest(w.keys)
	from, to = posting{list: key, value: math.Inf(-1)}, math.Inf(1)
	if len(w.ranges) > 0 && x.counts[key].uncrossed == 0 {
		closed := slices.IndexFunc(w.ranges,
			func(r query.Range) bool { return r.Max-r.Min < math.Inf(1) })
		r := w.ranges[max(closed, 0)]
		from, to = posting{list: listOf(key, r.Name), value: r.Min}, r.Max
	}
	if w.resume != nil && w.resume.list == from.list {
		from = *w.resume
	}
	return from, to
}

// rarest returns the key, or the pair of two, that the fewest tickets have.
func (x *index) rarest(keys []uint64) (best uint64) {
	least := x.counts[all].tickets
	try := func(key uint64) {
		if n := x.counts[key].tickets; n <= least {
			best, least = key, n
		}
	}
	for i, key := range keys {
		try(key)
		for _, other := range keys[:i] {
			if other != key && x.counts[key].unpaired+x.counts[other].unpaired == 0 {
				try(pairOf(key, other))
			}
		}
	}
	return best
}

// sift empties the batch. It calls f with those whose sketches agree with a ticket's, until f
// returns false.
func (x *index) sift(w *waiter, f func(posting) bool) bool {
	batch, own := x.batch, &x.sketches[w.place]
	x.batch = x.batch[:0]
	for i := range batch { // nothing else, so that the processor fetches many at a time
		x.sifted[i] = x.sketches[batch[i].place]
	}
	for i := range batch {
		if s := &x.sifted[i]; !s.refuses(own) && !own.refuses(s) && !f(batch[i]) {
			return false
		}
	}
	return true
}
