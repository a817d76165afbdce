package steady

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

const errorsMax = 5

type totals struct {
	mu      sync.Mutex
	acks    int64
	latency *hdrhistogram.Histogram // in µs, from each write's scheduled time
	// compactions lists the periods in which the kernel compacted memory.
	compactions []compaction
	errors      map[string]int // number of failed writes by error code
	texts       []string       // the first few error messages
}

func newTotals() *totals {
	return &totals{latency: load.NewHistogram(), errors: map[string]int{}}
}

func (s *totals) acked(due, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acks++
	load.Record(s.latency, now.Sub(due))
}

func (s *totals) failed(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.errors[fault.Of(err).Code.String()]++
	if len(s.texts) < errorsMax {
		s.texts = append(s.texts, err.Error())
	}
}

// Totals returns the number of acknowledged writes, and of failed writes by error code.
func (p *Load) Totals() (acked int64, failed map[string]int) {
	p.totals.mu.Lock()
	defer p.totals.mu.Unlock()
	return p.totals.acks, maps.Clone(p.totals.errors)
}

// Verify reads the scores through c, and describes each that differs from its acknowledged writes.
// The load may be running, or may have been concluded.
func (p *Load) Verify(ctx context.Context, c *client.Client) (wrong []string, err error) {
	for _, b := range p.Writers {
		said, err := b.verify(ctx, c)
		if err != nil {
			return nil, fmt.Errorf("read board %s: %w", b.Board, err)
		}
		if said != "" {
			wrong = append(wrong, said)
		}
	}
	return wrong, nil
}

// Conclude stops the load and records its checks and metrics. It fails if scores cannot be read.
func (p *Load) Conclude(ctx context.Context) error {
	p.checkMatches(ctx)
	p.stop()
	p.work.Wait()
	p.checkLogins()
	var wrong []string
	for _, b := range p.Writers {
		said, err := b.verify(ctx, b.client)
		if err != nil {
			return fmt.Errorf("read board %s: %w", b.Board, err)
		}
		if said != "" {
			wrong = append(wrong, said)
		}
	}
	r, s := p.run, p.totals
	s.mu.Lock()
	defer s.mu.Unlock()
	failed := 0
	for _, n := range s.errors {
		failed += n
	}
	r.Check("no player saw an error", failed == 0, "%d writes failed of %d%s", failed,
		int64(failed)+s.acks, report.Examples(s.texts))
	r.Check("every acknowledged write was done, once", len(wrong) == 0,
		"%d of %d scores are wrong%s", len(wrong), len(p.Writers), report.Examples(wrong))
	n := p.Reconnects()
	r.Check("every connection made again took its session up", n.Resumed == n.Total,
		"%d of %d resumed", n.Resumed, n.Total)
	r.Metric("writes acknowledged", float64(s.acks), "")
	load.ReportLatency(r.Report, "writes", s.latency)
	r.Metric("writes, max", float64(s.latency.Max())/1000, "ms")
	r.Metric("sessions resumed", float64(n.Resumed), "")
	return nil
}
