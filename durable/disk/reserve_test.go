package disk

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// delayedFile takes a second for each write, and only then uses the disk's space.
type delayedFile struct{ disk *smallDisk }

func (f delayedFile) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	f.disk.mu.used += int64(len(b))
	return len(b), nil
}

func TestWritersDoNotOvershootTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newSmallDisk(10_000)
		s, g := watch(t, d, SpaceOptions{FreeMin: 1000, BallastBytes: -1})
		defer s.Close()
		for range 20 {
			go func() {
				var err error
				for err == nil {
					_, err = s.Reserve().Writer(delayedFile{d}).Write(make([]byte, 300))
				}
			}()
		}
		time.Sleep(time.Minute)
		if free := s.Stats().FreeBytes; free < 1200 || free >= 1500 {
			t.Errorf("the writers left %d bytes, want 1200 and less than one write more", free)
		}
		refuses(t, "after background work", g, false, false, false)
	})
}

func TestReserveRefusesWithoutWaitingForAPoll(t *testing.T) {
	d := newSmallDisk(100 << 20)
	s, _ := watch(t, d, SpaceOptions{FreeMin: 10 << 20, BallastBytes: -1})
	defer s.Close()
	fs := s.Reserve().FS(d)
	created, _ := fs.Create("a", vfs.WriteCategoryUnspecified)
	opened, _ := fs.OpenReadWrite("b", vfs.WriteCategoryUnspecified)
	d.use(87 << 20)
	_, errWrite := created.Write(make([]byte, 2<<20))
	_, errWriteAt := opened.WriteAt(make([]byte, 2<<20), 0)
	const want = "not enough disk space: 2.0 MiB is needed, 13.0 MiB is free, and 12.0 MiB must stay free " +
		"(disk_free_min is 10.0 MiB)"
	for _, err := range []error{errWrite, errWriteAt} {
		if !IsFull(err) || err.Error() != want {
			t.Errorf("got %v", err)
		}
	}
	if _, err := created.Write(make([]byte, 1<<20)); err != nil {
		t.Errorf("a write that fits: %v", err)
	}
}

func TestReserveLeavesRoomForAMissingBallast(t *testing.T) {
	d := newSmallDisk(10_000)
	d.use(8600)
	s, _ := watch(t, d, SpaceOptions{FreeMin: 1000, BallastBytes: 500})
	defer s.Close()
	_, err := s.Reserve().Writer(io.Discard).Write([]byte{1})
	if refusal, is := errors.AsType[*NoRoomError](err); !is || refusal.Kept != 1700 {
		t.Errorf("got %v", err)
	}
}

func TestReserveIgnoresOtherDisks(t *testing.T) {
	d := newSmallDisk(1 << 30)
	s, _ := watch(t, d, SpaceOptions{BallastBytes: -1})
	defer s.Close()
	r := s.Reserve()
	if r.For(d, "backups") != r || r.Room().ReserveFor(d, "backups").Room() != r.Room() {
		t.Error("a directory on the same disk has no reserve")
	}
	if other := newSmallDisk(2 << 30); r.For(other, "backups") != nil || r.Room().ReserveFor(other, "backups") != nil {
		t.Error("a directory on another disk has a reserve")
	}
}
