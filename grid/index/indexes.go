package index

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
)

// keepEvery is how often a node marks the change journals of its indexed collections as in use.
// Unused journals are eventually dropped.
const keepEvery = time.Hour

// Options configures New.
type Options struct {
	Records record.Store // if nil, queries return an error
	Clock   clock.Clock
	Log     *slog.Logger
}

// Indexes holds a node's storage indexes. It is safe for concurrent use.
type Indexes struct {
	options Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mu     sync.RWMutex
	byName map[string]*follower // nil until Set is called
}

// New returns an empty set of indexes. Call Set to define them and Close to stop them.
func New(o Options) *Indexes {
	if o.Records == nil {
		o.Records = record.None{}
	}
	x := &Indexes{options: o}
	x.ctx, x.stop = context.WithCancel(context.Background())
	return x
}

// Set replaces the index definitions. An existing index is kept if its definition is unchanged and
// has no filter. All other indexes are built in the background, while their previous versions go on
// answering. If the definitions are invalid, Set returns an error and changes nothing.
func (x *Indexes) Set(all []Definition) error {
	if err := Check(all...); err != nil {
		return err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.ctx.Err() != nil {
		return nil
	}
	was := x.byName
	if was == nil {
		x.running.Go(x.keepJournals)
	}
	x.byName = make(map[string]*follower, len(all))
	for _, d := range all {
		x.byName[d.Name] = x.replace(was[d.Name], d)
		delete(was, d.Name)
	}
	for _, f := range was {
		f.dropPrevious()
		f.stop()
	}
	return nil
}

// replace returns the index for a definition, given the present one or nil. The caller holds mu.
func (x *Indexes) replace(old *follower, d Definition) *follower {
	if old != nil && old.same(&d) {
		return old
	}
	f := x.follow(d)
	if old != nil && !old.loaded { // the last deploy's index is still being built
		old.stop()
		old = old.previous
	}
	switch {
	case old == nil:
	case old.Collection == d.Collection && old.Key == d.Key:
		old.filter.Store(&d.Filter) // the old filter's modules are about to be unloaded
		f.previous = old
	default:
		old.stop()
	}
	return f
}

func (x *Indexes) follow(d Definition) *follower {
	ctx, stop := context.WithCancel(x.ctx)
	f := &follower{Definition: d, options: &x.options, stop: stop, next: newRound(),
		journal: storage.Journal{Store: x.options.Records, Collection: d.Collection},
		wake:    make(chan struct{}, 1)}
	f.filter.Store(&d.Filter)
	f.updated = sync.OnceFunc(func() { x.markLoaded(f) })
	x.running.Go(func() { f.run(ctx) })
	return f
}

// markLoaded lets an index take over from its previous version.
func (x *Indexes) markLoaded(f *follower) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byName[f.Name] == f { // otherwise a newer version has inherited f.previous
		f.loaded = true
		f.dropPrevious()
	}
}

// dropPrevious stops the index's previous version. The caller holds Indexes.mu.
func (f *follower) dropPrevious() {
	if f.previous != nil {
		f.previous.stop()
		f.previous = nil
	}
}

// serving returns the version of an index that should answer a request, or nil if there is none.
func (x *Indexes) serving(r *FindRequest, q *query.Query) *follower {
	x.mu.RLock()
	defer x.mu.RUnlock()
	f := x.byName[r.Index]
	if f != nil && f.previous != nil && f.previous.standsIn(&f.Definition, q, r.Order) {
		return f.previous
	}
	return f
}

// keepJournals periodically marks the change journals that this node's indexes need as in use, and
// drops unused journals. It runs until Close is called.
func (x *Indexes) keepJournals() {
	for clock.Wait(x.options.Clock, keepEvery, x.ctx.Done()) {
		var needed []string
		x.mu.Lock()
		for _, f := range x.byName {
			needed = append(needed, f.Collection)
		}
		x.mu.Unlock()
		// The error can be ignored: the call is repeated in an hour, and each index already logs
		// database failures.
		_ = storage.KeepJournals(x.ctx, x.options.Records, needed, x.options.Clock.Micros())
	}
}

// Close stops all indexes and waits until they no longer use the record tables.
func (x *Indexes) Close() {
	x.mu.Lock()
	x.stop()
	x.mu.Unlock()
	x.running.Wait()
}

// Rebuild reads all indexes again, because the database has gone back in time.
func (x *Indexes) Rebuild() {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, f := range x.byName {
		f.stale.Store(true)
		f.dropPrevious()
	}
}
