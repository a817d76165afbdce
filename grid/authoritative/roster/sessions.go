package roster

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

// Expect records a request to join, and the handler's acceptance if m.State is Accepted. An
// accepted player gets a reserved seat. A session that is present in the same role stays so. It may
// be leaving and joining again, so it is Expected once it has left.
func (r *Roster) Expect(m Member, now int64) {
	next := Member{Session: m.Session, User: m.User, Name: m.Name, Role: m.Role, State: m.State}
	if old := r.members[m.Session]; old != nil && old.State == Present && old.Role == m.Role {
		next = *old
	} else if old != nil {
		next.isListed = old.isListed
	}
	next.Attempt = m.Attempt
	next.until = now + ArrivalMax.Microseconds()
	r.put(next)
	if next.State == Accepted && next.Role == Player {
		r.Reserve(m.User, now)
	}
}

// MarkEarly records that an accepted session has yet to send its own request to join.
func (r *Roster) MarkEarly(s grid.SessionID) {
	r.change(s, func(m *Member) { m.Early = true })
}

// RevokeAcceptances makes the handler decide again on the players that have not arrived yet.
func (r *Roster) RevokeAcceptances() {
	if r.counts.arriving == 0 {
		return
	}
	for s, m := range r.members {
		if m.State == Accepted && m.Role == Player {
			r.change(s, func(m *Member) { m.State = Expected })
		}
	}
}

// Withdraw forgets a session's request to join.
func (r *Roster) Withdraw(s grid.SessionID) {
	r.change(s, func(m *Member) {
		m.until = 0
		if m.IsArriving() {
			m.State = Outside
		}
	})
}

// Listing is a session on the match's stream.
type Listing struct {
	User grid.ID
	Name string
	Role Role
	Away bool
}

// Missing returns the present sessions that the stream no longer has in their role.
func (r *Roster) Missing(stream map[grid.SessionID]Listing) []*Member {
	return r.Members(func(m *Member) bool {
		listing, found := stream[m.Session]
		isThere := found && listing.Role == m.Role
		return m.State == Present && !isThere
	})
}

// List records who is on the stream, once the Missing sessions have left. It returns the sessions
// that are there, but neither present nor kicked.
func (r *Roster) List(stream map[grid.SessionID]Listing) (newcomers []*Member) {
	for s, m := range r.members {
		if _, found := stream[s]; m.isListed && !found {
			r.change(s, (*Member).unlist)
		}
	}
	for s, listing := range stream {
		r.list(s, listing)
	}
	return r.Members(func(m *Member) bool {
		isWaiting := m.isListed && m.State != Present && !m.Kicked
		return isWaiting && stream[m.Session].Role == m.Role
	})
}

func (m *Member) unlist() {
	m.isListed = false
	m.Kicked = false
	m.Reason = session.Ending{}
}

func (r *Roster) list(s grid.SessionID, listing Listing) {
	m := Member{Session: s, User: listing.User}
	old := r.members[s]
	if old != nil {
		m = *old
	}
	m.Name = listing.Name
	m.isListed = true
	if m.State == Outside { // an arriving session may be about to change its role
		m.Role = listing.Role
	}
	if old == nil || !old.isListed || old.Name != m.Name || old.Role != m.Role {
		r.put(m)
	}
}

// Join makes a session that is on the stream present. A player takes the user's seat.
func (r *Roster) Join(s grid.SessionID) {
	m := *r.members[s]
	m.State = Present
	m.Early = false
	m.Replaced = false
	m.until = 0
	r.put(m)
	if m.Role == Player {
		r.sit(m.User, s)
	}
}

// Leave takes a present session out of the match. It stays known while it is on the stream.
func (r *Roster) Leave(s grid.SessionID) {
	m := *r.members[s]
	if m.Away && !m.Kicked {
		latest := r.expired[max(0, len(r.expired)+1-rememberedMax):]
		r.expired = append(slices.Clip(latest), Member{Session: s, User: m.User})
	}
	m.State = Outside
	if m.until != 0 && !m.Kicked {
		m.State = Expected
	}
	m.Away = false
	r.put(m)
	if m.Role == Player {
		r.stand(m.User, s)
	}
}

// Expired returns the latest players who have left while they were away. They cannot know how the
// match has ended, unless it tells them.
func (r *Roster) Expired() []Member { return r.expired }

// SetAway records that a present session has lost its connection, or has one again.
func (r *Roster) SetAway(s grid.SessionID, away bool, now int64) {
	r.change(s, func(m *Member) {
		m.Away = away
		m.AwaySince = now
	})
}

// MarkReplaced records that a session's user is joining with a newer one.
func (r *Roster) MarkReplaced(s grid.SessionID) {
	r.change(s, func(m *Member) { m.Replaced = true })
}

// Kick marks a session for removal from the stream, and reports whether that is new. A session that
// was kicked before keeps its reason.
func (r *Roster) Kick(s grid.SessionID, why session.Ending) bool {
	m := r.members[s]
	if m == nil || m.Kicked || !m.isListed {
		return false
	}
	r.change(s, func(m *Member) {
		m.Kicked = true
		m.Reason = why
		m.until = 0
		if m.IsArriving() {
			m.State = Outside
		}
	})
	return true
}

// Restore adds a member of a saved match. Its deadlines start again.
func (r *Roster) Restore(m Member, now int64) {
	if m.IsArriving() {
		r.Expect(m, now)
		return
	}
	m.isListed = true
	m.AwaySince = now
	r.put(m)
	if m.IsSeated() {
		r.sit(m.User, m.Session)
	}
}

// RestoreHistory sets the results of Visitors and Expired, before any call of Restore.
func (r *Roster) RestoreHistory(visitors []grid.ID, expired []Member) {
	r.visitors = visitors
	r.expired = expired
}
