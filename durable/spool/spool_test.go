package spool

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/grid/core/clock"
)

// world is a test fixture that runs a Spool with a fake disk and a fake receiver, in simulated time.
type world struct {
	*testing.T
	*Spool
	fs                  *vfs.MemFS
	away, tight, broken atomic.Bool
	stuck               atomic.Bool // the receiver does not answer
	slow                atomic.Bool // a write takes a minute
	sent                int

	mu       sync.Mutex
	got, log bytes.Buffer
	aside    bytes.Buffer
	rejects  func(lines []byte) bool // chooses the batches to reject; nil accepts all
}

const bytesMax = 2 << 20

func inWorld(t *testing.T, f func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, fs: vfs.NewCrashableMem()}
		w.open()
		defer func() { w.Close() }()
		f(w)
	})
}

func (w *world) open() {
	faults := errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite && w.slow.Load() {
			time.Sleep(time.Minute)
		}
		if op.Kind == errorfs.OpFileWrite && w.broken.Load() {
			return errorfs.ErrInjected
		}
		return nil
	})
	var err error
	w.Spool, err = Open(Options{FS: errorfs.Wrap(w.fs, faults), Dir: "events", BytesMax: bytesMax,
		DiskLow: w.tight.Load, Deliver: w.receive, Clock: clock.Real(), Random: func(int64) int64 { return 0 },
		DeadLetter: w.setAside, Logger: slog.New(slog.NewTextHandler(w, nil))})
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(b)
}

func (w *world) logged(text string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Count(w.log.String(), text)
}

