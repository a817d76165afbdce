package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

const (
	diaryName = "nemesis/diary"
	// evictAfter is the servers' chat_evict_after setting. It is shorter than most pauses between
	// writes to the diary room, so that the room is often evicted.
	evictAfter    = 500 * time.Millisecond
	diaryPauseMax = 3 * time.Second

	// forgetsChannel names the planted bug that resets a room's message numbers after eviction.
	forgetsChannel = "forget-channel"

	evictionsMetric = "throng_archive_evictions_total"
	loadsMetric     = "throng_archive_loads_total"
)

// diary is a room without members. A backend writes to it so rarely that it is often evicted from
// memory and loaded again.
type diary struct {
	room  *client.Room
	sends int
	model *transcript.Room
}

func newDiary(ctx context.Context, w *world) (*diary, error) {
	c, err := w.Players.Dial(ctx, 0, player.Backend)
	if err != nil {
		return nil, err
	}
	return &diary{room: c.Room(diaryName), model: transcript.New(diaryName)}, nil
}

// write sends one message.
func (d *diary) write(ctx context.Context, _ *rand.Rand) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	d.sends++
	text := fmt.Sprint("entry ", d.sends)
	reply, err := d.room.Send(ctx, text)
	if err == nil {
		d.model.Acked(grid.ID{}, reply.Seq, text)
	} else {
		d.model.Unknown(grid.ID{}, text)
	}
	return err
}

// diaryLoadTries limits how often loadDiary waits for an eviction.
const diaryLoadTries = 10

// loadDiary lets the room be evicted and writes to it, unless a room has been loaded already. In a
// short run, the random pauses may never have done that.
func (b *bench) loadDiary(ctx context.Context) error {
	if b.crowd.diary == nil || b.bad() {
		return nil
	}
	for range diaryLoadTries {
		b.counters.scrape(ctx, b.Cluster)
		if b.counters.sums[loadsMetric] > 0 {
			return nil
		}
		select {
		case <-time.After(diaryPauseMax):
		case <-ctx.Done():
			return ctx.Err()
		}
		_ = b.crowd.diary.write(ctx, nil) // the model has its outcome
	}
	return nil
}

// check sends one more message, reads the history, and returns the violations found since the
// previous call.
func (d *diary) check(ctx context.Context) verdict {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := d.write(ctx, nil)
	if err == nil {
		_, err = d.model.Read(ctx, "the backend", d.room)
	}
	v := verdictOf(d.model)
	if err != nil {
		v.lose("%s is unavailable: %v", diaryName, err)
	}
	return v
}
