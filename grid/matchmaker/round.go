package matchmaker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// A round ends when it has found so much, or taken so long: new tickets wait for the next. That
// is some milliseconds, for on a node that is short of processors a long round would propose
// tickets that are gone by then.
const (
	roundPlayersMax = 512
	roundBytesMax   = 4 << 20 // that are pushed
	roundStepsMax   = 1 << 17
	seedSteps       = 100 // of each search, beside those that it counts
)

// While the database does not say in time who has blocked whom, matches are made without it.
const blocksWaitMax, blindFor = time.Second, 10 * time.Second

// round makes matches of what is due, and says whether more is.
func (m *Matcher) round(ctx context.Context) (more bool, _ error) {
	if err := m.follow(ctx); err != nil {
		return false, err
	}
	hooks := m.Hooks()
	groups, more := m.searchDue(hooks.Override != nil)
	if hooks.Override != nil && len(groups) > 0 {
		groups = m.override(ctx, hooks, groups)
	}
	for _, g := range groups {
		for _, w := range g {
			m.schedule(w, 0) // if they are still there then
		}
	}
	if groups = m.unblocked(ctx, groups); len(groups) > 0 {
		if err := m.propose(ctx, groups, hooks.Matched != nil); err != nil {
			return false, err
		}
	}
	if m.unnamed > m.named || hooks.Matched != nil && len(groups) > 0 {
		return more, m.nameAll(ctx, hooks)
	}
	return more, nil
}

// searchDue searches for the tickets that are due. Groups that a script is to choose from may have
// tickets in common.
func (m *Matcher) searchDue(choice bool) (groups [][]*waiter, more bool) {
	s := search{now: m.Clock.Micros(), busy: make(map[grid.ID]bool), want: 1}
	s.index = &m.index
	if choice {
		s.want = ChoicesMax
	}
	var players, bytes, steps int
	for players < roundPlayersMax && bytes < roundBytesMax && steps < roundStepsMax {
		w := m.nextDue(s.now)
		if w == nil {
			return groups, false
		}
		if s.isBusy(w) {
			m.schedule(w, s.now+1) // should nothing come of that group
			continue
		}
		m.widen(w, s.now)
		w.searched = true
		some := s.find(w)
		w.shelve()
		m.totals.searches.Add(1)
		if delete(m.cut, w.number); w.resume != nil {
			m.cut[w.number] = true
			m.totals.cutOff.Add(1)
		}
		next := w.next(s.now)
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

// note returns how many players and bytes a group has, and makes these busy if it is taken.
func (s *search) note(group []*waiter, taken bool) (players, bytes int) {
	for _, w := range group {
		players, bytes = players+len(w.members), bytes+w.size()
		for _, m := range w.members {
			s.busy[m.User] = taken
		}
	}
	return players, bytes
}

// pairs calls f with each two players of a group who are not of one party.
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

// unblocked returns the groups in which nobody has blocked another. The tickets of the others keep
// apart from now on. Blocks are rare, so they are read for groups, not for each ticket that comes.
func (m *Matcher) unblocked(ctx context.Context, groups [][]*waiter) [][]*waiter {
	if m.Records == nil || len(groups) == 0 || m.Clock.Micros() < m.blind {
		return groups
	}
	var asked [][2]grid.ID
	for _, g := range groups {
		pairs(g, func(_ *waiter, users [2]grid.ID) { asked = append(asked, users) })
	}
	ctx, cancel := context.WithTimeout(ctx, blocksWaitMax)
	defer cancel()
	blocks, err := friend.Apart(ctx, m.Records, asked)
	if err != nil && !errors.Is(err, record.ErrNone) {
		m.blind = m.Clock.Micros() + blindFor.Microseconds()
		m.Log.Warn("the matchmaker cannot read who has blocked whom, and matches players without",
			"for", blindFor, "error", err)
	}
	if len(blocks) == 0 {
		return groups
	}
	return slices.DeleteFunc(groups, func(g []*waiter) (blocked bool) {
		pairs(g, func(w *waiter, users [2]grid.ID) {
			if blocks[users] {
				if blocked = true; w.apart == nil {
					w.apart = make(map[grid.ID]bool)
				}
				w.apart[users[1]] = true
			}
		})
		return blocked
	})
}

// propose asks the pool to take groups.
func (m *Matcher) propose(ctx context.Context, groups [][]*waiter, scripted bool) error {
	body := appendList(pack.AppendBool(pack.AppendArray(nil, 2), scripted), groups,
		func(b []byte, group []*waiter) []byte {
			var g proposal
			m.Calls.Random(g.match[:])
			g.match = match.NewID(match.Relayed, g.match)
			for _, w := range group {
				g.tickets = append(g.tickets, w.number)
			}
			return appendProposal(b, g)
		})
	m.totals.groups.Add(uint64(len(groups)))
	reply, err := m.Calls.Repeat(ctx, Home(), kindTake, body)
	if err != nil {
		return fmt.Errorf("propose matches: %w", err)
	}
	in := pack.NewCursor(reply)
	missing, err := readList(&in, readNumber)
	m.drop(missing)
	return err
}
