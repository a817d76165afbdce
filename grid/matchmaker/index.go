package matchmaker

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/query"
)

// index finds the tickets that may suit one, in lists. Those of a shape that many have are in lists
// of their own, which a search reads only if its ticket is as that shape wants it: who waits long
// mostly asks for something that few have.
//
// The newest tickets are in no list, and each search reads them all: most end within seconds, and
// to enter a dozen lists and leave them takes longer than that.
type index struct {
	tickets   map[int64]*waiter
	shapes    shapes
	lists     []*lists  // the mixed ones, then those of shapes; in order of their numbers
	recent    []posting // in order of their numbers
	listsMade int
	sizes

	// By their places, which lists have: so those have no pointers for the collector to follow.
	waiters  []*waiter
	sketches []sketch
	free     []int32

	batch  []posting // of a scan, with their sketches
	sifted [batchMax]sketch
}

// sizes are the numbers of tickets from which an index changes its ways. Tests have small ones.
type sizes struct {
	recentMax int // that are in no list
	apartMin  int // of a shape, for it to get lists
}

var usualSizes = sizes{recentMax: 1024, apartMin: 16}

// Each search tries the shapes that have lists: so there are few, and none of many steps.
const apartMax, apartStepsMax = 64, 64

// waiter is a ticket as a Matcher has it.
type waiter struct {
	*entry
	properties    query.Document
	stage         int
	query         *query.Query  // of the stage; nil: it cannot be read
	keys          []uint64      // that it demands,
	ranges        []query.Range // and likewise
	shape         *shape        // of that query
	lists         *lists        // that it is in, unless it is recent
	place         int32
	offers, needs uint64

	due      int64            // its place in Matcher.due
	searched bool             // at least once
	tries    int              // searches whose groups the script did not take
	resume   *position        // where its last search was cut off; nil: it was not
	apart    map[grid.ID]bool // users with a block between them and its players
}

func newIndex(s sizes) index {
	return index{tickets: make(map[int64]*waiter), shapes: shapes{byKey: make(map[string]*shape)},
		lists: []*lists{newLists(0, nil)}, sizes: s}
}

// add adds a ticket behind all others, with the query that it has at a time.
func (x *index) add(e *entry, now int64) *waiter {
	w := &waiter{entry: e, properties: query.Flatten("properties", cmp.Or(e.Properties, "{}"))}
	for key := range w.properties.Keys() {
		w.offers |= bitsOf(key)
	}
	if n := len(x.free); n > 0 {
		w.place, x.free = x.free[n-1], x.free[:n-1]
	} else {
		w.place = int32(len(x.waiters))
		x.waiters, x.sketches = append(x.waiters, nil), append(x.sketches, sketch{})
	}
	x.tickets[e.number], x.waiters[w.place] = w, w
	x.ask(w, w.stageAt(now))
	if x.recent = append(x.recent, w.posting(all, 0)); len(x.recent) > x.recentMax {
		x.list(x.waiters[x.recent[0].place])
		x.recent = x.recent[1:]
	}
	return w
}

func (x *index) remove(w *waiter) {
	delete(x.tickets, w.number)
	x.waiters[w.place], x.free = nil, append(x.free, w.place)
	if i, is := x.findRecent(w.number); is {
		x.recent = slices.Delete(x.recent, i, i+1)
	} else {
		x.unlist(w)
	}
	x.shapes.leave(w.shape)
}

// findRecent returns where a ticket is among the newest, or would be.
func (x *index) findRecent(number int64) (i int, is bool) {
	return slices.BinarySearchFunc(x.recent, number,
		func(p posting, number int64) int { return cmp.Compare(p.number, number) })
}

func (w *waiter) posting(list uint64, value float64) posting {
	return posting{list, value, w.number, w.place, w.shape.place, w.offers, w.needs}
}

// widen gives a ticket the query that it has at a time.
func (x *index) widen(w *waiter, now int64) {
	stage, was := w.stageAt(now), w.shape
	if stage == w.stage {
		return
	}
	needs := w.needs
	x.ask(w, stage)
	if i, is := x.findRecent(w.number); is {
		x.recent[i] = w.posting(all, 0)
	} else if w.shape != was || w.needs != needs {
		x.unlist(w)
		x.list(w)
	}
	x.shapes.leave(was)
}

func (w *waiter) stageAt(now int64) (stage int) {
	for stage < len(w.Wider) && w.number+w.Wider[stage].After.Microseconds() <= now {
		stage++
	}
	return stage
}

// ask gives a ticket the query of a stage.
func (x *index) ask(w *waiter, stage int) {
	w.stage, w.needs, w.keys, w.ranges, w.resume = stage, 0, nil, nil, nil
	if w.query, _ = query.Parse(w.queryAt(stage)); w.query != nil {
		w.keys, w.ranges = w.query.Keys(), w.query.Ranges()
		for _, key := range w.keys {
			w.needs |= bitsOf(key)
		}
	}
	w.shape, x.sketches[w.place] = x.shapes.join(w), w.sketch()
}

// list puts a ticket into the lists of its shape, or the mixed ones.
func (x *index) list(w *waiter) {
	s := w.shape
	if s.lists == nil && s.tickets >= x.apartMin && len(x.lists) <= apartMax &&
		s.query != nil && s.query.Steps() <= apartStepsMax {
		x.listsMade++
		s.lists = newLists(x.listsMade, s)
		x.lists = append(x.lists, s.lists)
	}
	w.lists = cmp.Or(s.lists, x.lists[0])
	w.lists.change(w, 1)
}

func (x *index) unlist(w *waiter) {
	l := w.lists
	if l.change(w, -1); l.shape != nil && len(l.counts) == 0 {
		l.shape.lists = nil
		x.lists = slices.DeleteFunc(x.lists, func(o *lists) bool { return o == l })
	}
}
