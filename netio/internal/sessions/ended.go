package sessions

import (
	"time"
	"uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// sessionEnded closes a connection whose session has ended, been detached or moved to another
// connection.
func (l *Loop) sessionEnded(k *Client, r session.Reason) {
	k.Mark(bound, false)
	if k.State >= conns.Leaving {
		return
	}
	switch r {
	case session.Replaced:
		k.Goodbye(wire.SessionReplaced)
	case session.Elsewhere:
		k.tell(notification.OtherSocket())
		k.GoodbyeWith(wire.Goodbye{Reason: wire.SessionReplaced, Text: "the player has logged in " +
			"elsewhere: log in again to continue here"})
	case session.Detached:
		k.Goodbye(wire.CutOff) // the client may still resume the session
	case session.Banned:
		k.tell(notification.Banned())
		k.GoodbyeWith(wire.Goodbye{Reason: wire.SessionEnded, Text: account.ErrBanned.Message})
	default:
		k.Goodbye(wire.SessionEnded)
	}
}

// tell sends the disconnect reason as a notification to a client of another protocol, such as
// Nakama's. Those protocols have no goodbye frame.
func (k *Client) tell(n *notification.Notification) {
	if k.Protocol() == nil {
		return
	}
	n.ID, n.Created = grid.ID(uuid.New()), time.Now().UnixMicro()
	k.Push(notification.KindNotified, n.Event())
}
