package disk

import (
	"errors"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A write to a full disk first gets space by deleting the ballast (reserve) file, and a later write has to wait. Once
// GiveUp is called for a shutdown, the waiting write must fail with ErrGivenUp, and nothing more may be written.
func TestWhoGivesUpWaitsNoMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newSmallDisk(10_000)
		s, _ := watch(t, d, SpaceOptions{FreeMin: 1000, BallastBytes: 500})
		defer s.Close()
		if !s.retry(syscall.ENOSPC, true) || s.Stats().Ballast {
			t.Fatal("the ballast was not given up for a write")
		}
		d.use(9500) // leave no room to recreate the ballast file
		failures := make(chan error, 2)
		latch := NewLatch(func(err error) { failures <- err })
		latch.Arm()
		half := &halfWriter{FS: d}
		f, err := NewGuard(half, latch, s, nil).Create("a", vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		half.full.Store(true)
		written := make(chan error, 1)
		go func() { _, err := f.Write([]byte("one whole sentence")); written <- err }()
		time.Sleep(time.Minute)
		synctest.Wait()
		if len(written) > 0 || s.Stats().Waiting != 1 {
			t.Fatalf("the write does not wait: %+v", s.Stats())
		}
		s.GiveUp()
		s.GiveUp()
		<-written
		if err := <-failures; !errors.Is(err, ErrGivenUp) || !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("latched: %v", err)
		}
		half.full.Store(false)
		_, _ = f.Write([]byte(" more"))
		if b := readAll(t, d, "a"); b != "one whole" || len(failures) > 0 {
			t.Errorf("on the disk is %q; there were %d more failures", b, len(failures))
		}
		if s.retry(syscall.ENOSPC, true) {
			t.Error("a later write waits")
		}
		_ = f.Close()
	})
}

// ErrGivenUp means that a write stopped waiting for disk space at shutdown, which is harmless. A failed sync or another
// disk error during the shutdown must not be reported as ErrGivenUp.
func TestGivingUpExcusesNoFailedSync(t *testing.T) {
	s, _ := watch(t, vfs.NewMem(), SpaceOptions{BallastBytes: -1})
	defer s.Close()
	s.GiveUp()
	g := NewGuard(vfs.NewMem(), NewLatch(func(error) {}), s, nil)
	_ = g.once("sync", "a", func() error { return syscall.ENOSPC }, nothing)
	if err := g.latch.Err(); err == nil || errors.Is(err, ErrGivenUp) {
		t.Errorf("a sync: %v", err)
	}
	if broken := errors.New("broken"); errors.Is(s.explain(broken), ErrGivenUp) {
		t.Error("a broken disk is excused")
	}
}

// stuck is a disk that is too full even to remove a file, as can happen on a copy-on-write file system.
type stuck struct{ *smallDisk }

func (stuck) Remove(string) error { return syscall.ENOSPC }

func TestABallastThatCannotBeGivenUpEndsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := stuck{newSmallDisk(10_000)}
		s, _ := watch(t, d, SpaceOptions{FreeMin: 1000, BallastBytes: 500})
		defer s.Close()
		again := make(chan bool, 1)
		go func() { again <- s.retry(syscall.ENOSPC, true) }()
		synctest.Wait()
		if len(again) > 0 {
			t.Fatalf("the write does not wait: tried again %v", <-again)
		}
		if !<-again {
			t.Error("the write is not tried again")
		}
	})
}
