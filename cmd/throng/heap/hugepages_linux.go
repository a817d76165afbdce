package heap

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"os"
	"runtime/metrics"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/thronggrid/throng/grid/clock"
)

const (
	// hugeBytes is the size of a huge page where a small one has smallBytes.
	hugeBytes  = 2 << 20
	smallBytes = 4 << 10
	// absentMax is how many small pages a huge one may lack: they become resident with it.
	absentMax = hugeBytes / smallBytes / 8
	// hugeFrom is the live heap from which huge pages gain something.
	hugeFrom = 32 << 20
	// collapseBytesMax is how much is collapsed at a time. Who touches it meanwhile waits.
	collapseBytesMax = 2 * hugeBytes
	// restShare is how many times as long as it has worked the goroutine rests.
	restShare = 20
	// refusedPause is how long the kernel is left alone when it has found no huge page.
	refusedPause = time.Minute

	hugeSetting = "/sys/kernel/mm/transparent_hugepage/enabled"
)

// UseHugePages has the kernel collapse the dense parts of a large heap into huge pages, until ctx
// is done: an update of a large board misses the TLB at each step otherwise. It does so only where
// the system leaves that to programs. GODEBUG=disablethp=1 in the environment wins.
//
// MADV_HUGEPAGE would be simpler. But then a page fault of an event loop may compact memory, and
// the kernel fills again what the collector has given back.
func UseHugePages(ctx context.Context) {
	// A kernel without the file has no huge pages; one before Linux 6.1 cannot collapse.
	setting, _ := os.ReadFile(hugeSetting)
	known := madvise(span{}, unix.MADV_COLLAPSE) == nil
	if known && bytes.Contains(setting, []byte("[madvise]")) && os.Getpagesize() == smallBytes {
		go collapseOften(ctx)
	}
}

// collapseOften collapses after collections: a heap that needs none does not change.
func collapseOften(ctx context.Context) {
	now := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"}}
	for seen := uint64(0); rest(ctx, lookEvery); {
		metrics.Read(now)
		cycles, live, mapped := now[0].Value.Uint64(), now[1].Value.Uint64(), now[2].Value.Uint64()
		if cycles != seen && live >= hugeFrom {
			seen = cycles
			collapse(ctx, uintptr(mapped))
		}
	}
}

// collapse goes once through the mappings of the process. Those of more than twice as much as the
// runtime has mapped are not its own, but the race detector's, say.
func collapse(ctx context.Context, mapped uintptr) {
	maps, _ := os.ReadFile("/proc/self/maps")
	began := time.Now()
	for m := range anonymous(maps) {
		if m.to-m.from > 2*mapped {
			continue
		}
		for s := range m.dense() {
			if madvise(s, unix.MADV_COLLAPSE) == unix.ENOMEM {
				rest(ctx, refusedPause)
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

// span is a range of addresses.
type span struct{ from, to uintptr }

// anonymous yields the writable mappings without a file that /proc/self/maps lists.
func anonymous(maps []byte) iter.Seq[span] {
	return func(yield func(span) bool) {
		for line := range bytes.Lines(maps) {
			var s span
			_, err := fmt.Sscanf(string(line), "%x-%x rw-p 00000000 00:00 0", &s.from, &s.to)
			if err == nil && !yield(s) {
				return
			}
		}
	}
}

// dense yields the huge pages of a span that are all but resident, some neighbours at a time.
func (s span) dense() iter.Seq[span] {
	return func(yield func(span) bool) {
		for at := (s.from + hugeBytes - 1) &^ (hugeBytes - 1); at < s.to; {
			run := span{at, at}
			for run.to-at < collapseBytesMax && run.to+hugeBytes <= s.to && isDense(run.to) {
				run.to += hugeBytes
			}
			if run.to > at && !yield(run) {
				return
			}
			at = max(run.to, at+hugeBytes)
		}
	}
}

// isDense says whether the huge page at an address is all but resident.
func isDense(at uintptr) bool {
	var pages [hugeBytes / smallBytes]byte
	_, _, errno := unix.Syscall(unix.SYS_MINCORE, at, hugeBytes, uintptr(unsafe.Pointer(&pages)))
	return errno == 0 && bytes.Count(pages[:], []byte{0}) <= absentMax
}

func madvise(s span, advice uintptr) error {
	if _, _, errno := unix.Syscall(unix.SYS_MADVISE, s.from, s.to-s.from, advice); errno != 0 {
		return errno
	}
	return nil
}

// rest waits for a while; false if ctx is done before.
func rest(ctx context.Context, d time.Duration) bool {
	return clock.Wait(clock.Real(), d, ctx.Done())
}
