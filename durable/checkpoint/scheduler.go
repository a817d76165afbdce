package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

const (
	pollInterval = time.Second     // how often to check whether a checkpoint is due
	beginTimeout = 5 * time.Second // how long Begin waits for the running checkpoint to stop
	// sleepMin is the shortest sleep when throttling. Timers are too coarse for shorter delays, so
	// those accumulate until they reach sleepMin.
	sleepMin = 5 * time.Millisecond
)

// SchedulerOptions configures NewScheduler.
type SchedulerOptions struct {
	Store    record.Store
	Clock    clock.Clock
	Logger   *slog.Logger
	Random   func([]byte)
	Version  string        // the program version to record in each checkpoint
	Interval time.Duration // time between checkpoints; zero disables periodic checkpoints
	Rate     int64         // throughput limit in bytes per second

	// IsLeader reports whether this node is responsible for the periodic checkpoints.
	IsLeader func() bool
	// Cut captures the state of all slots at one point in time.
	Cut func(ctx context.Context, save func(*Cut) error) error
}

// Status describes the checkpoints that one Scheduler has written.
type Status struct {
	Running bool
	Took    time.Duration // duration of the last successful checkpoint
	Written int64         // new bytes stored by the last successful checkpoint
	Encoded int64         // bytes that all nodes encoded for the last successful checkpoint
	Error   string        // why the last attempt failed, or "" if it succeeded
}

// A Scheduler writes checkpoints periodically and on request. It is safe for concurrent use.
type Scheduler struct {
	o        SchedulerOptions
	saver    Saver
	requests chan int64 // requests from Begin; each value is a rate in bytes per second
	stopped  chan struct{}
	lastMade atomic.Int64 // Unix microseconds of the newest known checkpoint, or 0

	mu     sync.Mutex
	status Status
	cancel context.CancelFunc // cancels the most recently started checkpoint
}

// NewScheduler returns a scheduler, which is idle until Run is called.
func NewScheduler(o SchedulerOptions) *Scheduler {
	return &Scheduler{o: o, saver: Saver{Store: o.Store, Random: o.Random},
		requests: make(chan int64), stopped: make(chan struct{}), cancel: func() {}}
}

// Run writes checkpoints until ctx is done. It must be called only once.
func (s *Scheduler) Run(ctx context.Context) {
	defer close(s.stopped)
	poll := make(chan struct{}, 1)
	timer := s.o.Clock.AfterFunc(pollInterval, func() { poll <- struct{}{} })
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case rate := <-s.requests:
			s.save(ctx, rate)
		case <-poll:
			timer.Reset(pollInterval)
			if s.due(ctx) {
				s.save(ctx, s.o.Rate)
			}
		}
	}
}

// Begin starts a checkpoint, limited to rate bytes per second. A rate of zero selects
// SchedulerOptions.Rate. A running checkpoint could take long to finish, so Begin cancels it first.
// Begin does not wait for the new checkpoint to complete.
func (s *Scheduler) Begin(rate int64) error {
	s.mu.Lock()
	s.cancel()
	s.mu.Unlock()
	timeout := make(chan struct{})
	defer s.o.Clock.AfterFunc(beginTimeout, func() { close(timeout) }).Stop()
	select {
	case s.requests <- cmp.Or(rate, s.o.Rate):
		return nil
	case <-timeout:
		return fault.New(fault.Unavailable, "a checkpoint is still in progress; retry later")
	case <-s.stopped:
		return fault.New(fault.Unavailable, "the node is shutting down")
	}
}

// Status reports whether this scheduler is writing a checkpoint, and how its last attempt went.
func (s *Scheduler) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status
}

// Age returns the age of the newest known checkpoint, whichever node wrote it, or zero if none is
// known.
func (s *Scheduler) Age() time.Duration {
	if made := s.lastMade.Load(); made != 0 {
		return s.since(made)
	}
	return 0
}

// Metrics adds the scheduler's metrics to r.
func (s *Scheduler) Metrics(r *metrics.Registry) {
	if s == nil {
		s = new(Scheduler)
	}
	r.Gauge("throng_checkpoint_age_seconds",
		"Age of the state in the latest database checkpoint; 0 if there is none.", s.Age())
}

func (s *Scheduler) since(micros int64) time.Duration {
	return time.Duration(s.o.Clock.Micros()-micros) * time.Microsecond
}

// due reports whether this node should write a periodic checkpoint now.
func (s *Scheduler) due(ctx context.Context) bool {
	last, err := Last(ctx, s.o.Store)
	if err == nil {
		s.lastMade.Store(last.Made)
	}
	return s.o.Interval > 0 && s.o.IsLeader() &&
		(errors.Is(err, ErrNone) || err == nil && s.since(last.Made).Abs() >= s.o.Interval)
}

func (s *Scheduler) save(parent context.Context, rate int64) {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	s.mu.Lock()
	s.cancel, s.status.Running = cancel, true
	s.mu.Unlock()

	began := s.o.Clock.Micros()
	saved, err := s.write(ctx, rate)

	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		if parent.Err() == nil && s.status.Error == "" { // log only the first of a run of failures
			s.o.Logger.Warn("checkpoint failed; will retry", "error", err)
		}
		s.status.Running, s.status.Error = false, err.Error()
		return
	}
	s.status = Status{Took: s.since(began), Written: saved.Stored, Encoded: saved.Encoded}
	if saved.Repaired > 0 {
		s.o.Logger.Warn("the previous checkpoint was damaged, and the new one repairs it",
			"number", saved.Number, "slots", saved.Repaired)
	}
	s.o.Logger.Debug("wrote a checkpoint", "number", saved.Number, "bytes", saved.Bytes,
		"written", saved.Stored, "took", s.status.Took)
}

// write writes one checkpoint.
func (s *Scheduler) write(ctx context.Context, rate int64) (saved Saved, err error) {
	err = s.o.Cut(ctx, func(c *Cut) (err error) {
		c.Node.Version = s.o.Version
		saved, err = s.saver.SaveCut(ctx, c, rate)
		return err
	})
	return saved, err
}

// throttle returns a function that limits throughput to rate bytes per second.
func throttle(c clock.Clock, rate int64) func(context.Context, int) error {
	var delay time.Duration
	return func(ctx context.Context, bytes int) error {
		delay += time.Duration(float64(bytes) / float64(rate) * float64(time.Second))
		if delay >= sleepMin {
			began := c.Micros()
			clock.Wait(c, delay, ctx.Done())
			delay -= time.Duration(c.Micros()-began) * time.Microsecond
		}
		return ctx.Err()
	}
}
