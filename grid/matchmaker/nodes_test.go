package matchmaker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// matchOnNodes adds the tickets of players 1, 2 and so on at once, and returns the groups.
func matchOnNodes(w *world, tickets []Ticket, nodes ...uint32) [][]grid.SessionID {
	w.nodes = map[grid.SessionID]uint32{}
	for i, ticket := range tickets {
		w.nodes[grid.SessionID(i+1)] = nodes[i%len(nodes)]
		_, err := w.add(ticket, grid.SessionID(i+1))
		w.must(err)
	}
	return w.groups(w.pass(0))
}

func TestEqualPlayersAreMatchedByNode(t *testing.T) {
	w := newWorld(t)
	var preferred []uint32
	w.hooks.Matched = func(ctx context.Context, _ []Entrant) grid.ID {
		w.mu.Lock()
		defer w.mu.Unlock()
		preferred = append(preferred, match.PlayersNode(ctx))
		return grid.ID{}
	}
	for _, group := range matchOnNodes(w, slices.Repeat([]Ticket{of(4, 4)}, 24), 1, 2, 3) {
		if slices.ContainsFunc(group, func(s grid.SessionID) bool { return w.nodes[s] != w.nodes[group[0]] }) {
			t.Errorf("the players %v are on several nodes", group)
		}
	}
	if slices.Sort(preferred); fmt.Sprint(preferred) != "[1 1 2 2 3 3]" {
		t.Errorf("the matches prefer the nodes %v", preferred)
	}
}

func TestNodesDoNotOutweighScores(t *testing.T) {
	likes := func(name string) Ticket {
		return Ticket{Min: 2, Max: 2, Query: "* properties.map:" + name + "^2", Properties: `{"map":"` + name + `"}`}
	}
	got := matchOnNodes(newWorld(t), []Ticket{likes("cave"), likes("cave"), likes("hill"), likes("hill")}, 1, 2)
	if fmt.Sprint(got) != "[[1 2] [3 4]]" {
		t.Errorf("the groups are %v", got)
	}
}

// Whatever their nodes, the same players are matched at once, and each with players that it accepts.
func TestNodesKeepNobodyWaiting(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		skills := rapid.SliceOfN(rapid.IntRange(0, 6), 4, 30).Draw(t, "skills")
		var tickets []Ticket
		for i, skill := range skills {
			tickets = append(tickets, skilled(2+i%2, skill, skill-2, skill+2))
		}
		matched := func(groups [][]grid.SessionID) map[grid.SessionID]int {
			sizes := map[grid.SessionID]int{}
			for _, group := range groups {
				for _, a := range group {
					sizes[a] = len(group)
					if slices.ContainsFunc(group, func(b grid.SessionID) bool { return skills[a-1]-skills[b-1] > 2 }) {
						t.Fatalf("the players %v do not accept each other", group)
					}
				}
			}
			return sizes
		}
		nodes := rapid.SliceOfN(rapid.Uint32Range(1, 3), 1, 7).Draw(t, "nodes")
		got, want := matchOnNodes(newWorld(t), tickets, nodes...), matchOnNodes(newWorld(t), tickets, 1)
		if !maps.Equal(matched(got), matched(want)) {
			t.Fatalf("the groups are %v, but on one node %v", got, want)
		}
	})
}
