package broadcast

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// subscription links a connection to a room.
type subscription struct {
	room uint32
	at   uint32 // the connection's position among the room's members
	next uint32 // the connection's next subscription, or 0
	// translated is set if the connection is counted among the stream's members that use another
	// protocol.
	translated bool
}

// linkTo returns the link in k's list that refers to its subscription to a room. If there is no
// such subscription, it returns the link that ends the list, whose value is 0.
func (s *rooms) linkTo(k *Member, room uint32) *uint32 {
	link := &k.first
	for *link != 0 && s.subscriptions.At(*link).room != room {
		link = &s.subscriptions.At(*link).next
	}
	return link
}

// Enter subscribes a connection to a stream, unless it is already subscribed or has closed.
func (l *Loop) Enter(k *Member, key []byte) {
	s := &l.rooms
	room, at := s.find(key), 0
	link := s.linkTo(k, room)
	switch {
	case *link != 0 || k.State == conns.Gone:
		return
	case room == 0:
		room = s.create(key, k.Row())
		slot := grid.SlotOf(key)
		if s.perSlot[slot]++; s.perSlot[slot] == 1 {
			l.fan.interest.set(slot, l.Number())
		}
	default:
		x := s.extend(room)
		at, x.members = len(x.members), append(x.members, k.Row())
	}
	if k.CanMove && grid.StreamKind(key[0]) == grid.StreamMatch {
		l.handovers.joined = append(l.handovers.joined, k.Number())
	}
	*link = s.subscriptions.Add()
	counted := l.fan.laneOfKey(key).countTranslated(k, key)
	*s.subscriptions.At(*link) = subscription{room: room, at: uint32(at), translated: counted}
	if user, ok := l.storedFollow(k, key); ok {
		l.fan.Follows.AddStored(k.Number(), user)
	}
}

// Leave unsubscribes a connection from a stream.
func (l *Loop) Leave(k *Member, key []byte) {
	if link := l.rooms.linkTo(k, l.rooms.find(key)); *link != 0 {
		l.unsubscribe(k, link)
	}
}

// leaveAll unsubscribes a connection from all streams.
func (l *Loop) leaveAll(k *Member) {
	for k.first != 0 {
		l.unsubscribe(k, &k.first)
	}
}

// Follow replaces k's subscriptions with the given stream keys and returns the streams that k left.
func (l *Loop) Follow(k *Member, keys []string) (left []string) {
	for link := &k.first; *link != 0; {
		sub := l.rooms.subscriptions.At(*link)
		if key := l.rooms.key(sub.room); slices.Contains(keys, string(key)) {
			link = &sub.next
		} else {
			left = append(left, string(key))
			l.unsubscribe(k, link)
		}
	}
	for _, key := range keys {
		if !l.IsIn(k, []byte(key)) {
			l.Enter(k, []byte(key))
			l.catchUp(k, []byte(key))
		}
	}
	return left
}

// Members returns how many of the loop's connections are subscribed to a stream.
func (l *Loop) Members(key []byte) int { return len(l.rooms.members(l.rooms.find(key))) }

// IsIn reports whether a connection is subscribed to a stream.
func (l *Loop) IsIn(k *Member, key []byte) bool {
	room := l.rooms.find(key)
	return room != 0 && *l.rooms.linkTo(k, room) != 0
}

// unsubscribe ends the subscription that link refers to. It fills the gap in the stream's member
// list with the list's last member, and deletes a room that has no member left.
func (l *Loop) unsubscribe(k *Member, link *uint32) {
	s := &l.rooms
	sub := *s.subscriptions.At(*link)
	s.subscriptions.Free(*link)
	*link = sub.next
	if user, ok := l.storedFollow(k, s.key(sub.room)); ok {
		l.fan.Follows.RemoveStored(k.Number(), user)
	}
	if sub.translated {
		key := s.key(sub.room)
		l.fan.laneOfKey(key).uncountTranslated(key)
	}
	last := len(s.members(sub.room)) - 1
	if last == 0 {
		slot := grid.SlotOf(s.key(sub.room))
		if s.perSlot[slot]--; s.perSlot[slot] == 0 {
			l.fan.interest.clear(slot, l.Number())
		}
		s.delete(sub.room)
		return
	}
	x := s.extend(sub.room)
	if int(sub.at) != last {
		moved, _ := l.Row(int(x.members[last]))
		x.members[sub.at] = x.members[last]
		s.subscriptions.At(*s.linkTo(memberOf(moved), sub.room)).at = sub.at
	}
	if x.members = x.members[:last]; cap(x.members) > membersKept && last < cap(x.members)/4 {
		x.members = append(make([]uint32, 0, 2*last), x.members...)
	}
}
