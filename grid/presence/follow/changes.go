package follow

import (
	"bytes"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// pushed handles a push on a status stream.
func (t *Tracker) pushed(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	if kind == presence.KindStatusChange {
		c, err := viewChange(body)
		if c.Moved && !t.moved { // another node has seen the level first
			t.move()
		}
		if err == nil && t.moved && !c.Moved && grid.SlotOf(key) != grid.SlotOfStream(key, true) {
			return // from the stream's former slot
		}
		if t.mirror != nil && t.moved {
			t.mirrorChange(grid.ID(key[1:]), body)
		}
	}
	switch i := t.users.find(grid.ID(key[1:])); {
	case i == 0:
	case kind == presence.KindStatusChange:
		t.changed(i, body)
	case kind.ForGateways():
	case t.gateway.Congested(), t.dataDebt > t.now+dataBurstCost.Microseconds():
		t.stats.Skipped++
	default: // data that was sent to the stream, for example by a script
		followers := int64(t.send(i, to, kind, body))
		t.dataDebt = max(t.dataDebt, t.now) + followers*followerCost.Microseconds()
	}
}

// changed applies a status change. If the user's sessions are being fetched, it buffers the change
// until that read finishes.
func (t *Tracker) changed(i userID, body []byte) {
	if !t.users.at(i).reading {
		t.apply(i, body)
	} else if w := t.waiting[i]; len(w.changes) < heldMax {
		w.changes = append(w.changes, bytes.Clone(body))
		t.waiting[i] = w
	} else {
		t.skip(i)
	}
}

// skip drops a status change, and marks the user as stale so that the status is fetched again.
func (t *Tracker) skip(i userID) {
	t.stats.Skipped++
	t.markStale(i)
}

// apply applies a status change to the cache. No read of the user's sessions may be in flight.
func (t *Tracker) apply(i userID, body []byte) {
	var room [4]presence.Member
	c, err := viewChange(body)
	u, v, members := t.users.at(i), changedAt(c.Stamp), t.members(i, room[:0])
	switch {
	case err != nil:
		t.skip(i)
	case u.version == 0: // the first read is still to come, and will include the change
	case u.version.includes(v):
	case v < u.version, // a change from a new leader has overtaken this one
		len(members) == presence.PageMembersMax, t.isThrottled(i), t.gateway.Congested():
		t.skip(i)
	default:
		t.update(i, v, withChange(members, &c))
	}
}

// update caches a user's sessions, and sends the difference to the followers. It sends nothing when
// the user is first cached, because followers get that state in the reply to their follow request.
func (t *Tracker) update(i userID, v version, members []presence.Member) {
	u := t.users.at(i)
	t.packed = packSessions(t.packed[:0], u.id, members)
	known := u.version != 0
	if u.version = v; bytes.Equal(t.packed, t.sessions.list(u.sessions)) {
		return
	}
	if known {
		var room [4]presence.Member
		t.event = appendEvent(t.event[:0], t.keyOf(i), t.members(i, room[:0]), members)
		followers := t.send(i, nil, presence.KindChanged, t.event)
		cost := max(eventCost, time.Duration(followers)*followerCost)
		u.paidAt = max(u.paidAt, t.now) + cost.Microseconds()
	}
	t.sessions.resize(&u.sessions, len(t.packed)) // last, because members may refer to the cache
	copy(t.sessions.list(u.sessions), t.packed)
}

// isThrottled reports whether a user has caused too many events recently.
func (t *Tracker) isThrottled(i userID) bool {
	return t.users.at(i).paidAt > t.now+burstCost.Microseconds()
}

// send passes a push to a user's followers, and returns their number.
func (t *Tracker) send(i userID, to grid.Audience, kind grid.Kind, body []byte) int {
	conns := t.appendFollowers(t.conns[:0], t.users.at(i))
	if t.gateway.Send(conns, t.keyOf(i), to, kind, body); cap(conns) <= bufferKept {
		t.conns = conns
	}
	return len(conns)
}
