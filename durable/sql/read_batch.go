package sql

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// rounds batches the lookups and scans that Views announce with Preload. A batch is called a round
// and runs as one transaction in one round trip, with one statement for all keys of a table. Reads
// that arrive while a round is running join the next round.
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
	// roundKeysMax limits the keys in one round, so that no read waits long for the others.
	roundKeysMax = 1024
	// scanKeys is how many keys a scan counts as.
	scanKeys = 32
	// roundBytesMax limits the documents that a round holds for lookups. A caller whose rows do not
	// fit reads them separately. Each scan also holds at most one page and joinedBytesMax.
	roundBytesMax = 16 << 20
)

// round is a batch of reads that share one transaction.
type round struct {
	of     []*wanted
	scans  []*query
	keys   int
	bytes  int // size of the documents that lookups have received
	done   chan struct{}
	broken error // set if the batch's transaction failed

	// rounds.mu guards the fields below.
	waits  int // number of waiting callers
	cancel context.CancelCauseFunc
}

// wanted holds one table's distinct keys and results within a batch of lookups.
type wanted struct {
	shape *shape
	at    map[string]*lookup // by encoded key
	all   []*lookup
}

// lookup is one key of a round, and its result.
type lookup struct {
	encoded string
	key     []record.Value
	row     *record.Row // nil if the row does not exist
	large   bool        // the row exists, but did not fit into the round
	shared  bool        // the key was requested more than once
}

// newLookups copies valid keys, because their caller may return before its round has run.
func newLookups(of *shape, keys [][]record.Value) []*lookup {
	size := 0
	for _, key := range keys {
		size += record.TupleBytes(key)
	}
	b, values := make([]byte, 0, size), make([]record.Value, 0, len(keys)*len(of.Key))
	all, out := make([]lookup, len(keys)), make([]*lookup, len(keys))
	for i, key := range keys {
		b = record.AppendTuple(b[len(b):], key...)
		values, _, _ = record.DecodeTuple(b, of.Key, values[len(values):])
		all[i], out[i] = lookup{encoded: pack.View(b), key: slices.Clip(values)}, &all[i]
	}
	return out
}

// wait returns when a round has run. After an error its queries may still be running.
func (s *rounds) wait(ctx context.Context, r *round) error {
	select {
	case <-r.done:
		return r.broken
	case <-ctx.Done():
		s.leave(r)
		return ctx.Err()
	}
}

// join calls add with a round that has not started and has room for a number of keys.
func (s *rounds) join(keys int, add func(*round)) *round {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.waiting); n == 0 || s.waiting[n-1].keys+keys > roundKeysMax {
		s.waiting = append(s.waiting, &round{done: make(chan struct{})})
	}
	r := s.waiting[len(s.waiting)-1]
	add(r)
	r.keys += keys
	r.waits++
	if s.running < s.store.readBatches() {
		s.running++
		go s.run()
	}
	return r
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

// add adds lookups to the round. If the round already has a key, its lookup replaces the caller's.
func (r *round) add(of *shape, all []*lookup) {
	at := slices.IndexFunc(r.of, func(w *wanted) bool { return w.shape == of })
	if at < 0 {
		at = len(r.of)
		r.of = append(r.of, &wanted{shape: of, at: make(map[string]*lookup, len(all))})
	}
	w := r.of[at]
	for i, l := range all {
		if first := w.at[l.encoded]; first != nil {
			all[i], first.shared = first, true
		} else {
			w.at[l.encoded], w.all = l, append(w.all, l)
		}
	}
}

// query returns the statement for one table's keys. The database omits documents that exceed their
// share of roundBytesMax. It only knows their compressed size, so they are counted here too.
func (r *round) query(w *wanted) *query {
	s := w.shape
	q := &query{into: newTarget(s, s.columns[len(s.Key):])}
	if len(w.all) == 1 {
		q.text, q.args = s.get, arguments(w.all[0].key)
	} else {
		at := func(row, column int) record.Value { return w.all[row].key[column] }
		q.text, q.args = s.early, append(listed(s.Key, len(w.all), at), roundBytesMax/len(w.all))
	}
	q.each = func(row *record.Row, n int64) {
		l := w.all[max(n, -n)-1]
		if l.large = n < 0 || r.bytes+len(row.Doc) > roundBytesMax; !l.large {
			r.bytes += len(row.Doc)
			row.Key, l.row = l.key, row
		}
	}
	return q
}

// queries returns all statements of the batch.
func (r *round) queries() []*query {
	all := r.scans
	for _, w := range r.of {
		all = append(all, r.query(w))
	}
	all[0].more = new(atomic.Bool) // no further read is expected
	return all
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

// read runs all statements of the batch in one round trip.
func (r *round) read(ctx context.Context, s *Store) error {
	x := &tx{Attempt: record.NewAttempt(ctx), ctx: ctx, store: s}
	defer x.release()
	err := x.ask(nil, r.queries()...)
	var refused *pgconn.PgError
	if err != nil && x.broken == nil ||
		errors.As(x.broken, &refused) && classify(refused) != conflict {
		// One lookup may have failed the whole batch, so make each View retry separately.
		return errReadAgain
	}
	return x.broken
}

// queueConnections is how many connections each pair of a read queue and a write queue needs, so
// that other transactions still find one.
const queueConnections = 4

// Queues returns how many independent queues of reads, and of writes, the node should have.
func (s *Store) Queues() int { return len(s.rounds.All()) }

// newRounds creates the queues of reads.
func (s *Store) newRounds() *striped.Set[rounds] {
	count := min(striped.Count(s.options.Cores), max(1, s.pool.size()/queueConnections))
	return striped.New(count, func(int) *rounds { return &rounds{store: s} })
}
