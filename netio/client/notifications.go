package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
)

// Notifications returns a page of a user's stored notifications, oldest first. The cursor can be
// reused to fetch later ones. For live delivery, see Options.Notified.
func (c *Client) Notifications(
	ctx context.Context, r notification.ListRequest,
) (notification.ListReply, error) {
	return do(ctx, c, &notification.List, &r)
}

// DeleteNotifications deletes the given stored notifications.
func (c *Client) DeleteNotifications(ctx context.Context, r notification.DeleteRequest) error {
	return exec(ctx, c, &notification.Delete, &r)
}

// NotificationsByID returns stored notifications by id, omitting missing ones. It requires the
// server key.
func (c *Client) NotificationsByID(
	ctx context.Context, r notification.GetRequest,
) ([]notification.Kept, error) {
	reply, err := do(ctx, c, &notification.Get, &r)
	return reply.Notifications, err
}

// EditNotifications updates stored notifications atomically. It requires the server key.
func (c *Client) EditNotifications(ctx context.Context, changes ...notification.Change) error {
	return exec(ctx, c, &notification.Edit, &notification.EditRequest{Changes: changes})
}

// WithdrawNotification deletes a persistent broadcast for all users, and reports whether it
// existed. It requires the server key.
func (c *Client) WithdrawNotification(ctx context.Context, id grid.ID) (found bool, err error) {
	reply, err := do(ctx, c, &notification.Withdraw, &notification.WithdrawRequest{ID: id})
	return reply.Found, err
}

// Notify sends a notification to r.Users, or to all users if r.Everyone is set, and returns the
// number of recipients. It requires the server key. Large audiences take several requests, so some
// users may have been notified before an error. A retry notifies them again unless the notification
// is persistent and has an ID.
func (c *Client) Notify(ctx context.Context, r notification.SendRequest) (users int, err error) {
	if err := r.CheckUnencoded(); err != nil {
		return 0, err
	}
	if r.Notification.ID == (grid.ID{}) {
		rand.Read(r.Notification.ID[:]) // a fixed id makes retries safe
	}
	for {
		reply, err := do(ctx, c, &notification.Send, &r)
		users += reply.Users
		if r.Cursor = reply.Next; err != nil || r.Cursor == nil {
			return users, err
		}
	}
}

// onNotified queues a call to Options.Notified. It drops the call if the queue is half full, to
// leave room for connection callbacks. The caller holds mu.
func (c *Client) onNotified(in *pack.Cursor) {
	f := c.options.Notified
	if f == nil || len(c.mu.callbacks) >= callbacksMax/2 {
		return
	}
	if all, err := notification.DecodeEvent(in); err == nil {
		c.queueCallback(func() { f(c, all) })
	}
}
