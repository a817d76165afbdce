package follow

import (
	"bytes"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// pushed handles a push on a status stream.
func (p *partition) pushed(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	if kind == presence.KindStatusChange {
		c, err := viewChange(body)
		if err == nil && isFromFormerSlot(key, &c) {
			return
		}
	}
	switch i := p.users.find(grid.ID(key[1:])); {
	case i == 0:
	case kind == presence.KindStatusChange:
		p.changed(i, body)
	case kind.ForGateways():
	case p.gateway.Congested(), p.dataDebt > p.now+dataBurstCost.Microseconds():
		p.stats.Skipped++
	default: // data that was sent to the stream, for example by a script
		followers := int64(p.send(i, to, kind, body))
		p.dataDebt = max(p.dataDebt, p.now) + followers*followerCost.Microseconds()
	}
}

// isFromFormerSlot reports whether a change comes from the slot that had its status stream below
// grid.StatusLevel.
func isFromFormerSlot(key []byte, c *presence.StatusChange) bool {
	return !c.Moved && grid.SlotOf(key) != grid.SlotOfStream(key, true)
}

// changed applies a status change. If the user's sessions are being fetched, it buffers the change
// until that read finishes.
func (p *partition) changed(i userID, body []byte) {
	if !p.users.at(i).reading {
		p.apply(i, body)
	} else if w := p.waiting[i]; len(w.changes) < heldMax {
		w.changes = append(w.changes, bytes.Clone(body))
		p.waiting[i] = w
	} else {
		p.skip(i)
	}
}

// skip drops a status change, and marks the user as stale so that the status is fetched again.
func (p *partition) skip(i userID) {
	p.stats.Skipped++
	p.markStale(i)
}

// apply applies a status change to the cache. No read of the user's sessions may be in flight.
func (p *partition) apply(i userID, body []byte) {
	var room [4]presence.Member
	c, err := viewChange(body)
	u := p.users.at(i)
	v := changedAt(c.Stamp)
	members := p.members(i, room[:0])
	switch {
	case err != nil:
		p.skip(i)
	case u.version == 0: // the first read is still to come, and will include the change
		p.noteMissed(i)
	case u.version.includes(v):
		if len(p.joining) > 0 {
			p.noteMissed(i)
			p.catchUp(i, c.Member)
		}
	case v < u.version, // the mirror, or a change from a new leader, has overtaken this one
		len(members) == presence.PageMembersMax, p.isThrottled(i), p.gateway.Congested():
		p.skip(i)
	default:
		p.update(i, v, withChange(members, &c))
	}
}

// update caches a user's sessions, and sends the difference to the followers. It sends nothing when
// the user is first cached, because followers get that state in the reply to their follow request.
func (p *partition) update(i userID, v version, members []presence.Member) {
	u := p.users.at(i)
	p.packed = packSessions(p.packed[:0], u.id, members)
	known := u.version != 0
	u.version = v
	if bytes.Equal(p.packed, p.sessions.list(u.sessions)) {
		return
	}
	if known {
		var room [4]presence.Member
		p.event = appendEvent(p.event[:0], p.keyOf(i), p.members(i, room[:0]), members)
		followers := p.send(i, nil, presence.KindChanged, p.event)
		cost := max(eventCost, time.Duration(followers)*followerCost)
		u.paidAt = max(u.paidAt, p.now) + cost.Microseconds()
	}
	p.sessions.resize(&u.sessions, len(p.packed)) // last, because members may refer to the cache
	copy(p.sessions.list(u.sessions), p.packed)
}

// isThrottled reports whether a user has caused too many events recently.
func (p *partition) isThrottled(i userID) bool {
	return p.users.at(i).paidAt > p.now+burstCost.Microseconds()
}

// send passes a push to a user's followers, and returns their number.
func (p *partition) send(i userID, to grid.Audience, kind grid.Kind, body []byte) int {
	conns := p.appendFollowers(p.conns[:0], p.users.at(i))
	p.gateway.Send(conns, p.keyOf(i), to, kind, body)
	if cap(conns) <= bufferKept {
		p.conns = conns
	}
	return len(conns)
}
