package directory

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

// TestLimitDependsOnLevel checks that feature level 3 lists, and restores, more parties than level 2 allows.
func TestLimitDependsOnLevel(t *testing.T) {
	d := New()
	add := func(level uint64) error {
		n, k := d.byKey.Len(), []byte(key(grid.StreamParty, 0))
		k[1], k[2], k[3] = byte(n>>16), byte(n>>8), byte(n)
		body := new(Entry).appendRest(pack.AppendBytes(pack.AppendArray(nil, entryFields), k))
		_, err := d.Apply(&grid.Turn{FeatureLevel: level}, kindUpdate, body, nil)
		return err
	}
	for range 1 << 16 {
		if err := add(2); err != nil {
			t.Fatal(err)
		}
	}
	if add(2) == nil {
		t.Error("level 2 exceeded its limit")
	}
	if err := add(3); err != nil || gridtest.Recode(t, Decode, d).byKey.Len() != 1<<16+1 {
		t.Errorf("level 3 lists %d parties: %v", d.byKey.Len(), err)
	}
}
