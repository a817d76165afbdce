package matchmaker

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
)

const (
	lastMax = 10 // number of recent wait times kept for Stats.Last
	// An unconfirmed match is pushed again with exponential backoff: the delay is the match's age,
	// clamped to this range.
	resendMin, resendMax = time.Second, 15 * time.Second
	// tickMax and tickBytesMax limit the number and approximate size of the pushes in one Tick.
	tickMax, tickBytesMax = 256, 1 << 20
)

// proposal is a group of tickets that a Matcher asks the pool to turn into a match.
type proposal struct {
	match   grid.ID `codec:"id"`
	tickets []int64
}

//codec:generate command
type takeCommand struct {
	scripted bool // the matches wait for Hooks.Matched to choose their ids
	groups   []proposal
}

// takeReply lists the proposed tickets that are paused or no longer in the pool.
//
//codec:generate reply bare
type takeReply struct{ missing []int64 }

// take creates a match for each proposed group whose tickets are all still waiting.
func (p *pool) take(t *grid.Turn, c takeCommand) (r takeReply, _ error) {
	for _, g := range c.groups {
		m := pendingMatch{id: g.match}
		for _, number := range g.tickets {
			if e, found := p.tickets.Get(number); found && !p.paused(e) {
				m.tickets = append(m.tickets, e)
			} else {
				r.missing = append(r.missing, number)
			}
		}
		if m.left = countPlayers(m.tickets); m.left == 0 || len(m.tickets) < len(g.tickets) {
			continue
		}
		if c.scripted && t.FeatureLevel >= requeueLevel {
			m.others = p.cancelledBy(&m)
		}
		p.createMatch(t, m)
		if !c.scripted {
			p.announce(t, p.made, m)
		}
	}
	return r, nil
}

// countPlayers returns the number of players on the tickets, or 0 if a player appears twice or
// there are more than CountMax.
func countPlayers(tickets []*entry) int {
	seen := make(map[grid.ID]bool)
	for _, e := range tickets {
		for _, m := range e.members {
			if seen[m.User] || len(seen) == CountMax {
				return 0
			}
			seen[m.User] = true
		}
	}
	return len(seen)
}

// createMatch stores a new match, assigns it to its players and removes all their tickets.
func (p *pool) createMatch(t *grid.Turn, m pendingMatch) {
	p.made++
	p.held += m.propertyBytes()
	p.matches.Set(p.made, m)
	p.unnamed.Insert(p.made)
	var ending []int64
	for _, e := range m.tickets {
		p.last = append(slices.Delete(p.last, 0, max(0, len(p.last)+1-lastMax)),
			Wait{e.number, t.Stamp})
		for _, member := range e.members {
			x, _ := p.players.get(member.User)
			x.match = p.made
			p.put(x)
			ending = append(ending, x.tickets...)
		}
	}
	for _, number := range ending {
		p.remove(t, number)
	}
}

//codec:generate command
type nameCommand struct {
	number int64
	id     grid.ID `codec:"id"` // zero keeps the proposed id
}

// name sets a match's id to the result of Hooks.Matched, and notifies the players. If the hook ran
// more than once, only the first result counts.
func (p *pool) name(t *grid.Turn, c nameCommand) error {
	if !p.unnamed.Contains(c.number) {
		return nil
	}
	m, _ := p.matches.Get(c.number)
	if c.id == Failed() && t.FeatureLevel >= requeueLevel {
		p.requeue(t, c.number, m)
		return nil
	}
	if c.id != (grid.ID{}) {
		m.id, m.named = c.id, true
	}
	p.announce(t, c.number, m)
	return nil
}

// announce pushes a new match to its players, once the match's id is final.
func (p *pool) announce(t *grid.Turn, number int64, m pendingMatch) {
	m.time = t.Stamp
	m.others = nil
	p.matches.Set(number, m)
	p.unnamed.Delete(number)
	for _, e := range m.tickets {
		for _, member := range e.members {
			if x, _ := p.players.get(member.User); x.match == number {
				if t.FeatureLevel >= 3 {
					x.lastMatch = m.id
				}
				p.pushMatch(t, x)
				t.Events().Add(playerMatched, event.ID(m.id), event.ID(e.ID), event.ID(x.user),
					x.at.Session.InEvent())
			}
		}
	}
}

// pushMatch pushes a player's unconfirmed match to the player, and schedules a resend. It returns
// the approximate number of bytes sent.
func (p *pool) pushMatch(t *grid.Turn, x player) (bytes int) {
	m, _ := p.matches.Get(x.match)
	x.due = t.Stamp + min(max(t.Stamp-m.time, resendMin.Microseconds()), resendMax.Microseconds())
	p.put(x)
	if t.Effects != nil && x.at.Origin != 0 && !x.away() {
		var room [16]Entrant // a typical match needs no allocation
		push := m.matchedFor(x.user, m.entrants(room[:0]))
		t.Effects.Push(x.at, KindMatched, appendMatched(t.Effects.Begin(), push))
	}
	for _, e := range m.tickets {
		bytes += e.size()
	}
	return bytes
}

// ticketOf returns a user's ticket in the match, or nil.
func (m *pendingMatch) ticketOf(user grid.ID) *entry {
	for _, e := range m.tickets {
		if e.has(user) {
			return e
		}
	}
	return nil
}

// matchedFor returns the match as the given user sees it.
func (m *pendingMatch) matchedFor(user grid.ID, entrants []Entrant) Matched {
	return Matched{m.ticketOf(user).ID, m.id, m.named, m.time, entrants}
}

// entrants appends the visible parts of the match's tickets to all.
func (m *pendingMatch) entrants(all []Entrant) []Entrant {
	all = slices.Grow(all, len(m.tickets))
	for _, e := range m.tickets {
		all = append(all, e.entrant())
	}
	return all
}

// dueKey returns the player's key in the schedule of match resends (pool.due). The keys sort by
// time.
func (x *player) dueKey() string {
	var room [8 + len(x.user)]byte
	return string(append(binary.BigEndian.AppendUint64(room[:0], uint64(x.due)), x.user[:]...))
}

// Due returns when an unconfirmed match must next be pushed again. It implements grid.TimedState.
func (p *pool) Due() int64 {
	first, found := p.due.Min()
	if !found {
		return math.MaxInt64
	}
	return int64(binary.BigEndian.Uint64([]byte(first[:8])))
}

// Tick implements grid.TimedState. It pushes unconfirmed matches again, until they expire.
func (p *pool) Tick(t *grid.Turn) {
	for n, bytes := 0, 0; n < tickMax && bytes < tickBytesMax && p.Due() <= t.Stamp; n++ {
		first, _ := p.due.Min()
		x, _ := p.players.get(grid.ID([]byte(first[8:])))
		if m, _ := p.matches.Get(x.match); t.Stamp-m.time >= UnconfirmedMax.Microseconds() {
			p.release(x)
		} else {
			bytes += p.pushMatch(t, x)
		}
	}
}
