package follow

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// request is a call of Follow that waits for the users' statuses.
//
// The reply must include every acknowledged connect and status update, but these reach the status
// stream slightly after they are acknowledged. A request therefore first polls the users' slots
// until no change is pending. It then reads the statuses that are not cached.
type request struct {
	conn    uint64
	users   Users
	done    func(reply []byte, err error)
	pending []int // indexes of the users that had a pending change in this round
	open    int   // unanswered queries of this round
	round   int
	cached  int // users[:cached] are known to be in the cache
}

var errReplySize = fault.New(fault.ResourceExhausted,
	"the statuses of these users exceed %d bytes: follow fewer at a time", ReplyBytesMax)

// Follow makes a connection follow users, and takes ownership of the list. The caller must limit
// how many calls are outstanding.
//
// The done callback receives the encoded statuses (see KindFollow) or an error. It runs on the same
// goroutine as Gateway.Send, and must not block. After an error, some of the users may be followed.
func (t *Tracker) Follow(conn uint64, users Users, done func(reply []byte, err error)) {
	t.used.Store(true)
	t.post(func() {
		r := &request{conn: conn, users: users, done: done}
		if err := t.add(conn, users); err != nil {
			r.done = func([]byte, error) { done(nil, err) } // the added users must still be read
		}
		t.queued = append(t.queued, r)
	})
}

// Unfollow ends a connection's follows of the given users, and takes ownership of the list. No
// event about these users is sent to the connection after the callback, which must not block.
func (t *Tracker) Unfollow(conn uint64, users Users, done func()) {
	t.post(func() {
		for _, id := range users {
			at := t.byConn[conn]
			if position := t.followers[at].position(t.users.find(id)); position >= 0 {
				t.evict(t.remove(at, position))
			}
		}
		done()
	})
}

// Disconnect ends all follows of a connection.
func (t *Tracker) Disconnect(conn uint64) {
	if !t.used.Load() {
		return
	}
	t.post(func() {
		at := t.byConn[conn]
		for n := len(t.followers[at].edges); n > 0; n-- {
			t.evict(t.remove(at, n-1))
		}
	})
}

// evict forgets a user, unless the user is followed or being read.
func (t *Tracker) evict(i userID) {
	if _, reading := t.reads[i]; !reading && t.users.at(i).first == 0 {
		delete(t.stale, i)
		delete(t.debts, i)
		t.users.remove(i)
	}
}

// startSome starts the oldest queued requests.
func (t *Tracker) startSome() {
	for n := 0; n < requestsTurn && len(t.queued) > 0 && t.hasRoom(); n++ {
		r := t.queued[0]
		t.queued[0], t.queued = nil, t.queued[1:]
		t.check(r)
	}
}

// check starts a round of queries for pending changes. The first round covers all of the request's
// users, and later rounds only the users that still had a pending change.
func (t *Tracker) check(r *request) {
	t.serial++
	serial, again := t.serial, r.pending
	t.checking[serial], r.pending, r.open = r, nil, 1 // 1 is released by the final call below
	ask := func(n int) {
		r.open++
		t.query = pack.AppendBytes(pack.AppendArray(t.query[:0], 1), r.users[n][:])
		t.ask(grid.Ref{Conn: serial, ID: uint32(n), Kind: presence.KindStatusPending,
			Slot: grid.SlotOf(r.users[n][:])})
	}
	if r.round == 0 && t.byConn[r.conn] != 0 {
		for n := range r.users {
			ask(n)
		}
	}
	for _, n := range again {
		ask(n)
	}
	t.checked(serial, 0, nil)
}

// checked records whether a request's n-th user has a pending status change. The reply is nil if
// the query failed. It is not retried, since the follower will get any such change as an event.
func (t *Tracker) checked(serial uint64, n int, reply []byte) {
	r := t.checking[serial]
	if in := pack.NewCursor(reply); reply != nil && in.Array() > 0 && in.Bool() {
		r.pending = append(r.pending, n)
	}
	if r.open--; r.open > 0 {
		return
	}
	delete(t.checking, serial)
	if len(r.pending) > 0 && r.round < pendingRounds {
		t.postAfter(pendingPause<<r.round, func() { t.check(r) })
		r.round++
		return
	}
	for _, id := range r.users {
		if i := t.users.find(id); i != 0 && t.users.at(i).version == 0 {
			t.startRead(i)
		}
	}
	t.post(func() { t.advance(r) }) // the changes that were pending may still be in the inbox
}

// advance answers a request if all its users are cached. Otherwise it makes the request wait for
// the first missing user.
func (t *Tracker) advance(r *request) {
	for ; r.cached < len(r.users); r.cached++ {
		if i := t.users.find(r.users[r.cached]); i != 0 && t.users.at(i).version == 0 {
			t.startRead(i, r)
			return
		}
	}
	var room [4]presence.Member
	reply := pack.AppendArray(make([]byte, 0, 64*len(r.users)), len(r.users))
	for _, id := range r.users {
		members := room[:0]
		if i := t.users.find(id); i != 0 { // otherwise the user was unfollowed meanwhile
			members = t.users.at(i).sessions.unpack(id, members)
		}
		if reply = appendList(reply, members); len(reply) > ReplyBytesMax {
			r.done(nil, errReplySize)
			return
		}
	}
	r.done(reply, nil)
}
