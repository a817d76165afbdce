package matchmaker

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// The limits of one search for a ticket's partners. Work is counted in steps, and a step costs
// about as much as evaluating one query term.
const (
	candidatesMin  = 128 // a search collects up to max(candidatesMin, 4*Ticket.Max) candidates
	searchStepsMax = 1 << 20
	anchorsMax     = 4 // long-waiting tickets tried as the basis of a smaller match
	// backtrackMax is how many extra ticket comparisons a search may spend on backtracking, per
	// match size. An exhaustive search would take too long when no group exists.
	backtrackMax = 4000
)

// search finds groups of tickets that could form a match with one given ticket, the seed.
type search struct {
	scan
	now  int64
	busy map[grid.ID]bool // players who are already in a proposed match
	want int              // number of groups to find

	candidates []candidate
	agreed     []int8 // per pair of candidates: 1 if compatible, -1 if not, 0 if unknown
	looks      int    // pair comparisons left for the current match size
	groups     [][]*waiter
}

// candidate is a ticket that is compatible with the ticket being matched.
type candidate struct {
	*waiter
	score float64
}

// find returns groups of tickets that include seed and could form a match. It prefers larger
// groups, then partners that score higher on seed's query, then older partners.
func (s *search) find(seed *waiter) [][]*waiter {
	s.seed, s.candidates, s.groups, s.steps = seed, s.candidates[:0], nil, 0
	if len(seed.members) == seed.Max {
		if seed.Properties == neverAlone {
			return nil
		}
		return [][]*waiter{{seed}}
	}
	if seed.shape.query == nil {
		return nil
	}
	from := seed.resume
	if s.choose(s.gather(nil)); len(s.groups) == 0 && len(s.candidates) == s.limit() {
		// The candidate list is full but yielded no group. The candidates may all exclude each
		// other, for example if each wants to be the only healer. Search again, taking only a few
		// candidates for each such role.
		spent := s.steps
		seed.resume, s.candidates, s.steps = from, s.candidates[:0], 0
		s.choose(s.gather(new(roles)))
		s.steps += spent
	}
	return s.groups
}

// limit returns the maximum number of candidate partners that a search collects.
func (s *search) limit() int { return max(candidatesMin, 4*s.seed.Max) }

// choose combines the candidate tickets into groups that could form a match, trying the largest
// size first. The players argument is the total number of players available.
func (s *search) choose(players int) {
	seed := s.seed
	if players < seed.Min || len(s.candidates) == 0 {
		return
	}
	s.agreed = append(s.agreed[:0], make([]int8, len(s.candidates)*len(s.candidates))...)
	anchors := s.anchors()
	for size := min(seed.Max, players); size >= seed.Min && len(s.groups) == 0; size-- {
		if !seed.accepts(size) || size == len(seed.members) {
			continue
		}
		if size == seed.Max || s.hasWaited(seed) {
			s.fill(size, -1)
		}
		for _, i := range anchors {
			s.fill(size, i)
		}
	}
}

// gather collects candidate partners for the ticket being matched. It returns the number of
// available players, counting both the candidates and that ticket. If r is not nil, gather takes
// only a few tickets from each mutually exclusive set.
func (s *search) gather(r *roles) (players int) {
	seed, limit := s.seed, s.limit()
	s.each(limit, func(w *waiter) (taken bool) {
		if s.isBusy(w) || w.restsUntil > s.now {
			return false
		}
		score, is := s.compatible(seed, w)
		if taken = is && (r == nil || r.admit(s, w)); taken {
			s.candidates = append(s.candidates, candidate{w, score})
		}
		return taken
	})
	slices.SortFunc(s.candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.number, b.number))
	})
	s.candidates, players = s.candidates[:min(limit, len(s.candidates))], len(seed.members)
	for _, c := range s.candidates {
		players += len(c.members)
	}
	// Rotate the candidates on each retry, so that Hooks.Override is offered different partners.
	if n := len(s.candidates); n > 0 {
		first := seed.tries * s.want % n
		s.candidates = append(s.candidates, s.candidates[:first]...)[first:]
	}
	return players
}

func (s *search) isBusy(w *waiter) bool {
	return slices.ContainsFunc(w.members, func(m Member) bool { return s.busy[m.User] })
}

// compatible reports whether tickets a and b can be in one match. The score measures how well b
// matches a's query.
func (s *search) compatible(a, b *waiter) (score float64, is bool) {
	s.steps += len(a.members) * len(b.members)
	if max(a.Min, b.Min, len(a.members)+len(b.members)) > min(a.Max, b.Max) {
		return 0, false
	}
	if score, is = s.match(a, b); !is {
		return 0, false
	}
	if _, is = s.match(b, a); !is {
		return 0, false
	}
	return score, !a.excludes(b) && !b.excludes(a)
}

// match evaluates a's query on b. In a one-sided search, only the seed's query can reject a ticket.
func (s *search) match(a, b *waiter) (score float64, is bool) {
	if s.oneSided && a != s.seed {
		return 0, true
	}
	s.steps += a.query.Cost(b.properties)
	return a.query.Match(b.properties)
}

