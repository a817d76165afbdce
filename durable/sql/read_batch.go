package sql

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/grid/record"
)

// rounds batches the key lookups of Views that read only once. A batch is called a round and runs
// as one transaction, which reads duplicate keys once. Lookups that arrive while a round is running
// join the next round.
//
// Unlike a cache, batching cannot return stale rows, because a round starts only after all its
// lookups were requested.
type rounds struct {
	store *Store

	mu      sync.Mutex
	waiting []*round
	running int
}

const (
	// roundKeysMax limits the keys in one batch of lookups, to bound its memory.
	roundKeysMax = 64
	// joinKeysMax is the maximum number of keys in a lookup that is batched with others. Larger
	// lookups gain nothing from batching.
	joinKeysMax = 16
)

// round is a batch of lookups that share one transaction.
type round struct {
	of     []*wanted
	keys   int
	done   chan struct{}
	broken error // set if the batch's transaction failed

	// rounds.mu guards the fields below.
	waits  int // number of waiting callers
	cancel context.CancelCauseFunc
}

// wanted holds one table's distinct keys and results within a batch of lookups.
type wanted struct {
	shape *shape
	at    map[string]int // maps an encoded key to its index in the slices below
	keys  [][]record.Value
	rows  []*record.Row // nil for missing rows
}

// get reads the rows with the given keys, batched with other callers' lookups. All rows come from
// one database snapshot, taken after the call starts.
func (s *rounds) get(
	ctx context.Context, of *shape, keys [][]record.Value,
) ([]*record.Row, error) {
	r, w, places := s.join(of, keys)
	select {
	case <-r.done:
	case <-ctx.Done():
		s.leave(r)
		return nil, ctx.Err()
	}
	if r.broken != nil {
		return nil, r.broken
	}
	rows := make([]*record.Row, len(keys))
	for i, at := range places {
		if row := w.rows[at]; row != nil {
			rows[i] = row.Clone() // other callers may have requested the same row
		}
	}
	return rows, nil
}

// join adds keys to a batch of lookups that has not started yet. It returns the batch, and each
// key's index in it.
func (s *rounds) join(of *shape, keys [][]record.Value) (r *round, w *wanted, places []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	places = make([]int, len(keys))
	if n := len(s.waiting); n > 0 {
		r = s.waiting[n-1]
		w = r.add(of, keys, places)
	}
	if w == nil {
		r = &round{done: make(chan struct{})}
		s.waiting = append(s.waiting, r)
		w = r.add(of, keys, places)
	}
	r.waits++
	// Use at most half of the connection pool. Running more batches at once would make each smaller
	// and starve other transactions.
	if s.running < max(1, s.store.pool.size()/2) {
		s.running++
		go s.run()
	}
	return r, w, places
}

// leave removes one waiting caller from a batch of lookups. It cancels the batch's query if no
// caller remains.
func (s *rounds) leave(r *round) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.waits--; r.waits == 0 && r.cancel != nil {
		r.cancel(context.Canceled)
	}
}

// add adds keys to the batch and stores each key's index in the places slice. It returns nil if the
// batch is full.
func (r *round) add(of *shape, keys [][]record.Value, places []int) *wanted {
	at := slices.IndexFunc(r.of, func(w *wanted) bool { return w.shape == of })
	w := &wanted{shape: of, at: make(map[string]int)}
	if at >= 0 {
		w = r.of[at]
	}
	var encoded []byte
	fresh := 0
	for i, key := range keys {
		encoded = record.AppendTuple(encoded[:0], key...)
		known := false
		if places[i], known = w.at[string(encoded)]; !known {
			places[i] = -1
			fresh++
		}
	}
	if fresh > 0 && r.keys > 0 && r.keys+fresh > roundKeysMax {
		return nil
	}
	if at < 0 {
		r.of = append(r.of, w)
	}
	for i, key := range keys {
		if places[i] >= 0 {
			continue
		}
		encoded = record.AppendTuple(encoded[:0], key...)
		if n, known := w.at[string(encoded)]; known { // the caller passed this key twice
			places[i] = n
			continue
		}
		places[i] = len(w.keys)
		w.at[string(encoded)] = places[i]
		w.keys = append(w.keys, cloned(key)) // copy the key, since the caller may return early
		r.keys++
	}
	return w
}

// run executes the queued batches of lookups until none is left.
func (s *rounds) run() {
	for {
		runtime.Gosched() // yield, so that other goroutines can add their lookups to the batch
		s.mu.Lock()
		if len(s.waiting) == 0 {
			s.running--
			s.mu.Unlock()
			return
		}
		r := s.waiting[0]
		s.waiting = slices.Delete(s.waiting, 0, 1)
		wanted := r.waits > 0
		ctx, cancel := s.store.withTimeout(context.Background())
		r.cancel = cancel
		s.mu.Unlock()
		if wanted {
			r.broken = r.read(ctx, s.store)
		}
		cancel(nil)
		close(r.done)
	}
}

// read fetches the rows for all keys in the batch, in one round trip.
func (r *round) read(ctx context.Context, s *Store) error {
	x := &tx{Attempt: record.NewAttempt(ctx), ctx: ctx, store: s, begin: views}
	defer x.release()
	var once atomic.Bool
	all := make([]*query, len(r.of))
	for i, w := range r.of {
		w.rows = make([]*record.Row, len(w.keys))
		all[i] = w.shape.getMany(w.keys, func(row *record.Row, n int64) { w.rows[n-1] = row })
		all[i].more = &once
	}
	err := x.ask(nil, all...)
	var refused *pgconn.PgError
	if err != nil && x.broken == nil ||
		errors.As(x.broken, &refused) && classify(refused) != conflict {
		// One lookup may have failed the whole batch, so make each View retry separately.
		return errReadAgain
	}
	return x.broken
}
