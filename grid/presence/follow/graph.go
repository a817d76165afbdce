package follow

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// graph records which connections follow which users. A follow takes 12 bytes and has no pointers.
type graph struct {
	users     users
	followers []follower        // position 0 is unused, so that no edgeID is zero
	byConn    map[uint64]uint32 // positions in followers
	free      []uint32          // unused positions in followers
	follows   int
}

// follower is a connection that follows at least one user.
type follower struct {
	conn  uint64
	edges []edge
}

// edge is one follow. The edges that lead to the same user form a doubly linked list.
type edge struct {
	user       userID
	prev, next edgeID
}

// edgeID locates an edge. Its low positionBits bits index follower.edges, and the others index
// graph.followers. Zero means none.
type edgeID uint32

const positionBits = 10

const _ = uint(1<<positionBits - session.FollowedMax) // every position must fit

var (
	errFollows = fault.New(fault.ResourceExhausted,
		"the session follows %d users, the most it may: unfollow some", session.FollowedMax)
	errFollowers = fault.New(fault.ResourceExhausted,
		"%d connections of this node follow users, which is the limit: connect to another node",
		FollowersMax)
)

func newGraph() graph {
	return graph{users: newUsers(), followers: make([]follower, 1), byConn: map[uint64]uint32{}}
}

func (g *graph) edge(id edgeID) *edge {
	return &g.followers[id>>positionBits].edges[id&(1<<positionBits-1)]
}

// position returns the index of f's edge to a user, or -1.
func (f *follower) position(u userID) int {
	return slices.IndexFunc(f.edges, func(e edge) bool { return e.user == u })
}

// add makes a connection follow users. If it reaches a limit, it returns an error but keeps the
// follows added so far.
func (g *graph) add(conn uint64, ids []grid.ID) error {
	if len(ids) == 0 {
		return nil
	}
	at := g.followerOf(conn)
	if at == 0 {
		return errFollowers
	}
	f := &g.followers[at]
	for n, id := range ids {
		i := g.users.find(id)
		switch {
		case i != 0 && f.position(i) >= 0:
			continue
		case len(f.edges) == session.FollowedMax:
			return errFollows
		case i == 0:
			i = g.users.add(id)
		}
		f.edges = append(slices.Grow(f.edges, len(ids)-n), edge{user: i})
		g.link(edgeID(at<<positionBits) + edgeID(len(f.edges)-1))
		g.follows++
	}
	return nil
}

// followerOf returns a connection's position in g.followers, and adds the connection if necessary.
// It returns zero if there is no room.
func (g *graph) followerOf(conn uint64) uint32 {
	at := g.byConn[conn]
	if at != 0 || len(g.byConn) == FollowersMax {
		return at
	}
	if n := len(g.free); n > 0 {
		at, g.free = g.free[n-1], g.free[:n-1]
	} else {
		at, g.followers = uint32(len(g.followers)), append(g.followers, follower{})
	}
	g.byConn[conn], g.followers[at].conn = at, conn
	return at
}

// remove deletes the edge at a position of g.followers[at], and returns the edge's user. The
// follower is deleted with its last edge.
func (g *graph) remove(at uint32, position int) userID {
	f, base := &g.followers[at], edgeID(at<<positionBits)
	u, last := f.edges[position].user, len(f.edges)-1
	g.unlink(f.edges[position])
	if position != last {
		g.unlink(f.edges[last])
		f.edges[position] = f.edges[last]
		g.link(base + edgeID(position))
	}
	g.follows--
	if f.edges = f.edges[:last]; last == 0 {
		delete(g.byConn, f.conn)
		*f, g.free = follower{}, append(g.free, at)
	}
	return u
}

// link puts an edge at the head of its user's list.
func (g *graph) link(id edgeID) {
	e := g.edge(id)
	u := g.users.at(e.user)
	e.prev, e.next, u.first = 0, u.first, id
	if e.next != 0 {
		g.edge(e.next).prev = id
	}
}

func (g *graph) unlink(e edge) {
	if e.prev != 0 {
		g.edge(e.prev).next = e.next
	} else {
		g.users.at(e.user).first = e.next
	}
	if e.next != 0 {
		g.edge(e.next).prev = e.prev
	}
}

// appendFollowers appends the connections that follow a user.
func (g *graph) appendFollowers(conns []uint64, u *user) []uint64 {
	for id := u.first; id != 0; id = g.edge(id).next {
		conns = append(conns, g.followers[id>>positionBits].conn)
	}
	return conns
}
