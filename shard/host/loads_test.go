package host

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// hangingStore is a record store whose reads can be made to block until they are cancelled.
type hangingStore struct {
	record.Store
	hangs atomic.Bool
}

func (s *hangingStore) View(ctx context.Context, f func(record.Reader) error) error {
	if s.hangs.Load() {
		<-ctx.Done()
		return ctx.Err()
	}
	return s.Store.View(ctx, f)
}

// idleRooms returns a host with rooms that have one message each, and have been idle for long enough to be evicted.
func idleRooms(t *testing.T, rooms int) (*Host, *caller, *hangingStore) {
	tables, err := memory.New(history.Table, history.Revisions)
	if err != nil {
		t.Fatal(err)
	}
	s := &hangingStore{Store: tables}
	h := open(t, vfs.NewMem(), func(o *Options) {
		o.Archive, o.EvictAfter = history.New(s), func() time.Duration { return time.Second }
	})
	c := newCaller(t, h)
	for room := range rooms {
		c.say(room, "first")
	}
	time.Sleep(3 * time.Second)
	return h, c, s
}

// post sends a message without waiting for the reply.
func (c *caller) post(room int, id uint32) {
	err := c.client.Write(grid.SlotOf(roomKey(room)), chat.KindSend, grid.RequestID{}, sendBody(room, "x"),
		grid.Ref{ID: id})
	if err != nil {
		c.t.Fatal(err)
	}
	c.client.Flush()
}

// Pipelined messages to an evicted room share one load and keep their order.
func TestLoadsKeepTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rooms, each = 20, 500
		h, c, _ := idleRooms(t, rooms)
		for i := range rooms * each {
			c.post(i%rooms, uint32(2+i/rooms))
		}
		for range rooms * each {
			r := <-c.in
			sent, err := chat.DecodeSendReply(new(pack.NewCursor(r.body)))
			if r.status != fault.OK || err != nil || sent.Seq != uint64(r.ref.ID) {
				t.Fatalf("message %d: %+v, %+v, %v", r.ref.ID, r, sent, err)
			}
		}
		e := h.evictor
		if e.evicted.Load() != rooms || e.loaded.Load() != rooms || e.failed.Load() != 0 || e.bytes.Load() != 0 {
			t.Errorf("of %d rooms, %d were evicted, %d loaded and %d failed; %d bytes are parked",
				rooms, e.evicted.Load(), e.loaded.Load(), e.failed.Load(), e.bytes.Load())
		}
	})
}

// While the archive hangs, only requests to evicted rooms fail, and no further room is evicted.
func TestHangingArchive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rooms = 3 * loadReaders
		h, c, s := idleRooms(t, rooms)
		s.hangs.Store(true)
		for _, atOnce := range []int{0, rooms - loadReaders} {
			for room := range rooms {
				c.post(room, 0)
			}
			newCaller(t, h).say(rooms, "a new room")
			if synctest.Wait(); len(c.in) != atOnce {
				t.Errorf("%d messages are rejected at once, want %d", len(c.in), atOnce)
			}
			time.Sleep(grid.LoadTimeMax + time.Millisecond)
			if len(c.in) != rooms {
				t.Fatalf("%d of %d messages are answered in time", len(c.in), rooms)
			}
			for range rooms {
				if r := <-c.in; r.status != fault.Unavailable {
					t.Fatalf("%+v", r)
				}
			}
		}
		s.hangs.Store(false)
		if c.say(0, "second"); last(t, h, 0) != 2 || last(t, h, rooms) != 2 {
			t.Errorf("the rooms have %d and %d messages, want 2", last(t, h, 0), last(t, h, rooms))
		}
		s.hangs.Store(true)
		c.post(1, 0)
		synctest.Wait()
		if err := h.Close(); err != nil || len(c.in) != 1 {
			t.Errorf("Close answered %d parked commands: %v", len(c.in), err)
		}
	})
}

// A command that waits for a load, or whose slot is migrating, has no outcome in its first log entry. Its callback
// must still run exactly once.
func TestProposedCommandWithoutOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _, _ := idleRooms(t, 1)
		c := slot.Command{Slot: grid.SlotOf(roomKey(0)), Kind: chat.KindSend, Body: sendBody(0, "x")}
		results := make(chan error, 2)
		h.ProposeTo(h.ShardOf(c.Slot), &c, func(_ []byte, err error) { results <- err })
		err := <-results
		if synctest.Wait(); err != nil || len(results) > 0 || last(t, h, 0) != 2 {
			t.Errorf("error %v, %d more results, %d messages", err, len(results), last(t, h, 0))
		}
	})
}
