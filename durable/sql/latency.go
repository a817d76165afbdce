package sql

import (
	"cmp"
	"sync"
	"time"
)

// The longer a round trip takes, the more of them must be in flight, or requests would spend most
// of their time waiting for a turn. On a near database, larger batches cost less CPU time.
const (
	// batchEvery is the latency that justifies one more batch in flight.
	batchEvery = time.Millisecond
	// latencyWindow is how long a measurement counts, at least.
	latencyWindow = 30 * time.Second

	// The default size of the pool, which has two more connections for each batch in flight. Six
	// nodes near the database, or three far from it, fit within PostgreSQL's default limit of 100.
	connectionsBase = 12
	connectionsMax  = 32
)

// latency tracks how long a commit takes, including its round trip. It keeps the minimum of recent
// commits, because the others also measure load and waits for locks.
type latency struct {
	mu             sync.Mutex
	least, earlier time.Duration // in the current and the previous window; 0 if unknown
	until          int64         // the end of the current window, in Unix µs
}

// observe records a commit that began at the given time, and adjusts the concurrency.
func (p *pool) observe(began int64) {
	now, l := p.clock.Micros(), &p.latency
	took := time.Duration(max(now-began, 1)) * time.Microsecond
	l.mu.Lock()
	defer l.mu.Unlock()
	if now >= l.until {
		l.earlier, l.least, l.until = l.least, 0, now+latencyWindow.Microseconds()
	}
	l.least = min(cmp.Or(l.least, took), took)
	p.adjust(max(1, int(min(cmp.Or(l.earlier, l.least), l.least)/batchEvery)))
}

// adjust sets the number of batches in flight, and the pool's size to match. The pool shrinks only
// by the connections that are free.
func (p *pool) adjust(batches int) {
	if p.batches.Store(int32(batches)); p.fixed {
		return
	}
	n := max(0, connectionsMax-connectionsBase-2*batches)
	for ; int(p.reserved.Load()) > n; p.reserved.Add(-1) {
		<-p.permits
	}
	for ; int(p.reserved.Load()) < n && p.size() > 1; p.reserved.Add(1) {
		select {
		case p.permits <- struct{}{}:
		default:
			return
		}
	}
}

// readBatches returns how many batches of one queue of reads may run at once. More than half of the
// pool for all queues would starve other transactions.
func (s *Store) readBatches() int {
	share := s.pool.size() / 2 / s.Queues()
	return max(1, min(int(s.pool.batches.Load())+1, share))
}

// WriteBatches returns how many batches of writes with different owners should run at once.
func (s *Store) WriteBatches() int {
	return max(1, min(int(s.pool.batches.Load()), s.WriteBatchesMax()))
}

// WriteBatchesMax returns how many batches of writes may run at once if all of them are full.
func (s *Store) WriteBatchesMax() int {
	return max(1, s.pool.size()/2)
}
