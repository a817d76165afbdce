package serve

import (
	"runtime"
	"testing"
)

func TestShareOfGarbage(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	for name, c := range map[string]struct {
		heap
		want int
	}{
		"empty":                 {heap{0, 0, 16 * gib}, 400},
		"small":                 {heap{8 * mib, 8 * mib, 16 * gib}, 200},
		"few sessions":          {heap{32 * mib, 30 * mib, 16 * gib}, 50},
		"leaderboards":          {heap{16 * gib, 64 * mib, 16 * gib}, 25},
		"many sessions":         {heap{2 * gib, gib + 32*mib, 16 * gib}, 150},
		"little memory is free": {heap{2 * gib, gib, 3 * gib}, 50},
		"over the limit":        {heap{2 * gib, gib, -gib}, 25},
	} {
		if got := c.gcPercent(garbageMin); got != c.want {
			t.Errorf("%s: %d %%, want %d %%", name, got, c.want)
		}
	}
}

func TestMeasureTellsPointersFromBytes(t *testing.T) {
	pointers, bytes := make([]*int, 8<<20), make([]byte, 256<<20)
	runtime.GC()
	var h heap
	h.measure()
	if h.live < 320<<20 || h.scanned < 64<<20 || h.scanned >= 256<<20 || h.room <= 0 {
		t.Errorf("%+v for 64 MiB of pointers and 256 MiB of bytes", h)
	}
	runtime.KeepAlive(pointers)
	runtime.KeepAlive(bytes)
}
