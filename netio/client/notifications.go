package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
)

// Notifications returns a page of what was kept for a user, the oldest first. Its cursor also finds
// what comes later. Options.Notified hears of all at once.
func (c *Client) Notifications(
	ctx context.Context, r notification.ListRequest,
) (notification.ListReply, error) {
	return do(ctx, c, &notification.List, &r)
}

// DeleteNotifications deletes some of what was kept for a user.
func (c *Client) DeleteNotifications(ctx context.Context, r notification.DeleteRequest) error {
	_, err := do(ctx, c, &notification.Delete, &r)
	return err
}

// NotificationsByID returns those of some notifications that are kept. Only a server may.
func (c *Client) NotificationsByID(
	ctx context.Context, r notification.GetRequest,
) ([]notification.Kept, error) {
	reply, err := do(ctx, c, &notification.Get, &r)
	return reply.Notifications, err
}

// EditNotifications changes notifications that are kept, all or none. Only a server may.
func (c *Client) EditNotifications(ctx context.Context, changes ...notification.Change) error {
	_, err := do(ctx, c, &notification.Edit, &notification.EditRequest{Changes: changes})
	return err
}

// Notify tells some users something, or all, and returns how many. Only a server may. To tell very
// many takes several requests: after an error some were told, and who calls it again tells them
// again, but for what is persistent and has an ID.
func (c *Client) Notify(ctx context.Context, r notification.SendRequest) (users int, err error) {
	if r.Notification.ID == (grid.ID{}) {
		rand.Read(r.Notification.ID[:]) // so that it may be sent again
	}
	for {
		reply, err := do(ctx, c, &notification.Send, &r)
		users += reply.Users
		if r.Cursor = reply.Next; err != nil || r.Cursor == nil {
			return users, err
		}
	}
}

// onNotified queues a call of Options.Notified, under mu. When many calls wait it is dropped, which
// leaves room for those about connections.
func (c *Client) onNotified(in *pack.Cursor) {
	f := c.options.Notified
	if f == nil || len(c.mu.callbacks) >= callbacksMax/2 {
		return
	}
	if all, err := notification.DecodeEvent(in); err == nil {
		c.queueCallback(func() { f(c, all) })
	}
}
