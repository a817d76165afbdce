package nk

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
)

// nk.notification_send(userId: string, subject: string, content: Data, code: number,
// senderId?: string, persistent?: boolean): void - Notifies a player.
// Differs: the recipient need not have an account
func notificationSend(c Call) {
	user, n := c.id(1, "user_id"), c.notification(2)
	n.Sender, n.Persistent = c.optionalID(5, "sender_id"), c.Arg(6).Truthy
	c.notify(notification.SendRequest{Users: []grid.ID{user}, Notification: n})
}

// nk.notification_send_all(subject: string, content: Data, code: number,
// persistent?: boolean): void - Notifies all players.
// Differs: a persistent notification is [stored once](../howto/notifications.md#broadcasts);
// returns after about a second at most, and any remaining online users are notified in the
// background, unless the node stops first
func notificationSendAll(c Call) {
	n := c.notification(1)
	n.Persistent = c.Arg(4).Truthy
	c.notify(notification.SendRequest{Notification: n})
}

// notification reads a subject, content and code from three consecutive arguments.
func (c Call) notification(first int) notification.Notification {
	n := notification.Notification{Subject: c.CheckString(first), Content: c.metadata(first + 1),
		Code: c.CheckInt(first + 2)}
	c.expect(n.Subject != "", first, "expects subject to be a non-empty string")
	c.require(notification.IsGameCode(n.Code), first+2,
		"expects code number to be a positive integer")
	return n
}

// notificationsSend validates all notifications before it sends any.
// nk.notifications_send(notifications: NotificationRequest[]): void - Sends several notifications.
func notificationsSend(c Call) {
	all := readList(c, 1, c.table(1), "notifications", readNotification)
	sent, err := c.api.NotifyEach(c.CallContext(), all)
	if err != nil && sent > 0 {
		c.check(fmt.Sprintf("failed to send notifications after the first %d", sent), err)
	}
	c.check("failed to send notifications", err)
}

func readNotification(f fields) notification.SendRequest {
	content := f.metadata("content")
	f.expect(content != "", "content", "provided and be valid JSON")
	n := notification.Notification{Subject: f.required("subject"), Content: content,
		Code: int(f.number("code", 0)), Persistent: f.Field("persistent").Truthy}
	f.expect(notification.IsGameCode(n.Code), "code", "provided and be a number above 0")
	if sender := f.Field("sender_id").Text(); sender != "" {
		n.Sender = f.c.idFrom(f.n, sender, "expects sender_id to be a valid UUID")
	}
	return notification.SendRequest{Users: []grid.ID{f.user()}, Notification: n}
}

func (c Call) notify(r notification.SendRequest) {
	c.check("failed to send notifications", c.api.Notify(c.CallContext(), r))
}
