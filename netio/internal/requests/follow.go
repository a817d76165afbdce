package requests

import (
	"cmp"

	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/wire"
)

// isFollow reports whether f is a protocol translator's request to follow or unfollow users.
func isFollow(k *Conn, f wire.Frame) bool {
	return (f.Kind == follow.KindFollow || f.Kind == follow.KindUnfollow) && k.Protocol() != nil
}

// followRequest passes a request to follow or unfollow users to the node's follow.Tracker.
func (l *Loop) followRequest(k *Conn, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Reads.Add(1)
	l.cursor = pack.NewCursor(f.Body)
	users, err := follow.DecodeUsers(&l.cursor)
	if err = cmp.Or(err, l.checkPending(k)); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	k.Jobs++
	late := *q
	done := func(reply []byte, err error) {
		k.Jobs--
		l.answer(k, &late, reply, err)
	}
	if f.Kind == follow.KindFollow {
		l.FollowUsers(&k.Member, users, done)
	} else {
		l.UnfollowUsers(&k.Member, users, done)
	}
}
