package follow

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/byslot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// graph records which connections follow which users, and caches the users' sessions.
type graph struct {
	users     table[grid.ID, user]
	followers table[uint64, follower]
	edges     lists[edge]
	sessions  lists[byte]
	follows   int
	// bySlot lists each user under the slot of the latest read. A user whose first read has not
	// started has no status that a lost push could outdate, and is not listed.
	bySlot byslot.Index
}

// user is the cached state of a followed user.
type user struct {
	id       grid.ID // zero if the entry is free
	sessions span    // in graph.sessions; see packSessions
	version  version
	paidAt   int64  // rate limiter: when the user's debt ends, in µs; see eventCost
	first    edgeID // head of the list of the user's followers
	reading  bool   // a read of the sessions is in flight
	reread   bool   // that read counts toward rereadsMax
	stale    bool   // the sessions may be out of date
	due      bool   // the entry's position is in partition.due, even if the entry is free
}

// userID is a position in graph.users. Zero means none.
type userID = uint32

// version orders the cached statuses of a user. It is twice the slot's logical time, plus one if
// the status was fetched rather than pushed. Zero means that the status has not been fetched yet.
type version int64

func changedAt(stamp int64) version { return version(2 * stamp) }
func readAt(stamp int64) version    { return version(2*stamp + 1) }

// includes reports whether v is a read that has seen a change.
func (v version) includes(change version) bool {
	return v%2 == 1 && change < v
}

// follower is a connection that follows at least one user.
type follower struct {
	conn  uint64
	edges span // in graph.edges
}

// edge is one follow. The edges that lead to the same user form a doubly linked list.
type edge struct {
	user       userID
	prev, next edgeID
}

// edgeID locates an edge. Its low positionBits bits index follower.edges, and the others are a
// position in graph.followers. Zero means none.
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
	return graph{users: newTable[grid.ID, user](), followers: newTable[uint64, follower]()}
}

// edgesOf returns the edges of the follower at a position.
func (g *graph) edgesOf(at uint32) []edge { return g.edges.list(g.followers.at(at).edges) }

func (g *graph) edge(id edgeID) *edge {
	return &g.edgesOf(uint32(id >> positionBits))[id&(1<<positionBits-1)]
}

// position returns the index of a follower's edge to a user, or -1.
func (g *graph) position(at uint32, u userID) int {
	return slices.IndexFunc(g.edgesOf(at), func(e edge) bool { return e.user == u })
}

// add makes a connection follow users. If it reaches a limit, it returns an error but keeps the
// follows added so far.
func (g *graph) add(conn uint64, ids []grid.ID) error {
	at := g.followers.find(conn)
	switch {
	case at != 0, len(ids) == 0:
	case g.followers.len() == FollowersMax:
		return errFollowers
	default:
		at = g.followers.add(conn)
		g.followers.at(at).conn = conn
	}
	for _, id := range ids {
		f, i := g.followers.at(at), g.users.find(id)
		n := f.edges.len()
		switch {
		case i != 0 && g.position(at, i) >= 0:
			continue
		case n == session.FollowedMax:
			return errFollows
		case i == 0:
			i = g.users.add(id)
			g.users.at(i).id = id
		}
		g.edges.resize(&f.edges, n+1)
		g.edgesOf(at)[n].user = i
		g.link(edgeID(at<<positionBits) + edgeID(n))
		g.follows++
	}
	return nil
}

// remove deletes one of a follower's edges, and returns the edge's user. The follower is deleted
// with its last edge.
func (g *graph) remove(at uint32, position int) userID {
	f, edges := g.followers.at(at), g.edgesOf(at)
	u, last := edges[position].user, len(edges)-1
	g.unlink(edges[position])
	if position != last {
		g.unlink(edges[last])
		edges[position] = edges[last]
		g.link(edgeID(at<<positionBits) + edgeID(position))
	}
	g.follows--
	if g.edges.resize(&f.edges, last); last == 0 {
		g.followers.remove(f.conn, at)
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
		conns = append(conns, g.followers.at(uint32(id>>positionBits)).conn)
	}
	return conns
}

// members appends a user's cached sessions to out. Their texts are valid until the cache changes.
func (g *graph) members(i userID, out []presence.Member) []presence.Member {
	u := g.users.at(i)
	return unpackSessions(g.sessions.list(u.sessions), u.id, out)
}
