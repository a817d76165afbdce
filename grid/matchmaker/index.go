package matchmaker

import (
	"cmp"
	"slices"
)

// index is an inverted index that finds candidate partners for a ticket. It maps each property
// value to a posting list of the tickets that have the value.
//
// Queries that differ only in their required values, such as "+properties.map:a" and
// "+properties.map:b", have the same shape. If many tickets share a shape, they get a separate set
// of posting lists. A search skips the whole set if the ticket being matched cannot satisfy that
// shape, for example because it has no map property. This helps because tickets that wait long
// usually require something rare.
//
// The newest tickets are not indexed, and every search scans them all. Most are removed within
// seconds, so scanning them is cheaper than adding them to a dozen lists and removing them again.
type index struct {
	tickets   map[int64]*waiter
	shapes    shapes
	lists     []*lists  // the shared posting lists, then those for each query shape, oldest first
	recent    []posting // tickets not indexed yet, ordered by number
	listsMade int
	sizes
	oneSided bool // see Options.OneSided

	// These slices are indexed by waiter.place. Postings store that index instead of a pointer, so
	// the garbage collector need not scan them.
	waiters  []*waiter
	sketches []sketch
	free     []int32

	batch  []posting // possible partners that the current scan has yet to filter
	sifted [batchMax]sketch
}

// sizes holds the thresholds that tune the ticket index. Tests use small values.
type sizes struct {
	recentMax   int // maximum number of unindexed tickets
	ownListsMin int // similar queries needed before their tickets get separate posting lists
}

var defaultSizes = sizes{recentMax: 1024, ownListsMin: 16}

// Tickets with similar queries (see shape) can get a separate set of posting lists, but every
// search must evaluate one query per set. ownListsMax therefore limits the number of sets, and
// ownListsStepsMax the cost of each query.
const ownListsMax, ownListsStepsMax = 64, 64

func newIndex(s sizes) index {
	return index{tickets: make(map[int64]*waiter), shapes: shapes{byKey: make(map[string]*shape)},
		lists: []*lists{newLists(0, nil)}, sizes: s}
}

// add inserts a ticket. Its query can change as it waits (see Ticket.Wider), and the now argument
// determines which query is used.
func (x *index) add(e *entry, now int64) *waiter {
	w := &waiter{entry: e}
	if n := len(x.free); n > 0 {
		w.place, x.free = x.free[n-1], x.free[:n-1]
	} else {
		w.place = int32(len(x.waiters))
		x.waiters, x.sketches = append(x.waiters, nil), append(x.sketches, sketch{})
	}
	x.tickets[e.number], x.waiters[w.place] = w, w
	x.setStage(w, w.stageAt(now))
	i, _ := x.findRecent(e.number)
	if x.recent = slices.Insert(x.recent, i, w.posting(all, 0)); len(x.recent) > x.recentMax {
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

// findRecent looks up a ticket number among the tickets that are not indexed yet.
func (x *index) findRecent(number int64) (i int, is bool) {
	return slices.BinarySearchFunc(x.recent, number,
		func(p posting, number int64) int { return cmp.Compare(p.number, number) })
}

// widen replaces a ticket's query if the ticket has waited long enough for a wider one (see
// Ticket.Wider). It reindexes the ticket if needed.
func (x *index) widen(w *waiter, now int64) {
	stage, was := w.stageAt(now), w.shape
	if stage == w.stage {
		return
	}
	needs := w.needs
	x.setStage(w, stage)
	if i, is := x.findRecent(w.number); is {
		x.recent[i] = w.posting(all, 0)
	} else if w.shape != was || w.needs != needs {
		x.unlist(w)
		x.list(w)
	}
	x.shapes.leave(was)
}

// setStage selects a ticket's current query, and recomputes the filters that searches derive from
// the query. Stage 0 is the original query, and later stages come from Ticket.Wider.
func (x *index) setStage(w *waiter, stage int) {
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

// list indexes a ticket. It uses the shared posting lists, unless there is a separate set for
// tickets with this kind of query (see shape).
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
	w.freeParsed()
}

func (x *index) unlist(w *waiter) {
	l := w.lists
	if l.change(w, -1); l.shape != nil && len(l.counts) == 0 {
		l.shape.lists = nil
		x.lists = slices.DeleteFunc(x.lists, func(o *lists) bool { return o == l })
	}
}
