package nk

import (
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.notifications_list(userId: string, limit?: number, cursor?: string): NotificationsList - Lists
// a player's stored notifications, oldest first.
func notificationsList(c Call) {
	const failure = "failed to list notifications"
	user := c.id(1, "user_id")
	limit := c.intBetween(2, 100, 1, 1000, "expects limit to be value between 1 and 1000")
	r := notification.ListRequest{User: user, Limit: limit, Cursor: c.cursor(3)}
	all, next, err := c.api.Notifications(c.CallContext(), &c.recipients, r)
	c.check(failure, err)
	c.returnPage("notifications", list(all, listedNotification), next)
}

// On Nakama each recipient's copy of a notification has its own ID, so scripts name no user. Here
// the copies share an ID. A script then means the user whose notifications it has listed during
// this call, or else the calling player.

// nk.notifications_get_id(ids: string[], userId?: string): Notification[] - Looks up stored
// notifications.
// Differs: the copies of a notification to all users [share an
// ID](../howto/notifications.md#broadcasts)
func notificationsGet(c Call) {
	all, err := c.api.FindNotifications(c.CallContext(), &c.recipients,
		c.optionalID(2, "user_id"), c.ids(1, "notification id"))
	c.check("failed to get notifications", err)
	c.Return(list(all, c.notificationRecord))
}

// nk.notifications_delete_id(ids: string[], userId?: string): void - Deletes notifications by ID.
// Differs: the copies of a notification to all users [share an
// ID](../howto/notifications.md#broadcasts)
func notificationsDeleteID(c Call) {
	c.check("failed to delete notifications", c.api.DeleteNotifications(c.CallContext(),
		&c.recipients, c.optionalID(2, "user_id"), c.ids(1, "notification id")))
}

// nk.notifications_delete(notifications: NotificationDeleteRequest[]): void - Deletes notifications
// of several players.
func notificationsDelete(c Call) {
	const invalid = "expects notification_id to be a valid UUID"
	all := readList(c, 1, c.table(1), "notifications", func(f fields) backend.NotificationID {
		id := c.idFrom(1, f.Field("notification_id").Text(), invalid)
		return backend.NotificationID{User: f.user(), ID: id}
	})
	c.check("failed to delete notifications", c.api.DeleteCopies(c.CallContext(), all))
}

// nk.notification_withdraw(id: string): boolean - Withdraws a broadcast.
// Differs: Throng only: `(id)` deletes a notification that was sent to all users, and returns
// whether it existed
func notificationWithdraw(c Call) {
	r := notification.WithdrawRequest{ID: c.id(1, "notification id")}
	c.Return(must(c, "failed to withdraw the notification", notification.Withdraw, &r).Found)
}

// nk.notifications_update(updates: NotificationUpdate[]): void - Changes stored notifications.
// Differs: the copies of a notification to all users [share an
// ID](../howto/notifications.md#broadcasts); updates are applied in batches of 100
func notificationsUpdate(c Call) {
	const failure = "failed to update notifications"
	all := readList(c, 1, c.table(1), "data", func(f fields) notification.Change {
		change := notification.Change{User: f.owner(), Subject: f.optional("subject"),
			ID:      c.idFrom(1, f.required("id"), "expects id to be a valid ID"),
			Content: f.metadata("content")}
		if sender := f.optional("sender"); sender != "" {
			change.Sender = c.idFrom(1, sender, "expects sender to be a valid ID")
		}
		return change
	})
	c.check(failure, c.api.UpdateNotifications(c.CallContext(), &c.recipients, all))
}
