package touch

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

var spans = span{}.table(record.Table{Name: "touch_spans",
	Indexes: []record.Index{tables.ByExpiry}})

// The states of a span.
const (
	running = "running" // the node has stored its touches up to the span's end
	stopped = "stopped" // the same, and it has made none since
	dropped = "dropped" // the node has dropped touches in the span
)

// span is a period of one run of a node.
//
//codec:generate row
type span struct {
	from    int64  `key:"started"`
	origin  int64  `key:"origin"`
	loss    int64  `key:"loss"` // 0 for the run itself; a run's losses count from 1
	expires int64  `column:"expires"`
	to      int64  `doc:"to"`
	state   string `doc:"state"`
}

func (s *span) node() uint32 { return grid.Origin(s.origin).Node() }

// Cause is the reason for a Gap.
type Cause string

// The causes of gaps.
const (
	NotKept Cause = "not_kept" // the record did not exist yet, or has expired
	Crashed Cause = "crashed"  // a node ended without storing its touches
	Silent  Cause = "silent"   // a node has not stored its latest touches
	Dropped Cause = "dropped"  // a node's buffer was full, or the database lost data
)

// Gap is a period in which touches may be missing. Times are in Unix microseconds.
type Gap struct {
	Cause    Cause
	Node     uint32 // unset for NotKept
	From, To int64
}

// Gaps returns the gaps before now, oldest first. The caller must have waited for all nodes to
// store the touches before that time; see FlushSoon.
func Gaps(ctx context.Context, s record.Store, now int64) ([]Gap, error) {
	all, err := loadSpans(ctx, s)
	begins := now
	if len(all) > 0 {
		begins = max(all[0].from, now-KeptFor.Microseconds())
	}
	gaps := []Gap{{Cause: NotKept, To: begins}}
	for i, x := range all {
		if x.state == dropped {
			gaps = append(gaps, Gap{Dropped, x.node(), x.from, x.to})
		} else if x.state == running && x.to < now {
			gaps = append(gaps, gapAfter(x, all[i+1:], now))
		}
	}
	return gaps, err
}

// gapAfter returns the gap between an unfinished run and the same node's next one.
func gapAfter(run span, later []span, now int64) Gap {
	for _, next := range later {
		if next.node() == run.node() && next.loss == 0 {
			return Gap{Crashed, run.node(), run.to, next.from}
		}
	}
	return Gap{Silent, run.node(), run.to, now}
}

func loadSpans(ctx context.Context, s record.Store) (all []span, _ error) {
	for r := (record.Range{Limit: record.RowsMax}); ; {
		page, err := tables.Scan(ctx, s, spans, r)
		for i := 0; i < len(page.Rows) && err == nil; i++ {
			var x span
			x, err = parseSpan(page.Rows[i])
			all = append(all, x)
		}
		if err != nil || page.Next == nil {
			return all, err
		}
		r.After = page.Next
	}
}
