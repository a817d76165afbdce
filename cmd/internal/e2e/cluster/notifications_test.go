package cluster_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/netio/client"
)

// TestNotifications checks that a player's sessions on all nodes receive direct and broadcast notifications, persistent
// or not. An offline player later finds the persistent broadcast.
func TestNotifications(t *testing.T) {
	t.Parallel()
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t))
	ctx, stop := context.WithTimeout(t.Context(), program.Patience)
	defer stop()
	dial := func(node int, options client.Options) *client.Client {
		c, err := o.Dial(ctx, node, options)
		program.Must(t, err)
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	away := client.Options{Credential: client.Custom("who-is-away")}
	program.Must(t, dial(1, away).Close())
	var ann grid.ID
	var heard [3]chan string
	for node := range heard {
		heard[node] = make(chan string, 16)
		ann = dial(node, client.Options{Credential: client.Custom("ann-has-three"),
			Notified: func(_ *client.Client, all []notification.Notification) {
				for _, n := range all {
					heard[node] <- n.Subject
				}
			}}).User()
	}
	backend := dial(0, client.Options{})
	for _, r := range []notification.SendRequest{
		{Users: []grid.ID{ann}, Notification: notification.Notification{Subject: "brief, to her"}},
		{Users: []grid.ID{ann}, Notification: notification.Notification{Subject: "kept, to her", Persistent: true}},
		{Everyone: true, Notification: notification.Notification{Subject: "brief, to all"}},
		{Everyone: true, Notification: notification.Notification{Subject: "kept, to all", Persistent: true}},
	} {
		r.Notification.Code, r.Notification.Content = 1, "{}"
		_, err := backend.Notify(ctx, r)
		program.Must(t, err)
		for node := range heard {
			select {
			case got := <-heard[node]:
				if got != r.Notification.Subject {
					t.Errorf("at node %d she hears %q, want %q", node+1, got, r.Notification.Subject)
				}
			case <-ctx.Done():
				t.Fatalf("at node %d she does not hear %q", node+1, r.Notification.Subject)
			}
		}
	}
	kept, err := dial(2, away).Notifications(ctx, notification.ListRequest{})
	if err != nil || len(kept.Notifications) != 1 || kept.Notifications[0].Subject != "kept, to all" {
		t.Errorf("the offline player got %+v, %v", kept.Notifications, err)
	}
}
