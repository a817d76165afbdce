package record

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
)

// dirName is Pebble's subdirectory in the data directory.
const dirName = "records"

// Open opens or creates the record tables of a data directory.
func Open(o Options) (*Store, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	dir := o.FS.PathJoin(o.Dir, dirName)
	if err := disk.MakeDir(o.FS, dir); err != nil {
		return nil, err
	}
	lock, err := pebble.LockDirectory(dir, o.FS)
	if err != nil {
		return nil, disk.LockError("the record tables in "+dir, err)
	}
	if !o.NoCompactions {
		if err := finishDiscard(o); err != nil {
			return nil, errors.Join(err, lock.Close())
		}
	}
	s := &Store{clock: o.Clock, log: o.Logger, latch: disk.NewLatch(o.Fatal), lock: lock,
		formats: o.Formats, raising: make(chan struct{}, 1), writing: make(chan struct{}, 1),
		rowCache: newRowCache(o.CacheBytes / 2),
		seeks:    pebble.IterOptions{UseL6Filters: true}}
	s.applied.Store(new(writeSet))
	s.opened = o.Clock.Micros()
	s.erasedPath = o.FS.PathJoin(dir, erasedName)
	s.over = make(chan struct{})
	s.fs = disk.NewGuard(o.FS, s.latch, o.Space, nil)
	options, stalls := pebbleOptions(o, s.fs, s.latch)
	s.stalls = stalls
	s.appends.least = int(o.MemTableBytes / busyShare)
	options.EventListener.FlushBegin = s.appends.flushBegins
	options.Experimental.SpanPolicyFunc = s.appends.tableEnd
	options.Lock = lock
	if s.pebble, err = pebble.Open(dir, options); err != nil {
		err = disk.Damage(dir, s.latch, err)
		return nil, errors.Join(fmt.Errorf("open the record tables in %s: %w", dir, err),
			lock.Close())
	}
	if err := disk.Damage(dir, s.latch, s.open(o)); err != nil {
		return nil, fmt.Errorf("open the record tables in %s: %w", dir,
			errors.Join(err, s.closeFiles(), lock.Close()))
	}
	s.latch.Arm()
	s.fs.Pace(o.Clock, s.pebble)
	return s, nil
}

// open loads the catalog, checks that no acknowledged transaction was lost, and creates missing
// tables.
func (s *Store) open(o Options) error {
	var c catalog
	if err := c.load(s.pebble); err != nil {
		return err
	}
	last, err := lastNumber(s.pebble)
	if err != nil {
		return err
	}
	s.last = last
	var acknowledged uint64
	if s.mark, acknowledged, err = openMark(s.fs, o.Dir); err != nil {
		return err
	}
	// Before any write below, which would replace the mark and so hide a loss.
	if err := check(last, acknowledged); err != nil {
		return err
	}
	s.syncs = newSyncer(s.pebble, s.latch, s.mark, &s.count.syncs, last)
	b := s.pebble.NewBatch()
	defer b.Close()
	all, err := c.complete(o.Tables, b)
	if err != nil {
		return err
	}
	if err := c.others(all); err != nil {
		return err
	}
	s.shapes.Store(all)
	if !b.Empty() {
		n, err := s.syncs.apply(b)
		if err != nil {
			return err
		}
		return s.syncs.sync(n)
	}
	// While opening, Pebble flushed and synced everything in its log, so the last transaction is
	// durable.
	return errors.Join(s.mark.write(last), s.latch.Err())
}
