package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
)

// The event types that this package adds to the event stream.
var (
	notificationSent = event.NewType("notification.sent",
		"user notification code subject sender persistent",
		"a notification was sent; a broadcast has one event with a null `user`")
	notificationDeleted = event.NewType("notification.deleted", "user notification",
		"a stored notification was deleted or withdrawn; `user` is null for a withdrawn broadcast")

	events = []*event.Type{notificationSent, notificationDeleted}
)

// addEvents adds a notification.sent event for each user.
func (n *Notification) addEvents(to *event.Batch, users ...grid.ID) {
	for _, user := range users {
		to.Add(notificationSent, event.ID(user), event.ID(n.ID), event.Int(n.Code),
			event.Text(n.Subject), event.ID(n.Sender), event.Bool(n.Persistent))
	}
}
