package checkpoint

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// Each checkpoint has a new Saver and a new Writer, as after a restart or a change of leader.
func TestLastVersionWithADamagedPeriodIsHeld(t *testing.T) {
	store := mustOpen(t)
	var slots [4]fakeSlot
	var made int64
	save := func(gaps ...string) *Reader {
		t.Helper()
		made++
		write := func(j Job) (*Part, error) {
			state := map[grid.Slot]State{0: Incomplete{slots[0], gaps}}
			part, err := NewWriter(store, clock.Real()).Write(context.Background(), j, 1, state)
			if err != nil {
				return nil, err
			}
			all := new(Part)
			return all, all.Merge(part.Encode())
		}
		_, err := saver(store, int(made)).SaveCut(t.Context(), &Cut{Made: made, Level: testLevel, Write: write}, 1<<50)
		if err != nil {
			t.Fatal(err)
		}
		r, err := Open(t.Context(), store)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	wantHeld := func(r *Reader, gap string, want [4]fakeSlot, wantMade int64) (chunks int) {
		t.Helper()
		before := r.Before(0, gap)
		if before.Source.Made != wantMade {
			t.Errorf("%s is held from time %d, want %d", gap, before.Source.Made, wantMade)
		}
		return checkSlots(t, before, want)
	}

	slots[0].set(0, 3000)
	withMonday := slots
	save()
	slots[0].set(0, 10)
	slots[0].set(1, 700)
	withTuesday := slots
	save("monday")
	for rows := range uint64(4) {
		slots[0].set(1, rows)
		r := save("monday", "tuesday")
		most := checkSlots(t, r, slots) + wantHeld(r, "monday", withMonday, 1) + wantHeld(r, "tuesday", withTuesday, 2)
		if stored := countChunks(t, store); stored > most {
			t.Errorf("%d chunks are stored, and at most %d are needed", stored, most)
		}
	}

	slots[0].set(0, 3000) // the repaired period has the chunks of the held version
	wantHeld(save("tuesday"), "tuesday", withTuesday, 2)
	used := checkSlots(t, save(), slots)
	if stored := countChunks(t, store); stored != used {
		t.Errorf("without gaps, %d chunks are stored, and %d are used", stored, used)
	}
}

func countChunks(t *testing.T, store record.Store) (count int) {
	err := store.View(t.Context(), func(r record.Reader) error {
		for next := (record.Range{Limit: record.RowsMax}); ; {
			page, err := r.Scan(chunksTable, next)
			count += len(page.Rows)
			next.After = page.Next
			if err != nil || page.Next == nil {
				return err
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return count
}
