package matchmaker

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// A match costs less if its players share a node. After a round has formed its groups, they
// therefore exchange tickets that are equally good for both. The same tickets are matched in that
// round either way, so nobody waits longer.

// swapsTried is how many tickets of a group's node are tried in place of one from another node.
const swapsTried = 8

//codec:generate command
type nodesQuery struct{ users []grid.ID }

//codec:generate reply
type nodesReply struct{ nodes []uint32 } // 0 for a player whose node is unknown

func (p *pool) nodes(q nodesQuery) (r nodesReply, _ error) {
	for _, user := range q.users {
		x, _ := p.players.get(user)
		r.nodes = append(r.nodes, x.at.Origin.Node())
	}
	return r, nil
}

// nodesOf returns each player's node. After an error it is empty, which costs only the preference.
func (m *Matcher) nodesOf(ctx context.Context, players []Member) map[grid.ID]uint32 {
	var q nodesQuery
	for _, p := range players {
		q.users = append(q.users, p.User)
	}
	r, _ := call.Query[nodesReply](ctx, m.Calls, Home(), kindNodes, q)
	nodes := make(map[grid.ID]uint32, len(r.nodes))
	for i, node := range r.nodes {
		nodes[q.users[i]] = node
	}
	return nodes
}

// commonestNode returns the node with the most of the players, or the first one among equals.
func commonestNode(players []Member, nodes map[grid.ID]uint32) (commonest uint32) {
	counts := map[uint32]int{}
	for _, p := range players {
		node := nodes[p.User]
		counts[node]++
		if node != 0 && (commonest == 0 || counts[node] > counts[commonest]) {
			commonest = node
		}
	}
	return commonest
}

func playersOf(groups ...[]*waiter) (all []Member) {
	for _, group := range groups {
		for _, w := range group {
			all = append(all, w.members...)
		}
	}
	return all
}

// groupPlace is where a ticket stands among a round's groups.
type groupPlace struct{ group, index int }

// gathering moves a round's tickets between its groups.
type gathering struct {
	search
	groups [][]*waiter
	nodes  map[grid.ID]uint32
	// unplaced holds, by node, the tickets of the groups whose turn has not come.
	unplaced map[uint32][]groupPlace
}

// gatherByNode lets each group in turn take tickets of its commonest node from the later groups.
func (m *Matcher) gatherByNode(ctx context.Context, groups [][]*waiter) {
	if len(groups) < 2 {
		return
	}
	g := gathering{groups: groups, nodes: m.nodesOf(ctx, playersOf(groups...)),
		unplaced: map[uint32][]groupPlace{},
		index:    &m.index}
	for i, group := range groups {
		for j := range group {
			g.noteUnplaced(groupPlace{i, j})
		}
	}
	for i, group := range groups {
		home := commonestNode(playersOf(group), g.nodes)
		for j, w := range group {
			if home != 0 && g.nodeOf(w) != home && g.steps < roundStepsMax {
				g.replace(groupPlace{i, j}, home)
			}
		}
	}
	for _, group := range groups {
		slices.SortFunc(group, func(a, b *waiter) int { return cmp.Compare(a.number, b.number) })
		for _, w := range group {
			w.freeParsed()
		}
	}
}

func (g *gathering) nodeOf(w *waiter) uint32 { return g.nodes[w.members[0].User] }

func (g *gathering) at(p groupPlace) *waiter { return g.groups[p.group][p.index] }

func (g *gathering) noteUnplaced(p groupPlace) {
	node := g.nodeOf(g.at(p))
	g.unplaced[node] = append(g.unplaced[node], p)
}

// replace exchanges a ticket for one on the given node, if a later group can spare one.
func (g *gathering) replace(here groupPlace, node uint32) {
	g.unplaced[node] = slices.DeleteFunc(g.unplaced[node],
		func(p groupPlace) bool { return p.group <= here.group })
	offers := g.unplaced[node]
	for i, there := range offers[:min(len(offers), swapsTried)] {
		if !g.fits(g.at(there), here) || !g.fits(g.at(here), there) {
			continue
		}
		a, b := g.groups[here.group], g.groups[there.group]
		a[here.index], b[there.index] = b[there.index], a[here.index]
		g.unplaced[node] = slices.Delete(offers, i, i+1)
		g.noteUnplaced(there)
		return
	}
}

// fits reports whether a ticket is as good for a group as the one in the given place, and the group
// as good for it. The group must be full, because a smaller one depends on who has waited.
func (g *gathering) fits(w *waiter, p groupPlace) bool {
	group, old := g.groups[p.group], g.at(p)
	size := len(playersOf(group))
	if len(w.members) != len(old.members) || size != w.Max || size != old.Max {
		return false
	}
	g.steps += w.parse() + old.parse()
	for _, other := range group {
		g.steps += other.parse()
		if other != old && !g.isEqualFor(other, w, old) {
			return false
		}
	}
	return true
}

// isEqualFor reports whether w is compatible with another ticket, and scores as old does for it.
func (g *gathering) isEqualFor(other, w, old *waiter) bool {
	if other.query == nil || w.query == nil || old.query == nil {
		return false
	}
	g.seed = other
	score, isCompatible := g.compatible(other, w)
	oldScore, _ := g.match(other, old)
	return isCompatible && score == oldScore && g.scoreFor(w, other) == g.scoreFor(old, other)
}

func (g *gathering) scoreFor(w, other *waiter) float64 {
	g.seed = w
	score, _ := g.match(w, other)
	return score
}
