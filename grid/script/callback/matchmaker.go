package callback

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/script/nk"
)

var matchedKey, overrideKey = nk.Key{Mode: nk.Matched}, nk.Key{Mode: nk.Override}

// Matchmaker returns the registered matchmaker hooks.
func (s *Set) Matchmaker() (h matchmaker.Hooks) {
	if s.Registered[matchedKey] {
		h.Matched = s.matched
	}
	for _, k := range []nk.Key{overrideKey, {Mode: nk.Processor}} { // the processor wins
		if s.Registered[k] {
			h.All = k.Mode == nk.Processor
			h.Override = func(ctx context.Context, all []matchmaker.Entrant,
				groups [][]int) [][]int {
				return s.override(ctx, k, all, groups)
			}
		}
	}
	return h
}

// matched calls the script's matchmaker_matched hook, and returns the ID of the match that the hook
// chose. Unlike on Nakama, a failure gives no relayed match, which would be without the game's
// rules.
func (s *Set) matched(ctx context.Context, tickets []matchmaker.Entrant) (id grid.ID) {
	err := s.Runtime.Enter(ctx, matchedKey, func(vm nk.VM, run Run) error {
		var arg any = tickets
		if vm != nil {
			var entries []any
			for i := range tickets {
				entries = append(entries, nk.MatchmakerEntries(&tickets[i])...)
			}
			arg = entries
		}
		out, err := run(matchedKey, 1, arg)
		if err != nil || out[0].Kind == nk.KindNil {
			return err
		}
		if id, _ = match.ParseName(out[0].Text()); id == (grid.ID{}) {
			return fmt.Errorf("it has returned %.64q: want the id of a match, or nil",
				out[0].Native.String())
		}
		return nil
	})
	if err == nil {
		return id
	}
	if ctx.Err() == nil {
		_ = s.Runtime.Fail("matchmaker_matched", err) // logs the error; clients do not see it
	}
	return matchmaker.Failed()
}

// Choice is the argument of a Go function that chooses matches. A group lists indexes of tickets.
type Choice struct {
	Tickets         []matchmaker.Entrant
	Offered, Chosen [][]int
}

// override lets the script choose which candidate groups of tickets become matches. If the script
// fails, no match is formed, because the script may exist to forbid certain matches.
func (s *Set) override(
	ctx context.Context, k nk.Key, tickets []matchmaker.Entrant, groups [][]int,
) (chosen [][]int) {
	err := s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
		if vm == nil {
			c := Choice{Tickets: tickets, Offered: groups}
			_, err := run(k, 0, &c)
			chosen = c.Chosen
			return err
		}
		ticketOf, entries := make(map[nk.Table]int), make([][]any, len(tickets))
		for i := range tickets {
			for _, e := range nk.MatchmakerEntries(&tickets[i]) {
				v, _ := vm.Convert(e) // cannot fail, because an entry contains no JSON
				ticketOf[v.Table], entries[i] = i, append(entries[i], v.Native)
			}
		}
		candidates := make([]any, len(groups))
		for i, g := range groups {
			var members []any
			for _, ticket := range g {
				members = append(members, entries[ticket]...)
			}
			candidates[i] = members
		}
		out, err := run(k, 1, candidates)
		if err == nil && out[0].Kind != nk.KindNil {
			chosen, err = readGroups(out[0].Table, ticketOf)
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		_ = s.Runtime.Fail(k.Mode, err) // logs the error; clients do not see it
	}
	return chosen
}

var errGroups = errors.New("want a list of groups, each a list of the entries that it was given")

// readGroups converts the groups of players that the script returned to groups of ticket indexes.
// Listing one member of a party selects the whole party's ticket.
func readGroups(lists nk.Table, ticketOf map[nk.Table]int) (groups [][]int, _ error) {
	if lists == nil {
		return nil, errGroups
	}
	// At most ChoicesMax groups per player can be used, so ignore any further groups.
	for i := range min(lists.Len(), matchmaker.ChoicesMax*len(ticketOf)) {
		entries := lists.Index(i).Table
		if entries == nil || entries.Len() == 0 || entries.Len() > matchmaker.CountMax {
			return nil, errGroups
		}
		var tickets []int
		for j := range entries.Len() {
			ticket, ok := ticketOf[entries.Index(j).Table]
			if !ok {
				return nil, errGroups
			}
			if !slices.Contains(tickets, ticket) {
				tickets = append(tickets, ticket)
			}
		}
		groups = append(groups, tickets)
	}
	return groups, nil
}
