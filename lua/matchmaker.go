package lua

import (
	"context"
	"errors"
	"fmt"
	"slices"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/lua/nk"
)

// Matchmaker returns what the modules have to say on matches, once Start has run them.
func (r *Runtime) Matchmaker() (h matchmaker.Hooks) {
	if r.handlers[key{what: nk.Matched}] != nil {
		h.Matched = r.matched
	}
	if r.handlers[key{what: nk.Override}] != nil {
		h.Override = r.override
	}
	return h
}

// matched is Hooks.Matched. If the function fails the players get a relayed match, as with Nakama.
func (r *Runtime) matched(ctx context.Context, tickets []matchmaker.Entrant) (id grid.ID) {
	err := r.call(ctx, key{what: nk.Matched}, func(c *invocation) error {
		users := c.NewTable()
		for i := range tickets {
			for _, e := range nk.Entries(c.LState, &tickets[i]) {
				users.Append(e)
			}
		}
		out, err := c.run(ctx, 1, c.contextOf(&grid.Caller{Server: true}, nk.Matched, ""), users)
		if err != nil || out[0] == glua.LNil {
			return err
		}
		if id, _ = match.ParseName(glua.LVAsString(out[0])); id == (grid.ID{}) {
			return fmt.Errorf("it has returned %.64q: want the id of a match, or nil",
				out[0].String())
		}
		return nil
	})
	if err != nil && ctx.Err() == nil {
		_ = r.fail("matchmaker_matched", err) // for the log
	}
	return id
}

var errGroups = errors.New("want a list of groups, each a list of the entries that it was given")

// override is Hooks.Override. If the function fails no match is made: it may be there to forbid
// some.
func (r *Runtime) override(
	ctx context.Context, tickets []matchmaker.Entrant, groups [][]int,
) (chosen [][]int) {
	err := r.call(ctx, key{what: nk.Override}, func(c *invocation) error {
		places, entries := make(map[glua.LValue]int), make([][]*glua.LTable, len(tickets))
		for i := range tickets {
			entries[i] = nk.Entries(c.LState, &tickets[i])
			for _, e := range entries[i] {
				places[e] = i
			}
		}
		shown := c.CreateTable(len(groups), 0)
		for _, g := range groups {
			group := c.NewTable()
			for _, at := range g {
				for _, e := range entries[at] {
					group.Append(e)
				}
			}
			shown.Append(group)
		}
		out, err := c.run(ctx, 1, c.contextOf(&grid.Caller{Server: true}, nk.Override, ""), shown)
		if err == nil && out[0] != glua.LNil {
			chosen, err = groupsOf(out[0], places)
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		_ = r.fail(nk.Override, err) // for the log
	}
	return chosen
}

// groupsOf returns the tickets in lists of entries. One member of a party stands for all.
func groupsOf(v glua.LValue, places map[glua.LValue]int) (groups [][]int, _ error) {
	all, is := v.(*glua.LTable)
	if !is {
		return nil, errGroups
	}
	// No more groups can be made than there are players, so more are not worth reading.
	for i := range min(all.Len(), matchmaker.ChoicesMax*len(places)) {
		group, is := all.RawGetInt(i + 1).(*glua.LTable)
		if !is || group.Len() == 0 || group.Len() > matchmaker.CountMax {
			return nil, errGroups
		}
		var tickets []int
		for j := range group.Len() {
			at, is := places[group.RawGetInt(j+1)]
			if !is {
				return nil, errGroups
			}
			if !slices.Contains(tickets, at) {
				tickets = append(tickets, at)
			}
		}
		groups = append(groups, tickets)
	}
	return groups, nil
}
