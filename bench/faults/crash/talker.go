package crash

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

const chatRooms = 2

// talker is a player who chats in all rooms.
type talker struct {
	number int
	client *client.Client
	random *rand.Rand
	models [chatRooms]*transcript.Room // shared by all talkers
	rooms  [chatRooms]*transcript.Member
	own    [chatRooms][]uint64 // recent sequence numbers, for updates and removals
	count  int                 // messages generated

	acked   atomic.Int64 // number of acknowledged writes
	unknown int          // writes with an unknown outcome
}

const ownMax = 20

func (t *talker) join(ctx context.Context, crowd *player.Crowd) (err error) {
	t.client, err = crowd.Dial(ctx, 0, fmt.Sprintf("crash-talker-%d", t.number))
	for i := 0; i < chatRooms && err == nil; i++ {
		t.rooms[i], err = t.models[i].Join(ctx, t.client, fmt.Sprint("talker ", t.number))
	}
	return err
}

func (t *talker) run(ctx context.Context, stop *atomic.Bool) error {
	for !stop.Load() {
		i := t.random.IntN(chatRooms)
		var err error
		switch n := t.random.IntN(10); {
		case n == 0:
			err = t.rooms[i].SetStatus(ctx, fmt.Sprint("status ", t.random.IntN(100)))
		case n == 1 && len(t.own[i]) > 0:
			err = t.change(ctx, i)
		default:
			err = t.send(ctx, i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *talker) send(ctx context.Context, room int) error {
	t.count++
	content := fmt.Sprintf("talker %d, message %d", t.number, t.count)
	reply, err := t.rooms[room].Send(ctx, content)
	if err != nil {
		t.models[room].Unknown(t.client.User(), content)
		return t.checkUnknown(ctx, err)
	}
	t.acked.Add(1)
	t.models[room].Acked(t.client.User(), reply.Seq, content)
	own := append(t.own[room], reply.Seq)
	t.own[room] = own[max(0, len(own)-ownMax):]
	return nil
}

func (t *talker) change(ctx context.Context, room int) error {
	at := t.random.IntN(len(t.own[room]))
	seq, content := t.own[room][at], ""
	var err error
	if t.random.IntN(3) == 0 {
		t.own[room] = slices.Delete(t.own[room], at, at+1)
		_, err = t.rooms[room].Remove(ctx, seq)
	} else {
		t.count++
		content = fmt.Sprintf("talker %d, change %d", t.number, t.count)
		_, err = t.rooms[room].Update(ctx, seq, content)
	}
	if fault.CodeOf(err) == fault.FailedPrecondition { // the message is too old to change
		t.own[room] = nil
		return nil
	}
	t.models[room].Changed(seq, content, err == nil)
	if err != nil {
		return t.checkUnknown(ctx, err)
	}
	t.acked.Add(1)
	return nil
}

// checkUnknown counts err and returns nil if err means that a write may or may not have been
// applied. It returns any other error.
func (t *talker) checkUnknown(ctx context.Context, err error) error {
	if !fault.Of(err).Unknown || ctx.Err() != nil {
		return fmt.Errorf("talker %d: %w", t.number, err)
	}
	t.unknown++
	return nil
}
