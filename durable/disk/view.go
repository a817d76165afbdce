package disk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// viewCacheBytes is the block cache size of a View, which mostly reads sequentially.
const viewCacheBytes = 8 << 20

// View is a read-only Pebble instance. It replays the WAL in memory, takes no lock and changes no
// files.
type View struct {
	*pebble.DB
	fs    vfs.FS
	dir   string
	latch *Latch
}

// OpenView opens a Pebble directory read-only. No other process may have the directory open; see
// LockHolder. If damage prevents opening, the error is a *CorruptionError.
func OpenView(fs vfs.FS, dir string) (*View, error) {
	v := &View{fs: ReadOnly(fs), dir: dir, latch: NewLatch(func(error) {})}
	o := &pebble.Options{FS: v.fs, ReadOnly: true, CacheSize: viewCacheBytes, MaxOpenFiles: 128,
		FormatMajorVersion: OwnFormats().At(1)}
	o.Logger = engine{what: dir, log: slog.New(slog.DiscardHandler), latch: v.latch}
	// Reads already return corruption errors, so disable Pebble's own handler for corruption.
	o.EventListener = &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}}
	var err error
	if v.DB, err = pebble.Open(dir, o); err != nil {
		return nil, fmt.Errorf("open %s: %w", dir, v.Damage(err))
	}
	return v, nil
}

// Damage converts a read error into a *CorruptionError if it indicates corruption.
func (v *View) Damage(err error) error { return Damage(v.dir, v.latch, err) }

// VerifyTables checks the checksums of all sstables, including obsolete data that no read would
// reach. It passes each error to the callback.
func (v *View) VerifyTables(damaged func(error)) {
	levels, err := v.SSTables()
	if err != nil {
		damaged(v.Damage(err))
		return
	}
	for _, t := range slices.Concat(levels...) {
		path := v.fs.PathJoin(v.dir, t.BackingSSTNum.String()+".sst")
		if err := v.verifyTable(path); err != nil {
			damaged(Corrupt(path, err.Error()))
		}
	}
}

func (v *View) verifyTable(path string) error {
	f, err := v.fs.Open(path)
	if err != nil {
		return err
	}
	file, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(context.Background(), file, sstable.ReaderOptions{})
	if err != nil {
		return err // NewReader has closed the file
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
