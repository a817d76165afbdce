package nemesis

import (
	"math/rand/v2"
	"slices"
	"time"
)

// deck hands out fault kinds in random order, like shuffled cards. Every kind is drawn once before
// any is repeated.
type deck struct {
	begun bool // at least one fault has been drawn
	all   []faultKind
	cards []faultKind
	wiped time.Duration // when a node's data was last wiped, since the start of the run
}

type plannedFault struct {
	kind  faultKind
	node  int
	lasts time.Duration
	at    time.Duration // time of the fault, since the start of the run
	// refused is set if the fault was an admin command and the cluster rejected it.
	refused bool

	service, named time.Duration // see report.Fault
	status         string
}

func newDeck(all []faultKind, random *rand.Rand) deck {
	d := deck{all: all, wiped: -apart}
	d.fill(random)
	// Even the shortest run should have a database fault and a fault of another kind. Putting a
	// database fault first ensures this, because deck.draw then always adds a second fault.
	if at := slices.IndexFunc(d.cards, opensRun); at > 0 {
		d.cards[0], d.cards[at] = d.cards[at], d.cards[0]
	}
	// A short run must damage files too, so that comes next.
	if at := slices.IndexFunc(d.cards, damagesFiles); at > 1 {
		d.cards[1], d.cards[at] = d.cards[at], d.cards[1]
	}
	return d
}

// fill appends all fault kinds to the deck, shuffled. Kinds not yet drawn stay in the deck, so that
// shards are added as often as they are removed.
func (d *deck) fill(random *rand.Rand) {
	more := slices.Clone(d.all)
	shuffle(random, more)
	d.cards = append(d.cards, more...)
}

// next removes and returns the first fault kind in the deck that the filter accepts.
func (d *deck) next(random *rand.Rand, pass func(*faultKind) bool) (faultKind, bool) {
	for range 2 {
		for i := range d.cards {
			if c := d.cards[i]; pass(&c) {
				d.cards = slices.Delete(d.cards, i, i+1)
				return c, true
			}
		}
		d.fill(random)
	}
	return faultKind{}, false
}

// draw picks a fault, and sometimes a second one that runs concurrently on another node. For a node
// fault, the chance of a second fault is 1/4, provided that a majority of nodes would survive. For
// a database fault or an admin command, the chance is 1/2.
func (d *deck) draw(random *rand.Rand, nodes int, now time.Duration) []plannedFault {
	first, _ := d.next(random, func(t *faultKind) bool {
		return !t.wipes() || now-d.wiped >= apart
	})
	if first.wipes() {
		d.wiped = now
	}
	node := 1 + random.IntN(nodes)
	faults := []plannedFault{{kind: first, node: node, lasts: first.draw(random)}}
	takesNode, in := !first.database && !first.order, 2
	if takesNode {
		in = 4
	} else if first.database && !d.begun {
		in = 1
	}
	d.begun = true
	if first.alone || takesNode && nodes < 5 || random.IntN(in) > 0 {
		return faults
	}
	second, ok := d.next(random, func(t *faultKind) bool {
		return !t.alone && !(first.order && t.order) && // admin commands run one at a time
			!(first.database && t.database)
	})
	if ok {
		other := 1 + (node+random.IntN(nodes-1))%nodes
		faults = append(faults, plannedFault{kind: second, node: other, lasts: second.draw(random)})
		faults[0].lasts = max(faults[0].lasts, faults[1].lasts)
	}
	return faults
}

func opensRun(t faultKind) bool { return t.database && !t.alone }

func damagesFiles(t faultKind) bool { return t.files }

func (t *faultKind) wipes() bool { return t.name == wiped }

func (t *faultKind) draw(random *rand.Rand) time.Duration {
	if t.most <= t.least {
		return t.least
	}
	return t.least + time.Duration(random.Int64N(int64(t.most-t.least)))
}
