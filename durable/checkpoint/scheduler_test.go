package checkpoint

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record/memory"
)

func TestScheduler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := memory.New(Tables()...)
		if err != nil {
			t.Fatal(err)
		}
		var leader atomic.Bool
		c := clock.Real()
		s := NewScheduler(SchedulerOptions{Store: store, Clock: c, Logger: slog.New(slog.DiscardHandler),
			Random: saver(store, 0).Random, Interval: time.Minute, Rate: 1 << 20, IsLeader: leader.Load,
			Cut: func(ctx context.Context, save func(*Cut) error) error {
				return save(&Cut{Made: c.Micros(), Level: testLevel, Write: func(j Job) (*Part, error) {
					var slot fakeSlot
					slot.set(0, 20)
					return NewWriter(store, c).Write(ctx, j, 1, map[grid.Slot]State{0: &slot})
				}})
			}})
		go s.Run(t.Context())
		expect := func(step string, err error, after time.Duration, number uint64, running bool) {
			t.Helper()
			time.Sleep(after)
			last, _ := Last(t.Context(), store)
			if got := s.Status(); err != nil || last.Number != number || got.Running != running {
				t.Fatalf("%s: checkpoint %d, %+v, %v", step, last.Number, got, err)
			}
		}
		expect("a follower writes nothing", nil, 2*time.Minute, 0, false)
		leader.Store(true)
		expect("the leader writes the first", nil, 30*time.Second, 1, false)
		expect("the next follows after the interval", nil, time.Minute, 2, false)
		expect("the rate is limited", s.Begin(1), 5*time.Second, 2, true)
		expect("Begin replaces a slow checkpoint", s.Begin(0), 5*time.Second, 3, false)
		if age := s.Age(); age != 5*time.Second {
			t.Errorf("Age = %v, want 5s", age)
		}
	})
}
