package nk

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/script/backend"
)

// SendersMax is how many notification_send_all calls may continue in the background on a node.
const SendersMax = 8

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
	largest := 0
	for i := range all {
		largest = max(largest, len(all[i].Notification.Content))
		c.replayable().Random(all[i].Notification.ID[:])
	}
	failure, sent := "failed to send notifications", 0
	c.check(failure, c.limits().CheckMetadata(largest))
	for some := range slices.Chunk(all, notification.PerTransaction(largest)) {
		r := some[0]
		for _, next := range some[1:] {
			r.More = append(r.More,
				notification.Kept{User: next.Users[0], Notification: next.Notification})
		}
		must(c, failure, notification.Send, &r)
		sent += len(some)
		failure = fmt.Sprintf("failed to send notifications after the first %d", sent)
	}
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

// notify sends a notification. Sending to all users of a large game takes longer than a script call
// may run. After the first batch, sending therefore continues in the background, unless SendersMax
// such sends are already running.
func (c Call) notify(r notification.SendRequest) {
	c.replayable().Random(r.Notification.ID[:])
	for {
		r.Cursor = must(c, "failed to send notifications", notification.Send, &r).Next
		if r.Cursor == nil {
			return
		}
		select {
		case c.Senders <- struct{}{}:
			go c.notifyRest(r)
			return
		default:
		}
	}
}

// notifyRest sends a notification to the users after r.Cursor, and then releases the h.Senders
// semaphore.
func (h *Host) notifyRest(r notification.SendRequest) {
	const attempts, pause = 10, time.Second // keep retrying long enough for a leader election
	defer func() { <-h.Senders }()
	client := backend.Client{Calls: h.Calls, Script: true}
	for failed := 0; r.Cursor != nil; {
		reply, err := backend.Do(context.Background(), client, notification.Send, &r)
		if err == nil {
			r.Cursor, failed = reply.Next, 0
		} else if failed++; failed < attempts {
			clock.Wait(h.Clock, pause, nil)
		} else {
			h.Log.Error("notification_send_all did not reach all users", "id", r.Notification.ID,
				"subject", r.Notification.Subject, "error", err)
			return
		}
	}
}
