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
	reading int // the number of the lists
	room    int // for tickets of those
	looked  int
}

// each calls take with the tickets for which the seed's query may hold, and whose queries may hold
// for it, until that has taken the most. Each shape with lists has as much room, or a crowd of one
// would hide all of later ones. A scan of too many steps is cut off, and the seed's next one goes
// on from there.
func (s *scan) each(most int, take func(*waiter) (taken bool)) {
	from, left := position{lists: -1}, most
	if s.seed.resume != nil {
		from = *s.seed.resume
	}
	s.seed.resume, s.take, s.looked = nil, take, 0
	s.shapes.search++
	s.steps += s.seed.parse()
	for _, l := range s.lists {
		if s.reading, s.room = l.number, most; l.number >= from.lists && s.seed.resume == nil {
			s.read(l, from)
			left -= most - s.room
		}
	}
	if s.reading, s.room = amongRecent, left; s.seed.resume == nil {
		s.readRecent(from)
	}
	s.steps += s.looked / 8
}

// read looks at the part of some lists that the seed's query asks for, if their shape holds.
func (s *scan) read(l *lists, resume position) {
	if s.cutsOff(new(posting)) || l.shape != nil && !s.holds(l.shape.place) {
		return
	}
	from, to := l.span(s.seed)
	if resume.lists == l.number && resume.list == from.list {
		from = resume.posting
	}
	l.postings.Ascend(from, func(p posting) bool {
		if p.list != from.list || p.value > to {
			return false
		}
		s.look(&p)
		return s.room > 0
	})
	s.sift()
}

func (s *scan) readRecent(resume position) {
	offers, needs, recent := s.seed.offers, s.seed.needs, s.recent
	if resume.lists == amongRecent {
		next, _ := s.findRecent(resume.number)
		recent = recent[next:]
	}
	for i := 0; i < len(recent) && s.room > 0; i++ {
		if recent[i].suits(offers, needs) { // few do: the others are spared the call
			s.look(&recent[i])
		}
	}
	s.looked += len(recent) / 4
	s.sift()
}

// cutsOff ends a scan before a posting, if it has taken too many steps.
func (s *scan) cutsOff(p *posting) bool {
	if s.steps <= searchStepsMax/2 {
		return false
	}
	s.seed.resume, s.room = &position{s.reading, *p}, 0
	return true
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
	for i := 0; i < len(batch) && s.room > 0; i++ {
		p, other := &batch[i], &s.sifted[i]
		if other.refuses(own) || own.refuses(other) || s.cutsOff(p) || !s.holds(p.shape) {
			continue
		}
		// It stays parsed: who was tried once will be again.
		if s.steps += s.waiters[p.place].parse(); s.take(s.waiters[p.place]) {
			s.room--
		}
	}
}
