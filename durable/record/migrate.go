package record

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid/record"
)

// Raise irreversibly upgrades the file format and the tables to a feature level (see disk.Formats
// and record.Version). It blocks until new indexes are built, while transactions continue. After a
// crash or Close, the next call resumes the work.
func (s *Store) Raise(level uint64) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	s.raising <- struct{}{}
	defer func() { <-s.raising }()
	if err := s.formats.Raise(s.pebble, level); err != nil {
		return err
	}
	for _, t := range s.shapes.Load().tables() {
		if err := s.migrate(t, level); err != nil {
			return fmt.Errorf("migrate table %s to feature level %d: %w", t.Name, level, err)
		}
	}
	return nil
}

// migrate upgrades a table to a feature level, one version at a time.
func (s *Store) migrate(t *record.Table, level uint64) error {
	for {
		at := s.shapes.Load().of[t]
		if at.built < at.kept {
			if err := s.build(t); err != nil {
				return err
			}
			continue
		}
		if at.version >= t.VersionAt(level) {
			return nil
		}
		if err := s.upgrade(newShape(t, at.id, at.version+1)); err != nil {
			return err
		}
	}
}

// upgrade stores a table's next schema version. Existing rows are not rewritten; they get the new
// columns when they are read. Later writes update the new indexes, and Store.build backfills those
// indexes with the existing rows.
func (s *Store) upgrade(to *shape) error {
	s.migrationLog(to).Info("migrating a record table to a new schema version", "table", to.Name,
		"version", to.version)
	return s.step(func(b *pebble.Batch) (*shape, error) {
		entry := catalogEntry{to.id, schema.Encode(to.At(to.version))}
		err := b.Set(catalogKey(to.Name), entry.encode(to.Name), nil)
		if to.Versions[to.version-2].Indexes == 0 {
			return to, err
		}
		key := buildKey(to.id)
		return to.building(), errors.Join(err, b.Set(key, encodeBuild(key, nil), nil))
	})
}

// migrationLog returns the logger for the progress of a table's migration. It discards the messages
// about an empty table, which takes no time, so that a new node starts quietly.
func (s *Store) migrationLog(at *shape) *slog.Logger {
	low, high := at.bounds(record.Bounds{Index: record.ByKey})
	empty := true
	err := disk.Scan(s.pebble, low, high, func(_, _ []byte) error {
		empty = false
		return disk.ErrStop
	})
	if empty && err == nil {
		return slog.New(slog.DiscardHandler)
	}
	return s.log
}

// step runs one migration transaction. The callback fills the batch and returns the table's new
// layout, or nil if the layout is unchanged.
func (s *Store) step(f func(*pebble.Batch) (*shape, error)) error {
	n, err := s.apply(f)
	if err == nil {
		err = s.syncs.sync(n)
	}
	if err != nil {
		return refused(err)
	}
	return nil
}

func (s *Store) apply(f func(*pebble.Batch) (*shape, error)) (n uint64, err error) {
	s.writing <- struct{}{}
	defer s.unlockWrites()
	b := s.pebble.NewBatch()
	defer b.Close()
	to, err := f(b)
	if err != nil {
		return 0, err
	}
	if n, err = s.syncs.apply(b); err == nil && to != nil {
		s.shapes.Store(s.shapes.Load().with(to))
	}
	return n, err
}
