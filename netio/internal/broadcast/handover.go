package broadcast

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// When a session moves, its old node writes each stream up to some message, and its new node
// continues with the messages that the old one has not seen. Package sessions coordinates them.

// handovers is a loop's part in moves.
type handovers struct {
	joined    []uint64                           // connections that can move, and joined a match
	seen      map[*Member]map[uint64]bool        // grid.Listener.Seen of those who have arrived
	redirects map[uint64]func(grid.Kind, []byte) // by the connections of those who have left
}

// listenerOf describes a member for grid.Audience.Has.
func (l *Loop) listenerOf(k *Member) grid.Listener {
	to := grid.Listener{Session: k.Session, User: k.User, Server: k.Is(conns.IsServer)}
	if len(l.handovers.seen) > 0 {
		to.Seen = l.handovers.seen[k]
	}
	return to
}

// TakeJoined returns the connections with CanMove that have joined a match since the last call.
func (l *Loop) TakeJoined() []uint64 {
	all := l.handovers.joined
	l.handovers.joined = nil
	return all
}

// Streams returns a copy of the keys of a connection's streams.
func (l *Loop) Streams(k *Member) (keys [][]byte) {
	for at := k.first; at != 0; at = l.rooms.subscriptions.At(at).next {
		keys = append(keys, bytes.Clone(l.rooms.key(l.rooms.subscriptions.At(at).room)))
	}
	return keys
}

// Matches counts a connection's real-time matches, and returns the key of one. The key is valid
// until the next Enter.
//
// A relayed and a hosted match count as the hosted one alone. Godot's players meet in a relayed
// match, and then play in a hosted one without leaving the first.
func (l *Loop) Matches(k *Member) (key []byte, count int) {
	var hosted []byte
	hasRelayed := false
	for at := k.first; at != 0; at = l.rooms.subscriptions.At(at).next {
		next := l.rooms.key(l.rooms.subscriptions.At(at).room)
		isMatch := grid.StreamKind(next[0]) == grid.StreamMatch
		if !isMatch || match.SortOfKey(next) == match.TurnBased {
			continue
		}
		key = next
		count++
		switch match.SortOfKey(next) {
		case match.Hosted:
			hosted = next
		case match.Relayed:
			hasRelayed = true
		}
	}
	if count == 2 && hasRelayed && hosted != nil {
		return hosted, 1
	}
	return key, count
}

// HandOver writes what the lanes hold for a member, unsubscribes it and ends its catch. It returns
// the numbers of the messages up to there, and whether the member has missed none of them.
func (l *Loop) HandOver(k *Member, c *Catch) (seen []uint64, complete bool) {
	for _, key := range c.keys {
		r := &removal{key: key}
		ln := l.fan.laneOfKey(key)
		ln.mu.Lock()
		ln.mark(r)
		ln.removeCatch(key, c)
		ln.mu.Unlock()
		l.remove(grid.Address{Session: k.Session, Conn: k.Number()}, r)
	}
	all, complete := c.end()
	for _, m := range all {
		seen = append(seen, m.number)
	}
	return seen, complete && k.State == conns.Open && !k.Is(conns.Missed)
}

// TakeOver ends a catch, and writes its messages that are not in seen to a member who has just
// subscribed. Until ForgetSeen, the member gets none of all these messages again. Some are still in
// the lanes, or on their way to this node.
func (l *Loop) TakeOver(k *Member, c *Catch, seen []uint64) {
	all, complete := c.end()
	if k.State != conns.Open {
		return
	}
	if !complete {
		k.Miss()
	}
	skips := make(map[uint64]bool, len(seen))
	for _, number := range seen {
		skips[number] = true
	}
	l.handovers.seen[k] = skips
	for _, m := range all {
		if !skips[m.number] && k.State == conns.Open {
			skips[m.number] = true
			k.Push(m.kind, m.body)
		}
	}
	for _, key := range c.keys { // the old node's tracker may have trailed its lanes
		l.catchUp(k, key)
	}
}

// ForgetSeen undoes the filter that TakeOver has set.
func (l *Loop) ForgetSeen(k *Member) { delete(l.handovers.seen, k) }

// Redirect passes the pushes for one connection to a function instead, or stops that if it is nil.
// The function must not retain the body.
func (l *Loop) Redirect(conn uint64, to func(kind grid.Kind, body []byte)) {
	if to == nil {
		delete(l.handovers.redirects, conn)
	} else {
		l.handovers.redirects[conn] = to
	}
}
