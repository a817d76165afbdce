package index

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
)

// followEvery is how often an index polls for changed objects when there are no queries. Polling
// keeps the index from falling too far behind.
const followEvery = time.Second

// follower keeps one storage index up to date by following its collection's change journal.
type follower struct {
	Definition
	options *Options
	journal storage.Journal
	stop    context.CancelFunc
	wake    chan struct{}
	stale   atomic.Bool // the index must be rebuilt
	updated func()      // called after each successful update
	// filter is the Filter of the index's newest definition.
	filter atomic.Pointer[func(context.Context, *storage.Object) bool]

	// Indexes.mu guards these fields.
	loaded   bool      // the index has been complete at least once
	previous *follower // the version that answers until then, or nil

	mu    sync.Mutex
	next  *round // the next index update, which new queries wait for
	stats Stats  // statistics as of the last index update

	// Only the follower's goroutine uses these fields.
	entries *entries // nil if the index must be rebuilt
	at      storage.Position
}

// round is one update of an index from the change journal. The other fields are valid once the done
// channel is closed.
type round struct {
	done chan struct{}
	root *node // a snapshot of the index
	err  error
}

func newRound() *round { return &round{done: make(chan struct{})} }

var errReplaced = fault.New(fault.Unavailable, "the index was removed or replaced; retry")

// current returns a view of the index that includes every write acknowledged before the call.
func (f *follower) current(ctx context.Context) (*node, error) {
	f.mu.Lock()
	r := f.next
	f.poke()
	f.mu.Unlock()
	select {
	case <-r.done:
		return r.root, r.err
	case <-ctx.Done():
		return nil, &fault.Error{Code: fault.Unavailable, Retry: followEvery,
			Message: "the index " + f.Name + " is still loading; retry later"}
	}
}

func (f *follower) poke() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// run updates the index, periodically and on demand, until the context ends.
func (f *follower) run(ctx context.Context) {
	timer := f.options.Clock.AfterFunc(followEvery, f.poke)
	defer timer.Stop()
	for failing := false; ; {
		f.mu.Lock()
		r := f.next
		select {
		case <-f.wake: // discard any pending wake-up, since an update is about to run
		default:
		}
		if ctx.Err() == nil {
			f.next = newRound()
		}
		// On shutdown, no next update is created. Later queries then get this final update's error
		// without waiting.
		last := f.next == r
		f.mu.Unlock()
		if !last {
			r.err = f.catchUp(ctx)
		}
		switch {
		case ctx.Err() != nil:
			r.err = errReplaced
		case r.err == nil:
			r.root = f.entries.snapshot()
			f.updated()
		case !failing:
			f.options.Log.Warn("a storage index cannot be brought up to date", "index", f.Name,
				"error", r.err)
		}
		failing = r.err != nil
		f.count(failing)
		close(r.done)
		if last {
			return
		}
		timer.Reset(followEvery)
		select {
		case <-f.wake:
		case <-ctx.Done():
		}
	}
}

func (f *follower) catchUp(ctx context.Context) error {
	if !f.stale.Swap(false) && f.entries != nil {
		if err := f.follow(ctx); !errors.Is(err, storage.ErrBehind) {
			return err
		}
	}
	began := f.options.Clock.Micros()
	f.entries = newEntries()
	if err := f.load(ctx, began); err != nil {
		f.entries = nil
		return err
	}
	f.options.Log.Info("a storage index is loaded", "index", f.Name, "entries", len(f.entries.byID),
		"bytes", f.entries.bytes,
		"took", time.Duration(f.options.Clock.Micros()-began)*time.Microsecond)
	return nil
}

// follow applies the objects that have changed since the last update to the index.
func (f *follower) follow(ctx context.Context) (err error) {
	f.at, err = f.journal.Follow(ctx, f.at, f.Key, func(id storage.ObjectID, o *storage.Object) {
		if e := f.admit(ctx, o); e != nil {
			f.entries.put(e, f.Entries)
		} else {
			f.entries.remove(id)
		}
	})
	return err
}

// load fills an empty index with the collection's newest objects. It catches up with the change
// journal after each page of objects, because the journal retains only a limited number of changes.
func (f *follower) load(ctx context.Context, now int64) (err error) {
	if err = f.journal.Begin(ctx, now); err == nil {
		f.at, err = f.journal.Position(ctx)
	}
	var cursor []byte
	for room := true; room && err == nil; room = room && cursor != nil {
		var ids []storage.ObjectID
		if ids, cursor, err = f.journal.Newest(ctx, f.Key, cursor); err != nil {
			return err
		}
		err = f.journal.Read(ctx, ids, func(_ storage.ObjectID, o *storage.Object) bool {
			if e := f.admit(ctx, o); e != nil {
				room = f.entries.put(e, f.Entries) && len(f.entries.byID) < f.Entries
			}
			return room
		})
		if err == nil {
			err = f.follow(ctx)
		}
	}
	return err
}

// admit returns the index entry for o, or nil if o was deleted or should not be indexed.
func (f *follower) admit(ctx context.Context, o *storage.Object) *entry {
	filter := *f.filter.Load()
	if o == nil || filter != nil && !filter(ctx, o) {
		return nil
	}
	return entryOf(&f.Definition, o)
}
