package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// checkpoints is a checkpoint database that sometimes fails while faults are injected. For each checkpoint attempt, it
// also keeps digests of the slots, against which a restore can be verified.
type checkpoints struct {
	record.Store
	w *world

	mu      sync.Mutex
	digests map[grid.ID]map[grid.Slot]uint64
	stats   map[uint32]checkpoint.Stats // each node's statistics from its latest checkpoint
}

func newCheckpoints(w *world) *checkpoints {
	store, err := memory.New(append(slot.Tables(), checkpoint.Tables()...)...)
	w.failIf(err != nil, "open the checkpoint tables: %v", err)
	return &checkpoints{Store: store, w: w, digests: map[grid.ID]map[grid.Slot]uint64{},
		stats: map[uint32]checkpoint.Stats{}}
}

func (c *checkpoints) Update(ctx context.Context, f func(record.Tx) error) error {
	time.Sleep(5 * time.Millisecond)
	err := c.Store.Update(ctx, f)
	if c.w.faulty() && c.w.dice(60) == 0 {
		return errors.New("the database's reply was lost")
	}
	return err
}

// watchedWriter is a checkpoint writer that also records a digest of each slot that it writes.
type watchedWriter struct {
	*checkpoints
	writer *checkpoint.Writer
}

func (c watchedWriter) Write(
	ctx context.Context, j checkpoint.Job, node uint32, slots map[grid.Slot]checkpoint.State,
) (*checkpoint.Part, error) {
	digests := map[grid.Slot]uint64{}
	for at, s := range slots {
		if s != nil {
			digests[at] = s.(*slot.Slot).Digest()
		}
	}
	part, err := c.writer.Write(ctx, j, node, slots)
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		maps.Copy(digests, c.digests[j.Run])
		c.digests[j.Run], c.stats[node] = digests, part.Stats
	}
	return part, err
}

// take writes a checkpoint through a random node. It returns the digests that the slots had in memory, or nil on
// failure.
func (c *checkpoints) take() map[grid.Slot]uint64 {
	at, _ := c.w.nodes[c.w.dice(int64(len(c.w.nodes)))].running()
	if at == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	var run grid.ID
	saver := checkpoint.Saver{Store: c, Random: c.w.draw}
	if at.Cluster.CutSlots(ctx, func(cut *checkpoint.Cut) error {
		write := cut.Write
		cut.Write = func(j checkpoint.Job) (*checkpoint.Part, error) { run = j.Run; return write(j) }
		_, err := saver.SaveCut(ctx, cut, 1<<20)
		return err
	}) != nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.digests[run]
}

// compare decodes every slot of the latest checkpoint, and checks its digest against want.
func (c *checkpoints) compare(want map[grid.Slot]uint64) {
	r, err := checkpoint.Open(context.Background(), c)
	for at := grid.Slot(0); at < grid.Slots && err == nil; at++ {
		if !r.Has(at) && want[at] == 0 {
			continue
		}
		var b bytes.Buffer
		var s *slot.Slot
		if err = r.CopySlot(context.Background(), &b, at); err == nil {
			s, err = slot.Decode(pack.NewDecoder(&b))
		}
		if err == nil && s.Digest() != want[at] {
			err = fmt.Errorf("slot %d has another digest", at)
		}
	}
	c.w.failIf(err != nil, "the checkpoint differs from the state: %v", err)
}

// TestCheckpointsUnderFaults takes incremental checkpoints during a whole simulation.
func TestCheckpointsUnderFaults(t *testing.T) {
	parallel(t)
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	clusters := []size{{3, 3}, {1, 2}}
	inBubbles(t, len(clusters), func(t *testing.T, seed uint64) {
		var taken atomic.Int64
		w := newWorld(t, seed, clusters[seed%2])
		w.checkpoints = newCheckpoints(w)
		w.background.Go(func() {
			var before map[grid.Slot]uint64
			for ; !w.closing(); time.Sleep(time.Second) {
				if now := w.checkpoints.take(); now != nil {
					w.checkpoints.compare(now)
					for at := range before {
						w.failIf(now[at] == 0, "slot %d has vanished from the checkpoint", at)
					}
					before = now
					taken.Add(1)
				}
			}
		})
		w.runWith(func() {
			// A node that has missed the end of a checkpoint refuses the next for two minutes.
			deadline := time.Now().Add(150 * time.Second)
			want := taken.Load() + 3
			for taken.Load() < want && time.Now().Before(deadline) {
				time.Sleep(time.Second)
			}
			w.failIf(taken.Load() < want, "the healed cluster takes no checkpoints")
		})
		if err := w.failed(); err != nil {
			t.Fatal(err)
		}
	})
}
