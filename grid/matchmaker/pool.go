package matchmaker

import (
	"slices"
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// pool is the matchmaker's state in a slot. All tickets are stored in one slot, which Home returns.
// In other slots the pool only lists the sessions and parties whose changes must be reported to the
// Home slot.
type pool struct {
	tickets btree.Map[int64, *entry] // waiting tickets, by number
	players players
	matches btree.Map[int64, pendingMatch] // matches that some player has not confirmed, by number
	made    int64                          // number of the most recently created match
	last    []Wait
	watches

	// The remaining fields are derived, and are not in snapshots.
	bytes   int               // total size of the waiting tickets
	held    int               // total size of the properties in matches
	due     btree.Set[string] // schedule for resending matches; see player.dueKey
	unnamed btree.Set[int64]  // matches that wait for Hooks.Matched

	journal
}

var _ grid.Tickets = (*pool)(nil)

// entry is a ticket in the pool.
//
//codec:generate append=.append decode=.decode
type entry struct {
	Ticket  `codec:"inline"`
	number  int64    // the slot's timestamp when the ticket was added; also the ticket's key
	party   grid.ID  `codec:"id"`
	members []Member // the member who added the ticket comes first
	// how often Hooks.Matched has failed for this ticket; see requeue.go
	failures   int   `codec:"size,omitempty"`
	restsUntil int64 `codec:"omitempty"` // it is not matched before this time
}

// pendingMatch is a match that some player has not confirmed yet.
type pendingMatch struct {
	id      grid.ID
	named   bool  // Hooks.Matched chose the id
	time    int64 // when the match was announced; 0 while waiting for Hooks.Matched
	tickets []*entry
	left    int // number of players yet to confirm
	// the players' other tickets, which return to the pool if Hooks.Matched fails
	others []*entry
}

func (m *pendingMatch) propertyBytes() (n int) {
	for _, e := range m.tickets {
		n += len(e.Properties)
	}
	return n
}

func newPool() *pool { return &pool{players: newPlayers()} }

// Clone returns an immutable copy of the pool. The copy supports only Encode.
func (p *pool) Clone() *pool {
	return &pool{tickets: *p.tickets.Copy(), players: p.players.clone(), matches: *p.matches.Copy(),
		made: p.made, last: slices.Clone(p.last),
		watches: watches{*p.sessions.Copy(), *p.parties.Copy()}}
}

// Sizes returns the count and memory use of the waiting tickets and of the players.
func (p *pool) Sizes() (tickets, players grid.Size) {
	n := int64(p.players.len())
	return grid.Size{Count: int64(p.tickets.Len()), Bytes: int64(p.bytes)},
		grid.Size{Count: n, Bytes: n*(int64(unsafe.Sizeof(row{}))+96) +
			int64(12*p.sessions.Len()+48*p.parties.Len())}
}

// size estimates a ticket's memory use.
func (e *entry) size() int {
	n := int(unsafe.Sizeof(*e)) + e.bytes() + len(e.Wider)*int(unsafe.Sizeof(Stage{}))
	for _, m := range e.members {
		n += int(unsafe.Sizeof(m)) + len(m.Username) + len(m.DisplayName)
	}
	return n
}

func (e *entry) has(user grid.ID) bool {
	return slices.ContainsFunc(e.members, func(m Member) bool { return m.User == user })
}

func (e *entry) entrant() Entrant {
	return Entrant{Ticket: e.ID, Party: e.party, Properties: e.Properties, Members: e.members}
}

// readEntry decodes a ticket that does not alias the input.
func readEntry(in *pack.Cursor) (*entry, error) {
	e := new(entry)
	err := e.decode(in)
	e.copyStrings()
	return e, err
}

func (e *entry) validate() error {
	if n := len(e.members); n == 0 || n > e.Max {
		return invalid("a party of %d for a match of up to %d: ask for a larger one", n, e.Max)
	}
	for i, m := range e.members {
		if slices.ContainsFunc(e.members[:i], func(o Member) bool { return o.User == m.User }) {
			return invalid("%v is in the party with two sessions: remove one", m.User)
		}
	}
	return nil
}

// playerOf returns the pool's state for m's user. It returns false if there is none, or if the
// state belongs to another of the user's sessions.
func (p *pool) playerOf(m Member) (player, bool) {
	if x, found := p.players.get(m.User); found && x.at.Session == m.Session {
		return x, true
	}
	return player{}, false
}

// put stores a player's state, and updates the schedule for resending unconfirmed matches.
func (p *pool) put(x player) {
	was := p.players.set(x)
	if was.due != 0 {
		p.due.Delete(was.dueKey())
	}
	if x.due != 0 {
		p.due.Insert(x.dueKey())
	}
}

// enter stores a ticket in the pool. It does not update the players' own ticket lists.
func (p *pool) enter(e *entry) {
	p.tickets.Set(e.number, e)
	p.bytes += e.size()
}

// remove deletes a ticket if it is still waiting.
func (p *pool) remove(t *grid.Turn, number int64) {
	e, found := p.tickets.Delete(number)
	if !found {
		return
	}
	p.bytes -= e.size()
	p.note(number)
	for _, m := range e.members {
		x, _ := p.players.get(m.User)
		x.tickets = slices.DeleteFunc(slices.Clone(x.tickets),
			func(n int64) bool { return n == number })
		p.put(x)
	}
	if e.party != (grid.ID{}) {
		sendOfParty(t, slotOfParty(e.party), kindUnwatchParty, e.party, number)
	}
}

// deletePlayer deletes a player, along with the player's tickets and unconfirmed match.
func (p *pool) deletePlayer(t *grid.Turn, x player) {
	for _, number := range x.tickets {
		p.remove(t, number)
	}
	if x.match != 0 {
		p.release(x)
	}
	p.players.delete(x.user)
}

// release clears a player's unconfirmed match, and deletes the match once no player refers to it.
func (p *pool) release(x player) {
	if m, _ := p.matches.Get(x.match); m.left > 1 {
		m.left--
		p.matches.Set(x.match, m)
	} else {
		p.held -= m.propertyBytes()
		p.matches.Delete(x.match)
		p.unnamed.Delete(x.match)
	}
	x.match, x.due = 0, 0
	p.put(x)
}
