package commit

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
)

// The write queue does its own admission control, by the same rules as a budget.Budget. It cannot
// use a Budget, because that would block the event loops that queue the writes.

const (
	queueName = "database write queue" // in errors and metrics
	// queueWait limits the estimated wait in the queue; above it, new writes are refused. Above
	// half of it, each client may queue only one write per transaction, so that heavy writers
	// cannot crowd out the others.
	queueWait = 2 * time.Second
	// abandonAfter is how long a transaction may be overdue before the writes behind it are
	// refused. It exceeds lookupTimeout.
	abandonAfter = 2 * queueWait
)

// load tracks how far the committer is behind. committer.mu guards it.
type load struct {
	stats   budget.Stats
	began   int64            // when the latest group began, in µs
	took    [2]time.Duration // durations of the last two transactions
	size    int              // estimated number of writes that fit in a transaction; see begin
	hung    bool             // the last transaction timed out
	senders map[grid.ID]bool // clients that have added to a long queue during this transaction
}

// typical returns the expected duration of a transaction. It uses the shorter of the last two, to
// ignore a single outlier.
func (l *load) typical() time.Duration { return min(l.took[0], l.took[1]) }

// overdue returns how much longer than expected the latest transaction has taken so far.
func (l *load) overdue(now int64) time.Duration {
	if l.stats.Running == 0 {
		return 0
	}
	return time.Duration(now-l.began)*time.Microsecond - 2*l.typical()
}

// admit counts a new write, or refuses it. The client is zero for a write without a request id.
// Overdue groups matter only if no other can start, because they may be waiting for a single lock.
func (l *load) admit(client grid.ID, now int64, saturated bool) error {
	s := &l.stats
	wait := time.Duration(s.Waiting/l.size) * l.typical()
	long := wait > queueWait/2 && client != grid.ID{}
	hangs := saturated && l.overdue(now) > queueWait || l.hung && l.overdue(now) > queueWait/8
	if hangs || wait > queueWait || long && l.senders[client] {
		s.Refused++
		return budget.Refusal(queueName, s.Refused)
	}
	if long {
		if l.senders == nil {
			l.senders = make(map[grid.ID]bool)
		}
		l.senders[client] = true
	}
	s.Waiting++
	return nil
}

// begin records the start of a transaction with n writes. Set full if more writes did not fit.
// In that case n becomes the estimate of how many writes fit in a transaction.
func (l *load) begin(n int, full bool, now int64) {
	l.began, l.senders = now, nil
	l.stats.Running, l.stats.Waiting = l.stats.Running+n, l.stats.Waiting-n
	l.stats.Admitted += uint64(n)
	if l.size = groupWritesMax; full {
		l.size = n
	}
}

// finish updates the load statistics after some of a group's writes have ended. Their transaction
// returned err.
func (g *group) finish(requests []*request, err error, now int64) {
	c, n := g.committer, len(requests)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.release(requests)
	l := &c.mu.load
	c.mu.writers = g.left + l.stats.Waiting
	l.hung = fault.CodeOf(err) == fault.Unavailable && l.overdue(now) > queueWait
	l.stats.Micros += uint64(now-g.began) * uint64(n)
	l.stats.Running -= n
	if g.left -= n; g.left == 0 && !l.hung {
		l.took = [2]time.Duration{l.took[1], time.Duration(now-g.began) * time.Microsecond}
	}
}

// abandon refuses all queued writes if the running transactions hang. Otherwise they would execute
// long after their clients have given up.
func (c *committer) abandon() {
	c.mu.Lock()
	var refused []*request
	l := &c.mu.load
	if l.overdue(c.options.Clock.Micros()) > queueWait {
		refused, c.mu.waiting, c.mu.bytes = c.mu.waiting, nil, 0
		l.stats.Waiting = 0
		l.stats.Refused += uint64(len(refused))
	}
	c.mu.Unlock()
	for i, r := range refused {
		if err := budget.Refusal(queueName, uint64(i)); r.function != nil {
			r.function.done <- err
		} else {
			r.client.deliver(&grid.Outcomes{Refs: []grid.Ref{r.ref}, Err: err})
		}
	}
}

func (c *committer) stats() budget.Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.mu.load.stats
	s.Limit = groupWritesMax * c.groupsMax()
	return s
}

// stats returns the metrics of all queues together.
func (s Shards) stats() budget.Stats {
	sum := budget.Stats{Name: queueName}
	for _, c := range s.queues.All() {
		sum.Add(c.stats())
	}
	return sum
}
