package memory

import (
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/fault"
)

func refused(t *testing.T, when string, g *gate.Gate, want bool) {
	t.Helper()
	err := g.Check(gate.Grows)
	if (err != nil) != want || (g.Check(gate.Enters) != nil) != want {
		t.Errorf("%s: %v", when, err)
	}
	if f := fault.Of(err); err != nil && (f.Code != fault.ResourceExhausted || f.Retry == 0 ||
		!strings.Contains(f.Message, "memory_limit")) {
		t.Errorf("%s: %v", when, err)
	}
	if err := g.Check(gate.Frees); err != nil {
		t.Errorf("%s: what frees: %v", when, err)
	}
}

// Writes are rejected above the memory limit, and accepted again below 90% of it.
func TestWatcherClosesAndOpensTheGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var used atomic.Int64
		var g gate.Gate
		w, err := Watch(Options{Clock: clock.Real(), Gate: &g, LimitBytes: 1000,
			InUse: used.Load, Collect: func() {}})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			used int64
			high bool
		}{{900, false}, {1000, false}, {1001, true}, {1000, true}, {900, true}, {899, false}, {1000, false}} {
			used.Store(c.used)
			time.Sleep(2 * measureEvery)
			synctest.Wait()
			refused(t, "", &g, c.high)
			if s := w.Stats(); s.High != c.high || s.UsedBytes != c.used || (s.HighFor > 0) != c.high {
				t.Errorf("%d in use: %+v", c.used, s)
			}
		}
		used.Store(2000)
		time.Sleep(2 * measureEvery)
		synctest.Wait()
		w.Close()
		refused(t, "closed", &g, false)
		time.Sleep(time.Minute)
		refused(t, "long closed", &g, false)
	})
}

// While writes are being rejected, the Watcher forces garbage collections, but spends only a small fraction of the time
// on them.
func TestWatcherCollectsWhileItRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var used, collected atomic.Int64
		var g gate.Gate
		const takes = 200 * time.Millisecond
		w, err := Watch(Options{Clock: clock.Real(), Gate: &g, LimitBytes: 1000, InUse: used.Load,
			Collect: func() { collected.Add(1); time.Sleep(takes) }})
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		time.Sleep(time.Minute)
		if n := collected.Load(); n != 0 {
			t.Errorf("%d collections with the gate open", n)
		}
		used.Store(1001)
		time.Sleep(time.Minute)
		if n := collected.Load(); n < 10 || n > int64(time.Minute/takes/collectShare)+1 {
			t.Errorf("%d collections in a minute, of %v each", n, takes)
		}
	})
}

// Live memory counts as in use, and garbage does not.
func TestInUseIsWhatIsKept(t *testing.T) {
	const bytes = 64 << 20
	s := newSampler()
	runtime.GC()
	before := s.inUse()
	kept := make([]byte, bytes)
	for i := range kept {
		kept[i] = 1
	}
	runtime.GC()
	if n := s.inUse() - before; n < bytes*9/10 || n > bytes*3/2 {
		t.Errorf("%d bytes more are in use, %d are kept", n, bytes)
	}
	runtime.KeepAlive(kept)
	kept = nil
	runtime.GC()
	if n := s.inUse() - before; n > bytes/4 {
		t.Errorf("%d bytes more are in use, none is kept", n)
	}
}

// Watch sets the runtime's soft limit 10% above the memory limit, unless the soft limit is already lower. Close
// restores the previous value.
func TestTheRuntimeGetsTheLimit(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(before)
	debug.SetMemoryLimit(30 << 30)
	var watchers []*Watcher
	for _, limit := range []int64{10 << 30, 10 << 30, 20 << 30} {
		w, err := Watch(Options{Clock: clock.Real(), Gate: &gate.Gate{}, LimitBytes: limit})
		if err != nil {
			t.Fatal(err)
		}
		watchers = append(watchers, w)
		if got := debug.SetMemoryLimit(-1); got != 11<<30 {
			t.Errorf("limit %d: the runtime has %d", limit, got)
		}
	}
	for i, want := range []int64{11 << 30, 30 << 30, 30 << 30} {
		watchers[(i+2)%3].Close() // close the watchers in the order 2, 0, 1
		if got := debug.SetMemoryLimit(-1); got != want {
			t.Errorf("close %d: the runtime has %d, want %d", i, got, want)
		}
	}
}

func TestHowMuchMemoryThereIs(t *testing.T) {
	if n, ok := parseMeminfo([]byte("MemFree: 3 kB\nMemTotal:  24680448 kB\n"), "MemTotal:"); !ok || n != 24680448<<10 {
		t.Errorf("machine: %d, %v", n, ok)
	}
	for _, bad := range []string{"", "MemTotal:\n", "MemTotal: x kB\n", "MemTotal: 1 MB\n"} {
		if n, ok := parseMeminfo([]byte(bad), "MemTotal:"); ok {
			t.Errorf("%q: %d", bad, n)
		}
	}
	if n, err := Total(); err != nil || n < 64<<20 {
		t.Errorf("this machine has %d bytes, %v", n, err)
	}
}
