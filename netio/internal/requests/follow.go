package requests

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// isFollow reports whether f is a request to follow or unfollow users.
func isFollow(k *Conn, f wire.Frame) bool {
	if k.Protocol() != nil {
		return f.Kind == follow.KindFollow || f.Kind == follow.KindUnfollow
	}
	return f.Kind == follow.KindClientFollow || f.Kind == follow.KindClientUnfollow
}

// followRequest passes a request to follow or unfollow users to the node's follow.Tracker.
func (l *Loop) followRequest(k *Conn, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Reads.Add(1)
	l.cursor = pack.NewCursor(f.Body)
	decode := follow.DecodeUsers
	if k.Protocol() == nil {
		decode = follow.DecodeRequest
	}
	users, err := decode(&l.cursor)
	if err == nil && f.Kind == follow.KindClientFollow {
		err = l.checkFollow(k, users)
	}
	if err = cmp.Or(err, l.checkPending(k)); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	k.Jobs++
	late := *q
	done := func(reply []byte, err error) {
		if k.Jobs--; k.Protocol() == nil {
			reply = pack.AppendArray(nil, 0)
		}
		l.answer(k, &late, reply, err)
	}
	if f.Kind == follow.KindFollow || f.Kind == follow.KindClientFollow {
		l.FollowUsers(&k.Member, users, done)
	} else {
		l.UnfollowUsers(&k.Member, users, done)
	}
}

// checkFollow validates a presence.follow request from a binary-protocol client. The users list
// must not be empty.
func (l *Loop) checkFollow(k *Conn, users follow.Users) error {
	calls, key := l.server.options.Calls, string(grid.StatusKey(nil, users[0]))
	hooked := func(kind grid.Kind, r grid.Request) bool {
		pick, body := calls.Hooked(kind), r.Append(pack.AppendArray(nil, r.Fields()))
		return pick != nil && pick(l.Caller(&k.Client), body) != nil
	}
	switch {
	case slices.Contains(users, k.User):
		return fault.New(fault.InvalidArgument, "a client cannot follow its own user")
	case k.Session == 0:
		return fault.New(fault.Unimplemented, "presence.follow needs a session: use presence.track")
	case hooked(session.KindTrack, &session.TrackRequest{Key: key, Hidden: true}),
		hooked(session.KindUntrack, &session.UntrackRequest{Key: key}):
		return fault.New(fault.Unimplemented,
			"presence.follow cannot run the game's hooks on following: use presence.track")
	}
	return nil
}
