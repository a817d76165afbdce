package matchmaker

// roles sorts the candidates of a search into sets of rivals. A match has room for one of each set,
// so a few of each are enough to choose from.
type roles []role

type role struct {
	first *waiter
	count int
}

// admit counts a ticket for its role, and says whether the search needs more of that.
func (r *roles) admit(s *search, w *waiter) bool {
	for i := range *r {
		if x := &(*r)[i]; s.rivals(x.first, w) {
			x.count++
			return x.count <= s.most()/(2*s.seed.Max) // room for twice the roles that a match has
		}
	}
	*r = append(*r, role{w, 1})
	return true
}

// rivals says whether two tickets are parties of one size of which a match holds only one, or each
// refuses the other. If one refusal were enough, a ticket that refuses all would stand for all.
func (s *search) rivals(a, b *waiter) bool {
	if n := len(a.members); n == len(b.members) && 2*n > s.seed.Max {
		return true
	}
	s.steps += 1 + a.query.Cost(b.properties)
	if _, is := a.query.Match(b.properties); is {
		return false
	}
	s.steps += b.query.Cost(a.properties)
	_, is := b.query.Match(a.properties)
	return !is
}
