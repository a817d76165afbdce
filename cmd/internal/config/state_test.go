package config

import (
	"slices"
	"strconv"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// TestEveryBoundHasItsKey checks that the configuration key named in each limit's error message really sets that limit.
func TestEveryBoundHasItsKey(t *testing.T) {
	for b := range grid.Bound(len(grid.Limits{})) {
		set := 3
		unit := ""
		switch b {
		case grid.TailBytesBound, grid.DataBytesBound, grid.MetadataBytesBound:
			set = 50_000
		case grid.TransactionBytesBound:
			set = 10 << 20
		case grid.PatienceBound:
			set, unit = 3e9, "ns"
		}
		c, err := Load(Sources{Flags: []Setting{{b.Key(), strconv.Itoa(set) + unit}}})
		if err != nil {
			t.Error(err)
			continue
		}
		if got := grid.Limits(c.State); got.Of(b) != set {
			t.Errorf("%s is set to %d and is %d", b.Key(), set, got.Of(b))
		}
		at := slices.IndexFunc(c.Keys(), func(k Key) bool { return k.Name == b.Key() })
		if !c.Keys()[at].Reloadable {
			t.Errorf("%s cannot be changed while running", b.Key())
		}
	}
}
