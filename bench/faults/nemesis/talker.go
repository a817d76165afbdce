package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/netio/client"
)

// chatPauseMax is a talker's longest pause between messages. It keeps the rate low, so that the
// messages a disconnected member misses are still in memory when the member reconnects.
const chatPauseMax = 600 * time.Millisecond

type talker struct {
	number int
	client *client.Client
	said   int // messages sent so far
	round  *round
	watch  *watch
}

func (t *talker) speak(ctx context.Context, random *rand.Rand) error {
	at, begin := random.IntN(len(t.round.rooms)), time.Now()
	t.said++
	room, content := t.round.rooms[at], fmt.Sprintf("talker %d, message %d", t.number, t.said)
	if reply, err := t.round.members[at][t.number].Send(ctx, content); err == nil {
		room.Acked(t.client.User(), reply.Seq, content)
		t.watch.ack(room.Name, begin)
	} else if t.watch.failed(room.Name, err) {
		room.Unknown(t.client.User(), content)
	}
	return nil
}

func (t *talker) join(ctx context.Context, room *transcript.Room) (*transcript.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return room.Join(ctx, t.client, fmt.Sprint("talker ", t.number))
}

func readHistory(ctx context.Context, room *transcript.Room, who string, from *client.Room) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	_, err := room.Read(ctx, who, from)
	return err
}

// verdictOf returns the violations that were found in a room since the previous call.
func verdictOf(room *transcript.Room) verdict {
	v := room.Take()
	return verdict{lost: v.Lost, doubled: v.Doubled + v.Impossible, texts: v.Examples}
}
