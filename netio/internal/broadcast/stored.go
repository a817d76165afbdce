package broadcast

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// A subscription to another user's status stream is a stored follow. Its presence changes come from
// the follow.Tracker, as for any other follow, because a broadcast can lose them. Only the
// stream's owner gets them by broadcast.

// storedFollow returns the user that a subscription of k would follow.
func (l *Loop) storedFollow(k *Member, key []byte) (user grid.ID, ok bool) {
	if !l.fan.tracks(key) {
		return user, false
	}
	user = grid.ID(key[1:])
	return user, user != k.User || k.Is(conns.IsServer) // grid.OfUser excludes backends
}

// tracks reports whether the tracker serves a stream's followers.
func (f *FanOut) tracks(key []byte) bool {
	return f.Follows != nil && grid.StreamKind(key[0]) == grid.StreamStatus &&
		len(key) == 1+len(grid.ID{})
}

// catchUp sends the current statuses to k, if it has just subscribed to a stored follow that began
// earlier.
func (l *Loop) catchUp(k *Member, key []byte) {
	if user, ok := l.storedFollow(k, key); ok {
		l.fan.Follows.CatchUp(k.Number(), user)
	}
}

// broadcastAudience returns who gets a push by broadcast. The result is valid until the next call.
// The caller holds mu.
func (ln *lane) broadcastAudience(key []byte, to grid.Audience, kind grid.Kind) grid.Audience {
	if kind != presence.KindChanged || !ln.fan.tracks(key) {
		return to
	}
	var room [1 + len(grid.ID{})]byte
	owner := grid.OfUser(room[:0], grid.ID(key[1:]))
	c := &ln.mu.changes
	if to.Number() == 0 {
		c.audience = append(c.audience[:0], owner...)
	} else {
		c.audience = grid.Numbered(c.audience[:0], to.Number(), owner)
	}
	return c.audience
}

// recipients sorts the followers from the tracker by loop, and removes those that get the push in
// another way. It works in place.
func recipients(all []uint64, kind grid.Kind) []uint64 {
	isStored := func(follower uint64) bool { return follower&follow.Stored != 0 }
	if kind != presence.KindChanged {
		all = slices.DeleteFunc(all, isStored)
	}
	if !slices.ContainsFunc(all, isStored) {
		slices.Sort(all)
		return all
	}
	// If a connection follows the user in both ways, its own follow sorts first and is kept.
	slices.SortFunc(all, func(a, b uint64) int {
		return cmp.Or(cmp.Compare(a&^follow.Stored, b&^follow.Stored), cmp.Compare(a, b))
	})
	return slices.CompactFunc(all, func(a, b uint64) bool { return a^b == follow.Stored })
}

// queuedFollow is a stored follow from a backend, whose push waits for its loop. The tracker does
// not know it yet, and a later change of the status can overtake it.
type queuedFollow struct {
	key     []byte
	changes uint32 // the stream's FanOut.statusChanges when the push arrived
}

// followIn returns the stored follow that a session.KindMoved push starts, or nil.
func (f *FanOut) followIn(body []byte) *queuedFollow {
	m, err := session.DecodeMoved(new(pack.NewCursor(body)))
	if err != nil || !m.On || !f.tracks([]byte(m.Key)) {
		return nil
	}
	return &queuedFollow{[]byte(m.Key), f.statusChanges[grid.SlotOf(m.Key)].Load()}
}

// catchUpIfOvertaken is called after the push of a queued follow has been handled.
func (l *Loop) catchUpIfOvertaken(k *Member, q *queuedFollow) {
	if l.fan.statusChanges[grid.SlotOf(q.key)].Load() != q.changes {
		l.catchUp(k, q.key)
	}
}
