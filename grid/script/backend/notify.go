package backend

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/notification"
)

// SendersMax is how many notification_send_all calls may continue in the background on a node.
const SendersMax = 8

// Notify sends a notification with a new ID. Sending to all users of a large game takes longer than
// a call may run. After the first batch, sending therefore continues in the background, unless
// SendersMax such sends are already running.
func (a *API) Notify(ctx context.Context, r notification.SendRequest) error {
	a.Replayable(ctx).Random(r.Notification.ID[:])
	for {
		reply, err := Do(ctx, a.Client, notification.Send, &r)
		if r.Cursor = reply.Next; err != nil || r.Cursor == nil {
			return err
		}
		select {
		case a.node.Senders <- struct{}{}:
			go a.node.notifyRest(r)
			return nil
		default:
		}
	}
}

// notifyRest sends a notification to the users after r.Cursor, and then releases the n.Senders
// semaphore.
func (n *Node) notifyRest(r notification.SendRequest) {
	const attempts, pause = 10, time.Second // keep retrying long enough for a leader election
	defer func() { <-n.Senders }()
	client := Client{Calls: n.Calls, Script: true}
	for failed := 0; r.Cursor != nil; {
		reply, err := Do(context.Background(), client, notification.Send, &r)
		if err == nil {
			r.Cursor, failed = reply.Next, 0
		} else if failed++; failed < attempts {
			clock.Wait(n.Clock, pause, nil)
		} else {
			n.Log.Error("notification_send_all did not reach all users", "id", r.Notification.ID,
				"subject", r.Notification.Subject, "error", err)
			return
		}
	}
}

// NotifyEach sends notifications that each have one recipient, and returns how many it has sent.
func (a *API) NotifyEach(ctx context.Context, all []notification.SendRequest) (sent int, _ error) {
	largest := 0
	for i := range all {
		largest = max(largest, len(all[i].Notification.Content))
		a.Replayable(ctx).Random(all[i].Notification.ID[:])
	}
	if err := a.node.Limits().CheckMetadata(largest); err != nil {
		return 0, err
	}
	for some := range slices.Chunk(all, notification.PerTransaction(largest)) {
		r := some[0]
		for _, next := range some[1:] {
			r.More = append(r.More,
				notification.Kept{User: next.Users[0], Notification: next.Notification})
		}
		if err := run(ctx, a, notification.Send, &r); err != nil {
			return sent, err
		}
		sent += len(some)
	}
	return sent, nil
}
