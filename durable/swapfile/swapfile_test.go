package swapfile

import (
	"bytes"
	"errors"
	"log/slog"
	"runtime"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/durable/disk"
)

func mustOpen(t *testing.T, fs vfs.FS) *Disk {
	t.Helper()
	d, err := Open(fs, "data", func(err error) { t.Error(err) }, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// TestPiecesComeBack checks that swapped data can be read back, and that unreferenced files are deleted.
func TestPiecesComeBack(t *testing.T) {
	fs := vfs.NewMem()
	for range 2 { // the second Open must clean up the files left by the first
		d := mustOpen(t, fs)
		const pieces, size = 80, 2 << 20
		all := make([]interface{ Bytes() []byte }, pieces)
		for i := range all {
			b := bytes.Repeat([]byte{byte(i)}, size)
			if all[i] = d.Put(b); all[i] == nil {
				t.Fatal("refused")
			}
			clear(b) // Put must have copied the data
		}
		for i, p := range all {
			if b := p.Bytes(); len(b) != size || b[0] != byte(i) || b[size-1] != byte(i) {
				t.Errorf("piece %d comes back as %x…", i, b[:8])
			}
		}
		if files, err := fs.List("data/swap"); err != nil || len(files) != 3 {
			t.Errorf("there are %v, %v", files, err)
		}
		clear(all)
		left := 0
		for range 100 { // poll, because cleanups run asynchronously after garbage collection
			runtime.GC()
			files, err := fs.List("data/swap")
			if left = len(files); err != nil || left == 0 {
				break
			}
			runtime.Gosched()
		}
		if left != 0 {
			t.Errorf("%d files are left of pieces that nobody has", left)
		}
		runtime.KeepAlive(d) // as a running node does
	}
}

func TestDeletingAFileDoesNotBlockPut(t *testing.T) {
	var d *Disk
	wasLocked := make(chan bool, 1)
	d = mustOpen(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpRemove {
			isFree := d.mu.TryLock()
			if isFree {
				d.mu.Unlock()
			}
			wasLocked <- !isFree
		}
		return nil
	})))
	d.Put([]byte("unreferenced"))
	runtime.GC()
	if <-wasLocked {
		t.Error("the file was deleted under the lock")
	}
	runtime.KeepAlive(d) // as a running node does
}

// TestAFullDiskRefuses checks that Put returns nil on a full disk, so that the caller keeps its data in memory.
func TestAFullDiskRefuses(t *testing.T) {
	full := false
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full && op.Kind == errorfs.OpFileWriteAt {
			return errors.New("no space left")
		}
		return nil
	}))
	d := mustOpen(t, fs)
	before := d.Put([]byte("before"))
	full = true
	if p := d.Put([]byte("meanwhile")); p != nil {
		t.Error("a full disk took a piece")
	}
	full = false
	after := d.Put([]byte("after"))
	if string(before.Bytes()) != "before" || string(after.Bytes()) != "after" {
		t.Errorf("came back: %q and %q", before.Bytes(), after.Bytes())
	}
}

// TestSpaceIsReused discards 99 of every 100 stored values, and checks that their file space is reused.
func TestSpaceIsReused(t *testing.T) {
	d := mustOpen(t, vfs.NewMem())
	var kept []interface{ Bytes() []byte }
	f, _ := d.fileFor(1024)
	for round := range 20 {
		kept = append(kept, d.Put(bytes.Repeat([]byte{byte(round)}, 1000)))
		for range 99 {
			d.Put(make([]byte, 1000))
		}
		for pieces := 0; pieces != len(kept); runtime.GC() {
			d.mu.Lock()
			pieces = f.pieces
			d.mu.Unlock()
		}
	}
	for round, p := range kept {
		if b := p.Bytes(); b[999] != byte(round) || f.bytes > 120<<10 {
			t.Errorf("value %d comes back as %d from a file of %d bytes", round, b[999], f.bytes)
		}
	}
}

func TestDamageIsFatal(t *testing.T) {
	d := mustOpen(t, vfs.NewMem())
	var fatal error
	d.fatal = func(err error) { fatal = err }
	p := d.Put([]byte("score 1"))
	_, _ = d.files[0].WriteAt([]byte("9"), 6)
	if b := p.Bytes(); fatal == nil || b[0] != 0 {
		t.Errorf("got %q, %v", b, fatal)
	}
}

// TestShortLivedValuesLeaveNoFile checks that neither a small file nor a long-lived value keeps their space in use.
func TestShortLivedValuesLeaveNoFile(t *testing.T) {
	fs := vfs.NewMem()
	d := mustOpen(t, fs)
	parts := d.Separate("parts-")
	parts.Put([]byte("short"))
	kept := d.Put([]byte("long"))
	var names []string
	for until := time.Now().Add(time.Minute); len(names) != 1 && time.Now().Before(until); runtime.GC() {
		names, _ = fs.List(d.dir)
	}
	runtime.KeepAlive(parts)
	if len(names) != 1 || names[0] != "000000" {
		t.Errorf("the files are %v", names)
	}
	if string(kept.Bytes()) != "long" {
		t.Errorf("came back: %q", kept.Bytes())
	}
}

func TestLowDiskRefusesNewValuesButNotErasure(t *testing.T) {
	fs := vfs.NewMem()
	fs.TestingSetDiskUsage(vfs.DiskUsage{TotalBytes: 1 << 30, AvailBytes: 1 << 20})
	d := mustOpen(t, disk.Room{Free: 1 << 20, Min: 1000, Kept: 1200}.ReserveFor(fs, "data").FS(fs))
	kept := d.Put([]byte("kept"))
	freed := d.Put([]byte("deleted")).(*piece)
	fs.TestingSetDiskUsage(vfs.DiskUsage{TotalBytes: 1 << 30, AvailBytes: 1100})
	freed.release(freed.size)
	err := d.EraseFreed()
	left := make([]byte, freed.size)
	_, _ = freed.file.ReadAt(left, freed.at)
	if err != nil || string(left) == "deleted" || d.Put([]byte("new")) != nil {
		t.Errorf("the file holds %q: %v", left, err)
	}
	runtime.KeepAlive(kept)
	runtime.KeepAlive(freed)
}
