package follow

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// A stored follow is a session's presence on another user's status stream. The gateway repeats it
// here, so that its events also come from the cache, which recovers from lost pushes.
//
// Such a follow gets no reply with the statuses, so a change that goes into the cache as it begins
// could go unnoticed. For joinTime, the follower therefore gets the user's sessions as joins
// whenever that may have happened.

// Stored is added to a connection's number for its stored follows. They count as another follower,
// so that they have their own limit, and neither kind of follow ends the other.
const Stored uint64 = 1 << 31

// joinTime is longer than a push that is not lost takes to arrive.
const joinTime = 5 * time.Second

// joiners holds a user's recent stored follows. A value is true if the follower may have missed a
// change, and is waiting for the user to be read.
type joiners map[uint64]bool

// AddStored starts a stored follow. It covers the pushes that HandlePush receives after the call.
func (t *Tracker) AddStored(conn uint64, user grid.ID) {
	t.used.Store(true)
	p := t.partitionOf(conn)
	p.post(func() { p.addStored(conn|Stored, user) })
}

// CatchUp sends the user's sessions to a connection for which AddStored has just been called. Call
// it if the follow has begun earlier.
func (t *Tracker) CatchUp(conn uint64, user grid.ID) {
	p := t.partitionOf(conn)
	p.post(func() {
		if _, found := p.joining[user][conn|Stored]; found {
			p.joining[user][conn|Stored] = true
			p.catchUp(p.users.find(user))
		}
	})
}

// RemoveStored ends a stored follow. Disconnect does not.
func (t *Tracker) RemoveStored(conn uint64, user grid.ID) {
	p := t.partitionOf(conn)
	p.post(func() {
		p.forgetJoiner(conn|Stored, user)
		p.unfollow(conn|Stored, Users{user})
	})
}

func (p *partition) addStored(follower uint64, id grid.ID) {
	if p.add(follower, Users{id}) != nil { // a session's own limit is no higher
		return
	}
	if p.joining[id] == nil {
		p.joining[id] = joiners{}
	}
	p.joining[id][follower] = false
	p.expireJoiner(follower, id)
	i := p.users.find(id)
	switch {
	case p.users.at(i).version != 0:
	case p.hasRoom():
		p.startRead(i)
	default:
		p.markStale(i)
	}
}

// expireJoiner forgets a joiner after joinTime, but not while the user's read is outstanding.
func (p *partition) expireJoiner(follower uint64, id grid.ID) {
	p.postAfter(joinTime, func() {
		missed, found := p.joining[id][follower]
		switch {
		case !found:
		case missed || p.users.at(p.users.find(id)).version == 0:
			p.expireJoiner(follower, id)
		default:
			p.forgetJoiner(follower, id)
		}
	})
}

func (p *partition) forgetJoiner(follower uint64, id grid.ID) {
	delete(p.joining[id], follower)
	if len(p.joining[id]) == 0 {
		delete(p.joining, id)
	}
}

// noteMissed records that a user's joiners may have missed a change.
func (p *partition) noteMissed(i userID) {
	all := p.joining[p.users.at(i).id]
	for follower := range all {
		all[follower] = true
	}
}

// catchUp sends a user's sessions to the joiners who may have missed a change, unless the user has
// yet to be read. It also reports the given sessions as left, if they are not visible.
func (p *partition) catchUp(i userID, changed ...presence.Member) {
	u := p.users.at(i)
	all := p.joining[u.id]
	if len(all) == 0 || u.version == 0 {
		return
	}
	var followers []uint64
	for follower, missed := range all {
		if missed {
			followers = append(followers, follower)
			all[follower] = false
		}
	}
	members := p.members(i, nil)
	left := slices.DeleteFunc(changed, func(m presence.Member) bool {
		_, isVisible := search(members, m.Session)
		return isVisible
	})
	if len(followers) > 0 && len(members)+len(left) > 0 {
		p.event = appendEvent(p.event[:0], p.keyOf(i), left, members)
		p.gateway.Send(followers, p.keyOf(i), nil, presence.KindChanged, p.event)
	}
}
