package follow

import (
	"bytes"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// request is a call of Follow that waits for the users' statuses.
//
// Below grid.StatusLevel, a connect or status update reaches the status stream slightly after it is
// acknowledged. A request then polls the users' slots until no change is pending. It reads the
// statuses that are not cached together with its first poll, and reads those that had a pending
// change again after its last. At any level, a change that the reply misses, because its push is
// still on its way, follows as an event.
type request struct {
	conn    uint64
	users   Users
	done    func(reply []byte, err error)
	pending []int // indexes of the users that had a pending change in this round
	changed []int // the same for the first round; in the end, without those still pending
	open    int   // unanswered queries of this round
	round   int
	began   int64 // start of the first round, in µs
	cached  int   // users[:cached] are known to be in the cache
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
			at := t.followers.find(conn)
			if position := t.position(at, t.users.find(id)); position >= 0 {
				t.evict(t.remove(at, position))
			}
		}
		done()
	})
}

// Disconnect ends all follows of a connection, whose number must not be used again.
func (t *Tracker) Disconnect(conn uint64) {
	if !t.used.Load() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mu.closed = append(t.mu.closed, conn)
	t.signal()
}

// disconnectSome ends the follows of some closed connections. The others wait, so that a mass
// disconnect does not delay the remaining players.
func (t *Tracker) disconnectSome() {
	for left := unfollowsTurn; left > 0 && len(t.closed) > 0; left-- {
		last := len(t.closed) - 1
		at := t.followers.find(t.closed[last])
		t.closed = t.closed[:last]
		for n := len(t.edgesOf(at)); n > 0; n, left = n-1, left-1 {
			t.evict(t.remove(at, n-1))
		}
	}
}

// evict forgets a user, unless the user is followed or being read.
func (t *Tracker) evict(i userID) {
	if u := t.users.at(i); !u.reading && u.first == 0 {
		t.sessions.resize(&u.sessions, 0)
		t.users.remove(u.id, i)
		*u = user{due: u.due}
	}
}

// isAbandoned reports whether a request's connection has closed, or follows nobody any more. Such a
// request causes no further queries.
func (t *Tracker) isAbandoned(r *request) bool { return t.followers.find(r.conn) == 0 }

// awaited returns the position of a request's n-th user if the request must wait for a read of that
// user. Otherwise it returns zero.
func (t *Tracker) awaited(r *request, n int) userID {
	i := t.users.find(r.users[n])
	u := t.users.at(i)
	if (u.version == 0 || u.reading && slices.Contains(r.changed, n)) && !t.isAbandoned(r) {
		return i
	}
	return 0
}

// startSome starts the oldest queued requests.
func (t *Tracker) startSome() {
	for n := 0; n < requestsTurn && len(t.queued) > 0 && t.hasRoom(); n++ {
		r := t.queued[0]
		t.queued[0], t.queued = nil, t.queued[1:]
		r.began = t.now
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
	switch {
	case t.isAbandoned(r):
	case r.round == 0:
		for n := range r.users {
			if !t.moved {
				ask(n)
			}
			// Stale users go ahead of the others. Any difference follows as an event.
			i := t.users.find(r.users[n])
			if u := t.users.at(i); i != 0 && (u.version == 0 || u.stale && !t.isThrottled(i)) {
				t.startRead(i)
			}
		}
	default:
		for _, n := range again {
			ask(n)
		}
	}
	t.checked(serial, 0, nil)
}

// checked records whether a request's n-th user has a pending status change. The reply is nil if
// the query failed. It is not retried, since the follower will get any such change as an event.
func (t *Tracker) checked(serial uint64, n int, reply []byte) {
	r := t.checking[serial]
	// A read that is in flight may predate the change, so wait for it to end as well.
	if presence.IsPending(reply) ||
		reply != nil && r.round > 0 && t.users.at(t.users.find(r.users[n])).reading {
		r.pending = append(r.pending, n)
	}
	if r.open--; r.open > 0 {
		return
	}
	delete(t.checking, serial)
	if r.round == 0 {
		r.changed = r.pending
	}
	pause, waited := pendingPause<<r.round, time.Duration(t.now-r.began)*time.Microsecond
	if len(r.pending) > 0 && waited+pause <= pendingWaitMax {
		t.postAfter(pause, func() { t.check(r) })
		r.round++
		return
	}
	r.changed = slices.DeleteFunc(slices.Clone(r.changed),
		func(n int) bool { return slices.Contains(r.pending, n) })
	for _, n := range r.changed {
		if i := t.users.find(r.users[n]); i != 0 && !t.isThrottled(i) && !t.isAbandoned(r) {
			t.startRead(i)
		}
	}
	t.post(func() { t.advance(r) }) // recent changes may still be in the inbox
}

// advance answers a request if all its users are cached. Otherwise it makes the request wait for
// the first missing user.
func (t *Tracker) advance(r *request) {
	for ; r.cached < len(r.users); r.cached++ {
		if i := t.awaited(r, r.cached); i != 0 {
			w := t.waiting[i]
			w.requests = append(w.requests, r)
			t.waiting[i] = w
			t.startRead(i)
			return
		}
	}
	var room [4]presence.Member
	reply := pack.AppendArray(t.event[:0], len(r.users))
	for _, id := range r.users { // a user who was unfollowed meanwhile has no sessions
		reply = appendList(reply, t.members(t.users.find(id), room[:0]))
		if len(reply) > ReplyBytesMax {
			r.done(nil, errReplySize)
			return
		}
	}
	t.event = reply
	r.done(bytes.Clone(reply), nil)
}
