package party

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// A disconnected member is away. After grid.PlaceHeld, the members who are present no longer wait
// for it: one of them leads until it returns, tickets leave it out, and a newcomer may take its
// seat in a full party.

// absence records that a member is away.
//
//codec:generate append=appendAbsence decode=decodeAbsence
type absence struct {
	session grid.SessionID
	held    int64 // the logical time until which the member's place is held
	passed  bool  // the others have gone on without the member
}

// absenceOf returns the zero value for a member who is present.
func (p *party) absenceOf(id grid.SessionID) absence {
	for _, a := range p.away {
		if a.session == id {
			return a
		}
	}
	return absence{}
}

// firstPresent returns the index of the longest-standing member who is not away, or -1.
func (p *party) firstPresent() int { return slices.IndexFunc(p.members, p.isPresent) }

func (p *party) isPresent(m member) bool { return p.absenceOf(m.at.Session) == absence{} }

func (s *Parties) setAway(t *grid.Turn, r presence.EnterRequest) error {
	p, found := s.byKey.Get(pack.View(r.Key))
	if !found || find(p.members, r.Session) < 0 {
		return errNoMember
	}
	next := *p
	next.away = slices.DeleteFunc(slices.Clone(p.away),
		func(a absence) bool { return a.session == r.Session })
	if r.Away {
		held := t.Stamp + grid.PlaceHeld.Microseconds()
		next.away = append(next.away, absence{session: r.Session, held: held})
	} else if p.lender == r.Session {
		next.leader, next.lender = r.Session, 0
		next.pushLeader(t, r.Key)
	}
	s.put(t, r.Key, &next)
	return nil
}

// schedule forgets the absences of former members, and sets when the party needs a Tick.
func (p *party) schedule() {
	if len(p.requests) == 0 {
		p.due = 0
	}
	if find(p.members, p.lender) < 0 {
		p.lender = 0
	}
	p.away = slices.DeleteFunc(slices.Clone(p.away),
		func(a absence) bool { return find(p.members, a.session) < 0 })
	for _, a := range p.away {
		if len(p.away) < len(p.members) && (!a.passed || a.session == p.leader) {
			p.due = min(cmp.Or(p.due, a.held), a.held)
		}
	}
}

// passOver lets the present members go on without those whose places are no longer held. p must be
// a copy that is not stored yet.
func (p *party) passOver(t *grid.Turn, key []byte) {
	present := p.firstPresent()
	p.away = slices.Clone(p.away)
	for i, a := range p.away {
		if present < 0 || a.held > t.Stamp {
			continue
		}
		if p.away[i].passed = true; !a.passed && t.Tickets != nil {
			t.Tickets.Regrouped(t, grid.ID(key[1:]))
		}
		if a.session == p.leader {
			// The leader may have joined from a new session before the old one went away.
			user := p.members[find(p.members, p.leader)].user
			present = max(present, slices.IndexFunc(p.members,
				func(m member) bool { return m.user == user && p.isPresent(m) }))
			p.leader, p.lender = p.members[present].at.Session, cmp.Or(p.lender, p.leader)
			p.pushLeader(t, key)
		}
	}
}

// seatFor returns the away session whose seat a joining user takes, or 0. That is the user's own,
// or in a full party the one that has been away longest.
func (p *party) seatFor(t *grid.Turn, user grid.ID) (of grid.SessionID, own bool) {
	if len(p.leaving) >= LeavingMax {
		return 0, false
	}
	for _, a := range p.away {
		if p.members[find(p.members, a.session)].user == user {
			return a.session, true
		}
	}
	if p.isFull() && p.Size > 1 && len(p.away) > 0 && p.away[0].held <= t.Stamp {
		return p.away[0].session, false
	}
	return 0, false
}

// seat admits a session, in the place of an away member if seatFor names one.
func (s *Parties) seat(t *grid.Turn, r *command, p *party, m member) {
	if i := find(p.requests, m.at.Session); i >= 0 {
		p = p.withoutRequest(i)
	}
	old, own := p.seatFor(t, m.user)
	if s.admit(t, r, p, m); old == 0 {
		return
	}
	p, _ = s.byKey.Get(pack.View(r.key))
	next, why := *p, session.SeatTaken
	if own {
		if why = session.Superseded; old == cmp.Or(p.lender, p.leader) {
			next.leader, next.lender = m.at.Session, 0
			next.pushLeader(t, r.key)
		}
	}
	at := find(p.members, old)
	s.dismiss(t, r.key, &next, at, why)
	pushEnded(t, r.key, &p.members[at], Removed) // it may be reconnecting just now
}
