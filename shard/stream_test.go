package shard

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"runtime"
	"slices"
	"testing"
	"weak"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// The logical times that tell the copies of a slot apart. They are also their migration epochs.
const staleCopy, currentCopy = 2, 3

func stampedSlot(stamp int64) *slot.Slot {
	s := slot.New()
	s.Apply(&grid.Turn{}, stamp, &slot.Command{Kind: 0x7777}, nil)
	return s
}

// migratingShards returns two shards with slots 0 to 6, which are in different steps of migrations,
// and a shard without a snapshot.
func migratingShards() []*Machine {
	a, b := NewMachine(), NewMachine()
	serve := func(m *Machine, at grid.Slot) {
		p := m.place(at)
		p.serve(stampedSlot(currentCopy))
	}
	freeze := func(m *Machine, at grid.Slot, epoch uint64) {
		p := m.place(at)
		p.page[p.at].move = &move{epoch: epoch, out: &outgoing{held: stampedSlot(int64(epoch))}}
	}
	install := func(m *Machine, at grid.Slot, epoch uint64) {
		p := m.place(at)
		p.page[p.at].move = &move{epoch: epoch, in: &incoming{slot: stampedSlot(int64(epoch)), whole: true, next: 1}}
	}
	serve(a, 0)
	serve(b, 1)
	install(b, 2, currentCopy) // the source has dropped it
	freeze(a, 3, staleCopy)
	serve(b, 3)
	serve(a, 4)
	install(b, 4, staleCopy)
	freeze(a, 5, currentCopy)
	install(b, 5, staleCopy)
	freeze(a, 6, currentCopy) // both copies are valid
	install(b, 6, currentCopy)
	return []*Machine{a, nil, b}
}

func snapshotsOf(shards []*Machine) func(int) (io.ReadCloser, error) {
	return func(number int) (io.ReadCloser, error) {
		if shards[number] == nil {
			return nil, nil
		}
		var b bytes.Buffer
		_, err := shards[number].Clone().Encode(&b)
		return io.NopCloser(&b), err
	}
}

// TestStreamSlots checks that each slot's newest copy is passed once, whichever shard is read first, and that the
// earlier slots have left memory by then.
func TestStreamSlots(t *testing.T) {
	shards := migratingShards()
	for range 2 {
		slices.Reverse(shards)
		passed := map[grid.Slot]weak.Pointer[slot.Slot]{}
		err := StreamSlots(len(shards), nil, snapshotsOf(shards), func(at grid.Slot, s *slot.Slot) error {
			runtime.GC()
			for earlier, p := range passed {
				if p.Value() != nil {
					t.Errorf("slot %d is still in memory at slot %d", earlier, at)
				}
			}
			if _, twice := passed[at]; twice || s.Stamp() != currentCopy {
				t.Errorf("slot %d: got the copy of time %d; repeated: %v", at, s.Stamp(), twice)
			}
			passed[at] = weak.Make(s)
			return nil
		})
		got := slices.Sorted(maps.Keys(passed))
		if err != nil || !slices.Equal(got, []grid.Slot{0, 1, 2, 3, 4, 5, 6}) {
			t.Errorf("got the slots %v, %v", got, err)
		}
	}
}

func TestStreamSlotsStopsAtAnError(t *testing.T) {
	shards, failure := migratingShards(), errors.New("failure")
	for last := 1; last <= 7; last++ {
		calls := 0
		err := StreamSlots(len(shards), nil, snapshotsOf(shards), func(grid.Slot, *slot.Slot) error {
			calls++
			if calls == last {
				return failure
			}
			return nil
		})
		if !errors.Is(err, failure) || calls != last {
			t.Errorf("call %d failed: got %v after %d calls", last, err, calls)
		}
	}
}
