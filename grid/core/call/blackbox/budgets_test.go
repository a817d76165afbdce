package call_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
)

// outage simulates hung dependencies. Its shards never answer saves, or writes to the board "lost". Its record store
// never answers reads.
type outage struct {
	grid.Shards
	record.Store
}

type outageClient struct{ grid.ShardClient }

func (o outage) Open(d grid.Deliver) grid.ShardClient { return outageClient{o.Shards.Open(d)} }

func (outage) View(ctx context.Context, _ func(record.Reader) error) error {
	<-ctx.Done()
	return record.Interrupted(ctx)
}

func (c outageClient) Write(s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	if kind == storage.Write.Kind || s == grid.SlotOf([]byte("lost")) {
		return nil
	}
	return c.ShardClient.Write(s, kind, id, body, ref)
}

func TestHungDependenciesHoldOnlyTheirCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := outage{Shards: slottest.New()}
		c := call.New(call.Options{Shards: o, Ops: slot.Ops, Services: grid.Services{Records: o}, Now: clock.Nanos(),
			Random: slottest.New().Client().Random, ShardOf: func(s grid.Slot) int { return int(s) }})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		id := storage.ObjectID{Collection: "saves", Key: "a"}
		hanging := map[grid.Kind]grid.Request{
			leaderboard.Create.Kind: &leaderboard.CreateRequest{Board: "lost"},
			storage.Write.Kind: &storage.WriteRequest{
				Objects: []storage.Object{{Collection: "saves", Key: "a", Value: "{}"}}},
			storage.Read.Kind: &storage.ReadRequest{Objects: []storage.ObjectID{id}},
		}
		var all sync.WaitGroup
		for kind, q := range hanging {
			for range call.WorkersMax + 10 {
				all.Go(func() {
					if _, err := c.Call(ctx, studio, kind, q); fault.CodeOf(err) != fault.Unavailable {
						t.Errorf("%T: %v", q, err)
					}
				})
			}
		}
		time.Sleep(4 * time.Second)
		began := time.Now()
		for kind, q := range hanging {
			if _, err := c.Call(ctx, studio, kind, q); fault.Of(err).Retry == 0 || fault.Of(err).Unknown {
				t.Errorf("%T was not refused: %v", q, err)
			}
		}
		_, err := call.Do(ctx, c, studio, leaderboard.Create, &leaderboard.CreateRequest{Board: "laps"})
		if err != nil || time.Since(began) > 0 {
			t.Errorf("another shard answered after %v: %v", time.Since(began), err)
		}
		all.Wait()
	})
}

// A burst of password hashes must use only half of the cores, with the excess waiting in a queue.
func TestCompute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const cores = 3
		c := call.New(call.Options{Cores: 2 * cores, Now: clock.Nanos()})
		var all sync.WaitGroup
		var began, ran atomic.Int64
		for range 300 * cores {
			all.Go(func() {
				if c.Compute(t.Context(), func() { began.Add(1); time.Sleep(30 * time.Millisecond) }) {
					ran.Add(1)
				}
			})
		}
		synctest.Wait()
		if n := int(began.Load()); n != cores {
			t.Errorf("%d hashes run at once, want %d", n, cores)
		}
		if all.Wait(); ran.Load() < 150 || ran.Load() != began.Load() {
			t.Errorf("%d hashes began, and %d were reported", began.Load(), ran.Load())
		}
	})
}
