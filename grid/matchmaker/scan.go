package matchmaker

import "math"

// batchMax is how many sketches a scan reads at a time.
const batchMax = 64

// position is where a scan is: at a posting of the lists with a number, or among the recent.
type position struct {
	lists int
	posting
}

const amongRecent = math.MaxInt

// scan is the part of a search that reads the index.
type scan struct {
	*index
	seed  *waiter
	steps int

	take    func(*waiter) bool
	lists   int // the number of those that are read
	looked  int
	stopped bool
}

// each calls take with the tickets for which the seed's query may hold, and whose queries may hold
// for it, until that returns false. A scan of too many steps is cut off, and the seed's next one
// goes on from there.
func (s *scan) each(take func(*waiter) bool) {
	from := position{lists: -1}
	if s.seed.resume != nil {
		from = *s.seed.resume
	}
	s.seed.resume, s.take, s.looked, s.stopped = nil, take, 0, false
	s.shapes.search++
	s.steps += s.seed.parse()
	for _, l := range s.index.lists {
		if !s.stopped && l.number >= from.lists && (l.shape == nil || s.holds(l.shape.place)) {
			s.read(l, from)
		}
	}
	next := 0
	if s.lists = amongRecent; from.lists == amongRecent {
		next, _ = s.findRecent(from.number)
	}
	offers, needs, recent := s.seed.offers, s.seed.needs, s.recent[next:]
	for i := 0; i < len(recent) && !s.stopped; i++ {
		if recent[i].suits(offers, needs) {
			s.look(&recent[i])
		}
	}
	s.looked += len(recent) / 4
	s.sift()
	s.steps += s.looked / 8
}

// read looks at the part of some lists that the seed's query asks for.
func (s *scan) read(l *lists, resume position) {
	from, to := l.span(s.seed)
	if s.lists = l.number; resume.lists == l.number && resume.list == from.list {
		from = resume.posting
	}
	l.postings.Ascend(from, func(p posting) bool {
		if p.list != from.list || p.value > to {
			return false
		}
		s.look(&p)
		return !s.stopped
	})
	s.sift()
}

// look adds a ticket to the batch, unless its posting rules it out.
func (s *scan) look(p *posting) {
	if s.looked++; p.suits(s.seed.offers, s.seed.needs) && p.place != s.seed.place &&
		!s.shapes.refuses(p.shape) {
		if s.batch = append(s.batch, *p); len(s.batch) == batchMax {
			s.sift()
		}
	}
}

func (s *scan) holds(shape int32) bool {
	is, steps := s.shapes.holds(shape, s.seed)
	s.steps += steps
	return is
}

// sift empties the batch, and takes those whose sketches and shapes agree with the seed.
func (s *scan) sift() {
	batch, own := s.batch, &s.sketches[s.seed.place]
	s.batch = s.batch[:0]
	for i := range batch { // nothing else, so that the processor fetches many at a time
		s.sifted[i] = s.sketches[batch[i].place]
	}
	for i := 0; i < len(batch) && !s.stopped; i++ {
		switch p, other := &batch[i], &s.sifted[i]; {
		case other.refuses(own) || own.refuses(other):
		case s.steps > searchStepsMax/2:
			s.seed.resume, s.stopped = &position{s.lists, *p}, true
		case s.holds(p.shape):
			s.steps += s.waiters[p.place].parse()
			s.stopped = !s.take(s.waiters[p.place])
		}
	}
}
