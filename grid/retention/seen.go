package retention

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// seenEvery is how often a node reports guests. Each waits for one to two such periods, in
	// which most open a socket. That records the day, so the report needs no write.
	seenEvery = 2 * time.Second
	// seenAtStop is how long a stopping node tries to report the remaining guests.
	seenAtStop = time.Second
	seenParts  = 64
	// seenPartMax is how many guests a part remembers, and how many of them can wait for a report.
	seenPartMax = 8192
	// seenBatch is the number of guests in one report.
	seenBatch = 1000
)

// seenGuests collects the guests who log in or use a token on this node, and reports each to its
// slot once a day.
type seenGuests struct {
	s     *grid.Services
	parts [seenParts]seenPart // by user id, so that requests rarely wait for a lock

	// Owned by run.
	day int64
	due []grid.ID // the guests for the next report
}

type seenPart struct {
	mu    sync.Mutex
	today map[grid.ID]struct{} // guests who were reported today, or will be
	fresh []grid.ID            // the ones that run has not taken yet
}

func newTask(s *grid.Services, _ *slog.Logger) grid.Task {
	seen := &seenGuests{s: s}
	s.Seen = seen.add
	return grid.Task{Run: func(ctx context.Context, _ grid.Origin) { seen.run(ctx) }}
}

// add implements grid.Services.Seen.
func (g *seenGuests) add(guest grid.ID) {
	p := &g.parts[guest[len(guest)-1]%seenParts]
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, known := p.today[guest]; known || len(p.fresh) == seenPartMax {
		return
	}
	if p.today == nil || len(p.today) == seenPartMax {
		p.today = map[grid.ID]struct{}{} // a forgotten guest costs one more query
	}
	p.today[guest] = struct{}{}
	p.fresh = append(p.fresh, guest)
}

func (g *seenGuests) run(ctx context.Context) {
	for clock.Wait(g.s.Clock, seenEvery, ctx.Done()) {
		g.report(ctx)
		g.collect()
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), g.s.Clock, seenAtStop)
	defer cancel()
	g.collect()
	g.report(ctx)
}

// collect takes the fresh guests for the next report.
func (g *seenGuests) collect() {
	if len(g.due) >= seenParts*seenPartMax {
		return
	}
	day := account.DayOf(g.s.Clock.Micros())
	forget := day != g.day
	g.day = day
	for i := range g.parts {
		p := &g.parts[i]
		p.mu.Lock()
		g.due = append(g.due, p.fresh...)
		p.fresh = nil
		if forget {
			p.today = nil
		}
		p.mu.Unlock()
	}
}

// report records the guests that are due. After an error, the rest stay due.
func (g *seenGuests) report(ctx context.Context) {
	accounts := &account.Client{Calls: g.s.Calls}
	for guests := range slices.Chunk(g.due, seenBatch) {
		if accounts.RecordSeen(ctx, guests, g.s.Clock.Micros()) != nil {
			return
		}
		g.due = g.due[len(guests):]
	}
	g.due = nil
}
