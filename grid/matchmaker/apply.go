package matchmaker

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

var (
	errNoTicket = fault.Define(fault.NotFound, "matchmaker.no_ticket",
		"this session has no such waiting ticket: it was matched or removed")
	errFull = fault.Define(fault.ResourceExhausted, "matchmaker.full",
		"the matchmaker is full: add the ticket later")
	errMatched = fault.Define(fault.FailedPrecondition, "matchmaker.unconfirmed",
		"a player was matched, and has not confirmed that: see matchmaker.get")
	errElsewhere = fault.Define(fault.FailedPrecondition, "matchmaker.newer_session",
		"a player has tickets in a newer session: remove those tickets first")
)

func tooMany(most int) error {
	return fault.Define(fault.ResourceExhausted, "matchmaker.too_many",
		"a player has reached the limit of %d tickets: remove one first (the server's %s)",
		most, grid.TicketsBound.Key())
}

var commands = grid.Handlers[*pool]{
	KindAdd:          grid.Action((*pool).add),
	kindPut:          grid.Action((*pool).add),
	KindRemove:       grid.Action((*pool).cancel),
	KindConfirm:      grid.Action((*pool).confirm),
	kindTake:         grid.Command((*pool).take),
	kindName:         grid.Action((*pool).name),
	kindWatch:        grid.Action((*pool).watch),
	kindMoved:        grid.Action((*pool).moved),
	kindEnded:        grid.Action((*pool).sessionEnded),
	kindRenamed:      grid.Action((*pool).rename),
	kindWatchParty:   grid.Action((*pool).watchParty),
	kindUnwatchParty: grid.Action((*pool).unwatchParty),
	kindRegrouped:    grid.Action((*pool).regrouped),
}

// Apply executes a command and appends its reply, one array, to out. On error it returns a
// *fault.Error and leaves the state and out unchanged. It does not retain body.
func (p *pool) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(p, unknownCommandPrefix, t, kind, body, out)
}

//codec:generate command
type addCommand struct {
	origin grid.Origin // with conn, the caller's connection
	conn   uint64
	entry  *entry `codec:"entry"`
	// tickets per player, unless it is the default
	most int `codec:"uint=ticketsCeiling,omitempty"`
}

func (p *pool) add(t *grid.Turn, c addCommand) error {
	by, e := grid.Address{Origin: c.origin, Conn: c.conn}, c.entry
	if x, _ := p.playerOf(e.members[0]); p.waiting(x, e.ID) != nil || p.matchedBy(x, e.ID) {
		return nil // this is a retry, and the ticket was already added
	}
	if c.most == 0 || t.FeatureLevel < 4 {
		c.most = TicketsPerPlayerMax
	}
	if err := p.admit(e, c.most); err != nil {
		return err
	}
	e.number = t.Stamp
	for _, m := range e.members {
		// If a player has reconnected, the pool may still hold tickets from the previous session.
		// Drop them, or other players could be matched with a session that will never join.
		if x, found := p.players.get(m.User); found && x.at.Session != m.Session {
			p.deletePlayer(t, x)
		}
	}
	for i, m := range e.members {
		x, found := p.players.get(m.User)
		if by.Session = m.Session; !found {
			x = player{user: m.User, at: by}
			sendWatch(t, m, by)
		} else if x.renamed != nil {
			e.members[i].Names = *x.renamed
		}
		x.tickets = append(slices.Clip(x.tickets), e.number)
		p.put(x)
		by = grid.Address{} // only the caller's address is known; other members' arrive later
	}
	p.enter(e)
	if e.party != (grid.ID{}) {
		e.watchParty(t)
	}
	return nil
}

// admit returns an error if the pool cannot accept the ticket.
func (p *pool) admit(e *entry, most int) error {
	room := PoolBytesMax
	// A few players must not be able to fill the pool, or to hold much in unconfirmed matches.
	if len(e.Properties) > PropertiesBytesMax {
		room = room/2 - p.held
	}
	if p.tickets.Len() >= TicketsMax || p.bytes+e.size() > room {
		return errFull
	}
	for _, m := range e.members {
		switch x, _ := p.players.get(m.User); {
		case x.idle():
		case x.at.Session > m.Session:
			return errElsewhere
		case x.at.Session < m.Session:
		// Reject new tickets until the player confirms the match. Otherwise several tickets added
		// in quick succession could each be matched.
		case x.match != 0:
			return errMatched
		case len(x.tickets) >= most:
			return tooMany(most)
		}
	}
	return nil
}

// waiting returns the player's waiting ticket with the given id, or nil.
func (p *pool) waiting(x player, id grid.ID) *entry {
	for _, number := range x.tickets {
		if e, _ := p.tickets.Get(number); e.ID == id {
			return e
		}
	}
	return nil
}

// matchedBy reports whether the player has a match that came from the given ticket.
func (p *pool) matchedBy(x player, id grid.ID) bool {
	m, found := p.matches.Get(x.match)
	return found && m.ticketOf(x.user).ID == id
}

// cancel removes a ticket. Any member may remove a party's ticket, since leaving the party would
// have the same effect.
func (p *pool) cancel(t *grid.Turn, own ownTicket) error {
	x, _ := p.playerOf(Member{Session: own.session, User: own.user})
	e := p.waiting(x, own.id)
	if e == nil {
		return p.cancelOther(x, own.id)
	}
	p.remove(t, e.number)
	return nil
}

func (p *pool) confirm(_ *grid.Turn, own ownTicket) error {
	x, _ := p.playerOf(Member{Session: own.session, User: own.user})
	if x.due != 0 && p.matchedBy(x, own.id) {
		p.release(x)
	}
	return nil
}

// Rewind implements grid.RewoundState. The matcher reads tickets by rising number, so those from
// the future must go.
func (p *pool) Rewind(t *grid.Turn, _ int64) {
	for _, n := range p.tickets.Keys() {
		if n > t.Stamp {
			p.remove(t, n)
		}
	}
	for _, e := range p.tickets.Values() {
		if e.restsUntil > t.Stamp {
			rested := *e
			rested.restsUntil = 0
			p.tickets.Set(e.number, &rested)
		}
	}
	for _, key := range p.due.Keys() {
		x, _ := p.players.get(grid.ID([]byte(key[8:])))
		p.release(x)
	}
	p.last, p.journal = nil, journal{count: p.count + 1} // makes the matcher start again
}
