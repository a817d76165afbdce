package schedule

import (
	"errors"
	"time"
)

// overdueAfter is the time allowed for the first backup, and for a late one.
const overdueAfter = 15 * time.Minute

var errOverdue = errors.New("no backup has finished in time")

// A streak describes consecutive failures. It is immutable.
type streak struct {
	err      error         // the latest failure
	repeated bool          // it was not the first
	delay    time.Duration // doubles with each failure
	last     int64         // Scheduler.last at the latest failure
}

// Err returns the reason why backups keep failing, or nil. A single failure is not reported,
// because any node's restart can cause one.
func (s *Scheduler) Err() error {
	if failing := s.streak.Load(); failing != nil && failing.repeated {
		return failing.err
	}
	if s.overdue() {
		return errOverdue
	}
	return nil
}

// overdue detects the failures that leave no error, such as a leader that crashes in each backup.
func (s *Scheduler) overdue() bool {
	stats := s.Stats()
	if stats.Missing {
		return s.now().Sub(s.created) > overdueAfter
	}
	return stats.Age > 2*s.o.Interval+overdueAfter
}

// noteFailure records a failed step, and returns the delay before the next one.
func (s *Scheduler) noteFailure(err error) time.Duration {
	s.failures.Add(1)
	next := &streak{err: err, delay: retryMin, last: s.last.Load()}
	if before := s.streak.Load(); before != nil {
		next.repeated = true
		next.delay = min(2*before.delay, retryMax)
	}
	s.streak.Store(next)
	if !s.o.Leads() { // it only lists, which is cheap
		return min(next.delay, s.o.Interval, listInterval)
	}
	return min(next.delay, s.o.Interval)
}

// noteSuccess ends a streak, unless the backup that failed is still missing. A former leader's
// steps succeed without taking it.
func (s *Scheduler) noteSuccess() {
	failing := s.streak.Load()
	if failing != nil && (s.last.Load() > failing.last || s.untilDue() > 0) {
		s.streak.Store(nil)
	}
}
