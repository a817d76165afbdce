package nemesis

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	// forgetsEvicted names the planted bug that evictionRound must find.
	forgetsEvicted = "forget-evicted"
	// evictionMinutes is the minimum length of a run that includes the slow evictionRound.
	evictionMinutes = 10

	evictionBoard = "nemesis/eviction"
	evictedKeys   = 1000 // how many idempotency keys are evicted and then retried
	keysAtOnce    = 256
	// keyLife is how long a slot is certain to recognise an idempotency key, with a margin.
	keyLife = slot.RowLife*time.Microsecond - time.Minute
)

// evictionRound overfills one slot's request table, runs a round of faults, and then retries the
// writes whose request ids were evicted. Each write must have added exactly one point.
func (b *bench) evictionRound(ctx context.Context) error {
	const all = slot.RowsMax + evictedKeys
	_, err := b.crowd.players[0].CreateBoard(ctx,
		leaderboard.CreateRequest{Board: evictionBoard, Operator: leaderboard.Incr})
	if err != nil {
		return fmt.Errorf("create board %s: %w", evictionBoard, err)
	}
	b.Logf("writing to one board with %d idempotency keys", all)
	began := time.Now()
	if err := b.addPoints(ctx, all); err != nil {
		return err
	}
	if err := b.round(ctx, len(b.rounds)+1); err != nil || b.bad() {
		return err
	}
	if time.Since(began) > keyLife {
		b.Logf("not retrying the idempotency keys, because they may have expired")
	} else if err := b.addPoints(ctx, evictedKeys); err != nil {
		return err
	}
	switch records, err := readback.Board(ctx, b.crowd.players[0], evictionBoard); {
	case err != nil:
		return err
	case len(records) == 0 || records[0].Score < all:
		b.found.lose("%s: acknowledged points are missing", evictionBoard)
	case records[0].Score > all:
		b.found.double("%s: %d retries were applied twice", evictionBoard, records[0].Score-all)
	}
	return nil
}

// addPoints adds one point to evictionBoard under each of the first n idempotency keys.
func (b *bench) addPoints(ctx context.Context, n int) error {
	backends := b.world.newCrowd()
	defer backends.Close()
	body := fmt.Sprintf(`{"board":%q,"owner":"%v","score":1}`, evictionBoard, grid.ID{1})
	return load.Each(ctx, n, keysAtOnce, func(i int) error {
		node := i
		return process.Retry(ctx, callTimeout, backoffMax, func(ctx context.Context) error {
			node++
			err := backends.CallOnce(ctx, node, "board.submit", fmt.Sprint("point ", i), body)
			if fault.CodeOf(err) == fault.Aborted { // the write had already been applied
				return nil
			}
			return err
		})
	})
}
