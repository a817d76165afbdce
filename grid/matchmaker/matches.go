package matchmaker

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	lastMax = 10 // number of recent wait times kept for Stats.Last
	// An unconfirmed match is pushed again with exponential backoff: the delay is the match's age,
	// clamped to this range.
	resendMin, resendMax = time.Second, 15 * time.Second
	// tickMax and tickBytesMax limit the number and approximate size of the pushes in one Tick.
	tickMax, tickBytesMax = 256, 1 << 20
)

// proposal is a group of tickets that a Matcher asks the pool to turn into a match. Encoding: [id
// for the new match, [ticket number, …]].
//
//codec:generate append=appendProposal decode=readProposal
type proposal struct {
	match   grid.ID `codec:"id"`
	tickets []int64 `codec:"number"`
}

// take creates a match for each proposed group whose tickets are all still waiting. It returns the
// numbers of proposed tickets that are no longer in the pool.
func (p *pool) take(t *grid.Turn, in *pack.Cursor) (missing []int64, _ error) {
	more := in.Fields(2)
	scripted := in.Bool()
	groups, err := readList(in, readProposal)
	if err = cmp.Or(err, in.End(more)); err != nil {
		return nil, err
	}
	for _, g := range groups {
		m := pendingMatch{id: g.match}
		for _, number := range g.tickets {
			if e, found := p.tickets.Get(number); found {
				m.tickets = append(m.tickets, e)
			} else {
				missing = append(missing, number)
			}
		}
		if m.left = countPlayers(m.tickets); m.left == 0 || len(m.tickets) < len(g.tickets) {
			continue
		}
		if p.createMatch(t, m); !scripted {
			p.announce(t, p.made, m)
		}
	}
	return missing, nil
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

// name sets a match's id to the result of Hooks.Matched, and notifies the players. If the hook ran
// more than once, only the first result counts.
func (p *pool) name(t *grid.Turn, in *pack.Cursor) error {
	more := in.Fields(2)
	number := in.Int()
	id, err := readID(in)
	if err = cmp.Or(err, in.End(more)); err != nil || !p.unnamed.Contains(number) {
		return err
	}
	m, _ := p.matches.Get(number)
	if id != (grid.ID{}) {
		m.id, m.named = id, true
	}
	p.announce(t, number, m)
	return nil
}

// announce pushes a new match to its players, once the match's id is final.
func (p *pool) announce(t *grid.Turn, number int64, m pendingMatch) {
	m.time = t.Stamp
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
	if t.Effects != nil && x.at.Origin != 0 {
		t.Effects.Push(x.at, KindMatched, m.appendFor(t.Effects.Begin(), x.user))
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

// appendFor encodes the match as the Matched push for the given user, and appends it to b.
func (m *pendingMatch) appendFor(b []byte, user grid.ID) []byte {
	b = pack.AppendBytes(pack.AppendBytes(pack.AppendArray(b, 5), m.ticketOf(user).ID[:]), m.id[:])
	return m.appendEntrants(pack.AppendInt(pack.AppendBool(b, m.named), m.time))
}

func (m *pendingMatch) appendEntrants(b []byte) []byte {
	return appendList(b, m.tickets,
		func(b []byte, e *entry) []byte { return appendEntrant(b, e.entrant()) })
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
