package matchmaker

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// sendWatch asks a user's slot to notify the ticket pool whenever the session changes. The message
// includes the username and display name from the ticket, so that the slot can correct them if they
// are out of date.
func sendWatch(t *grid.Turn, m Member, at grid.Address) {
	if t.FeatureLevel < 3 {
		m.Names = grid.Names{}
	}
	t.Scratch = appendSessionMessage(t.Scratch[:0], sessionMessage{m.User, at, m.Names})
	t.Outbox.Send(grid.SlotOf(m.User[:]), kindWatch, t.Scratch)
}

// NamesChanged sends the ticket pool a user's new username and display name, if the pool watches
// the session. It implements grid.Tickets.
func (w *watches) NamesChanged(t *grid.Turn, user grid.ID, session grid.SessionID, n grid.Names) {
	if t.FeatureLevel >= 3 && n != (grid.Names{}) && w.sessions.Contains(session) {
		m := Member{Session: session, User: user, Names: n}
		t.Scratch = appendRenameMessage(t.Scratch[:0], renameMessage{m})
		t.Outbox.Send(Home(), kindRenamed, t.Scratch)
	}
}

//codec:generate command bare
type renameMessage struct{ member Member }

// rename updates a player's username and display name in the player's tickets and unconfirmed
// match.
func (p *pool) rename(_ *grid.Turn, r renameMessage) error {
	m := r.member
	x, found := p.playerOf(m)
	if err := m.Names.Check(); err != nil || !found {
		return err
	}
	x.renamed = &m.Names
	p.put(x)
	for _, number := range x.tickets {
		e, _ := p.tickets.Get(number)
		p.bytes -= e.size()
		p.enter(e.withNames(m))
		p.note(-number)
	}
	if match, found := p.matches.Get(x.match); found {
		e := match.ticketOf(m.User)
		match.tickets = slices.Clone(match.tickets)
		match.tickets[slices.Index(match.tickets, e)] = e.withNames(m)
		p.matches.Set(x.match, match)
	}
	return nil
}

// withNames returns a copy of the ticket in which m's user has the username and display name from
// m.
func (e entry) withNames(m Member) *entry {
	e.members = slices.Clone(e.members)
	for i := range e.members {
		if e.members[i].User == m.User {
			e.members[i].Names = m.Names
		}
	}
	return &e
}

// renamedIn returns the waiting tickets whose players were renamed, according to the given part of
// the pool's journal. The journal records a rename as a negated ticket number.
func (p *pool) renamedIn(journal []int64) (all []*entry) {
	seen := make(map[int64]bool)
	for _, number := range journal {
		if number >= 0 || seen[number] {
			continue
		}
		if e, found := p.tickets.Get(-number); found {
			all, seen[number] = append(all, e), true
		}
	}
	return all
}
