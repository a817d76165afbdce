package matchmaker

import (
	"cmp"
	"slices"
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
	recentMax   int // that are in no list
	ownListsMin int // of a shape, for it to get lists
}

var usualSizes = sizes{recentMax: 1024, ownListsMin: 16}

// Each search tries the shapes that have lists: so there are few, and none of many steps.
const ownListsMax, ownListsStepsMax = 64, 64

func newIndex(s sizes) index {
	return index{tickets: make(map[int64]*waiter), shapes: shapes{byKey: make(map[string]*shape)},
		lists: []*lists{newLists(0, nil)}, sizes: s}
}

// add adds a ticket behind all others, with the query that it has at a time.
func (x *index) add(e *entry, now int64) *waiter {
	w := &waiter{entry: e}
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

// ask gives a ticket the query of a stage.
func (x *index) ask(w *waiter, stage int) {
	w.stage, w.parsed, w.resume, w.offers, w.needs = stage, nil, nil, 0, 0
	w.parse()
	for key := range w.properties.Keys() {
		w.offers |= bitsOf(key)
	}
	for _, key := range w.keys {
		w.needs |= bitsOf(key)
	}
	w.shape, x.sketches[w.place] = x.shapes.join(w), w.sketch()
}

// list puts a ticket into the lists of its shape, or the mixed ones.
func (x *index) list(w *waiter) {
	s := w.shape
	if s.lists == nil && s.tickets >= x.ownListsMin && len(x.lists) <= ownListsMax &&
		s.query != nil && s.query.Steps() <= ownListsStepsMax {
		x.listsMade++
		s.lists = newLists(x.listsMade, s)
		x.lists = append(x.lists, s.lists)
	}
	w.lists = cmp.Or(s.lists, x.lists[0])
	w.lists.change(w, 1)
	w.shelve()
}

func (x *index) unlist(w *waiter) {
	l := w.lists
	if l.change(w, -1); l.shape != nil && len(l.counts) == 0 {
		l.shape.lists = nil
		x.lists = slices.DeleteFunc(x.lists, func(o *lists) bool { return o == l })
	}
}
