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

// leaveBody is the command that removes a user's sessions from a stream (KindLeave). Encoding:
// [user, session or nil, key].
//
//codec:generate read=.decode
type leaveBody struct {
	user    grid.ID        `codec:"user"`
	session grid.SessionID `codec:"nil"` // 0 means all sessions of the user
	key     []byte         `codec:"rawKey"`
}

// joinBody is the command that adds a user's sessions to a stream (KindJoin). It holds the user,
// the session, the stream key, the status and the per-session stream limit.
//
//codec:generate append=.append
type joinBody struct {
	leaveBody `codec:"inline"`
	status    []byte `codec:"presence.status,with=hidden"`
	hidden    bool
	most      int `codec:"uint"`
	// removals is the number of times that the session had been removed from streams when the
	// permission check began. The join fails if the count has changed since; see enter.go. Set it
	// to the constant named uncounted to skip this test.
	removals uint64
}

// uncounted is a special value of joinBody.removals. It lets a join succeed even if the session was
// just removed from a stream.
const uncounted = math.MaxUint64

func (r *joinBody) decode(in *pack.Cursor, n int) (err error) {
	if err = grid.CheckFields(n, 5); err != nil {
		return err
	}
	if err = r.leaveBody.decode(in, n); err != nil {
		return err
	}
	if r.status, r.hidden, err = presence.ReadStatus(in); err != nil {
		return err
	}
	r.most = int(min(max(in.Uint(), 1), StreamsMax))
	if r.removals = uncounted; n > 5 {
		r.removals = in.Uint()
	}
	return in.Err()
}

func prepareJoin(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	body, err = prepareLeaving(in, n, 4, 5, out)
	if err != nil {
		return nil, out, err
	}
	status, hidden, err := presence.ReadStatus(in)
	if err == nil {
		err = c.Limits.Check(grid.StatusBytesBound, len(status))
	}
	if err != nil {
		return nil, out, err
	}
	body = pack.AppendUint(presence.AppendStatus(body, status, hidden),
		uint64(StreamsOf(c.Limits)))
	return userOf(body, len(out)), body, nil
}

// StreamsOf returns the maximum number of streams per session under the given limits.
func StreamsOf(l *grid.Limits) int {
	return cmp.Or(l.Of(grid.StreamsPerSessionBound), StreamsMax)
}

func prepareLeave(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	body, err = prepareLeaving(in, n, 3, 3, out)
	if err != nil {
		return nil, out, err
	}
	return userOf(body, len(out)), body, nil
}

// prepareLeaving starts the body of a join or leave command with the request's user, session and
// stream. The want argument is the request's minimum field count, and fields is the body's count.
func prepareLeaving(
	in *pack.Cursor, n, want, fields int, out []byte,
) ([]byte, error) {
	user, err := readUserOf(in, n, want)
	if err != nil {
		return nil, err
	}
	session, err := sessionOrNil(in)
	if err != nil {
		return nil, err
	}
	var room [1 + grid.StreamNameBytesMax]byte
	key, err := grid.ReadStream(in, room[:0])
	if err != nil {
		return nil, err
	}
	body := pack.AppendBytes(pack.AppendArray(out, fields), user[:])
	return pack.AppendBytes(appendSession(body, session), key), nil
}

// LeaveCommand returns a KindLeave body that asks the user's slot to remove a session from a
// stream. Session 0 means all of the user's sessions.
func LeaveCommand(user grid.ID, session grid.SessionID, key string) []byte {
	b := pack.AppendBytes(pack.AppendArray(nil, 3), user[:])
	return pack.AppendBytes(appendSession(b, session), []byte(key))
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

func (s *Sessions) join(t *grid.Turn, r *joinBody, out []byte) ([]byte, error) {
	all, err := s.named(&r.leaveBody)
	for _, e := range all {
		if err == nil && r.removals != uncounted && r.removals != uint64(e.removals) {
			err = errRemoved
		}
		if err == nil {
			err = e.mayEnter(t, r.key, r.hidden, r.most)
		}
	}
	if err != nil {
		return out, err
	}
	for _, e := range all {
		if s.addStream(t, e, r.key, r.status, r.hidden) {
			pushMoved(t, e, r.key, true)
		}
	}
	return pack.AppendUint(pack.AppendArray(out, 1), uint64(len(all))), nil
}

var errLeft = fault.New(fault.PermissionDenied,
	"the session was taken off the stream: the player may not be there any more")

func (s *Sessions) leaveFor(t *grid.Turn, r *leaveBody, out []byte) ([]byte, error) {
	all, err := s.named(r)
	if err != nil {
		return out, err
	}
	left := 0
	for _, e := range all {
		if grid.StreamKind(r.key[0]).Closed() {
			e = s.countRemoval(e)
		}
		if s.removeStream(t, e, r.key) {
			pushMoved(t, e, r.key, false)
			if ReportsRemoval(r.key) {
				pushRefused(t, e, r.key, errLeft)
			}
			left++
		} else if !e.resumable() && isFollowed(r.key, e.user) {
			pushMoved(t, e, r.key, false) // the follow may exist only in the gateway's memory
		}
	}
	return pack.AppendUint(pack.AppendArray(out, 1), uint64(left)), nil
}

// pushMoved tells a session's gateway that the session joined or left a stream. A disconnected
// session learns of the change when it resumes.
func pushMoved(t *grid.Turn, e entry, key []byte, on bool) {
	if t.Effects == nil || e.ends != 0 {
		return
	}
	b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
	t.Effects.Push(e.address(), KindMoved, pack.AppendBool(b, on))
}

// ReportsRemoval reports whether a session that is removed from this stream is notified with a
// KindRefused push. Party streams are excluded, because parties send their own removal event.
func ReportsRemoval(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind.Closed() && kind != grid.StreamParty
}

// AppendRemoval appends the body of a KindRefused push, which tells a session that it was removed
// from a stream.
func AppendRemoval(b, key []byte) []byte { return appendRefused(b, key, errLeft) }
