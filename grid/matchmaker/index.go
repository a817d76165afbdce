package matchmaker

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/query"
)

// In how many lists one ticket is for a text and a number, and for two texts.
const crossedMax, pairedMax = 64, 32

// index finds the tickets that may suit one. It has a list of the tickets with each value of a
// property, and of all. Where the value is a text, and for all, there is also a list for each
// numeric property, in its order: so a query for a mode and a range of skills reads those alone.
// Two texts have such lists together, too: a mode and a region, say.
//
// The newest tickets are in none of these, and each search reads them all: most end within seconds,
// and to enter a dozen lists and leave them takes longer than that.
type index struct {
	tickets   map[int64]*waiter
	lists     *btree.BTreeG[posting]
	counts    map[uint64]count // by the keys of values
	rests     map[uint64]*rest // by their hashes
	restsMade uint32
	searches  int        // so far
	refused   [64]uint32 // rests that do not hold in this search: see refusal

	recent    []posting // in order of their numbers
	recentMax int       // unlistedMax, but in tests

	// By their places, which lists have: so those have no pointers for the collector to follow.
	waiters  []*waiter
	sketches []sketch
	free     []int32

	batch  []posting // of a scan, with their sketches
	sifted [batchMax]sketch
}

// unlistedMax is how many tickets are in no list at the most.
const unlistedMax = 1024

// all is the key of the value that every ticket has, and recent stands for the list of the newest.
const all, recent = 0, 1

// count is how many tickets have a value.
type count struct {
	tickets   int32
	uncrossed int32 // of these, that are not in its lists by numbers
	unpaired  int32 // and not in those that it has with other texts
}

// posting is a ticket in a list.
type posting struct {
	list   uint64
	value  float64
	number int64
	place  int32
	rest   uint32 // its number; 0: the query has none
	// offers and needs have three bits for each key of the ticket's properties, and for each that
	// its query demands. Most tickets of a long list are passed over by these.
	offers, needs uint64
}

func postingLess(a, b posting) bool {
	switch {
	case a.list != b.list:
		return a.list < b.list
	case a.value != b.value:
		return a.value < b.value
	}
	return a.number < b.number
}

// waiter is a ticket as a Matcher has it.
type waiter struct {
	*entry
	properties    query.Document
	stage         int
	query         *query.Query  // of the stage; nil: it cannot be read
	keys          []uint64      // that it demands,
	ranges        []query.Range // and likewise
	rest          *rest         // of that query; nil: it has none
	place         int32
	offers, needs uint64

	due      int64            // its place in Matcher.due
	searched bool             // at least once
	tries    int              // searches whose groups the script did not take
	resume   *posting         // where its last search was cut off; nil: it was not
	apart    map[grid.ID]bool // users with a block between them and its players
}

func newIndex(recentMax int) index {
	return index{tickets: make(map[int64]*waiter), counts: make(map[uint64]count),
		rests: make(map[uint64]*rest), recentMax: recentMax,
		lists: btree.NewBTreeGOptions(postingLess, btree.Options{NoLocks: true, Degree: 96})}
}

func bitsOf(key uint64) uint64 {
	key *= 0x9E3779B97F4A7C15
	return 1<<(key>>58) | 1<<(key>>52&63) | 1<<(key>>46&63)
}

// pairOf returns the key of having two values, in any order.
func pairOf(a, b uint64) uint64 { return bits.RotateLeft64(min(a, b), 21)*33 + max(a, b) }

func listOf(key uint64, name string) uint64 { return key*31 + xxhash.Sum64String(name) }

// add adds a ticket behind all others, with the query that it has at a time.
func (x *index) add(e *entry, now int64) *waiter {
	w := &waiter{entry: e, properties: query.Flatten("properties", cmp.Or(e.Properties, "{}"))}
	for key := range w.properties.Keys() {
		w.offers |= bitsOf(key)
	}
	w.ask(w.stageAt(now))
	if n := len(x.free); n > 0 {
		w.place, x.free = x.free[n-1], x.free[:n-1]
	} else {
		w.place = int32(len(x.waiters))
		x.waiters, x.sketches = append(x.waiters, nil), append(x.sketches, sketch{})
	}
	x.tickets[e.number], x.waiters[w.place] = w, w
	x.draw(w)
	if x.recent = append(x.recent, w.posting(recent, 0)); len(x.recent) > x.recentMax {
		x.list(x.waiters[x.recent[0].place], 1)
		x.recent = x.recent[1:]
	}
	return w
}

func (x *index) remove(w *waiter) {
	delete(x.tickets, w.number)
	x.waiters[w.place], x.free = nil, append(x.free, w.place)
	x.erase(w)
	if i, is := x.findRecent(w.number); is {
		x.recent = slices.Delete(x.recent, i, i+1)
	} else {
		x.list(w, -1)
	}
}

// findRecent returns where a ticket is among the newest, or would be.
func (x *index) findRecent(number int64) (i int, is bool) {
	return slices.BinarySearchFunc(x.recent, number,
		func(p posting, number int64) int { return cmp.Compare(p.number, number) })
}

func (w *waiter) posting(list uint64, value float64) posting {
	p := posting{list, value, w.number, w.place, 0, w.offers, w.needs}
	if w.rest != nil {
		p.rest = w.rest.number
	}
	return p
}

// widen gives a ticket the query that it has at a time.
func (x *index) widen(w *waiter, now int64) {
	stage, was := w.stageAt(now), w.posting(recent, 0)
	if stage == w.stage {
		return
	}
	x.erase(w)
	w.ask(stage)
	x.draw(w)
	p := w.posting(recent, 0)
	if i, is := x.findRecent(w.number); is {
		x.recent[i] = p
	} else if p != was {
		x.list(w, 0)
	}
}

func (w *waiter) stageAt(now int64) (stage int) {
	for stage < len(w.Wider) && w.number+w.Wider[stage].After.Microseconds() <= now {
		stage++
	}
	return stage
}

func (w *waiter) ask(stage int) {
	w.stage, w.needs, w.keys, w.ranges, w.resume = stage, 0, nil, nil, nil
	if w.query, _ = query.Parse(w.queryAt(stage)); w.query != nil {
		w.keys, w.ranges = w.query.Keys(), w.query.Ranges()
		for _, key := range w.keys {
			w.needs |= bitsOf(key)
		}
	}
}

// list adds a ticket to its lists (1), writes it there again (0), or takes it out (-1).
func (x *index) list(w *waiter, by int32) {
	post := func(list uint64, value float64) {
		if p := w.posting(list, value); by < 0 {
			x.lists.Delete(p)
		} else {
			x.lists.Set(p)
		}
	}
	under := func(key uint64, crossed, paired bool) {
		c := x.counts[key]
		if !paired {
			c.unpaired += by
		}
		if post(key, 0); crossed {
			for name, value := range w.properties.Numbers() {
				post(listOf(key, name), value)
			}
		} else {
			c.uncrossed += by
		}
		if c.tickets += by; c.tickets == 0 {
			delete(x.counts, key)
		} else {
			x.counts[key] = c
		}
	}
	texts, numbers := w.properties.Counts()
	paired := texts*(texts-1)/2*(1+numbers) <= pairedMax
	under(all, true, false)
	var before []uint64
	for key, isText := range w.properties.Values() {
		if under(key, isText && texts*numbers <= crossedMax, isText && paired); isText && paired {
			for _, other := range before {
				under(pairOf(key, other), true, false)
			}
			before = append(before, key)
		}
	}
}
