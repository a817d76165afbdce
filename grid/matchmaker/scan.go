package matchmaker

import "math"

// batchMax is how many possible partners an index scan collects before it filters them.
const batchMax = 64

// position is the point in the index where an interrupted scan resumes. Its lists field identifies
// the set of posting lists that was being read, or is amongRecent if the scan had reached the
// unindexed tickets.
type position struct {
	lists int
	posting
}

const amongRecent = math.MaxInt

// scan reads the index to find possible partners for one ticket.
type scan struct {
	*index
	seed  *waiter
	steps int

	offers  uint64 // the seed's Bloom filter, or all bits if other tickets need not accept the seed
	take    func(*waiter) bool
	reading int // number of the set of posting lists being read
	room    int // how many more tickets this set of posting lists may contribute
	looked  int
}

// each calls the callback for possible partners of s.seed, the ticket being matched.
//
// The index is partitioned by kind of query (see shape). The scan moves to the next partition once
// the callback has accepted the given number of tickets. The limit is per partition, so that a
// large partition cannot crowd out the others.
//
// A scan stops early if it exceeds its work budget. The next scan for the same ticket resumes where
// this one stopped.
func (s *scan) each(limit int, take func(*waiter) (taken bool)) {
	from, left := position{lists: -1}, limit
	if s.seed.resume != nil {
		from = *s.seed.resume
	}
	s.seed.resume, s.take, s.looked = nil, take, 0
	s.shapes.search++
	s.steps += s.seed.parse()
	if s.offers = s.seed.offers; s.oneSided {
		s.offers = math.MaxUint64
	}
	for _, l := range s.lists {
		if s.reading, s.room = l.number, limit; l.number >= from.lists && s.seed.resume == nil {
			s.read(l, from)
			left -= limit - s.room
		}
	}
	if s.reading, s.room = amongRecent, left; s.seed.resume == nil {
		s.readRecent(from)
	}
	s.steps += s.looked / 8
}

// read scans one set of posting lists for partners of s.seed, the ticket being matched. It skips
// the set if none of the set's tickets could accept s.seed.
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
	offers, needs, recent := s.offers, s.seed.needs, s.recent
	if resume.lists == amongRecent {
		next, _ := s.findRecent(resume.number)
		recent = recent[next:]
	}
	for i := 0; i < len(recent) && s.room > 0; i++ {
		// Most tickets fail this Bloom filter check. s.look repeats it, but checking here first
		// avoids most of the calls.
		if recent[i].suits(offers, needs) {
			s.look(&recent[i])
		}
	}
	s.looked += len(recent) / 4
	s.sift()
}

// cutsOff reports whether the scan has exceeded its work budget. If so, it saves p as the position
// to resume from.
func (s *scan) cutsOff(p *posting) bool {
	if s.steps <= searchStepsMax/2 {
		return false
	}
	s.seed.resume, s.room = &position{s.reading, *p}, 0
	return true
}

// look adds a ticket to the batch of possible partners, unless a cheap check rules it out. The
// check uses the ticket's Bloom filters and the cached result for its kind of query.
func (s *scan) look(p *posting) {
	if s.looked++; p.suits(s.offers, s.seed.needs) && p.place != s.seed.place &&
		!s.shapes.refuses(p.shape) {
		if s.batch = append(s.batch, *p); len(s.batch) == batchMax {
			s.sift()
		}
	}
}

func (s *scan) holds(shape int32) bool {
	if s.oneSided {
		return true
	}
	is, steps := s.shapes.holds(shape, s.seed)
	s.steps += steps
	return is
}

// sift filters and empties the batch of possible partners. Cheap checks (see sketch and shape)
// discard tickets that are incompatible with the ticket being matched. The rest are passed to
// s.take.
func (s *scan) sift() {
	batch, own := s.batch, &s.sketches[s.seed.place]
	s.batch = s.batch[:0]
	for i := range batch { // a tight loop lets the CPU overlap the cache misses
		s.sifted[i] = s.sketches[batch[i].place]
	}
	for i := 0; i < len(batch) && s.room > 0; i++ {
		p, other := &batch[i], &s.sifted[i]
		if !s.oneSided && other.refuses(own) || own.refuses(other) || s.cutsOff(p) ||
			!s.holds(p.shape) {
			continue
		}
		// Keep the ticket parsed, because it is likely to be a candidate again.
		if s.steps += s.waiters[p.place].parse(); s.take(s.waiters[p.place]) {
			s.room--
		}
	}
}
