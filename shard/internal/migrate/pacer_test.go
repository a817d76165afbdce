package migrate

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// players returns a survey of a node that makes 100 writes between two calls, of which some are slow.
func players(slow uint64, complete bool) func(context.Context) (map[uint32]Writes, bool) {
	var w Writes
	return func(context.Context) (map[uint32]Writes, bool) {
		w.All += 100
		w.Slow += slow
		return map[uint32]Writes{2: w}, complete
	}
}

func TestSpeedOfAQuietSlot(t *testing.T) {
	const set = 1 << 20
	for name, c := range map[string]struct {
		slow     uint64
		complete bool
		set      uint64
		from, to float64
	}{
		"writes are fast":          {0, true, 0, 1.5 * rateFirst, 4 * rateFirst},
		"writes stay slow":         {100, true, 0, 0.9 * rateMin, 1.2 * rateMin},
		"a node does not report":   {0, false, 0, 0.9 * rateFirst, 1.1 * rateFirst},
		"a set rate is not raised": {0, true, set, 0.9 * set, 1.1 * set},
		"nor is it lowered":        {100, true, set, 0.9 * set, 1.1 * set},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTwoShards(t, 100e6)
				n.survey = players(c.slow, c.complete)
				n.table.Store(n.Table().WithPace(shard.Pace{Rate: c.set}))
				began := time.Now()
				moved := n.move(time.Hour)
				if rate := boardBytes / time.Since(began).Seconds(); !moved || rate < c.from || rate > c.to {
					t.Errorf("moved: %v, at %.0f bytes per second", moved, rate)
				}
			})
		})
	}
}

// The share of slow writes grows with the square of the rate, and reaches 1% at the capacity.
func TestRateSettlesBelowTheCapacity(t *testing.T) {
	p := pacer{rate: rateFirst}
	var w Writes
	for _, capacity := range []float64{50e6, 3e6, 20e6} {
		for range 30 {
			load := p.rate / capacity
			w.All += 10_000
			w.Slow += uint64(min(10_000, 100*load*load))
			p.sent = int(p.rate * adjustEvery.Seconds())
			p.adjust(map[uint32]Writes{1: w}, true)
		}
		if p.rate < capacity/2 || p.rate > capacity {
			t.Errorf("the rate is %.0f, for a capacity of %.0f", p.rate, capacity)
		}
	}
}

func TestRateIgnoresUnusedTimeAndRestarts(t *testing.T) {
	p := pacer{rate: rateFirst}
	for _, w := range []Writes{{All: 9000, Slow: 900}, {All: 9500, Slow: 900}, {All: 9600, Slow: 5}} {
		p.adjust(map[uint32]Writes{1: w}, true)
		if p.rate != rateFirst {
			t.Fatalf("the rate is %.0f after %+v", p.rate, w)
		}
	}
}

func TestSlowIsMeasuredAgainstTheTimeBeforeTheReshard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		moving := n.Table().WithPace(shard.Pace{Rate: 1})
		n.table.Store(shard.NewTable(2))
		m := n.start(n.propose)
		synctest.Wait()
		play := func(p99s ...uint64) {
			for _, p99 := range p99s {
				n.latency.RecordMany(500, 980)
				n.latency.RecordMany(p99, 15)
				n.latency.RecordMany(900_000, 5)
				time.Sleep(usualPeriod)
				synctest.Wait()
			}
		}
		play(3500, 3500, 80_000) // one bad period is not usual
		n.table.Store(moving)
		play(80_000, 80_000, 80_000)

		before := m.Writes()
		n.latency.RecordMany(4600, 7)
		n.latency.RecordMany(7001, 3)
		if w := m.Writes(); w.All-before.All != 10 || w.Slow-before.Slow != 3 {
			t.Errorf("%d of %d writes are slow", w.Slow-before.Slow, w.All-before.All)
		}
	})
}

func TestBatchesOfEmptySlotsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		n.survey = players(0, false)
		table := shard.NewTable(2)
		from := 1 - table.Shard(grid.SlotOf(board))
		var all []shard.Destination
		for s := range grid.Slot(grid.Slots) {
			if table.Shard(s) == from && len(all) < 10*batchMax {
				all = append(all, shard.Destination{Slot: s, To: 1 - from})
			}
		}
		n.table.Store(table.Reshard(1, 0, all))
		n.start(n.execute)
		const tenBatches = 10 * batchMax * slotBytesMin * time.Second / rateFirst
		time.Sleep(tenBatches * 3 / 4)
		if len(n.Table().Migrations()) == 0 {
			t.Error("ten batches have moved without a rest")
		}
		time.Sleep(tenBatches / 2)
		if left := len(n.Table().Migrations()); left > 0 {
			t.Errorf("%d slots are left", left)
		}
	})
}
