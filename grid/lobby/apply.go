package lobby

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

var commands = grid.Handlers[*Lobbies]{
	kindAssign:  grid.Command((*Lobbies).assign),
	kindRelease: grid.Action((*Lobbies).release),
	kindReport:  grid.Action((*Lobbies).report),
}

// Apply executes a command. All commands are idempotent.
func (s *Lobbies) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommand, t, kind, body, out)
}

var queries = grid.Handlers[*Lobbies]{
	kindHasOpen: grid.Query((*Lobbies).hasOpen),
	kindSeated:  grid.Query((*Lobbies).seated),
}

// Query implements grid.State.
func (s *Lobbies) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "lobbies have no query", nil, kind, body, out)
}

func (s *Lobbies) hasOpen(r Request) (call.BoolReply, error) {
	e, err := s.choose(&r, s.matchOf)
	return call.BoolReply{Yes: e != nil && len(e.others(r.Users)) > 0}, err
}

func (s *Lobbies) seated(r Request) (Assignment, error) {
	e, err := seatedIn(&r, s.matchInFamily)
	if err != nil || e == nil || !e.started {
		return Assignment{}, err
	}
	for _, user := range r.Users {
		if !e.has(user) {
			return Assignment{}, nil
		}
	}
	return Assignment{Match: e.id, Started: true}, nil
}

func (s *Lobbies) assign(t *grid.Turn, r Request) (Assignment, error) {
	matchOf := s.matchOf
	if t.FeatureLevel >= familyLevel {
		matchOf = s.matchInFamily
	}
	e, err := s.choose(&r, matchOf)
	switch {
	case err != nil:
		return Assignment{}, err
	case e != nil:
		e = e.clone()
	case r.Candidate == grid.ID{}:
		return Assignment{}, nil
	default:
		e = &entry{lobby: r.Lobby, id: r.Candidate, size: r.Size}
	}
	if !e.fits(r.Users) {
		return Assignment{}, ErrFull
	}
	before := len(e.seats)
	until := t.Stamp + pendingLife.Microseconds()
	for _, user := range r.Users {
		e.seat(user, until)
	}
	if len(e.seats) > before && s.seats.Len() >= SeatsPerSlotMax {
		return Assignment{}, errSeats
	}
	e.expires = max(e.expires, until)
	s.put(e)
	a := Assignment{Match: e.id, Started: e.started, Others: e.others(r.Users)}
	if e.lobby != r.Lobby {
		a.Lobby = e.lobby
	}
	return a, nil
}

// seatFinder returns a match in which a user has a seat, or nil.
type seatFinder func(r *Request, user grid.ID) *entry

// choose returns the match that a request must use, or nil if it needs a new one.
func (s *Lobbies) choose(r *Request, matchOf seatFinder) (*entry, error) {
	own, err := seatedIn(r, matchOf)
	switch {
	case own != nil && !own.fits(r.Users) && !HasCode(r.Lobby):
		return nil, ErrApart
	case own != nil || err != nil:
		return own, err
	case HasCode(r.Lobby):
		only := s.first(r.Lobby)
		if only != nil && slices.Contains(r.Skip, only.id) {
			return nil, ErrFull
		}
		return only, nil
	case r.Fresh:
		return nil, nil
	}
	return s.fullestOpen(r), nil
}

// fullestOpen returns the fullest match with room for the users, or nil.
func (s *Lobbies) fullestOpen(r *Request) (fullest *entry) {
	prefix := prefixOf(r.Lobby)
	compared := 0
	for e := range s.scan(r, &s.open, prefix, prefix+sortable(int64(len(r.Users)))) {
		fullest = cmp.Or(fullest, e)
		compared++
		if r.Node == 0 || e.free() > fullest.free() || compared > equalsCompared {
			break
		}
		if e.node == r.Node {
			return e
		}
	}
	return fullest
}

// seatedIn returns the match in which some of the users have seats, or nil.
func seatedIn(r *Request, matchOf seatFinder) (own *entry, _ error) {
	for _, user := range r.Users {
		e := matchOf(r, user)
		switch {
		case e == nil:
		case own == nil:
			own = e
		case !own.has(user):
			return nil, ErrApart
		}
	}
	return own, nil
}

// matchOf returns the lobby's first match in which a user has a seat, or nil.
func (s *Lobbies) matchOf(r *Request, user grid.ID) *entry {
	prefix := seatPrefix(r.Lobby, user)
	for e := range s.scan(r, &s.seats, prefix, prefix) {
		return e
	}
	return nil
}

// matchInFamily is like matchOf, but also finds a match that other options have selected.
func (s *Lobbies) matchInFamily(r *Request, user grid.ID) (found *entry) {
	if own := s.matchOf(r, user); own != nil {
		return own
	}
	family, _ := splitKey(r.Lobby)
	prefix := matchKey(family, user)
	s.seats.Ascend(prefix, func(key string) bool {
		rest, isOwn := strings.CutPrefix(key, prefix)
		if !isOwn {
			return false
		}
		idStart := len(rest) - len(grid.ID{})
		options := rest[:idStart-len(separator)]
		e := s.get(joinKey(family, options), grid.ID([]byte(rest[idStart:])))
		// A match that has not started would be created from this request's params.
		if e.started && !slices.Contains(r.Skip, e.id) && standsIn(e.lobby, r.Lobby) {
			found = e
		}
		return found == nil
	})
	return found
}

// scan yields the matches of an index, from a key on, that have the prefix and that the request
// does not skip.
func (s *Lobbies) scan(r *Request, index *btree.Set[string], prefix, from string) iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		index.Ascend(from, func(key string) bool {
			if !strings.HasPrefix(key, prefix) {
				return false
			}
			id := grid.ID([]byte(key[len(key)-len(grid.ID{}):]))
			return slices.Contains(r.Skip, id) || yield(s.get(r.Lobby, id))
		})
	}
}

func (s *Lobbies) first(lobby string) (first *entry) {
	s.matches.Ascend(prefixOf(lobby), func(_ string, e *entry) bool {
		if e.lobby == lobby {
			first = e
		}
		return false
	})
	return first
}

func (s *Lobbies) release(_ *grid.Turn, r Refusal) error {
	e := s.get(r.Lobby, r.Match)
	switch {
	case e == nil:
	case r.Ended:
		s.remove(e)
	default:
		s.dropSeats(e, func(x seat) bool { return slices.Contains(r.Users, x.user) })
	}
	return nil
}

func (s *Lobbies) report(t *grid.Turn, r Report) error {
	old := s.get(r.Lobby, r.Match)
	if r.Size == 0 {
		if old != nil {
			s.remove(old)
		}
		return nil
	}
	if old == nil && HasCode(r.Lobby) && s.first(r.Lobby) != nil {
		return nil // the match was dropped, and its code now names another
	}
	e := &entry{lobby: r.Lobby, id: r.Match, size: r.Size, locked: r.Locked, started: true,
		expires: t.Stamp + reportLife.Microseconds(), node: r.Node}
	for _, user := range r.Users {
		e.seat(user, 0)
	}
	if old != nil {
		for _, x := range old.seats {
			if x.isPending() { // the match has yet to learn of it
				e.seat(x.user, x.until)
			}
		}
	}
	s.put(e)
	return nil
}