func (w *world) receive(ctx context.Context, lines []byte) error {
	if w.stuck.Load() {
		<-ctx.Done()
		return ctx.Err()
	}
	if w.away.Load() || len(lines) > BatchBytesMax && count(lines) > 1 {
		return errors.New("away")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.rejects != nil && w.rejects(lines) {
		return rejection{}
	}
	w.got.Write(lines)
	return nil
}

// lines returns a range of numbered lines of 1 KiB each.
func lines(from, to int) (b []byte) {
	for i := from; i < to; i++ {
		b = fmt.Appendf(b, "%-1023d\n", i)
	}
	return b
}

// send queues the next n lines and waits until they are written.
func (w *world) send(n int) {
	w.Take(lines(w.sent, w.sent+n))
	w.sent += n
	synctest.Wait()
}

// want waits a minute and checks the lines received since the last call.
func (w *world) want(parts ...[]byte) {
	w.Helper()
	time.Sleep(time.Minute)
	w.mu.Lock()
	defer w.mu.Unlock()
	if want := bytes.Join(parts, nil); !bytes.Equal(w.got.Bytes(), want) {
		w.Fatalf("got %d lines, want %d, or others; the log:\n%s", count(w.got.Bytes()), count(want), &w.log)
	}
	w.got.Reset()
}

// restart simulates a power loss, runs the callback and reopens the spool.
func (w *world) restart(change func()) {
	left := w.fs.CrashClone(vfs.CrashCloneCfg{})
	w.Close()
	w.fs = left
	change()
	w.away.Store(false)
	w.open()
}

func (w *world) overwrite(name string, at int64, b []byte) {
	f, err := w.fs.OpenReadWrite("events/"+name, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.WriteAt(b, at)
	}
	if err != nil || f.Close() != nil {
		w.Fatal(err)
	}
}

func TestOutlastsItsReceiver(t *testing.T) {
	inWorld(t, func(w *world) {
		w.away.Store(true)
		w.send(1500)
		w.want()
		if s := w.Stats(); s.Age != time.Minute || s.BacklogBytes < 1500<<10 || s.Failures < 10 || s.Failures > 20 {
			w.Errorf("%+v", s)
		}
		w.away.Store(false)
		w.want(lines(0, 1500))
		s := w.Stats()
		if s != (Stats{Emitted: 1500, Delivered: 1500, Failures: s.Failures}) || w.logged("\n") != 2 {
			w.Errorf("%+v, and %d lines of log", s, w.logged("\n"))
		}
		if names, _ := w.fs.List("events"); len(names) != 2 {
			w.Errorf("left are %v", names)
		}
		w.Close()
		w.open()
		w.send(1)
		w.want(lines(1500, 1501))
	})
}

func TestDeliveredLinesLeaveTheDisk(t *testing.T) {
	inWorld(t, func(w *world) {
		w.away.Store(true)
		w.send(3)
		time.Sleep(2 * segmentAgeMax)
		w.away.Store(false)
		w.want(lines(0, 3))
		w.send(2)
		w.want(lines(3, 5))
		time.Sleep(segmentAgeMax)
		names, _ := w.fs.List("events")
		for _, name := range names {
			if info, err := w.fs.Stat("events/" + name); err != nil || info.Size() > markBytes {
				w.Errorf("%s still has lines: %v", name, err)
			}
		}
		w.restart(func() {})
		w.send(1)
		time.Sleep(time.Minute)
		w.mu.Lock()
		defer w.mu.Unlock()
		if !bytes.HasSuffix(w.got.Bytes(), lines(5, 6)) {
			w.Error("a later line is not delivered")
		}
	})
}

func TestDropsWhatHasNoRoom(t *testing.T) {
	for name, most := range map[string]int{"full": bytesMax, "short of space": DiskLowBytesMax} {
		inWorld(t, func(w *world) {
			w.away.Store(true)
			w.tight.Store(most == DiskLowBytesMax)
			for range 3000 {
				w.send(1)
			}
			w.want()
			kept := most / (1024 + headBytes)
			if s := w.Stats(); s.Dropped != uint64(3000-kept) || w.logged(name) != 1 || w.logged("no longer") != 0 {
				w.Errorf("%s: %+v", name, s)
			}
			w.away.Store(false)
			w.want(lines(0, kept))
			if w.logged(fmt.Sprint(`no longer being dropped" dropped=`, 3000-kept)) != 1 {
				w.Errorf("%s: the end is not logged", name)
			}
		})
	}
}

func TestNeverWaitsForTheDisk(t *testing.T) {
	inWorld(t, func(w *world) {
		w.slow.Store(true)
		begun := time.Now()
		w.send(1)
		for some := lines(0, 1024); w.Stats().Dropped == 0; {
			w.Take(some)
		}
		if s := w.Stats(); time.Since(begun) > 0 || s.Emitted-s.Dropped != 1+WaitingBytesMax>>10 {
			w.Errorf("%+v after %v", s, time.Since(begun))
		}
		w.slow.Store(false)
	})
}

func TestLongLine(t *testing.T) {
	inWorld(t, func(w *world) {
		long := append(bytes.Repeat([]byte("x"), 4*BatchBytesMax), '\n')
		w.away.Store(true)
		w.send(2)
		w.Take(long)
		w.send(2)
		if n := len(w.disk.segments); n != 2 {
			w.Errorf("%d files, want a new one after the long line", n)
		}
		w.away.Store(false)
		w.want(lines(0, 2), long, lines(2, 4))
	})
}

func TestGoesOnAfterFailures(t *testing.T) {
	inWorld(t, func(w *world) {
		w.send(1)
		w.broken.Store(true)
		w.send(2)
		w.send(1)
		w.broken.Store(false)
		w.Take(append(make([]byte, LineBytesMax), '\n'))
		w.send(1)
		w.want(lines(0, 1), lines(4, 5))
		if s := w.Stats(); s.Dropped != 4 || s.BacklogBytes != 0 {
			w.Errorf("%+v", s)
		}
	})
}

func TestAfterACrash(t *testing.T) {
	const record = 1024 + headBytes
	for name, c := range map[string]struct {
		change  func(*world)
		kept    int
		dropped uint64
	}{
		"nothing else":   {func(*world) {}, 3, 0},
		"a torn end":     {func(w *world) { w.overwrite(nameOf(0), 3*record, []byte{0, 0, 4, 0, 1}) }, 3, 1},
		"zeros":          {func(w *world) { w.overwrite(nameOf(0), 3*record, make([]byte, 4096)) }, 3, 1},
		"a flipped byte": {func(w *world) { w.overwrite(nameOf(0), record+100, []byte{'x'}) }, 1, 1},
		"a damaged mark": {func(w *world) { w.overwrite(markName, 0, []byte("not the mark")) }, 3, 0},
		"a mark ahead":   {func(w *world) { w.overwrite(markName, 0, appendMark(nil, 9*record)) }, 0, 0},
		"a stranger":     {func(w *world) { w.overwrite(".DS_Store", 0, []byte("x")) }, 3, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.away.Store(true)
				for range 3 {
					w.send(1)
				}
				time.Sleep(syncEvery + time.Millisecond)
				w.restart(func() { c.change(w) })
				w.send(1)
				w.want(lines(0, c.kept), lines(3, 4))
				if s := w.Stats(); s.Dropped != c.dropped || s.BacklogBytes != 0 {
					w.Errorf("%+v", s)
				}
			})
		})
	}
}

func TestCloseDeliversOrKeeps(t *testing.T) {
	inWorld(t, func(w *world) {
		w.Take(lines(0, 1000))
		w.Close()
		w.want(lines(0, 1000))
		w.stuck.Store(true)
		w.open()
		w.Take(lines(1000, 1001))
		begun := time.Now()
		if w.Close(); time.Since(begun) != drainTimeout {
			w.Errorf("closed after %v", time.Since(begun))
		}
		w.stuck.Store(false)
		w.open()
		w.want(lines(1000, 1001))
	})
}

// FuzzRecord checks that a decoded record re-encodes to the same bytes.
func FuzzRecord(f *testing.F) {
	f.Add(appendRecord(nil, []byte("{}\n"), 7))
	f.Add(bytes.Repeat([]byte{0xff}, 20))
	f.Fuzz(func(t *testing.T, b []byte) {
		lines, micros, size := cutRecord(b)
		if size > 0 && !bytes.Equal(appendRecord(nil, lines, micros), b[:size]) {
			t.Errorf("%x", b)
		}
	})
}
