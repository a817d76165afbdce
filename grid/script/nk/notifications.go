package nk

import (
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
)

// notificationsList returns a user's stored notifications, oldest first. In Lua, the last page's
// cursor can be used later to fetch newer notifications. In JavaScript it is null.
// nk.notifications_list(userId: string, limit?: number, cursor?: string): NotificationsList - Lists
// a player's stored notifications, oldest first.
func notificationsList(c Call) {
	const failure = "failed to list notifications"
	user := c.id(1, "user_id")
	limit := c.intBetween(2, 100, 1, 1000, "expects limit to be value between 1 and 1000")
	r := notification.ListRequest{User: user, Cursor: c.cursor(3)}
	var all []notification.Notification
	for more := true; more && len(all) < limit; {
		r.Limit = min(limit-len(all), notification.PageMax)
		page := must(c, failure, notification.List, &r)
		all = append(all, page.Notifications...)
		r.Cursor, more = page.Next, len(page.Notifications) >= r.Limit
	}
	if c.JavaScript {
		r.Limit = 1
		if len(all) < limit || len(must(c, failure, notification.List, &r).Notifications) == 0 {
			r.Cursor = nil
		}
	}
	c.noteListed(user, all)
	c.returnPage("notifications", list(all, listedNotification), r.Cursor)
}

// On Nakama each recipient's copy of a notification has its own ID, so scripts name no user. Here
// the copies share an ID. A script then means the user whose notifications it has listed during
// this call, or else the calling player.

func (c Call) noteListed(user grid.ID, all []notification.Notification) {
	if c.listed == nil {
		c.listed = make(map[grid.ID]grid.ID)
	}
	for i := range all {
		if other, found := c.listed[all[i].ID]; found && other != user {
			c.listed[all[i].ID] = grid.ID{}
		} else {
			c.listed[all[i].ID] = user
		}
	}
}

// findNotification looks up a notification for which the script has named no user.
func (c Call) findNotification(failure string, id grid.ID) []notification.Kept {
	r := notification.GetRequest{IDs: []grid.ID{id}}
	reply, err := try(c, notification.Get, &r)
	user, listed := c.listed[id]
	if !listed {
		user = c.player
	}
	if r.User = user; errors.Is(err, notification.ErrAmbiguous) && user != (grid.ID{}) {
		reply, err = try(c, notification.Get, &r)
	}
	c.check(failure, err)
	return reply.Notifications
}

// storedNotifications loads the notifications whose IDs are in the script's first argument. The
// optional second argument is the recipient's user ID.
func (c Call) storedNotifications(failure string) (all []notification.Kept) {
	r := notification.GetRequest{User: c.optionalID(2, "user_id")}
	for r.IDs = range slices.Chunk(c.ids(1, "notification id"), notification.PageMax) {
		reply, err := try(c, notification.Get, &r)
		if errors.Is(err, notification.ErrAmbiguous) {
			reply, err = notification.GetReply{}, nil
			for _, id := range r.IDs {
				reply.Notifications = append(reply.Notifications,
					c.findNotification(failure, id)...)
			}
		}
		c.check(failure, err)
		for _, n := range reply.Notifications {
			c.spendBytes(len(n.Content))
			all = append(all, n)
		}
	}
	return all
}

// nk.notifications_get_id(ids: string[], userId?: string): Notification[] - Looks up stored
// notifications.
// Differs: the copies of a notification to all users [share an
// ID](../howto/notifications.md#broadcasts)
func notificationsGet(c Call) {
	c.Return(list(c.storedNotifications("failed to get notifications"), c.notificationRecord))
}

// nk.notifications_delete_id(ids: string[], userId?: string): void - Deletes notifications by ID.
// Differs: the copies of a notification to all users [share an
// ID](../howto/notifications.md#broadcasts)
func notificationsDeleteID(c Call) {
	if user := c.optionalID(2, "user_id"); user != (grid.ID{}) {
		c.deleteNotifications(user, c.ids(1, "notification id"))
		return
	}
	for _, n := range c.storedNotifications("failed to delete notifications") {
		c.deleteNotifications(n.User, []grid.ID{n.ID})
	}
}

// notificationsDelete deletes in batches per user, in the order in which the script listed them.
// nk.notifications_delete(notifications: NotificationDeleteRequest[]): void - Deletes notifications
// of several players.
func notificationsDelete(c Call) {
	const invalid = "expects notification_id to be a valid UUID"
	ids := make(map[grid.ID][]grid.ID)
	users := readList(c, 1, c.table(1), "notifications", func(f fields) grid.ID {
		id, user := c.idFrom(1, f.Field("notification_id").Text(), invalid), f.user()
		ids[user] = append(ids[user], id)
		return user
	})
	for _, user := range users {
		c.deleteNotifications(user, ids[user])
		delete(ids, user)
	}
}

func (c Call) deleteNotifications(user grid.ID, ids []grid.ID) {
	for chunk := range slices.Chunk(ids, notification.DeletedMax) {
		must(c, "failed to delete notifications", notification.Delete,
			&notification.DeleteRequest{User: user, IDs: chunk})
	}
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
	for chunk := range slices.Chunk(all, notification.PageMax) {
		_, err := try(c, notification.Edit, &notification.EditRequest{Changes: chunk})
		if errors.Is(err, notification.ErrAmbiguous) {
			r := notification.EditRequest{Changes: c.withRecipients(failure, chunk)}
			_, err = try(c, notification.Edit, &r)
		}
		c.check(failure, err)
	}
}

// withRecipients fills in the users of changes, and drops changes to missing notifications.
func (c Call) withRecipients(
	failure string, all []notification.Change,
) (out []notification.Change) {
	for _, change := range all {
		if change.User == (grid.ID{}) {
			found := c.findNotification(failure, change.ID)
			if len(found) == 0 {
				continue
			}
			change.User = found[0].User
		}
		out = append(out, change)
	}
	return out
}
