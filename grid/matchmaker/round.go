package matchmaker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/record"
)

// These limits keep a matchmaking round to a few milliseconds. A long round would delay new
// tickets. On a node short of CPU, it would also propose tickets that were already removed.
const (
	roundPlayersMax = 512
	roundBytesMax   = 4 << 20 // total size of the match pushes that a round causes
	roundStepsMax   = 1 << 17
	seedSteps       = 100 // fixed cost of each search, counted towards roundStepsMax
)

// If looking up blocked players fails or takes longer than blocksWaitMax, no match is made, and the
// Matcher searches again after blocksRetryDelay.
const blocksWaitMax, blocksRetryDelay = 5 * time.Second, time.Second

// round searches for partners for the tickets whose search is due, and proposes the resulting
// matches to the pool. It reports whether more searches are due.
func (m *Matcher) round(ctx context.Context) (more bool, _ error) {
	if err := m.follow(ctx); err != nil {
		return false, err
	}
	hooks := m.Hooks()
	var groups [][]*waiter
	switch {
	case m.Clock.Micros() < m.awaitsBlocksUntil:
	case hooks.All:
		groups = m.allTickets()
	default:
		groups, more = m.searchDue(hooks.Override != nil)
	}
	if hooks.Override != nil && len(groups) > 0 {
		groups = m.override(ctx, hooks, groups)
	} else {
		m.gatherByNode(ctx, groups)
	}
	for _, g := range groups {
		for _, w := range g {
			m.schedule(w, 0) // search again if the group is rejected
		}
	}
	groups = m.unblocked(ctx, groups)
	for some := range slices.Chunk(groups, roundPlayersMax) { // only a hook makes more than that
		if err := m.propose(ctx, some, hooks.Matched != nil); err != nil {
			return false, err
		}
	}
	if m.unnamed > m.named || hooks.Matched != nil && len(groups) > 0 {
		return more, m.nameAll(ctx, hooks)
	}
	return more, nil
}

// searchDue runs the scheduled searches, and returns groups of tickets that could form matches. If
// choice is set, the groups are candidates for Hooks.Override and may overlap.
func (m *Matcher) searchDue(choice bool) (groups [][]*waiter, more bool) {
	s := search{now: m.Clock.Micros(), busy: make(map[grid.ID]bool), want: 1,
		index: &m.index}
	if choice {
		s.want = ChoicesMax
	}
	var players, bytes, steps int
	for players < roundPlayersMax && bytes < roundBytesMax && steps < roundStepsMax {
		w := m.nextDue(s.now)
		if w == nil {
			return groups, false
		}
		if w.restsUntil > s.now {
			m.schedule(w, w.restsUntil)
			continue
		}
		if s.isBusy(w) {
			// The player is already in a proposed group. Postpone this search, which is needed only
			// if the pool rejects that group.
			m.schedule(w, s.now+1)
			continue
		}
		m.widen(w, s.now)
		w.searched = true
		some := s.find(w)
		w.freeParsed()
		m.totals.searches.Add(1)
		if delete(m.cut, w.number); w.resume != nil {
			m.cut[w.number] = true
			m.totals.cutOff.Add(1)
		}
		next := m.nextSearch(w, s.now)
		if choice && len(some) > 0 {
			next = min(next, s.now+time.Second.Microseconds()<<min(w.tries, 2))
			w.tries++
		}
		m.schedule(w, next)
		steps += seedSteps + s.steps
		for _, g := range some {
			slices.SortFunc(g, func(a, b *waiter) int { return cmp.Compare(a.number, b.number) })
			same := func(o []*waiter) bool { return slices.Equal(o, g) }
			if choice && slices.ContainsFunc(groups, same) {
				continue
			}
			n, size := s.note(g, !choice)
			groups, players, bytes = append(groups, g), players+n, bytes+n*size
		}
	}
	return groups, true
}

// note returns the player count and size in bytes of a group of tickets. If taken is set, it also
// keeps these players out of other groups.
func (s *search) note(group []*waiter, taken bool) (players, bytes int) {
	for _, w := range group {
		players, bytes = players+len(w.members), bytes+w.size()
		for _, m := range w.members {
			s.busy[m.User] = taken
		}
	}
	return players, bytes
}

// pairs calls f for each pair of players in a group who are on different tickets.
func pairs(group []*waiter, f func(a *waiter, users [2]grid.ID)) {
	for i, a := range group {
		for _, b := range group[:i] {
			for _, x := range a.members {
				for _, y := range b.members {
					f(a, [2]grid.ID{x.User, y.User})
				}
			}
		}
	}
}

// unblocked drops the proposed groups in which one player has blocked another. It records each
// block on a ticket, so that later searches avoid the pair. Blocks are rare, so they are looked up
// per group rather than for every new ticket.
// While the blocks cannot be read, it drops all groups, whose tickets keep waiting.
func (m *Matcher) unblocked(ctx context.Context, groups [][]*waiter) [][]*waiter {
	if m.Records == nil {
		return groups
	}
	var asked [][2]grid.ID
	for _, g := range groups {
		pairs(g, func(_ *waiter, users [2]grid.ID) { asked = append(asked, users) })
	}
	if len(asked) == 0 {
		return groups
	}
	ctx, cancel := context.WithTimeout(ctx, blocksWaitMax)
	defer cancel()
	blocks, err := friend.Apart(ctx, m.Records, asked)
	if err != nil && !errors.Is(err, record.ErrNone) {
		m.awaitsBlocksUntil = m.Clock.Micros() + blocksRetryDelay.Microseconds()
		m.Log.Warn("matchmaking waits, because player blocks cannot be read", "error", err)
		return nil
	}
	if len(blocks) == 0 {
		return groups
	}
	return slices.DeleteFunc(groups, func(g []*waiter) (blocked bool) {
		pairs(g, func(w *waiter, users [2]grid.ID) {
			if blocks[users] {
				if blocked = true; w.blocked == nil {
					w.blocked = make(map[grid.ID]bool)
				}
				w.blocked[users[1]] = true
			}
		})
		return blocked
	})
}

// propose asks the pool to turn groups of tickets into matches. Tickets that the pool no longer has
// are dropped from the index.
func (m *Matcher) propose(ctx context.Context, groups [][]*waiter, scripted bool) error {
	c := takeCommand{scripted, make([]proposal, len(groups))}
	for i, group := range groups {
		g := &c.groups[i]
		m.Calls.Random(g.match[:])
		g.match = match.NewID(match.Relayed, g.match)
		for _, w := range group {
			g.tickets = append(g.tickets, w.number)
		}
	}
	m.totals.groups.Add(uint64(len(groups)))
	body := appendTakeCommand(nil, c)
	r, err := call.Reply[takeReply](m.Calls.Repeat(ctx, Home(), kindTake, body))
	if err != nil {
		return fmt.Errorf("propose matches: %w", err)
	}
	m.drop(r.missing)
	return nil
}
