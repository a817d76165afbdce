package broadcast

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// rooms holds a loop's stream subscriptions, mirroring the state in the users' slots. It belongs to
// the loop's goroutine.
type rooms struct {
	byKey   map[string]*room
	perSlot [grid.Slots]uint32 // number of rooms per slot
}

// room holds one stream's subscribers on one event loop. Most streams carry a user's online status
// and have a single member, so the first member is stored inline.
type room struct {
	key     string
	members []*Member // unordered
	one     [1]*Member
}

// subscription links a connection to a room. The connection is room.members[at]. Most connections
// have a single subscription.
type subscription struct {
	room *room // nil if unused
	at   int32
	// translated is set if the connection is counted among the stream's members that use another
	// protocol.
	translated bool
}

// subscriptions returns the number of streams that k is subscribed to.
func (k *Member) subscriptions() int {
	switch {
	case k.first.room == nil:
		return 0
	case k.more == nil:
		return 1
	}
	return 1 + len(*k.more)
}

// subscription returns the i-th subscription. Adding or removing one invalidates the pointer.
func (k *Member) subscription(i int) *subscription {
	if i == 0 {
		return &k.first
	}
	return &(*k.more)[i-1]
}

func (k *Member) addSubscription(s subscription) {
	switch {
	case k.first.room == nil:
		k.first = s
	case k.more == nil:
		k.more = &[]subscription{s}
	default:
		*k.more = append(*k.more, s)
	}
}

// removeSubscription removes the i-th subscription by moving the last one into its position.
func (k *Member) removeSubscription(i int) {
	last := k.subscriptions() - 1
	*k.subscription(i) = *k.subscription(last)
	*k.subscription(last) = subscription{}
	switch {
	case last == 1:
		k.more = nil
	case last > 1:
		*k.more = (*k.more)[:last-1]
	}
}

// membersKept is the capacity up to which a member list is never shrunk.
const membersKept = 64

// Enter subscribes a connection to a stream, unless it is already subscribed.
func (l *Loop) Enter(k *Member, key []byte) {
	r := l.rooms.byKey[string(key)]
	if r == nil {
		r = &room{key: string(key)}
		r.members = r.one[:0]
		l.rooms.byKey[r.key] = r
		slot := grid.SlotOf(key)
		if l.rooms.perSlot[slot]++; l.rooms.perSlot[slot] == 1 {
			l.fan.interest.set(slot, l.Number())
		}
	} else if k.subscriptionIn(r) >= 0 {
		return
	}
	k.addSubscription(subscription{r, int32(len(r.members)), l.fan.countTranslated(k, r.key)})
	if r.members = append(r.members, k); len(r.members) > 1 {
		r.one[0] = nil // r.members has outgrown the inline array
	}
}

// Leave unsubscribes a connection from a stream.
func (l *Loop) Leave(k *Member, key []byte) {
	if r := l.rooms.byKey[string(key)]; r != nil {
		if i := k.subscriptionIn(r); i >= 0 {
			l.unsubscribe(k, i)
		}
	}
}

// leaveAll unsubscribes a connection from all streams.
func (l *Loop) leaveAll(k *Member) {
	for n := k.subscriptions(); n > 0; n-- {
		l.unsubscribe(k, n-1)
	}
}

// Follow replaces k's subscriptions with the given stream keys and returns the streams that k left.
func (l *Loop) Follow(k *Member, keys []string) (left []string) {
	for i := k.subscriptions() - 1; i >= 0; i-- {
		if key := k.subscription(i).room.key; !slices.Contains(keys, key) {
			left = append(left, key)
			l.unsubscribe(k, i)
		}
	}
	for _, key := range keys {
		l.Enter(k, []byte(key))
	}
	return left
}

// IsIn reports whether a connection is subscribed to a stream.
func (l *Loop) IsIn(k *Member, key []byte) bool {
	r := l.rooms.byKey[string(key)]
	return r != nil && k.subscriptionIn(r) >= 0
}

// subscriptionIn returns the index of k's subscription to r, or -1.
func (k *Member) subscriptionIn(r *room) int {
	for i := range k.subscriptions() {
		if k.subscription(i).room == r {
			return i
		}
	}
	return -1
}

// unsubscribe ends a connection's i-th subscription. It fills the gap in the stream's member list
// with the list's last member.
func (l *Loop) unsubscribe(k *Member, i int) {
	s := *k.subscription(i)
	k.removeSubscription(i)
	r := s.room
	if s.translated {
		l.fan.uncountTranslated(r.key)
	}
	last := len(r.members) - 1
	if int(s.at) != last {
		moved := r.members[last]
		r.members[s.at] = moved
		moved.subscription(moved.subscriptionIn(r)).at = s.at
	}
	r.members[last] = nil
	r.members = r.members[:last]
	switch {
	case last == 0:
		l.empty(r)
	case cap(r.members) > membersKept && last < cap(r.members)/4:
		r.members = append(make([]*Member, 0, 2*last), r.members...)
	}
}

// empty deletes a room without members.
func (l *Loop) empty(r *room) {
	delete(l.rooms.byKey, r.key)
	slot := grid.SlotOf(r.key)
	if l.rooms.perSlot[slot]--; l.rooms.perSlot[slot] == 0 {
		l.fan.interest.clear(slot, l.Number())
	}
}
