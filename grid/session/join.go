package session

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// A backend can add other users' sessions to streams and remove them. The session's gateway is
// notified with a KindMoved push. If the push is lost, the gateway learns of the change when it
// next queries the session with KindBound.

// leaveBody is the command that removes a user's sessions from a stream (KindLeave).
//
//codec:generate command
type leaveBody struct {
	user    grid.ID        `codec:"user"`
	session grid.SessionID `codec:"nil"` // 0 means all sessions of the user
	key     []byte         `codec:"rawKey"`
}

// joinBody is the command that adds a user's sessions to a stream (KindJoin).
//
//codec:generate command
type joinBody struct {
	leaveBody   `codec:"inline"`
	status      []byte `codec:"presence.status,with=hidden"`
	hidden      bool
	most        int  `codec:"uint=StreamsMax"`                  // the session's stream limit
	hasRemovals bool `codec:"removals,with=removals,omitempty"` // false in a backend's command
	// removals is the number of times that the session had been removed from streams when the
	// permission check began. The join fails if the count has changed since; see enter.go. Set it
	// to the constant named uncounted to skip this test.
	removals uint64
}

// uncounted is a special value of joinBody.removals. It lets a join succeed even if the session was
// just removed from a stream.
const uncounted = math.MaxUint64

func appendRemovals(b []byte, _ bool, count uint64) []byte { return pack.AppendUint(b, count) }

func readRemovals(in *pack.Cursor) (has bool, count uint64) { return true, in.Uint() }

// validate fills in the defaults.
func (r *joinBody) validate() error {
	if r.most = max(r.most, 1); !r.hasRemovals {
		r.removals = uncounted
	}
	return nil
}

func prepareJoin(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	r := joinBody{most: StreamsOf(c.Limits)}
	if r.leaveBody, err = readLeave(in, n, 4, new(keyRoom)); err == nil {
		r.status, r.hidden, err = presence.ReadStatus(in)
	}
	long := c.Limits.CheckOr(grid.StatusBytesBound, len(r.status), presence.StatusBytesDefault)
	if err = cmp.Or(err, long); err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendJoinBody(out, r))
}

// StreamsOf returns the maximum number of streams per session under the given limits.
func StreamsOf(l *grid.Limits) int {
	return cmp.Or(l.Of(grid.StreamsPerSessionBound), StreamsMax)
}

func prepareLeave(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r, err := readLeave(in, n, 3, new(keyRoom))
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendLeaveBody(out, r))
}

// readLeave reads the user, session and stream that start a JoinRequest or LeaveRequest. The
// request has n fields and needs at least want.
func readLeave(in *pack.Cursor, n, want int, room *keyRoom) (leaveBody, error) {
	user, errUser := grid.ReadUser(in)
	session, errSession := sessionOrNil(in)
	key, err := grid.ReadStream(in, room[:0])
	return leaveBody{user, session, key},
		cmp.Or(grid.CheckFields(n, want), errUser, errSession, err)
}

// LeaveCommand returns a KindLeave body that asks the user's slot to remove a session from a
// stream. Session 0 means all of the user's sessions.
func LeaveCommand(user grid.ID, session grid.SessionID, key string) []byte {
	return appendLeaveBody(nil, leaveBody{user, session, []byte(key)})
}

// named returns the session given in r, or all of the user's sessions if r.session is 0.
func (s *Sessions) named(r *leaveBody) (all []entry, err error) {
	if r.session != 0 {
		e, ok := s.find(&r.user, r.session)
		if !ok {
			return nil, fault.New(fault.NotFound, "the user has no such session: it may have ended")
		}
		return []entry{e}, nil
	}
	return s.ofUser(r.user), nil
}

func (s *Sessions) join(t *grid.Turn, r joinBody) (JoinReply, error) {
	all, err := s.named(&r.leaveBody)
	err = cmp.Or(t.CheckStream(r.key), err, s.mayEnterHosted(t, r.user, r.key, r.hidden))
	for _, e := range all {
		if err == nil && r.removals != uncounted && r.removals != uint64(e.removals) {
			err = errRemoved
		}
		if err == nil {
			err = e.mayEnter(t, r.key, r.hidden, r.most)
		}
	}
	if err != nil {
		return JoinReply{}, err
	}
	for _, e := range all {
		if s.addStream(t, e, r.key, r.status, r.hidden) {
			pushMoved(t, e, r.key, true)
		}
	}
	return JoinReply{len(all)}, nil
}

var errLeft = fault.New(fault.PermissionDenied,
	"the session was taken off the stream: the player may not be there any more")

func (s *Sessions) leaveFor(t *grid.Turn, r leaveBody) (JoinReply, error) {
	all, err := s.named(&r)
	if err = cmp.Or(t.CheckStream(r.key), err); err != nil {
		return JoinReply{}, err
	}
	left, why := 0, Ending{}
	if grid.StreamKind(r.key[0]) == grid.StreamMatch {
		why.Cause = Kicked
	}
	for _, e := range all {
		if s.takeOff(t, e, r.key, why) {
			left++
		}
	}
	return JoinReply{left}, nil
}

// takeOff removes a session from a stream and tells it why. It reports whether the session was on
// the stream.
func (s *Sessions) takeOff(t *grid.Turn, e entry, key []byte, why Ending) bool {
	if grid.StreamKind(key[0]).Closed() {
		e = s.countRemoval(e)
	}
	wasOn := s.removeStream(t, e, key)
	if t.FeatureLevel >= unfollowLevel && isFollowed(key, e.user) {
		s.unfollow(t, e, key)
		return wasOn
	}
	if !wasOn {
		if !e.resumable() && isFollowed(key, e.user) {
			pushMoved(t, e, key, false) // the follow may exist only in the gateway's memory
		}
		return false
	}
	if pushMoved(t, e, key, false); ReportsRemoval(key) {
		why.refusal(key).push(t, e)
	}
	if e.resumable() {
		s.keepEnding(t, leaveBody{e.user, e.id, key}, why)
	}
	return true
}

// pushMoved tells a session's gateway that the session joined or left a stream. A disconnected
// session learns of the change when it resumes.
func pushMoved(t *grid.Turn, e entry, key []byte, on bool) {
	if t.Effects != nil && e.ends == 0 {
		b := appendMoved(t.Effects.Begin(), Moved{Key: pack.View(key), On: on})
		t.Effects.Push(e.address(), KindMoved, b)
	}
}

// ReportsRemoval reports whether a session that is removed from this stream is notified with a
// KindRefused push. Party streams are excluded, because parties send their own removal event.
func ReportsRemoval(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind.Closed() && kind != grid.StreamParty
}

// AppendRemoval appends the body of a KindRefused push, which tells a session that it was removed
// from a stream.
func AppendRemoval(b, key []byte) []byte {
	return appendRefused(b, Ending{}.refusal(key))
}
