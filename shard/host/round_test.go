package host

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// withSlowSync runs a test in simulated time, on an idle node with one shard whose log takes d to sync.
func withSlowSync(t *testing.T, d time.Duration, test func(*testing.T, *Host)) {
	synctest.Test(t, func(t *testing.T) {
		var slow atomic.Bool
		h := openShards(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileSyncData && slow.Load() {
				time.Sleep(d)
			}
			return nil
		})), 1, nil)
		synctest.Wait()
		slow.Store(true)
		defer slow.Store(false)
		test(t, h)
	})
}

// sendWrites flushes n commands together. It returns a function that waits for their first result.
func sendWrites(t *testing.T, h *Host, n int) (wait func() error) {
	done := make(chan error, n)
	c := h.Open(func(o *grid.Outcomes) { done <- o.Err })
	for range n {
		err := c.Write(grid.SlotOf("b"), leaderboard.KindCreate, grid.RequestID{}, createBody("b"), grid.Ref{})
		if err != nil {
			t.Error(err)
		}
	}
	c.Flush()
	return func() error { return <-done }
}

func TestClientsThatWaitForRepliesShareOneRound(t *testing.T) {
	withSlowSync(t, time.Millisecond, func(t *testing.T, h *Host) {
		const clients, writes = 30, 20
		before := h.db.Stats().Commits
		var wg sync.WaitGroup
		for i := range clients {
			wg.Go(func() {
				for range writes {
					time.Sleep(time.Duration(1+i) * 10 * time.Microsecond)
					if err := sendWrites(t, h, 1)(); err != nil {
						t.Error(err)
					}
				}
			})
		}
		wg.Wait()
		if n := h.db.Stats().Commits - before; n > writes+2 {
			t.Errorf("%d writes per client took %d syncs", writes, n)
		}
	})
}

func TestWaitBetweenRounds(t *testing.T) {
	const fast, slow = 100 * time.Microsecond, 5 * time.Millisecond
	for name, c := range map[string]struct {
		first, second     int // commands
		sync, pause, want time.Duration
	}{
		"one client":          {1, 1, slow, 0, 0},
		"light load":          {refillCommandsMin - 1, 1, slow, 0, 0},
		"idle again":          {50, 1, slow, refillWaitMax, 0},
		"all clients return":  {50, 50, slow, 0, 0},
		"enough return":       {500, refillCommandsMax, slow, 0, 0},
		"too few":             {50, 1, slow, 0, refillWaitMax},
		"too few, quick disk": {50, 1, fast, 0, 2 * fast},
	} {
		t.Run(name, func(t *testing.T) {
			withSlowSync(t, c.sync, func(t *testing.T, h *Host) {
				if err := sendWrites(t, h, c.first)(); err != nil {
					t.Fatal(err)
				}
				time.Sleep(c.pause)
				began := time.Now()
				err := sendWrites(t, h, c.second)()
				if waited := time.Since(began) - c.sync; err != nil || waited != c.want {
					t.Errorf("waited %v, want %v: %v", waited, c.want, err)
				}
			})
		})
	}
}

func TestFlushProposesWithoutBlocking(t *testing.T) {
	withSlowSync(t, 100*time.Millisecond, func(t *testing.T, h *Host) {
		began := time.Now()
		for range 200 { // more than Raft buffers
			h.Mark(0)
			synctest.Wait()
		}
		sendWrites(t, h, (entriesInFlightMax+1)*EntryCommandsMax)
		if n := h.Group(0).inFlight.Load(); n != entriesInFlightMax || time.Since(began) > 0 {
			t.Errorf("Flush proposed %d entries in %v", n, time.Since(began))
		}
	})
}

// Raft rejects proposals during a leadership transfer, without any notification.
func TestRejectedProposalIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		for node := range uint32(3) {
			c.start(node+1, 1, 2, 3)
		}
		h := c.hosts[1]
		c.until("node 1 leads", func() bool {
			for _, other := range c.hosts {
				_ = other.Transfer(0, 1)
			}
			return h.Group(0).Serving()
		})
		c.cut(3) // node 3 cannot catch up, so the transfer stays in progress
		// A transfer ends at once if an attempt to replicate to node 3 fails just then.
		c.until("a transfer is in progress", func() bool {
			if err := sendWrites(t, h, 1)(); err != nil {
				t.Fatal(err)
			}
			to := servers(3)[0]
			transfer := h.Group(0).Raft().LeadershipTransferToServer(to.ID, to.Address)
			ended := make(chan error, 1)
			go func() { ended <- transfer.Error() }()
			synctest.Wait()
			if len(ended) > 0 {
				t.Log("the transfer ended with", <-ended)
				return false
			}
			return true
		})
		for _, limit := range []time.Duration{flightCheckDelay, 0} {
			began := time.Now()
			if err := sendWrites(t, h, 1)(); err != errNotServing || time.Since(began) > limit {
				t.Errorf("got %v after %v, want a rejection within %v", err, time.Since(began), limit)
			}
		}
	})
}

// Shard 1 has lost its followers, so its entry stays in flight.
func TestRoundDoesNotWaitForAMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		h := c.withoutMajority()
		write := func(group int, command *slot.Command) chan error {
			done := make(chan error, 1)
			h.ProposeTo(group, command, func(_ []byte, err error) { done <- err })
			synctest.Wait()
			return done
		}
		part := &slot.Command{Slot: 7, Kind: slot.KindMovePart, Body: new(slot.Move).Append(nil)}
		stuck := write(1, part)
		before := h.Latency()
		write(0, part)
		done := write(0, &slot.Command{Slot: grid.SlotOf("b"), Kind: leaderboard.KindCreate, Body: createBody("b")})
		if len(done) != 1 || len(stuck) != 0 {
			t.Fatalf("%d writes and %d parts were answered", len(done), len(stuck))
		}
		if after := h.Latency(); after.Count()-before.Count() != 1 {
			t.Errorf("a part and a write count as %d writes", after.Count()-before.Count())
		}
	})
}
