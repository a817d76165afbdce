package migrate

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
)

// targets stands for three replicas. Two fetch what they are granted, and the third never accepts the offer.
type targets struct {
	Files
	left  int64
	delay time.Duration // of each answer
	lists int           // offers that had the list of files
}

func (r *targets) Offer(_ context.Context, o shard.FileOffer) (map[uint32]shard.FileStatus, []uint32) {
	time.Sleep(r.delay)
	if len(o.Slots) > 0 {
		r.lists++
	}
	r.left = max(0, r.left-o.Grant)
	status := shard.FileStatus{Known: true, Complete: r.left == 0, Fetching: r.left > 0, Left: r.left, Work: -r.left}
	return map[uint32]shard.FileStatus{1: status, 2: status, 3: {}}, []uint32{1, 2, 3}
}

func TestOneBadReplicaDoesNotBurdenAnOffer(t *testing.T) {
	const rate, seconds = 1 << 20, 20
	for _, delay := range []time.Duration{0, 500 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			n := newTwoShards(t, 100e6)
			n.table.Store(n.Table().WithPace(shard.Pace{Rate: rate}))
			move := n.Table().Migrations()[0]
			replicas := &targets{left: rate * seconds, delay: delay}
			m := &Mover{Host: n, Clock: clock.Real(), Files: replicas, ctx: t.Context(),
				copied: map[grid.Slot]int64{}}
			files := shard.SlotFiles{Slot: move.Slot, Epoch: move.Epoch,
				Files: []segment.Info{{Size: replicas.left}}}
			b := &batch{Mover: m, from: n.Table().Shard(move.Slot), files: map[grid.Slot]slotFiles{}}
			o := offering{batch: b, to: move.To, slots: []shard.SlotFiles{files}, isDone: isComplete,
				seen: map[uint32]seenWork{}}

			began := time.Now()
			if err := o.run(); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(began).Seconds(); took < 0.9*seconds || took > 1.2*seconds {
				t.Errorf("with a delay of %v, the files took %.0f s, not %d", delay, took, seconds)
			}
			if replicas.lists > 2*seconds {
				t.Errorf("with a delay of %v, the list was sent %d times", delay, replicas.lists)
			}
		})
	}
}
