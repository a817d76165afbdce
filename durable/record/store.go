package record

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Store implements record.Store on Pebble. It is safe for concurrent use.
type Store struct {
	clock    clock.Clock
	log      *slog.Logger
	latch    *disk.Latch
	lock     io.Closer
	fs       *disk.Guard
	pebble   *pebble.DB
	formats  disk.Formats
	raising  chan struct{} // serializes calls to Raise
	stalls   *disk.Stalls
	mark     *mark                  // the high-water mark file; nil until opened
	shapes   atomic.Pointer[shapes] // table layouts; replaced only under the write lock
	syncs    *syncer
	writing  chan struct{}            // the write lock
	applied  atomic.Pointer[writeSet] // the last commit that Pebble and the row cache both have
	rowCache *rowCache
	scratch  sync.Pool // of *scratch
	appends  appends
	seeks    pebble.IterOptions // constant options for point lookups
	count    counters
	last     uint64 // number of the last transaction at the time of Open

	opened     int64  // the time of Open, in µs
	erasedPath string // see erasedName

	calls atomic.Int64  // twice the number of calls in progress, plus closedBit
	over  chan struct{} // closed when the last call ends after Close
}

// closedBit is set in Store.calls by Close.
const closedBit = 1

// oneCall is what a call adds to Store.calls. It leaves closedBit alone.
const oneCall = 2

var _ record.Store = (*Store)(nil)

// Last returns the number of the last transaction that the store had when it was opened.
func (s *Store) Last() uint64 { return s.last }

// View implements record.Store.
func (s *Store) View(ctx context.Context, f func(record.Reader) error) error {
	began := s.clock.Micros()
	return s.end(&s.count.views, began, s.view(ctx, f))
}

func (s *Store) view(ctx context.Context, f func(record.Reader) error) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	x := &tx{Attempt: record.NewAttempt(ctx), store: s, shapes: s.shapes.Load()}
	// Take the snapshot only after loading the table layouts. Any index that a layout lists as
	// built is then complete in the snapshot.
	x.from = s.syncs.views.take(s.pebble)
	defer x.release()
	// Note the newest transaction that the snapshot may contain. We wait below until that
	// transaction is durable, so that the caller never acts on data that a crash could lose.
	seen := s.syncs.begun.Load()
	err := x.Begin()
	if err == nil {
		err = x.End(f(x))
	}
	if failed := errors.Join(x.release(), s.syncs.wait(seen)); failed != nil {
		return refused(failed)
	}
	return err
}

// enter registers a running call, so that Close waits for it. It fails if the store is closed or
// has failed.
func (s *Store) enter() error {
	if err := s.latch.Err(); err != nil {
		return refused(err)
	}
	for {
		calls := s.calls.Load()
		if calls&closedBit != 0 {
			return errClosed()
		}
		if s.calls.CompareAndSwap(calls, calls+oneCall) {
			return nil
		}
	}
}

func (s *Store) leave() {
	if s.calls.Add(-oneCall) == closedBit {
		close(s.over)
	}
}

// closing reports whether Close has been called.
func (s *Store) closing() bool { return s.calls.Load()&closedBit != 0 }

// fail permanently marks the store as failed, and returns the error to give to the caller.
func (s *Store) fail(err error) error { return refused(s.latch.Fail(err)) }

// Close waits for running transactions, rejects new ones and closes the files. After a disk failure
// it still releases everything, and returns that failure.
func (s *Store) Close() error {
	before := s.calls.Or(closedBit)
	if before&closedBit != 0 {
		return errClosed()
	}
	if before > 0 {
		<-s.over
	}
	err := s.closeFiles()
	if err != nil {
		err = s.latch.Fail(fmt.Errorf("close the record tables: %w", err))
	}
	// Report the original disk failure, because any error from closing Pebble is only a consequence
	// of that failure.
	return errors.Join(cmp.Or(s.latch.Err(), err), s.lock.Close())
}

// closeFiles closes Pebble and the high-water mark file.
func (s *Store) closeFiles() error {
	s.fs.Hurry()
	var err error
	if s.syncs != nil {
		err = s.syncs.views.expire()
	}
	err = errors.Join(err, s.pebble.Close())
	if s.mark != nil {
		err = errors.Join(err, s.mark.close())
	}
	return err
}

func errClosed() error {
	return fault.New(fault.Unavailable, "the record tables are closed: the node is stopping")
}

// refused returns the error for a call that was not executed because of a disk failure.
func refused(err error) error { return diskError(err, false) }

// unknown returns the error for an Update whose outcome is unknown because of a disk failure.
func unknown(err error) error { return diskError(err, true) }

func diskError(err error, unknown bool) error {
	if _, ok := errors.AsType[*fault.Error](err); ok {
		return err
	}
	return fmt.Errorf("%w: %w", &fault.Error{
		Code: fault.Unavailable, Unknown: unknown,
		Message: "the node is stopping because its disk failed; retry after it restarts",
	}, err)
}
