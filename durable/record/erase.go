package record

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	// eraseEvery is how often EraseIfDue works. It may rewrite all the tables, so it is rare, but
	// docs/howto/deletion.md promises that deleted rows are gone within six days.
	eraseEvery = 5 * 24 * time.Hour
	// eraseStepBytes is roughly how much of the tables is compacted at once.
	eraseStepBytes = 32 << 20
	// erasedName is a file in Pebble's directory with the start of the last complete erasure, in
	// Unix µs. It keeps restarts from postponing the next one.
	erasedName = "ERASED"
	// erasedBytesMax fits any int64 in decimal.
	erasedBytesMax = 32
)

// EraseIfDue removes the bytes of deleted and overwritten rows from Pebble's files, where they
// would otherwise stay until enough new rows are written. Before each step, it passes the space
// that the step needs to checkRoom, and stops at an error. Calls must not overlap.
func (s *Store) EraseIfDue(ctx context.Context, checkRoom func(bytes int64) error) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	last, err := s.readErased()
	if errors.Is(err, fs.ErrNotExist) {
		last = s.opened
		err = s.writeErased(last)
	}
	if err != nil {
		return err
	}
	now := s.clock.Micros()
	isPlausible := last <= now // a wrong clock must not postpone the erasure
	if isPlausible && now-last < eraseEvery.Microseconds() {
		return nil
	}
	if err := s.erase(ctx, checkRoom); err != nil {
		return fmt.Errorf("compact the record tables: %w", err)
	}
	return s.writeErased(now)
}

func (s *Store) erase(ctx context.Context, checkRoom func(int64) error) error {
	// This flushes the memtables, so it comes first: compactAll finds its ranges in the sstables.
	if err := s.fs.EraseWALs(ctx, s.pebble, s.pebble.AsyncFlush); err != nil {
		return err
	}
	if err := s.compactAll(ctx, checkRoom); err != nil {
		return err
	}
	marked, err := s.markUnerased()
	if err != nil || !marked {
		return err
	}
	return s.compactAll(ctx, checkRoom)
}

// compactAll moves all data to Pebble's last level. It works on one key range at a time, since a
// compaction deletes its input only at its end.
func (s *Store) compactAll(ctx context.Context, checkRoom func(int64) error) error {
	levels, err := s.pebble.SSTables()
	if err != nil {
		return err
	}
	tables := slices.Concat(levels...)
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int {
		return bytes.Compare(a.Smallest.UserKey, b.Smallest.UserKey)
	})
	start := []byte{0}
	var size uint64
	for _, t := range tables {
		end := t.Smallest.UserKey
		if size >= eraseStepBytes && bytes.Compare(start, end) < 0 {
			if err := s.compact(ctx, start, end, size, checkRoom); err != nil {
				return err
			}
			start = end
			size = 0
		}
		size += t.Size
	}
	return s.compact(ctx, start, []byte{0xff}, size, checkRoom)
}

func (s *Store) compact(
	ctx context.Context, start, end []byte, size uint64, checkRoom func(int64) error,
) error {
	if err := checkRoom(int64(size)); err != nil {
		return err
	}
	return errors.Join(s.pebble.Compact(ctx, start, end, false), s.latch.Err())
}

// noKeySuffix makes any key one that the store never uses.
const noKeySuffix = "\x00\xffno such key"

// markUnerased makes the next compaction rewrite the last level's sstables that still have deleted
// data: rows that a View was reading, or the keys of deletions that were moved there as they are.
// Pebble rewrites such a file only if a newer key falls into it.
func (s *Store) markUnerased() (marked bool, err error) {
	levels, err := s.pebble.SSTables(pebble.WithProperties())
	if err != nil {
		return false, err
	}
	for _, t := range levels[len(levels)-1] {
		if t.Properties.NumDeletions == 0 && t.Properties.SnapshotPinnedKeys == 0 {
			continue
		}
		key := slices.Concat(t.Smallest.UserKey, []byte(noKeySuffix))
		if err := s.pebble.Delete(key, pebble.NoSync); err != nil {
			return false, err
		}
		marked = true
	}
	return marked, s.syncs.views.expire() // an older snapshot would keep these deletions
}

// readErased returns 0 if the file is damaged, so that an erasure is due.
func (s *Store) readErased() (int64, error) {
	f, err := s.fs.FS.Open(s.erasedPath)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, erasedBytesMax))
	micros, _ := strconv.ParseInt(string(text), 10, 64)
	return micros, err
}

// writeErased needs no sync, because a lost write only makes the next erasure due earlier.
func (s *Store) writeErased(micros int64) error {
	f, err := s.fs.FS.Create(s.erasedPath, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(strconv.AppendInt(nil, micros, 10))
	return errors.Join(err, f.Close())
}
