package host

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/shard"
)

// batchWatcher records the most commands of each kind that the dispatcher sent in one round.
type batchWatcher struct {
	grid.ShardClient
	onSweep func()

	mu          sync.Mutex
	round, peak map[grid.Kind]int
}

func (w *batchWatcher) most(kind grid.Kind) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.peak[kind]
}

func (w *batchWatcher) Write(s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	if kind == slot.KindSweep {
		w.onSweep()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.round[kind]++
	w.peak[kind] = max(w.peak[kind], w.round[kind])
	return w.ShardClient.Write(s, kind, id, body, ref)
}

func (w *batchWatcher) Flush() {
	clear(w.round)
	w.ShardClient.Flush()
}

// TestADeadNodeIsCleanedUpInBatches checks that no command detaches all sessions of a dead node, that their timers
// fire in batches, and that other nodes' sessions stay.
func TestADeadNodeIsCleanedUpInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lost, kept, grace = 2*sweepBatch + 300, 100, 10 * time.Second
		h := openShards(t, vfs.NewMem(), 1, func(o *Options) { o.SessionGrace = grace })
		c, m := newCaller(t, h), h.Groups()[0].machine
		for u := range lost + kept {
			r := session.OpenRequest{User: userOf(u), Origin: grid.OriginOf(2, 1), Conn: uint64(u),
				Secret: session.Secret{1}}
			if u >= lost {
				r.Origin = grid.OriginOf(3, 1)
			}
			err := c.client.Write(grid.SlotOf(r.User[:]), session.KindOpen, grid.RequestID{},
				body(r.Fields(), r.Append), grid.Ref{})
			if err != nil {
				t.Fatal(err)
			}
		}
		c.client.Flush()
		for range lost + kept {
			if r := <-c.in; r.err != nil || r.status != fault.OK {
				t.Fatalf("open: %+v", r)
			}
		}
		synctest.Wait()
		fences, left := grid.Fences{h.Origin(), grid.OriginOf(2, 2)}, 0
		w := &batchWatcher{ShardClient: h.dispatchers[0].client, round: map[grid.Kind]int{}, peak: map[grid.Kind]int{},
			onSweep: func() { left = len(m.Stranded(fences, lost)) }}
		h.dispatchers[0].client = w
		sessions := func(after time.Duration) int64 {
			time.Sleep(after)
			synctest.Wait()
			return new(m.Sizes()).Of("sessions").Count
		}

		h.SetFences(fences)
		if n := sessions(grace - time.Second); n != lost+kept {
			t.Errorf("%d sessions within the grace period, want %d", n, lost+kept)
		}
		if w.most(session.KindDetach) != sweepBatch || left != lost%sweepBatch {
			t.Errorf("detached %d sessions at once, and the last command %d", w.most(session.KindDetach), left)
		}
		if n := len(m.Stranded(fences, lost)); n > 0 || !m.Fences().Dead(grid.OriginOf(2, 1)) {
			t.Errorf("%d sessions are still attached, and the fences are %v", n, m.Fences())
		}
		if n := sessions(2 * time.Second); n != kept || w.most(slot.KindDue) != dueBatch {
			t.Errorf("%d sessions remain, want %d; %d timers fired at once", n, kept, w.most(slot.KindDue))
		}
	})
}

// A sweep is addressed to the shard's first slot. If that slot leaves meanwhile, later sweeps must still run.
func TestSweepOutlivesItsSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		synctest.Wait()
		d := h.dispatchers[0]
		g := d.led[0]
		first, _ := h.firstSlot(g.number)
		moving := h.Table().Reshard(1, 0, []shard.Destination{{Slot: first, To: 1 - g.number}})
		moved := moving.Switch([]shard.Move{{Slot: first, Epoch: moving.Version}})
		d.client = &batchWatcher{ShardClient: d.client, round: map[grid.Kind]int{}, peak: map[grid.Kind]int{},
			onSweep: func() { h.SetTable(moved) }}
		for _, incarnation := range []uint64{1, 2} {
			h.SetFences(grid.Fences{h.Origin(), grid.OriginOf(2, incarnation+1)})
			time.Sleep(time.Minute)
			if !g.machine.Fences().Dead(grid.OriginOf(2, incarnation)) {
				t.Errorf("incarnation %d was not swept", incarnation)
			}
		}
	})
}

// Every table change schedules a sweep. This host has no table, so a search of it would panic.
func TestSweepWithoutDeadNodesVisitsNoSlot(t *testing.T) {
	h := new(Host)
	h.SetFences(nil)
	g := &Group{machine: shard.NewMachine()}
	g.swept.Store(true)
	term := &groupTerm{group: g}
	d := &dispatcher{host: h}
	d.sweep(term)
	if term.sweepAt != neverAt || g.machine.Scans() > 0 {
		t.Errorf("%d scans, and the next sweep is at %d", g.machine.Scans(), term.sweepAt)
	}
}
