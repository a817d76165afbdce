package account

import (
	"math/rand/v2"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestDrawnNames(t *testing.T) {
	const names = 20_000
	var d drawn
	source, draws, seen := rand.NewChaCha8([32]byte{}), 0, map[string]bool{}
	for range names {
		at := grid.Slot(source.Uint64() % grid.Slots)
		name := d.take(at, func(b []byte) {
			draws++
			_, _ = source.Read(b)
		})
		if seen[name] || grid.SlotOf(name) != at || CheckName(name) != nil {
			t.Fatalf("%q is repeated, invalid or not in slot %d", name, at)
		}
		seen[name] = true
	}
	if draws > 30*names {
		t.Errorf("%d draws per name", draws/names)
	}
}
