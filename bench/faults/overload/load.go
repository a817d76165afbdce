package overload

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// inFlightMax limits the unanswered requests in one call of offer. Further requests count as
// failed.
const inFlightMax = 4096

var errBacklog = errors.New("the request was not sent, because too many are unanswered")

// outcome is the result of one request.
type outcome struct {
	request
	took time.Duration
	err  error
}

// tally collects the results of a series of requests.
type tally struct {
	mu                      sync.Mutex
	served, refused, failed []outcome
	elapsed                 time.Duration // from the first request to the last reply
}

func (t *tally) add(o outcome) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch status := statusOf(o.err); {
	case o.err == nil:
		t.served = append(t.served, o)
	case status == http.StatusServiceUnavailable, status == http.StatusTooManyRequests:
		t.refused = append(t.refused, o)
	default:
		t.failed = append(t.failed, o)
	}
}

// goodput returns the successful requests per second.
func (t *tally) goodput() float64 { return float64(len(t.served)) / t.elapsed.Seconds() }

func (t *tally) percentServed() float64 {
	return 100 * float64(len(t.served)) / float64(len(t.served)+len(t.refused)+len(t.failed))
}

// firstError returns the error of a request that was not served, or nil if all were.
func (t *tally) firstError() error {
	if all := slices.Concat(t.failed, t.refused); len(all) > 0 {
		return all[0].err
	}
	return nil
}

// millis returns a percentile of the outcomes' latencies in milliseconds, or 0 if there are none.
func millis(all []outcome, percentile int) float64 {
	if len(all) == 0 {
		return 0
	}
	times := make([]time.Duration, len(all))
	for i := range all {
		times[i] = all[i].took
	}
	slices.Sort(times)
	return times[len(all)*percentile/100].Seconds() * 1000
}

// offer starts requests at a fixed rate per second, however slowly they are answered, and waits for
// all replies. The callback receives the index of each request.
func offer(ctx context.Context, rate float64, long time.Duration, send func(i int) outcome) *tally {
	t, began := new(tally), time.Now()
	var all sync.WaitGroup
	var inFlight atomic.Int64
	for i := 0; float64(i) < rate*long.Seconds() && ctx.Err() == nil; i++ {
		process.Pause(ctx, time.Duration(float64(i)/rate*1e9)-time.Since(began))
		all.Go(func() {
			defer inFlight.Add(-1)
			if inFlight.Add(1) > inFlightMax {
				t.add(outcome{err: errBacklog})
			} else {
				t.add(send(i))
			}
		})
	}
	all.Wait()
	t.elapsed = time.Since(began)
	return t
}

// send sends one request of w as the given player, modulo the number of players.
func (b *bench) send(ctx context.Context, w workload, player int) outcome {
	q, began := request{player % players, b.serial.Add(1)}, time.Now()
	err := w.send(ctx, q)
	return outcome{q, time.Since(began), err}
}

// capacity returns a workload's peak rate of successful requests per second. It adds clients until
// that rate stops growing. Each client has one request in flight.
func (b *bench) capacity(ctx context.Context, w workload) (peak float64, err error) {
	for clients := 4; clients <= inFlightMax; clients *= 4 {
		t, began := new(tally), time.Now()
		var all sync.WaitGroup
		for i := range clients {
			all.Go(func() {
				for ok := true; ok; {
					o := b.send(ctx, w, i)
					t.add(o)
					ok = o.err == nil && time.Since(began) < b.long/8
				}
			})
		}
		all.Wait()
		if t.elapsed = time.Since(began); len(t.served) == 0 && peak == 0 {
			return 0, t.firstError()
		}
		grew := t.goodput() > 1.05*peak
		if peak = max(peak, t.goodput()); !grew {
			break
		}
	}
	return peak, ctx.Err()
}
