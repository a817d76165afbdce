package router

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Two slots of one shard.
const searchSlot, accountSlot = 0, 1

// withBlockedSearches runs a test in which node 2 forwards reads to node 1, where reads of searchSlot block. It then
// releases them, and checks that every read is answered once.
func withBlockedSearches(t *testing.T, test func(*testing.T, *world, *caller)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2)
		defer w.end()
		release := make(chan struct{})
		w.reading = func(s grid.Slot) {
			if s == searchSlot {
				<-release
			}
		}
		for i := range testShards {
			w.lead(i, 1)
		}
		time.Sleep(time.Second)
		c := w.caller(2)
		test(t, w, c)
		close(release)
		time.Sleep(time.Second)
		for id := range c.last {
			if c.times(id+1) != 1 || c.err(id+1) != nil {
				t.Errorf("read %d has %d answers: %v", id+1, c.times(id+1), c.err(id+1))
			}
		}
		if n := w.routers[1].readBytes.Load(); n != 0 {
			t.Errorf("%d bytes are still counted", n)
		}
	})
}

// timeRead returns how long the answer to a flushed read takes, up to a second.
func (c *caller) timeRead(id uint32) time.Duration {
	began := time.Now()
	c.client.Flush()
	for synctest.Wait(); c.times(id) == 0 && time.Since(began) < time.Second; synctest.Wait() {
		time.Sleep(readPatience)
	}
	return time.Since(began)
}

// A login reads the player's account. Those reads share a message with the blocked ones here.
func TestForwardedLoginPassesBlockedReads(t *testing.T) {
	for _, level := range []grid.Level{grid.Leader, grid.Stale, grid.Linearizable} {
		for blocked, delay := range map[int]time.Duration{1: readPatience, 100: 8 * readPatience} {
			withBlockedSearches(t, func(t *testing.T, _ *world, c *caller) {
				usual := c.timeRead(c.ask(t, accountSlot, level))
				before := c.ask(t, accountSlot, level)
				for range blocked {
					c.ask(t, searchSlot, grid.Leader)
				}
				took := c.timeRead(c.ask(t, accountSlot, level))
				if took > usual+delay || c.times(before) != 1 || c.times(before+1) != 0 {
					t.Errorf("level %d, behind %d reads: %v instead of %v", level, blocked, took, usual)
				}
				if took := c.timeRead(c.ask(t, accountSlot, level)); took > usual+readPatience {
					t.Errorf("level %d: a later read took %v instead of %v", level, took, usual)
				}
			})
		}
	}
}

func TestReadersAreLimited(t *testing.T) {
	withBlockedSearches(t, func(t *testing.T, w *world, c *caller) {
		for range 2 * readersMax {
			c.ask(t, searchSlot, grid.Leader)
		}
		c.client.Flush()
		time.Sleep(time.Second)
		q := w.routers[1].remote(2).reads
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.busy != readersMax {
			t.Errorf("%d readers run", q.busy)
		}
	})
}
