package decision

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	// settleTime is longer than any request, so an older entry has its final result.
	settleTime = 2 * time.Minute
	// keepTime frees the memory, and bounds the delay for an entry from a node that was down.
	keepTime = time.Minute
)

// Reader reads decisions from the audit log. A restore sends one request for each batch of players,
// so a Reader keeps the older decisions for a while, and reads only the end of the log again. The
// zero value is ready to use.
type Reader struct {
	// CheckBacklogs, if set, returns an error while a decision waits in any node's audit backlog.
	CheckBacklogs func(context.Context) error

	settled atomic.Pointer[period] // the period is never modified
}

// period holds the decisions from one time to just before another.
type period struct {
	from, to     time.Time
	entries      []*audit.Entry
	completeFrom time.Time // see Log.CompleteFrom
}

// Read returns the decisions from a time on.
func (r *Reader) Read(ctx context.Context, env *route.Env, since time.Time) (*Log, error) {
	// This comes first, so that the period that is kept below has all its entries too.
	if r.CheckBacklogs != nil {
		if err := r.CheckBacklogs(ctx); err != nil {
			return nil, err
		}
	}
	l := &Log{calls: env.Calls, named: map[grid.ID][]*audit.Entry{}}
	now := time.Now().UTC()
	older := r.settled.Load()
	isKept := older != nil && older.from.Equal(since)
	if !isKept {
		older = &period{from: since, to: since}
	}
	newer, err := readFrom(ctx, env.Calls, older.to)
	if err != nil {
		return nil, err
	}
	if !isKept {
		r.keep(newer, now.Add(-settleTime).Truncate(time.Microsecond))
	}
	l.addPeriod(older)
	l.addPeriod(newer)
	return l, l.checkItemised(ctx)
}

// readFrom returns the period up to the end of the log.
func readFrom(ctx context.Context, calls grid.Calls, from time.Time) (p *period, err error) {
	p = &period{from: from}
	p.completeFrom, err = audit.ChangesSince(ctx, calls, from, func(e *audit.Entry) {
		if IsDecision(e) {
			p.entries = append(p.entries, e)
		}
	})
	return p, err
}

// keep stores the part of a period before the given time, for keepTime.
func (r *Reader) keep(p *period, to time.Time) {
	if !p.from.Before(to) {
		return
	}
	settled := &period{from: p.from, to: to, completeFrom: p.completeFrom}
	for _, e := range p.entries {
		if e.Time.Before(to) {
			settled.entries = append(settled.entries, e)
		}
	}
	r.settled.Store(settled)
	time.AfterFunc(keepTime, func() { r.settled.CompareAndSwap(settled, nil) })
}
