// Package telemetry counts requests and replies, measures latency and logs slow requests for all
// edges.
//
// A node has one Registry. Each event loop has its own Recorder, and all blocking calls (package
// grid/core/call) share one. Recording a request takes a few atomic additions and no lock,
// allocation or clock read. Callers read the clock once per batch of replies.
//
// A goroutine started on demand logs slow requests, so a slow log never blocks a request. If it
// falls behind, requests are counted but not logged.
package telemetry

import (
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// Options configures New.
type Options struct {
	Ops     []grid.Op
	Logger  *slog.Logger        // logs slow requests; may be nil
	ShardOf func(grid.Slot) int // adds a slot's shard to log records; may be nil
}

// Registry holds the counters of all edges. All methods except Add are safe for concurrent use.
type Registry struct {
	kinds kinds
	slow  atomic.Int64 // slow request threshold in nanoseconds
	log   slowLog

	mu        sync.Mutex
	recorders []*Recorder
}

// New returns a Registry for the given operations, with slow request logging disabled.
func New(o Options) *Registry {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Registry{kinds: kinds{names: []string{"other"}, classes: []Class{Other}}}
	for i := range o.Ops {
		r.kinds.add(o.Ops[i].Kind, o.Ops[i].Name, classOf(&o.Ops[i]))
	}
	r.log = slowLog{options: o, kinds: &r.kinds}
	r.log.idle.L = &r.log.mu
	r.SetSlow(0)
	return r
}

// Add registers a request kind that has no grid.Op, because a transport handles it directly. Call
// Add before any such request arrives and before creating the Recorder that counts those requests.
func (r *Registry) Add(kind grid.Kind, name string, c Class) { r.kinds.add(kind, name, c) }

// ClassOf returns a request kind's default latency class.
func (r *Registry) ClassOf(kind grid.Kind) Class { return r.kinds.classes[r.kinds.row(kind)] }

// SetSlow sets the threshold for logging a request as slow. Zero disables logging.
func (r *Registry) SetSlow(d time.Duration) {
	if d == 0 {
		d = math.MaxInt64
	}
	r.slow.Store(int64(d))
}

// Wait blocks until all queued slow requests have been logged.
func (r *Registry) Wait() { r.log.wait() }

// NewRecorder returns a new set of request counters, which Totals includes in its sums.
func (r *Registry) NewRecorder() *Recorder {
	c := &Recorder{registry: r, replies: make([]atomic.Uint64, len(r.kinds.names)*codes)}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.recorders = append(r.recorders, c)
	return c
}

// Totals holds the node's request counts and latencies since startup, summed over all recorders.
type Totals struct {
	Reads, Writes, Relays uint64
	Failures, Throttled   uint64
	Slow                  uint64
	Replies               []ReplyCount // reply counts by request kind and status code
	// Took holds, per class, the time from a request's arrival until its reply is ready to write.
	Took []ClassLatency
}

// ReplyCount is the number of replies with one status code to one kind of request.
type ReplyCount struct {
	Name  string // such as "board.submit"; "other" for unknown kinds
	Code  fault.Code
	Count uint64
}

// ClassLatency is the latency histogram of one Class.
type ClassLatency struct {
	Class  string // read, linearizable, remote, archive, write, relay, blocking, hello or other
	Micros meter.Reading
}

// Totals sums all recorders. It omits error codes with a count of zero.
func (r *Registry) Totals() (t Totals) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t.Took = make([]ClassLatency, classes)
	for c := range classes {
		t.Took[c].Class = c.String()
	}
	replies := make([]uint64, len(r.kinds.names)*codes)
	for _, c := range r.recorders {
		t.Reads += c.Reads.Load()
		t.Writes += c.Writes.Load()
		t.Relays += c.Relays.Load()
		t.Failures += c.Failures.Load()
		t.Throttled += c.Throttled.Load()
		t.Slow += c.slow.Load()
		for i := range c.replies {
			replies[i] += c.replies[i].Load()
		}
		for class := range c.took {
			took := c.took[class].Read()
			t.Took[class].Micros.Add(&took)
		}
	}
	for i, n := range replies {
		if code := fault.Code(i % codes); n > 0 || code == fault.OK {
			t.Replies = append(t.Replies, ReplyCount{r.kinds.names[i/codes], code, n})
		}
	}
	return t
}

// Metrics adds the totals to r.
func (t *Totals) Metrics(r *metrics.Registry) {
	for class, n := range map[string]uint64{"read": t.Reads, "write": t.Writes, "relay": t.Relays} {
		r.With("class", class).Counter("throng_requests_total",
			"Requests received, by class: read, write or relay (not logged). An HTTP request "+
				"counts once per operation that it runs.", n)
	}
	r.Counter("throng_requests_failed_total", "Requests rejected by the edge, plus failed reads.",
		t.Failures)
	r.Counter("throng_requests_slow_total",
		"Requests that took at least slow_request; see the log for details.", t.Slow)
	r.Counter("throng_requests_throttled_total",
		"Requests rejected by a session or user rate limit.", t.Throttled)
	for r, c := range metrics.Each(r, t.Replies) {
		r.With("request", c.Name).With("code", c.Code.String()).Counter("throng_replies_total",
			"Replies by request name and status code. HTTP logins have the name login.", c.Count)
	}
	for r, c := range metrics.Each(r, t.Took) {
		r.With("class", c.Class).Histogram("throng_request_seconds",
			"Time from starting a request to writing its reply, by class: read (from memory), "+
				"linearizable, remote (read from another node), archive (read from disk), write, "+
				"relay (not logged), blocking (server function), hello (including HTTP logins) or "+
				"other.", metrics.Times, c.Micros)
	}
}