func (w *waiter) excludes(other *waiter) bool {
	return slices.ContainsFunc(other.members,
		func(m Member) bool { return w.has(m.User) || w.blocked[m.User] })
}

func (w *waiter) accepts(size int) bool {
	return w.Min <= size && size <= w.Max && size%max(w.Multiple, 1) == 0
}

// patienceEnd returns the time from which a ticket accepts fewer than Max players.
func (w *waiter) patienceEnd() int64 {
	return w.number + cmp.Or(w.Patience, PatienceDefault).Microseconds()
}

// hasWaited reports whether a ticket has waited long enough to accept fewer than Max players.
func (s *search) hasWaited(w *waiter) bool { return w.patienceEnd() <= s.now }

// anchors returns the indexes of candidates that allow an early match with fewer players. Normally
// the ticket being matched (s.seed) waits for Max players until its Patience expires. It accepts
// fewer sooner if the group includes an anchor: a ticket whose Patience has already expired, and
// whose Max is at least s.seed.Max.
func (s *search) anchors() (some []int) {
	if s.seed.Min == s.seed.Max || s.hasWaited(s.seed) {
		return nil
	}
	for i, c := range s.candidates {
		if len(some) < anchorsMax && c.Max >= s.seed.Max && s.hasWaited(c.waiter) {
			some = append(some, i)
		}
	}
	return some
}

// fill looks for groups of tickets with exactly size players. If anchor is not -1, each group must
// include s.candidates[anchor].
func (s *search) fill(size, anchor int) {
	first := s.seed
	if anchor >= 0 {
		first = s.candidates[anchor].waiter
	}
	if !first.accepts(size) || len(s.groups) > 0 {
		return
	}
	// A ticket holds out for its Max players until its Patience expires, so skip such tickets if
	// this group is smaller. As an exception, once the first ticket's Patience has expired, any
	// ticket with the same or a lower Max may join it.
	content := size
	if s.hasWaited(first) {
		content = first.Max
	}
	var from []int
	for i, c := range s.candidates {
		if i != anchor && c.accepts(size) && (c.Max <= content || s.hasWaited(c.waiter)) {
			from = append(from, i)
		}
	}
	s.steps += len(s.candidates)
	s.looks = backtrackMax + size*len(from)
	group, need := []*waiter{s.seed}, size-len(s.seed.members)
	if anchor >= 0 {
		group, need = append(group, first), need-len(first.members)
		from = s.compatibleWith(anchor, from)
	}
	s.grow(group, need, from)
}

// grow completes a group of tickets recursively. The need argument is the number of players still
// missing. The from argument lists the candidates to try, which must all be compatible with the
// group.
func (s *search) grow(group []*waiter, need int, from []int) {
	if need == 0 {
		s.groups = append(s.groups, slices.Clone(group))
		return
	}
	left := 0
	for _, i := range from {
		left += len(s.candidates[i].members)
	}
	for at, i := range from {
		if left < need || s.looks < 0 || s.steps > searchStepsMax || len(s.groups) >= s.want {
			return
		}
		w := s.candidates[i].waiter
		left -= len(w.members)
		switch rest := need - len(w.members); {
		case rest == 0:
			s.grow(append(group, w), 0, nil)
		case rest > 0:
			s.grow(append(group, w), rest, s.compatibleWith(i, from[at+1:]))
		}
	}
}

// compatibleWith filters a list of candidates, keeping the ones compatible with candidate i.
func (s *search) compatibleWith(i int, from []int) (some []int) {
	s.looks, s.steps = s.looks-len(from), s.steps+len(from)/4
	for _, j := range from {
		known := &s.agreed[i*len(s.candidates)+j]
		if *known == 0 {
			*known = -1
			if _, is := s.compatible(s.candidates[i].waiter, s.candidates[j].waiter); is {
				*known = 1
			}
		}
		if *known > 0 {
			some = append(some, j)
		}
	}
	return some
}

// roles groups a search's candidates into sets of mutually exclusive tickets, such as healers who
// each refuse to play with another healer. A match can contain only one ticket from each set, so
// the search needs only a few from each.
type roles []role

type role struct {
	first *waiter
	count int
}

// admit counts a ticket towards its role, which is a set of mutually exclusive tickets. It returns
// false if the search already has enough candidates with that role.
func (r *roles) admit(s *search, w *waiter) bool {
	for i := range *r {
		if x := &(*r)[i]; s.rivals(x.first, w) {
			x.count++
			// A full match needs up to s.seed.Max different roles, so one common role must not fill
			// the candidate list. Give each role a share of the list that leaves room for twice
			// that many roles.
			return x.count <= s.limit()/(2*s.seed.Max)
		}
	}
	*r = append(*r, role{w, 1})
	return true
}

// rivals reports whether two tickets compete for the same place in a match. Either they are parties
// of equal size that do not both fit, or each one's query rejects the other. The rejection must be
// mutual, or a ticket that rejects everyone would be everyone's rival.
func (s *search) rivals(a, b *waiter) bool {
	if n := len(a.members); n == len(b.members) && 2*n > s.seed.Max {
		return true
	}
	s.steps++
	if _, is := s.match(a, b); is {
		return false
	}
	_, is := s.match(b, a)
	return !is
}
