package nemesis

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid/fault"
)

// watch counts writes and errors, in total and per fault. It is safe for concurrent use.
type watch struct {
	mu              sync.Mutex
	windows         map[*window]struct{} // one per fault or recovery being observed
	acked           int64
	unknown         int64
	errors          map[string]int // number of errors by error code
	unexpected      []string       // the first few unexpected errors
	described       int            // see describeUnexpected
	unexpectedCount int
}

// window holds the writes and errors observed from the start of a fault until recovery.
type window struct {
	begin  time.Time
	ops    int64                    // writes acknowledged
	first  map[string]time.Duration // time until the first new write, per board or room
	errors map[string]int           // client errors by code

	// last holds the time of the latest write to each board or room. Until the first write, it
	// holds the start of the window.
	last   map[string]time.Time
	silent time.Duration // the longest gap between writes to one board or room
	where  string        // the board or room with the longest gap
}

const unexpectedMax = 5

func newWatch() *watch {
	return &watch{windows: map[*window]struct{}{}, errors: map[string]int{}}
}

func (w *watch) open(keys []string) *window {
	x := &window{
		begin: time.Now(), first: map[string]time.Duration{}, errors: map[string]int{},
		last: map[string]time.Time{},
	}
	for _, k := range keys {
		x.last[k] = x.begin
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.windows[x] = struct{}{}
	return x
}

// close stops recording writes and errors in x. The caller may then read x without locking.
func (w *watch) close(x *window) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.windows, x)
	for k := range x.last {
		x.noteWrite(k, time.Now())
	}
}

func (x *window) noteWrite(key string, now time.Time) {
	if d := now.Sub(x.last[key]); d > x.silent {
		x.silent, x.where = d, key
	}
	x.last[key] = now
}

func (w *watch) ack(key string, called time.Time) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acked++
	for x := range w.windows {
		if _, received := x.last[key]; !received {
			continue
		}
		x.ops++
		x.noteWrite(key, now)
		if _, known := x.first[key]; !known && !called.Before(x.begin) {
			x.first[key] = now.Sub(x.begin)
		}
	}
}

// missing describes the writes that are still needed to show that the cluster has recovered. It
// returns "" if there are none.
func (w *watch) missing(x *window) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, k := range slices.Sorted(maps.Keys(x.last)) {
		if _, known := x.first[k]; !known {
			return k + " accepted no write"
		}
	}
	if x.ops < windowWritesMin {
		return fmt.Sprintf("only %d writes were acknowledged", x.ops)
	}
	return ""
}

// failed records an error and reports whether the request may have been applied.
func (w *watch) failed(what string, err error) (unknown bool) {
	f := fault.Of(err)
	unknown = f.Unknown
	w.mu.Lock()
	defer w.mu.Unlock()
	code := f.Code.String()
	if unknown {
		code += " (unknown)"
		w.unknown++
	}
	w.errors[code]++
	for x := range w.windows {
		x.errors[code]++
	}
	if !isTransient(f) {
		w.note("%s: %v", what, err)
	}
	return unknown
}

// isTransient reports whether an error is expected during faults. ABORTED is unexpected, because it
// means that the server forgot a request ID, and servers keep IDs for longer than clients retry.
func isTransient(f *fault.Error) bool {
	switch f.Code {
	case fault.Unavailable, fault.DeadlineExceeded, fault.ResourceExhausted, fault.Cancelled:
		return true
	}
	return false
}

func (w *watch) noteUnexpected(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.note(format, args...)
}

// describeUnexpected adds a suffix to the unexpected errors that have none yet.
func (w *watch) describeUnexpected(suffix string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	addSuffix(w.unexpected[w.described:], suffix)
	w.described = len(w.unexpected)
}

func (w *watch) note(format string, args ...any) {
	if w.unexpectedCount++; len(w.unexpected) < unexpectedMax {
		w.unexpected = append(w.unexpected, fmt.Sprintf(format, args...))
	}
}

func (w *watch) totals() (
	acked, unknown int64, errs map[string]int, unexpected int, texts []string,
) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.acked, w.unknown, maps.Clone(w.errors), w.unexpectedCount,
		slices.Clone(w.unexpected)
}

const (
	electionsMetric = "throng_elections_total"
	installedMetric = "throng_snapshots_installed_total"
	snapshotsMetric = "throng_shard_state_bytes" // is 0 until the node has a snapshot
)

// counters sums the nodes' counter metrics across restarts. Increments between a node's last scrape
// and its kill are lost.
type counters struct {
	nodes []map[string]float64 // the latest values, per node
	sums  map[string]float64
}

func newCounters(nodes int) *counters {
	return &counters{nodes: make([]map[string]float64, nodes), sums: map[string]float64{}}
}

func (t *counters) scrape(ctx context.Context, c *process.Cluster) {
	for i, n := range c.Nodes {
		if now, err := n.Metrics(ctx); err == nil { // an error means that the node is down
			t.add(i, now)
		}
	}
}

func (t *counters) add(node int, now map[string]float64) {
	for name, value := range now {
		before := t.nodes[node][name]
		if value < before {
			before = 0 // a node restart reset the counter
		}
		t.sums[name] += value - before
	}
	t.nodes[node] = now
}
