package matchmaker

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// requeueLevel is the feature level from which the tickets of a failed match return to the pool.
const requeueLevel = 8

// A returned ticket rests before it can be matched again. The time doubles with each failure.
const restMin, restMax = time.Second, 16 * time.Second

// Failed returns the result of a Hooks.Matched that has failed. No match has this id. Below
// requeueLevel, the players receive it, and so their joins fail.
func Failed() grid.ID { return match.NewID(match.Authoritative, grid.ID{}) }

// cancelledBy returns the other waiting tickets that a match cancels, and that can return if it
// fails. A ticket with further players cannot, because those are then free to play elsewhere.
func (p *pool) cancelledBy(m *pendingMatch) (others []*entry) {
	isOutside := func(member Member) bool { return m.ticketOf(member.User) == nil }
	for _, matched := range m.tickets {
		for _, member := range matched.members {
			x, _ := p.players.get(member.User)
			for _, number := range x.tickets {
				e, _ := p.tickets.Get(number)
				isFirst := e.members[0].User == member.User // lists a party's ticket once
				canReturn := !slices.ContainsFunc(e.members, isOutside)
				if number != matched.number && isFirst && canReturn {
					others = append(others, e)
				}
			}
		}
	}
	return others
}

// cancelOther removes a ticket that a player's match has cancelled, so that it cannot return. It
// returns errNoTicket if there is none.
func (p *pool) cancelOther(x player, id grid.ID) error {
	m, _ := p.matches.Get(x.match)
	i := slices.IndexFunc(m.others, func(e *entry) bool { return e.ID == id && e.has(x.user) })
	if i < 0 {
		return errNoTicket
	}
	m.others = slices.Concat(m.others[:i], m.others[i+1:]) // a clone may share the slice
	p.matches.Set(x.match, m)
	return nil
}

// requeue deletes a match whose hook has failed, and returns its tickets to the pool. They keep
// their numbers, and thereby their waiting times. Tickets of players who have left are dropped.
func (p *pool) requeue(t *grid.Turn, number int64, m pendingMatch) {
	hasLeft := func(member Member) bool {
		x, _ := p.playerOf(member)
		return x.match != number
	}
	var returning []*entry
	for _, e := range m.tickets {
		returning = append(returning, e.resting(t.Stamp))
	}
	returning = slices.DeleteFunc(append(returning, m.others...),
		func(e *entry) bool { return slices.ContainsFunc(e.members, hasLeft) })
	for _, e := range m.tickets {
		for _, member := range e.members {
			if x, _ := p.playerOf(member); x.match == number {
				p.release(x)
			}
		}
	}
	for _, e := range returning {
		p.putBack(t, e)
	}
}

// resting returns a copy of a ticket whose match has failed. The rests differ between tickets, so
// that one which always makes the hook fail does not keep getting the same partners.
func (e entry) resting(now int64) *entry {
	longest := min(restMin<<min(e.failures, 8), restMax).Microseconds()
	share := int64(e.ID[e.failures%len(e.ID)])
	e.restsUntil = now + longest/2 + longest/2*share/256
	e.failures++
	return &e
}

// putBack makes a ticket wait again.
func (p *pool) putBack(t *grid.Turn, e *entry) {
	for _, member := range e.members {
		x, _ := p.players.get(member.User)
		if x.renamed != nil {
			e = e.withNames(Member{User: x.user, Names: *x.renamed})
		}
		x.tickets = append(slices.Clip(x.tickets), e.number)
		p.put(x)
	}
	p.enter(e)
	p.note(-e.number)
	if e.party != (grid.ID{}) {
		e.watchParty(t) // removes the ticket if the members have changed meanwhile
	}
}
