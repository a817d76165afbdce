package nk

import (
	"cmp"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/script/backend"
)

func notificationOf(n *runtime.NotificationSend) notification.Notification {
	expect(n.Subject != "", "expects subject to be a non-empty string")
	expect(notification.IsGameCode(n.Code), "expects code to number above 0")
	return notification.Notification{Subject: n.Subject, Code: n.Code, Persistent: n.Persistent,
		Content: cmp.Or(objectOf(n.Content), "{}"), Sender: optionalID(n.Sender, "sender")}
}

func sendRequest(n **runtime.NotificationSend) notification.SendRequest {
	return notification.SendRequest{Users: []grid.ID{idOf((*n).UserID, "user")},
		Notification: notificationOf(*n)}
}

func (c *call) notificationSend(
	userID, subject string, content map[string]any, code int, sender string, persistent bool,
) {
	check(c.api.Notify(c.ctx, sendRequest(new(&runtime.NotificationSend{UserID: userID,
		Subject: subject, Content: content, Code: code, Sender: sender, Persistent: persistent}))))
}

func (c *call) notificationsSend(all []*runtime.NotificationSend) {
	ok(c.api.NotifyEach(c.ctx, each(all, sendRequest)))
}

func (c *call) notificationSendAll(subject string, content map[string]any, code int, keep bool) {
	n := runtime.NotificationSend{Subject: subject, Content: content, Code: code, Persistent: keep}
	check(c.api.Notify(c.ctx, notification.SendRequest{Notification: notificationOf(&n)}))
}

func (c *call) notificationsList(
	userID string, limit int, cursor string,
) ([]*api.Notification, string) {
	r := notification.ListRequest{User: idOf(userID, "user"), Cursor: cursorOf(cursor, errCursor),
		Limit: cmp.Or(between("limit", limit, 0, 1000), 1000)}
	all, next, err := c.api.Notifications(c.ctx, c.recipients(), r)
	return each(ok(all, err), toNotification), alias.OfCursor(next)
}

func (c *call) notificationsGetId(userID string, ids []string) []*runtime.Notification {
	all := ok(c.api.FindNotifications(c.ctx, c.recipients(), optionalID(userID, "user"),
		idsOf(ids, "each notification")))
	return each(all, func(n *notification.Kept) *runtime.Notification {
		return &runtime.Notification{Id: n.ID.String(), UserID: n.User.String(), Subject: n.Subject,
			Content: fieldsOf(n.Content), Code: n.Code, Sender: alias.IDText(n.Sender),
			CreateTime: &timestamppb.Timestamp{Seconds: n.Created / 1e6}, Persistent: true}
	})
}

func (c *call) notificationsDeleteId(userID string, ids []string) {
	check(c.api.DeleteNotifications(c.ctx, c.recipients(), optionalID(userID, "user"),
		idsOf(ids, "each notification")))
}

func (c *call) notificationsDelete(all []*runtime.NotificationDelete) {
	convert := func(n **runtime.NotificationDelete) backend.NotificationID {
		return backend.NotificationID{User: idOf((*n).UserID, "user"),
			ID: idOf((*n).NotificationID, "notification")}
	}
	check(c.api.DeleteCopies(c.ctx, each(all, convert)))
}

func (c *call) notificationsUpdate(all []runtime.NotificationUpdate) {
	changes := each(all, func(u *runtime.NotificationUpdate) notification.Change {
		return notification.Change{ID: idOf(u.Id, "notification"), Content: objectOf(u.Content),
			Subject: *cmp.Or(u.Subject, new("")),
			Sender:  optionalID(*cmp.Or(u.Sender, new("")), "sender")}
	})
	check(c.api.UpdateNotifications(c.ctx, c.recipients(), changes))
}
