package matchmaker

import (
	"bytes"
	"slices"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
)

// player is the ticket pool's state for one user. It is kept until the session ends, even without
// tickets, so that the pool need not subscribe to the session's changes again for the next ticket.
type player struct {
	user    grid.ID
	at      grid.Address // the session's address; Origin is zero until the user's slot reports it
	tickets []int64
	match   int64 // number of the unconfirmed match, or 0
	due     int64 // when to push the match again; 0 while waiting for Hooks.Matched

	// The following fields are set only at feature level 3 and above.
	lastMatch grid.ID
	renamed   *grid.Names // the user's new names, if renamed; replaces stale names in tickets
}

// idle reports whether a player has neither tickets nor a match.
func (x *player) idle() bool { return len(x.tickets) == 0 && x.match == 0 }

func (x *player) away() bool { return x.at.Conn == grid.NoConn }

// paused reports whether a ticket must not be matched, because one of its players is disconnected.
func (p *pool) paused(e *entry) bool {
	return slices.ContainsFunc(e.members, func(m Member) bool {
		x, _ := p.playerOf(m)
		return x.away()
	})
}

// players holds a pool's players in a map for lookups, and in a B-tree for cloning. Each ticket
// causes a dozen lookups. Without the map, they would take a third of Apply's time.
type players struct {
	inOrder *btree.BTreeG[*row] // ordered by user id
	byUser  map[grid.ID]*row    // nil in a clone
	clones  uint64              // number of clones made so far
}

// row holds one player's state in the pool. A row is updated in place, or replaced if a clone of
// the pool shares it.
type row struct {
	player
	clones uint64 // how often the pool had been cloned when this row was created
}

func newPlayers() players {
	return players{byUser: make(map[grid.ID]*row), inOrder: btree.NewBTreeGOptions(
		func(a, b *row) bool { return bytes.Compare(a.user[:], b.user[:]) < 0 },
		btree.Options{NoLocks: true})}
}

func (p *players) clone() players {
	p.clones++
	return players{inOrder: p.inOrder.Copy()}
}

func (p *players) len() int { return p.inOrder.Len() }

func (p *players) get(user grid.ID) (player, bool) {
	if r := p.byUser[user]; r != nil {
		return r.player, true
	}
	return player{}, false
}

// set stores a player's state, and returns the state that it replaces.
func (p *players) set(x player) (was player) {
	r := p.byUser[x.user]
	if r != nil {
		if was = r.player; r.clones == p.clones {
			r.player = x
			return was
		}
	}
	r = &row{x, p.clones}
	p.byUser[x.user] = r
	p.inOrder.Set(r)
	return was
}

func (p *players) delete(user grid.ID) {
	if r := p.byUser[user]; r != nil {
		delete(p.byUser, user)
		p.inOrder.Delete(r)
	}
}
