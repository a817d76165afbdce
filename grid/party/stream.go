package party

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Came implements grid.Parties. It is called when a member arrives on the stream or reconnects, and
// pushes the party's state to that member.
func (s *Parties) Came(
	t *grid.Turn, key []byte, user grid.ID, at grid.Address, names grid.Names,
) error {
	p, found := s.byKey.Get(pack.View(key))
	if !found {
		return errNotFound
	}
	if p.leaverIndex(at.Session) >= 0 {
		return nil // the session is about to be removed from the stream
	}
	i := find(p.members, at.Session)
	if i < 0 {
		return errNoMember
	}
	m := member{user, at, names}
	if m != p.members[i] {
		next := *p
		m.names = names.Clone()
		next.members = slices.Clone(p.members)
		next.members[i] = m
		s.put(t, key, &next)
		p = &next
	}
	p.pushJoined(t, key, i)
	return nil
}

// Gone records that a session has left the party's stream. It returns false if the party no longer
// exists, in which case the leave need not be announced. It implements grid.Parties.
func (s *Parties) Gone(t *grid.Turn, key []byte, session grid.SessionID) bool {
	p, found := s.byKey.Get(pack.View(key))
	if !found {
		return false
	}
	i, at := p.leaverIndex(session), find(p.members, session)
	if i >= 0 {
		next := *p
		next.leaving = without(p.leaving, i)
		s.put(t, key, &next)
		if at >= 0 {
			sendAdmitted(t, key, &p.members[at], p.leaving[i].streams)
		}
		return true
	}
	if at >= 0 {
		s.remove(t, key, p, at)
	} else if i = find(p.requests, session); i >= 0 {
		s.put(t, key, p.withoutRequest(i))
	}
	return at < 0 || len(p.members) > 1
}

// OfParty returns the addresses of the members that a party's tickets include; see grid.Addresses.
func (s *Parties) OfParty(key []byte) (all []grid.Address) {
	if p, found := s.byKey.Get(pack.View(key)); found {
		for i := range p.members {
			if at := p.members[i].at; !p.absenceOf(at.Session).passed {
				all = append(all, at)
			}
		}
	}
	return all
}
