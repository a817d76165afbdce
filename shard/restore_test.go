package shard

import (
	"bytes"
	"cmp"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// When loading a slot from a checkpoint is retried, data from different attempts must not be mixed. A late attempt must
// not replace a slot that is already loaded.
func TestLoadingASlotIsSafeToRepeat(t *testing.T) {
	m := AwaitingMachines(NewRestoringTable(1, 2, 1), 1)[0]
	defer m.Close()
	var data []byte
	parts := Parts{Send: func(_ uint64, b []byte) error { data = b; return nil }}
	if err := parts.Copy(slot.New(), nil); err != nil {
		t.Fatal(err)
	}
	start := slot.Move{Data: data[:8]}
	end := slot.Move{Number: 1, Sum: nextSum(0, data[:8]), Data: data[8:]}
	for i, c := range []struct {
		kind           grid.Kind
		body           slot.Move
		ok             bool
		loaded, served int
	}{
		{slot.KindMoveLoad, end, false, 0, 0},
		{slot.KindMoveLoad, slot.Move{Data: data[:7]}, true, 0, 0},
		{slot.KindMoveLoad, end, false, 0, 0},
		{slot.KindMoveActivate, slot.Move{}, false, 0, 0},
		{slot.KindMoveLoad, start, true, 0, 0},
		{slot.KindMoveLoad, end, true, 1, 0},
		{slot.KindMoveLoad, start, true, 1, 0},
		{slot.KindDue, slot.Move{}, false, 1, 0},
		{slot.KindMoveActivate, slot.Move{}, true, 1, 1},
		{slot.KindMoveLoad, start, true, 1, 1},
	} {
		c.body.Epoch = RestoreEpoch
		out := m.apply(1, &slot.Command{Slot: 5, Kind: c.kind, Body: c.body.Append(nil)}, nil)
		var b bytes.Buffer // every step must survive a snapshot
		_, encodeErr := m.Clone().Encode(&b)
		_, err := m.Decode(&b)
		loaded, served := grid.Slots-len(m.Awaited()), len(m.Slots())
		err = cmp.Or(encodeErr, err)
		if err != nil || (out[0] == 0) != c.ok || loaded != c.loaded || served != c.served {
			t.Fatalf("step %d: outcome %q, %d loaded, %d served, %v", i, out, loaded, served, err)
		}
	}
}

func FuzzRestoringTable(f *testing.F) {
	f.Add(NewRestoringTable(3, 2, 7).Loaded(1).Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if table, err := DecodeTable(b); err == nil {
			again, err := DecodeTable(table.Append(nil))
			if err != nil || !reflect.DeepEqual(again.Restore(), table.Restore()) {
				t.Errorf("the restore changed in a round trip: %v", err)
			}
		}
	})
}
