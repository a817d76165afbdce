package sessions

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Pushed handles a push that is addressed to one connection's session. It implements
// broadcast.Handler.
func (l *Loop) Pushed(c *conns.Conn, to grid.Address, kind grid.Kind, body []byte) {
	k := sessionOf(c)
	switch {
	case kind == session.KindEnded:
		in := pack.NewCursor(body)
		reason, _ := session.DecodeEnded(&in)
		l.sessionEnded(k, reason)
	case k.opening != nil && k.opening.move != nil:
		l.pushedEarly(k, to, kind, body)
	case k.State == conns.Greeting:
		if kind == session.KindNamed && k.opening != nil {
			k.opening.renamed = true
			return
		}
		k.MissEarly()
	case to.Session != k.Session:
	case kind == session.KindTakenOver:
		l.takenOver(k, body)
	case kind == session.KindMoved:
		l.moved(k, body)
	case kind == session.KindNamed:
		l.renamed(k)
	case kind == presence.KindFirstPage:
		// Without a subscription, the client could miss the changes that follow the page.
		in := pack.NewCursor(body)
		if in.Array(); k.Protocol() != nil && l.IsIn(&k.Member, in.Bytes()) {
			k.Push(kind, body)
		}
	case kind.ForGateways():
	case kind == session.KindRefused:
		in := pack.NewCursor(body)
		if r, err := session.DecodeRefused(&in); err == nil {
			l.Leave(&k.Member, []byte(r.Key))
			_ = l.server.options.Calls.NoteError(&fault.Error{Code: r.Code, Message: r.Message})
		}
		k.Push(kind, body)
	default:
		if kind == presence.KindEntered && k.Protocol() != nil {
			l.HandleEntered(body)
		}
		k.Push(kind, body)
	}
}

// moved updates k's subscriptions after another caller made k's session join or leave a stream.
func (l *Loop) moved(k *Client, body []byte) {
	in := pack.NewCursor(body)
	m, err := session.DecodeMoved(&in)
	switch {
	case err != nil:
		l.server.options.Logger.Error(
			"failed to update a session's stream subscriptions", "error", err)
	case m.On:
		l.Enter(&k.Member, []byte(m.Key))
	default:
		l.Leave(&k.Member, []byte(m.Key))
		l.endFollow(k, []byte(m.Key), m.At)
	}
	l.recheck.moved(k.Number())
}

// endFollow ends a client's own follow for a backend, unless it has done so for the same order
// before. The time identifies the order (session.Unfollow), and is 0 if no slot will repeat it.
func (l *Loop) endFollow(k *Client, key []byte, at int64) {
	if at != 0 {
		seen := l.unfollows[k]
		i, found := slices.BinarySearch(seen, at)
		if found {
			return
		}
		seen = slices.Insert(seen, i, at)
		l.unfollows[k] = seen[max(0, len(seen)-session.UnfollowsPerSlotMax):]
	}
	l.EndFollow(&k.Member, key)
}

// FollowPresence updates a connection's subscriptions after its session has joined or left a
// stream.
func (l *Loop) FollowPresence(k *Client, kind grid.Kind, reply []byte) {
	in := pack.NewCursor(reply)
	in.Array()
	var room grid.KeyBuffer
	key, err := grid.ReadStream(&in, room[:0])
	switch {
	case err != nil:
		l.server.options.Logger.Error(
			"failed to update a session's stream subscriptions", "error", err)
	case kind == session.KindTrack && k.State == conns.Open:
		l.Enter(&k.Member, key)
	case kind == session.KindUntrack:
		l.Leave(&k.Member, key)
	}
	l.recheck.moved(k.Number())
}
