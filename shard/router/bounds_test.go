package router

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
)

// A stale read needs no leader: another node with a replica answers it.
func TestStaleReadsNeedNoLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(4)
		defer w.end()
		w.replica = 3
		synctest.Wait()
		c := w.caller(1)
		stale, strong := c.ask(t, 0, grid.Stale), c.ask(t, 0, grid.Leader)
		c.client.Flush()
		time.Sleep(time.Second)
		synctest.Wait()
		if c.times(stale) != 1 || c.err(stale) != nil || c.times(strong) != 0 {
			t.Errorf("stale: %d times, %v; of the leader: %d times",
				c.times(stale), c.err(stale), c.times(strong))
		}
	})
}

// All clients share one limit on the unanswered bytes sent to a node. Those bytes stop counting when the node
// disconnects.
func TestANodeIsNotFlooded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2)
		defer w.end()
		w.lead(w.table.Shard(0), 2)
		synctest.Wait()
		w.net.Cut(1, 2, true)
		callers := []*caller{w.caller(1), w.caller(1)}
		body := make([]byte, 4<<20)
		var err error
		sent := 0
		for i := 0; err == nil && sent < 2*NodeBytesMax; i++ {
			err = callers[i%2].client.Write(0, kindAdd, grid.RequestID{}, body, grid.Ref{ID: uint32(i)})
			if err == nil {
				sent += len(body)
				callers[i%2].last++
			}
			callers[i%2].client.Flush()
		}
		if fault.CodeOf(err) != fault.ResourceExhausted || sent < NodeBytesMax/2 {
			t.Errorf("%d bytes were taken, then %v", sent, err)
		}
		time.Sleep(2 * defaultTimeout)
		synctest.Wait()
		if n := w.routers[1].link(2).inFlight.Load(); n != 0 {
			t.Errorf("%d bytes are still in flight", n)
		}
	})
}

// Forwarded queries fail immediately when their queue is full. The queue's byte count returns to zero once all queries
// are answered.
func TestQueriesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1)
		defer w.end()
		q := w.routers[1].remote(2).reads
		c := slot.Command{Kind: kindGet, Body: make([]byte, 1<<20)}
		request := c.Append(nil)
		hold := func(bytes int) { q.router.readBytes.Add(int64(bytes)) }
		for held, full := range map[int]bool{0: false, ReadBytesMax - len(request)/2: true} {
			hold(held)
			err := q.add(query{from: grid.OriginOf(2, 1), level: grid.Leader, request: request})
			if (fault.CodeOf(err) == fault.ResourceExhausted) != full {
				t.Errorf("%d bytes are held: %v", held, err)
			}
			hold(-held)
		}
		w.lead(w.table.Shard(0), 1)
		for _, level := range []grid.Level{grid.Leader, grid.Linearizable} {
			a := query{from: grid.OriginOf(2, 1), level: level, request: request}
			if err := q.add(a); err != nil {
				t.Error(err)
			}
		}
		q.start()
		time.Sleep(time.Second)
		synctest.Wait()
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.router.readBytes.Load() != 0 || len(q.parked) != 0 {
			t.Errorf("%d bytes, %d parked", q.router.readBytes.Load(), len(q.parked))
		}
	})
}

// A retry keeps the request's original deadline.
func TestTheDeadlineIsSetOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2)
		defer w.end()
		w.lead(w.table.Shard(0), 2)
		synctest.Wait()
		w.flaky = func() int { time.Sleep(8 * time.Second); return 2 }
		c := w.caller(1)
		id := c.write(t, 0, 1, 1)
		c.client.Flush()
		time.Sleep(defaultTimeout + time.Second)
		synctest.Wait()
		if c.times(id) != 1 {
			t.Errorf("answered %d times after %v", c.times(id), defaultTimeout+time.Second)
		}
		time.Sleep(time.Minute)
	})
}

// A new leader is tried immediately, regardless of the backoff.
func TestANewLeaderIsTriedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2)
		defer w.end()
		number := w.table.Shard(0)
		w.lead(number, 1)
		synctest.Wait()
		c := w.caller(1)
		w.flaky = func() int { return 2 } // make every attempt fail
		id := c.write(t, 0, 1, 1)
		c.client.Flush()
		time.Sleep(10 * time.Millisecond) // let retries fail too, so that the backoff grows
		synctest.Wait()
		w.mu.Lock()
		w.flaky = func() int { return 0 }
		w.mu.Unlock()
		w.lead(number, 2)
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
		if c.times(id) != 1 || c.err(id) != nil {
			t.Errorf("answered %d times, %v", c.times(id), c.err(id))
		}
	})
}

// A write is queued for a leader that has been partitioned away. If a new leader is elected before Flush, the write
// must reach the new leader.
func TestALeaderChangesBeforeTheFlush(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(3)
		defer w.end()
		w.lead(w.table.Shard(0), 2)
		synctest.Wait()
		w.net.Cut(1, 2, true)
		c := w.caller(1)
		id := c.write(t, 0, 1, 1)
		w.lead(w.table.Shard(0), 3)
		time.Sleep(50 * time.Millisecond)
		c.client.Flush()
		time.Sleep(50 * time.Millisecond)
		if synctest.Wait(); c.times(id) != 1 || c.err(id) != nil {
			t.Errorf("answered %d times, %v", c.times(id), c.err(id))
		}
	})
}

// Options.Moved is called once for each new leader, whether local or remote.
func TestMovedIsCalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(2)
		defer w.end()
		synctest.Wait()
		calls := make(chan int, 9)
		w.routers[1].Moved = func(number int) { calls <- number }
		for _, leader := range []uint32{2, 1, 0, 2} {
			w.lead(3, leader)
			synctest.Wait()
		}
		if len(calls) != 3 || <-calls != 3 {
			t.Errorf("called for %d changes, want 3", len(calls))
		}
	})
}
