package disk

import (
	"context"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// EraseWALs flushes db, and replaces the write-ahead log files that Pebble keeps for reuse. Their
// old records would otherwise stay until new ones overwrite them. The callback must call
// db.AsyncFlush. Calls must not overlap.
func (g *Guard) EraseWALs(
	ctx context.Context, db *pebble.DB, startFlush func() (<-chan struct{}, error),
) error {
	g.noReuse.Store(true)
	defer g.noReuse.Store(false)
	flush := func() error {
		done, err := startFlush()
		if err != nil {
			return err
		}
		select {
		case <-done:
			return g.latch.Err()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	if err := flush(); err != nil {
		return err
	}
	// Every earlier file now waits for reuse, and each flush takes the oldest.
	for range db.Metrics().WAL.ObsoleteFiles {
		if err := flush(); err != nil {
			return err
		}
	}
	return nil
}

// replaceWAL is like ReuseForWrite, but the new file has nothing of the old one.
func replaceWAL(fs vfs.FS, oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := fs.RemoveAll(oldname); err != nil { // unlike Remove, it can be retried
		return nil, err
	}
	return fs.Create(newname, c)
}
