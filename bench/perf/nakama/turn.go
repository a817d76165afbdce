package nakama

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

const (
	setupConns   = 64 // connections that load data and read it back
	replyTimeout = 30 * time.Second
)

// turn is one server's turn at one workload. Its connections close when ctx ends.
type turn struct {
	*server
	work    workload
	ctx     context.Context
	fail    context.CancelCauseFunc
	readers sync.WaitGroup

	ops    []func() error // one per connection; performs an operation and checks the result
	verify func() error   // optional; runs after the last operation
}

// sample is the result of one measurement.
type sample struct {
	ops           int64
	rate          float64 // per second
	p50, p99      float64 // ms
	cpu, database float64 // µs per operation; cpu includes database
}

// charge adds CPU time that was spent on n operations.
func (m *sample) charge(u usage, n int64) {
	m.cpu += max(0, u.total.Seconds()) * 1e6 / float64(n)
	m.database += max(0, u.database.Seconds()) * 1e6 / float64(n)
}

// takeTurn connects, warms the connections up, and calls do.
func (s *server) takeTurn(
	ctx context.Context, w workload, warm time.Duration, do func(*turn) error,
) error {
	s.turns++
	t := &turn{server: s, work: w}
	t.ctx, t.fail = context.WithCancelCause(ctx)
	err := w.connect(t)
	if err == nil {
		_, err = t.measure(warm, 0)
	}
	if err == nil {
		err = do(t)
	}
	if err == nil && t.verify != nil {
		err = t.verify()
	}
	err = process.Outcome(t.ctx, err)
	t.fail(nil)
	t.readers.Wait()
	if err == nil {
		_, err = s.settle(ctx) // keep the disconnects out of the next server's turn
	}
	return err
}

// measure is like drive, but also measures CPU time, from an idle server until it is idle again.
func (t *turn) measure(d time.Duration, rate float64) (m sample, err error) {
	used, err := t.cost(t.ctx, func() (err error) {
		m, err = t.drive(d, rate)
		process.Pause(t.ctx, t.work.deferred)
		return err
	})
	m.charge(used, m.ops)
	return m, err
}

// measurePaced measures at a fixed rate or, with a database delay, with one request in flight.
func (b *run) measurePaced(t *turn, d time.Duration, rate float64) (sample, error) {
	if b.DatabaseDelay == 0 {
		return t.measure(d, rate)
	}
	all, n := t.ops, 0
	defer func() { t.ops = all }()
	t.ops = []func() error{func() error { n++; return all[n%len(all)]() }}
	return t.measure(d/2, 0)
}

// drive starts operations for d, and waits for them all. At rate 0, every connection works at full
// speed. Otherwise, operations follow a fixed schedule and their latency counts from the scheduled
// time, so a stall also counts against the operations that it delays.
func (t *turn) drive(d time.Duration, rate float64) (sample, error) {
	var (
		latencies load.Latencies
		workers   sync.WaitGroup
	)
	due := make(chan time.Time, len(t.ops))
	begin := time.Now()
	watchdog := time.AfterFunc(2*d+replyTimeout, func() {
		t.fail(fmt.Errorf("a reply or a delivery is still missing after %v", replyTimeout))
	})
	defer watchdog.Stop()
	for _, op := range t.ops {
		perform := func(start time.Time) bool {
			err := op()
			if status, _ := errors.AsType[statusError](err); err == nil {
				latencies.Record(time.Since(start))
			} else if t.work.social && (status >= 500 || status == 409 || status == 429) {
				t.failed.Add(1)
			} else {
				t.fail(err)
			}
			return t.ctx.Err() == nil
		}
		workers.Go(func() {
			for more := rate == 0; more; {
				more = perform(time.Now()) && time.Since(begin) < d
			}
			for start := range due {
				perform(start)
			}
		})
	}
	if rate > 0 {
		n := int(math.Ceil(rate * d.Seconds()))
		if err := schedule(t.ctx, due, n, load.Seconds(1/rate)); err != nil {
			t.fail(err)
		}
	}
	close(due)
	workers.Wait()
	elapsed, h := time.Since(begin), latencies.Take()
	t.performed += h.TotalCount()
	return sample{ops: h.TotalCount(), rate: float64(h.TotalCount()) / elapsed.Seconds(),
		p50: load.Millis(h, 50), p99: load.Millis(h, 99)}, context.Cause(t.ctx)
}

// schedule sends n evenly spaced times to due, each as soon as it has come.
func schedule(ctx context.Context, due chan<- time.Time, n int, every time.Duration) error {
	sleep, err := lan.NewTimer(ctx)
	for next := time.Now(); n > 0 && err == nil; n, next = n-1, next.Add(every) {
		if err = sleep(next); err == nil {
			due <- next
		}
	}
	return err
}
