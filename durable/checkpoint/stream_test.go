package checkpoint

import (
	"errors"
	"runtime"
	"testing"
	"weak"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// TestWriteStream replaces a checkpoint, first with a stream that fails at its end. The writer must retain no slot, and
// leave no unused chunk.
func TestWriteStream(t *testing.T) {
	store := mustOpen(t)
	old, s := newFakeCluster(store), saver(store, 0)
	for i := range old.slots {
		old.slots[i].set(0, 300)
	}
	if _, err := old.save(s); err != nil {
		t.Fatal(err)
	}
	slots := old.slots
	slots[0].set(1, 50_000) // fills a transaction
	slots[2] = fakeSlot{}
	slots[3].set(0, 2)
	save := func(result error) *Reader {
		stream := func(write func(grid.Slot, State) error) error {
			for _, at := range []grid.Slot{3, 0, 1} {
				state := new(slots[at])
				held := weak.Make(state)
				if err := write(at, state); err != nil {
					return err
				}
				runtime.GC()
				if held.Value() != nil {
					t.Errorf("slot %d is still in memory", at)
				}
			}
			return result
		}
		_, err := s.SaveCut(t.Context(), &Cut{Level: testLevel, Write: func(j Job) (*Part, error) {
			return NewWriter(store, clock.Real()).WriteStream(t.Context(), j, stream)
		}}, 1<<50)
		r, openErr := Open(t.Context(), store)
		if !errors.Is(err, result) || openErr != nil {
			t.Fatalf("save: %v; open: %v", err, openErr)
		}
		return r
	}
	checkSlots(t, save(errBroken), old.slots)
	used := checkSlots(t, save(nil), slots)
	stored := 0
	for next := (record.Range{Limit: record.RowsMax}); ; {
		page, err := s.scan(t.Context(), chunksTable, next)
		if err != nil {
			t.Fatal(err)
		}
		stored += len(page.Rows)
		next.After = page.Next
		if page.Next == nil {
			break
		}
	}
	if stored != used {
		t.Errorf("%d chunks are stored, and %d are used", stored, used)
	}
}
