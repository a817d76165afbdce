package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/netio/client"
)

const broadcastName = "nemesis/news"

// broadcastsTwice names the planted bug that stores a retried broadcast again.
const broadcastsTwice = "broadcast-twice"

// broadcastLoad is a workload that sends persistent notifications to all players during a fault.
// Each round creates a new player, whose inbox must hold no broadcasts from earlier rounds. The
// player deletes every other broadcast. Each remaining one must be in the inbox exactly once.
type broadcastLoad struct {
	backend, reader *client.Client
	round           int
	done            int // number of broadcasts for which send has succeeded
}

func newBroadcastLoad(
	ctx context.Context, guests *player.Crowd, backend *client.Client, round int,
) (*broadcastLoad, error) {
	reader, err := guests.Dial(ctx, round+1, fmt.Sprint("nemesis-reader-", round))
	return &broadcastLoad{backend: backend, reader: reader, round: round}, err
}

// id returns the id of the round's n-th broadcast.
func (b *broadcastLoad) id(n int) grid.ID {
	return grid.UserID("bench", fmt.Sprintf("%s/%d/%d", broadcastName, b.round, n))
}

// send sends the next broadcast, or repeats one that failed. It then either deletes the broadcast,
// or sends it again as if the reply had been lost.
func (b *broadcastLoad) send(ctx context.Context, _ *rand.Rand) error {
	id := b.id(b.done)
	r := notification.SendRequest{Everyone: true, Notification: notification.Notification{
		ID: id, Subject: broadcastName, Content: "{}", Code: 1, Persistent: true}}
	_, err := b.backend.Notify(ctx, r)
	switch {
	case err != nil:
	case b.done%2 == 0:
		_, err = b.backend.Notify(ctx, r)
	default:
		err = b.reader.DeleteNotifications(ctx, notification.DeleteRequest{IDs: []grid.ID{id}})
	}
	if err == nil {
		b.done++
	}
	return err
}

// finish sends a final broadcast, and counts the copies of each notification in the player's inbox.
func (b *broadcastLoad) finish(
	ctx context.Context, slack time.Duration,
) (listed map[grid.ID]int, err error) {
	// A broadcast visits all slots in hundreds of sequential calls, and a busy machine delays each.
	const slackFactor = 5
	sending, cancel := context.WithTimeout(ctx, callTimeout+slackFactor*slack)
	defer cancel()
	listed = map[grid.ID]int{}
	err = b.send(sending, nil)
	for r, more := (notification.ListRequest{Limit: 2}), true; more && err == nil; {
		var page notification.ListReply
		listing, cancel := context.WithTimeout(ctx, callTimeout) // a round can have many pages
		page, err = b.reader.Notifications(listing, r)
		cancel()
		for _, n := range page.Notifications {
			listed[n.ID]++
		}
		r.Cursor, more = page.Next, len(page.Notifications) == r.Limit
	}
	return listed, err
}

// check compares the player's notifications with the round's broadcasts.
func (b *broadcastLoad) check(ctx context.Context, slack time.Duration) (v verdict) {
	listed, err := b.finish(ctx, slack)
	for end := time.Now().Add(settleTimeout); err != nil; listed, err = b.finish(ctx, slack) {
		if time.Now().After(end) || ctx.Err() != nil {
			v.lose("%s: cannot send and list broadcasts: %v", broadcastName, err)
			return v
		}
		process.Pause(ctx, retryPause)
	}
	for n := range b.done {
		switch times := listed[b.id(n)]; {
		case times > 1:
			v.double("%s: broadcast %d is listed %d times", broadcastName, n, times)
		case times != 1-n%2:
			v.lose("%s: broadcast %d or its deletion is lost", broadcastName, n)
		}
		delete(listed, b.id(n))
	}
	if n := len(listed); n > 0 {
		v.count(&v.leaked, n, "%s: a new player lists %d older broadcasts", broadcastName, n)
	}
	return v
}
