package heap

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"iter"
	"os"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/thronggrid/throng/grid/clock"
)

const (
	// hugeBytes is the size of a huge page where a small one has smallBytes.
	hugeBytes  = 2 << 20
	smallBytes = 4 << 10
	// absentMax is how many small pages a huge one may lack. They become resident with it, unknown
	// to the runtime: so few that the default memory_limit leaves room for them.
	absentMax = hugeBytes / smallBytes / 10
	// hugeFrom is the live heap from which huge pages gain something.
	hugeFrom = 32 << 20

	// collapseEvery is the least time between two passes through the heap.
	collapseEvery = 5 * time.Second
	// restShare is how many times as long as it has worked a pass rests. While a page is collapsed
	// all page faults of the process may wait.
	restShare = 30
	// refusedPause is how long the kernel is left alone when it has no huge page to give.
	refusedPause = time.Minute
)

// UseHugePages has the kernel collapse the dense parts of a large heap into huge pages, until ctx
// is done: each step through a large board misses the TLB otherwise. It does so only where the
// system leaves that to programs, and not with GODEBUG=disablethp=1 in the environment.
//
// MADV_HUGEPAGE would be simpler. But then a page fault of an event loop may compact memory, and
// the kernel fills again what the collector has given back.
func UseHugePages(ctx context.Context) {
	// A kernel without the file has no huge pages.
	setting, _ := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	wanted := bytes.Contains(setting, []byte("[madvise]")) &&
		!slices.Contains(strings.Split(os.Getenv("GODEBUG"), ","), "disablethp=1")
	if wanted && os.Getpagesize() == smallBytes && collapse(0, 0) == 0 { // since Linux 6.1
		go collapseOften(ctx)
	}
}

// collapseOften makes a pass after collections: a heap that needs none does not change.
func collapseOften(ctx context.Context) {
	now := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"}}
	for seen := uint64(0); rest(ctx, collapseEvery); {
		metrics.Read(now)
		cycles, live, mapped := now[0].Value.Uint64(), now[1].Value.Uint64(), now[2].Value.Uint64()
		if cycles != seen && live >= hugeFrom {
			seen = cycles
			pass(ctx, uintptr(mapped))
		}
	}
}

// pass goes once through the mappings of the process. Those of more than twice as much as the
// runtime has mapped are not its own, but the race detector's, say.
func pass(ctx context.Context, mapped uintptr) {
	pagemap, err := os.Open("/proc/self/pagemap") // mincore is not allowed to systemd's services
	if err != nil {
		return
	}
	defer pagemap.Close()
	maps, _ := os.ReadFile("/proc/self/maps")
	began := time.Now()
	for m := range anonymous(maps) {
		if m.to-m.from > 2*mapped {
			continue
		}
		for at := range m.dense(pagemap) {
			if errno := collapse(at, hugeBytes); errno == unix.ENOMEM || errno == unix.EBUSY {
				rest(ctx, refusedPause) // the machine is short of memory, or the control group
				return
			}
			if worked := time.Since(began); worked >= time.Millisecond {
				if !rest(ctx, restShare*worked) {
					return
				}
				began = time.Now()
			}
		}
	}
}

// mapping is a range of addresses.
type mapping struct{ from, to uintptr }

// anonymous yields the writable mappings without a file that /proc/self/maps lists.
func anonymous(maps []byte) iter.Seq[mapping] {
	return func(yield func(mapping) bool) {
		for line := range bytes.Lines(maps) {
			var m mapping
			_, err := fmt.Sscanf(string(line), "%x-%x rw-p 00000000 00:00 0", &m.from, &m.to)
			if err == nil && !yield(m) {
				return
			}
		}
	}
}

// dense yields the addresses of the huge pages in a mapping that are all but resident. A pagemap
// has eight bytes for each small page, little-endian here, whose highest bit says that it is.
func (m mapping) dense(pagemap io.ReaderAt) iter.Seq[uintptr] {
	return func(yield func(uintptr) bool) {
		pages := make([]byte, hugeBytes/smallBytes*8)
		first := (m.from + hugeBytes - 1) &^ (hugeBytes - 1)
		for at := first; at+hugeBytes <= m.to; at += hugeBytes {
			if _, err := pagemap.ReadAt(pages, int64(at/smallBytes*8)); err != nil {
				return
			}
			absent := 0
			for page := range slices.Chunk(pages, 8) {
				absent += int(^page[7] >> 7)
			}
			if absent <= absentMax && !yield(at) {
				return
			}
		}
	}
}

// collapse asks for huge pages. What is one already stays as it is.
func collapse(at, size uintptr) unix.Errno {
	_, _, errno := unix.Syscall(unix.SYS_MADVISE, at, size, unix.MADV_COLLAPSE)
	return errno
}

// rest waits for a while; false if ctx is done before.
func rest(ctx context.Context, d time.Duration) bool {
	return clock.Wait(clock.Real(), d, ctx.Done())
}
