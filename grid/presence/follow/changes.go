package follow

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// pushed handles a push on a status stream.
func (t *Tracker) pushed(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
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
	in := pack.NewCursor(body)
	c, err := presence.DecodeStatusChange(&in)
	switch r, reading := t.reads[i]; {
	case err != nil || len(r.changes) == heldMax:
		t.skip(i)
	case reading:
		r.changes = append(r.changes, c)
		t.reads[i] = r
	default:
		t.apply(i, &c)
	}
}

// skip drops a status change, and marks the user as stale so that the status is fetched again.
func (t *Tracker) skip(i userID) {
	t.stats.Skipped++
	t.stale[i] = struct{}{}
}

// apply applies a status change to the cache. No read of the user's sessions may be in flight.
func (t *Tracker) apply(i userID, c *presence.StatusChange) {
	var room [4]presence.Member
	u, v := t.users.at(i), changedAt(c.Stamp)
	members := u.sessions.unpack(u.id, room[:0])
	switch {
	case u.version == 0: // the first read is still to come, and will include the change
	case v < u.version && u.version.isRead(): // the last read included the change
	case v < u.version, // a change from a new leader has overtaken this one
		len(members) == presence.PageMembersMax, t.isThrottled(i), t.gateway.Congested():
		t.skip(i)
	default:
		t.update(i, v, withChange(members, c))
	}
}

// update caches a user's sessions, and sends the difference to the followers. It sends nothing when
// the user is first cached, because followers get that state in the reply to their follow request.
func (t *Tracker) update(i userID, v version, members []presence.Member) {
	u := t.users.at(i)
	was := *u
	u.version, u.sessions = v, packSessions(u.id, members)
	if was.version == 0 || was.sessions == u.sessions {
		return
	}
	var room [4]presence.Member
	t.event = appendEvent(t.event[:0], t.keyOf(i), was.sessions.unpack(u.id, room[:0]), members)
	followers := t.send(i, nil, presence.KindChanged, t.event)
	cost := max(eventCost, time.Duration(followers)*followerCost)
	t.debts[i] = max(t.debts[i], t.now) + cost.Microseconds()
}

// isThrottled reports whether a user has caused too many events recently.
func (t *Tracker) isThrottled(i userID) bool { return t.debts[i] > t.now+burstCost.Microseconds() }

// send passes a push to a user's followers, and returns their number.
func (t *Tracker) send(i userID, to grid.Audience, kind grid.Kind, body []byte) int {
	conns := t.appendFollowers(t.conns[:0], t.users.at(i))
	if t.gateway.Send(conns, t.keyOf(i), to, kind, body); cap(conns) <= bufferKept {
		t.conns = conns
	}
	return len(conns)
}
