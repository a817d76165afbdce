package serve

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/thronggrid/throng/shard/memory"
)

const (
	// gcPercentMin is the lowest GC percentage (GOGC). It suffices for a heap with few pointers,
	// such as large leaderboards, which is cheap to collect.
	gcPercentMin = 25
	// garbageMin is the minimum heap growth between collections, so that a small node does not
	// collect constantly.
	garbageMin = 16 << 20
	// scriptsGarbageMin is the minimum heap growth between collections if Lua modules are
	// configured. It is higher because Lua allocates heavily, and each collection pauses all
	// requests.
	scriptsGarbageMin = 64 << 20
	// A collection takes time in proportion to the bytes that may hold pointers. Beyond the first
	// scannedCheap of them, each one earns garbagePerScanned bytes of growth, if memory is free.
	scannedCheap      = 32 << 20
	garbagePerScanned = 3
	// gcPercentMax caps the GC percentage for a nearly empty heap.
	gcPercentMax = 400
	tuneInterval = time.Second
)

// heap describes the Go heap, in bytes.
type heap struct {
	live    int64
	scanned int64 // the part of live that may hold pointers
	room    int64 // how far the heap could grow beyond live
}

// tuneGC adjusts the GC percentage to the heap and the free memory in the background, until ctx is
// done. It does nothing if GOGC is set.
func tuneGC(ctx context.Context, scripts bool) {
	if os.Getenv("GOGC") != "" {
		return
	}
	share, least := gcPercentMin, int64(garbageMin)
	if scripts {
		least = scriptsGarbageMin
	}
	debug.SetGCPercent(share)
	go func() {
		ticker := time.NewTicker(tuneInterval)
		defer ticker.Stop()
		var h heap
		for {
			select {
			case <-ticker.C:
			case <-ctx.Done():
				return
			}
			h.measure()
			// SetGCPercent stops the world, so skip small changes
			if next := h.gcPercent(least); next*10 > share*11 || next*11 < share*10 {
				share = next
				debug.SetGCPercent(share)
			}
		}
	}()
}

// measure updates h. The runtime's memory limit follows memory_limit; see package memory.
func (h *heap) measure() {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
		{Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(samples)
	of := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	live, scanned, held, limit := of(0), of(1), of(2)+of(3), of(4)
	// The runtime's figure includes garbage, so take it only just after a collection.
	if live != h.live {
		h.live, h.scanned = live, min(scanned, live)
	}
	if h.room = limit - live; h.scanned > scannedCheap {
		if available, known := memory.Available(); known {
			h.room = min(h.room, available+held-live)
		}
	}
}

// gcPercent returns the GC percentage for the heap, which may always grow by the given number of
// bytes between collections. Garbage takes at most a third of the room, because the page cache and
// other processes need memory too.
func (h *heap) gcPercent(least int64) int {
	garbage := max(least, min((h.scanned-scannedCheap)*garbagePerScanned, h.room/3))
	return int(min(max(garbage*100/max(1, h.live), gcPercentMin), gcPercentMax))
}

// raiseProcs doubles GOMAXPROCS, unless the environment sets it, and returns the original value.
// The extra capacity is needed because event loops and fdatasync calls count against GOMAXPROCS
// even while they block in the kernel.
func raiseProcs() (cores int) {
	cores = runtime.GOMAXPROCS(0)
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2 * cores)
	}
	return cores
}
