package matchmaker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/match"
)

const (
	// HooksMax is the maximum number of concurrent calls to Hooks.Matched.
	HooksMax = 64
	// ChoicesMax is the maximum number of groups per ticket in one call to Hooks.Override.
	ChoicesMax = 8
	// OfferedMax is how many of the oldest tickets one call receives if Hooks.All is set.
	OfferedMax = 100_000
)

// Hooks lets scripts customise matchmaking. Either function may be nil. The functions must log
// their own errors.
type Hooks struct {
	// Matched returns the id of the match for a group of tickets, or zero for a new relayed match.
	// If it returns Failed, the tickets go back to the pool.
	// If the node dies before the result is stored, the next leader calls Matched again, but
	// players receive only one result. It must be safe for concurrent use.
	Matched func(ctx context.Context, tickets []Entrant) grid.ID
	// Override chooses the groups to match. It receives tickets and candidate groups, where a group
	// is a list of indexes into tickets. It returns groups in the same form, and is not limited to
	// the candidates. If a player is in several returned groups, only the first is used. Unmatched
	// tickets are offered again later.
	Override func(ctx context.Context, tickets []Entrant, groups [][]int) [][]int
	// All turns the Matcher's own search off. Once a second, Override then receives every waiting
	// ticket as a group of its own.
	All bool
}

// allTickets returns the candidates for Hooks.All, oldest first, or nil if they are not due.
func (m *Matcher) allTickets() (groups [][]*waiter) {
	if now := m.Clock.Micros(); now >= m.nextOffer {
		m.nextOffer = now + time.Second.Microseconds()
		numbers := slices.Sorted(maps.Keys(m.tickets))
		for _, number := range numbers[:min(len(numbers), OfferedMax)] {
			if w := m.tickets[number]; w.restsUntil <= now {
				groups = append(groups, []*waiter{w})
			}
		}
	}
	return groups
}

// override offers candidate groups of tickets to Hooks.Override. It returns the groups that the
// hook chose, leaving out invalid ones.
func (m *Matcher) override(
	ctx context.Context, hooks Hooks, groups [][]*waiter,
) (made [][]*waiter) {
	var waiters []*waiter
	var shown []Entrant
	places, offered := make(map[*waiter]int), make([][]int, len(groups))
	for i, g := range groups {
		for _, w := range g {
			if _, is := places[w]; !is {
				places[w] = len(waiters)
				waiters, shown = append(waiters, w), append(shown, w.entrant())
				shown[len(shown)-1].Created = w.number
			}
			offered[i] = append(offered[i], places[w])
		}
	}
	taken := search{busy: make(map[grid.ID]bool)}
	for _, chosen := range hooks.Override(ctx, shown, offered) {
		var g []*waiter
		var tickets []*entry
		free := true
		for _, at := range chosen {
			w := waiters[at]
			for _, other := range g {
				free = free && !w.excludes(other) && !other.excludes(w)
			}
			g, tickets, free = append(g, w), append(tickets, w.entry), free && !taken.isBusy(w)
		}
		if free && countPlayers(tickets) > 0 {
			taken.note(g, true)
			made = append(made, g)
		}
	}
	return made
}

// nameAll calls Hooks.Matched for each match that still needs an id, including any left by the
// previous leader. It blocks only while HooksMax calls are in flight.
func (m *Matcher) nameAll(ctx context.Context, hooks Hooks) error {
	reply, err := call.Query[unnamedReply](ctx, m.Calls, Home(), kindUnnamed, unnamedQuery{m.named})
	if err != nil {
		return fmt.Errorf("read unnamed matches: %w", err)
	}
	for _, u := range reply.matches {
		select {
		case m.naming <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		m.named = u.number
		m.done.Go(func() {
			defer func() { <-m.naming }()
			m.name(ctx, hooks, u.number, u.tickets)
		})
	}
	return nil
}

// name calls Hooks.Matched for one match and sends the resulting id to the pool.
func (m *Matcher) name(ctx context.Context, hooks Hooks, number int64, tickets []Entrant) {
	var id grid.ID
	if hooks.Matched != nil {
		var players []Member
		for _, t := range tickets {
			players = append(players, t.Members...)
		}
		node := commonestNode(players, m.nodesOf(ctx, players))
		id = hooks.Matched(match.Near(ctx, node), tickets)
	}
	body := appendNameCommand(nil, nameCommand{number, id})
	for ctx.Err() == nil {
		if _, err := m.Calls.Repeat(ctx, Home(), kindName, body); err == nil {
			return
		}
		_ = clock.Sleep(ctx, m.Clock, nameRetryDelay)
	}
}
