package follow

import (
	"bytes"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// request is a call of Follow that waits for the users' statuses. A change that the reply
// misses, because its push is still on its way, follows as an event.
type request struct {
	conn   uint64
	users  Users
	done   func(reply []byte, err error)
	cached int // users[:cached] are known to be in the cache
}

var errReplySize = fault.New(fault.ResourceExhausted,
	"the statuses of these users exceed %d bytes: follow fewer at a time", ReplyBytesMax)

// enqueue adds a request's follows, and queues it for their statuses.
func (p *partition) enqueue(r *request) {
	if err := p.add(r.conn, r.users); err != nil {
		done := r.done
		r.done = func([]byte, error) { done(nil, err) } // the added users must still be read
	}
	p.queued = append(p.queued, r)
}

func (p *partition) unfollow(conn uint64, users Users) {
	for _, id := range users {
		at := p.followers.find(conn)
		if position := p.position(at, p.users.find(id)); position >= 0 {
			p.evict(p.remove(at, position))
		}
	}
}

// disconnectSome ends the follows of some closed connections. The others wait, so that a mass
// disconnect does not delay the remaining players.
func (p *partition) disconnectSome() {
	for left := unfollowsTurn; left > 0 && len(p.closed) > 0; left-- {
		last := len(p.closed) - 1
		at := p.followers.find(p.closed[last])
		p.closed = p.closed[:last]
		for n := len(p.edgesOf(at)); n > 0; n, left = n-1, left-1 {
			p.evict(p.remove(at, n-1))
		}
	}
}

// evict forgets a user, unless the user is followed or being read.
func (p *partition) evict(i userID) {
	if u := p.users.at(i); !u.reading && u.first == 0 {
		p.sessions.resize(&u.sessions, 0)
		p.users.remove(u.id, i)
		p.bySlot.Remove(i)
		*u = user{due: u.due}
	}
}

// isAbandoned reports whether a request's connection has closed, or follows nobody any more. Such a
// request causes no further queries.
func (p *partition) isAbandoned(r *request) bool { return p.followers.find(r.conn) == 0 }

// awaited returns the position of a request's n-th user if the request must wait for a read of that
// user. Otherwise it returns zero.
func (p *partition) awaited(r *request, n int) userID {
	i := p.users.find(r.users[n])
	u := p.users.at(i)
	if u.version == 0 && !p.isAbandoned(r) {
		return i
	}
	return 0
}

// startSome starts the oldest queued requests.
func (p *partition) startSome() {
	for n := 0; n < requestsTurn && len(p.queued) > 0 && p.hasRoom(); n++ {
		r := p.queued[0]
		p.queued[0] = nil
		p.queued = p.queued[1:]
		p.start(r)
	}
}

// start reads the statuses of a request's users that are not cached.
func (p *partition) start(r *request) {
	if !p.isAbandoned(r) {
		for _, id := range r.users {
			// Stale users go ahead of the others. Any difference follows as an event.
			i := p.users.find(id)
			u := p.users.at(i)
			mayRefresh := u.stale && !p.isThrottled(i)
			if i != 0 && (u.version == 0 || mayRefresh) {
				p.startRead(i)
			}
		}
	}
	p.post(func() { p.advance(r) }) // recent changes may still be in the inbox
}

// advance answers a request if all its users are cached. Otherwise it makes the request wait for
// the first missing user.
func (p *partition) advance(r *request) {
	for ; r.cached < len(r.users); r.cached++ {
		if i := p.awaited(r, r.cached); i != 0 {
			w := p.waiting[i]
			w.requests = append(w.requests, r)
			p.waiting[i] = w
			p.startRead(i)
			return
		}
	}
	var room [4]presence.Member
	reply := pack.AppendArray(p.event[:0], len(r.users))
	for _, id := range r.users { // a user who was unfollowed meanwhile has no sessions
		reply = appendList(reply, p.members(p.users.find(id), room[:0]))
		if len(reply) > ReplyBytesMax {
			r.done(nil, errReplySize)
			return
		}
	}
	p.event = reply
	r.done(bytes.Clone(reply), nil)
}
