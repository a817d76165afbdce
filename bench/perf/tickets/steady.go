package tickets

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/client"
)

// waitMax is how long a player waits for a match. Only players with extreme skill values wait that
// long.
const waitMax = 3 * time.Second

// waitPeriod is the period in which a ticket waited unmatched, relative to the start of the run.
type waitPeriod struct {
	criteria
	from, to time.Duration
}

type arrivals struct {
	*bench
	idle  chan struct{} // semaphore with one token per idle client
	added atomic.Int64

	mu        sync.Mutex
	resting   []*client.Client
	unmatched []waitPeriod
}

// steady measures matchmaking while the pool holds many unmatchable tickets.
func (b *bench) steady(ctx context.Context) error {
	if err := b.fill(ctx); err != nil {
		return err
	}
	if err := b.connect(ctx, b.options.Connections()); err != nil {
		return err
	}
	a := &arrivals{bench: b, idle: make(chan struct{}, len(b.players))}
	for _, c := range b.players {
		a.rest(c)
	}
	b.Logf("measuring a baseline of %g trivial requests/s", b.options.Rate)
	var bare float64
	a.while(ctx, a.ask, func() { _, bare = a.load(ctx, b.options.Seconds/4) })
	b.Logf("adding %g tickets/s for %g s", b.options.Rate, b.options.Seconds)
	a.while(ctx, a.queue, func() {
		process.Pause(ctx, b.options.Warm)
		a.measure(ctx, bare)
	})
	left, err := b.waiting(ctx)
	b.Check("the pool has just the tickets that suit nobody", left == b.options.Tickets,
		"%d, want %d", left, b.options.Tickets)
	b.AtMost("T22, pairs that waited in vain", float64(a.missed(foundInMax)), 0, "pairs")
	// On a busy machine, compatible players may wait longer than the target of foundInMax. The run
	// therefore fails only if a pair also waited twice as long as the slowest successful match.
	missed := a.missed(max(foundInMax, 2*load.Millis(a.ledger.took, 100)))
	b.Check("no two waited in vain who suit each other", missed == 0,
		"%d pairs among %d players who gave up after %v", missed, len(a.unmatched), waitMax)
	return err
}

// fill adds the unmatchable tickets. Their players disconnect but keep their sessions, because
// there are too few local TCP ports to keep them all connected.
func (b *bench) fill(ctx context.Context) error {
	const each = matchmaker.TicketsPerPlayerMax
	b.Logf("adding %d unmatchable tickets", b.options.Tickets)
	return load.Each(ctx, (b.options.Tickets+each-1)/each, connectors, func(i int) error {
		c, err := b.NewCrowd().Dial(ctx, i, fmt.Sprint("bench-picky-", i))
		if err != nil {
			return err
		}
		defer c.Suspend()
		for n := min(each, b.options.Tickets-i*each); n > 0 && err == nil; n-- {
			_, err = c.AddTicket(ctx, unmatchable().ticket())
		}
		return err
	})
}

type visit func(context.Context, *client.Client) error

// while runs f under a background load: idle players perform the action v at the configured rate.
// After f returns, it stops the load and waits for the pending actions.
func (a *arrivals) while(ctx context.Context, v visit, f func()) {
	coming, stop := context.WithCancel(ctx)
	a.playing.Go(func() { a.come(ctx, coming, v) })
	f()
	stop()
	a.playing.Wait()
}

func (a *arrivals) come(ctx, coming context.Context, v visit) {
	for range load.Schedule(coming, time.Now(), load.Seconds(1/a.options.Rate)) {
		select {
		case <-a.idle:
			c := a.draw()
			a.playing.Go(func() {
				a.Fail(v(ctx, c))
				a.rest(c)
			})
		case <-coming.Done():
		}
	}
}

func (a *arrivals) rest(c *client.Client) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.resting = append(a.resting, c)
	a.idle <- struct{}{}
}

// draw removes and returns a random idle player. If players were taken in FIFO order, consecutive
// ones would tend to be on the same event loop of the server.
func (a *arrivals) draw() *client.Client {
	a.mu.Lock()
	defer a.mu.Unlock()
	i, last := rand.IntN(len(a.resting)), len(a.resting)-1
	c := a.resting[i]
	a.resting[i], a.resting = a.resting[last], a.resting[:last]
	return c
}

// ask sends a trivial request, to measure the server's fixed cost per request.
func (a *arrivals) ask(ctx context.Context, c *client.Client) error {
	_, err := c.MatchmakerStats(ctx)
	a.added.Add(1)
	return err
}

func (a *arrivals) queue(ctx context.Context, c *client.Client) error {
	s := waitPeriod{criteria: randomCriteria()}
	id, err := c.AddTicket(ctx, a.ledger.issue(c.User(), s.criteria))
	if err != nil {
		return fmt.Errorf("add a ticket: %w", err)
	}
	a.added.Add(1)
	s.from = time.Since(a.ledger.began)
	brief, cancel := context.WithTimeout(ctx, waitMax)
	defer cancel()
	m, err := c.Matched(brief)
	if err != nil {
		s.to = time.Since(a.ledger.began)
		if err = c.RemoveTicket(ctx, id); err == nil {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.unmatched = append(a.unmatched, s)
			return nil
		}
		if fault.CodeOf(err) == fault.NotFound { // the ticket was matched just before the removal
			m, err = c.Matched(ctx)
		}
	}
	if err != nil {
		return fmt.Errorf("wait for a match: %w", err)
	}
	a.ledger.record(c.User(), &m)
	return nil
}

// load measures the players' requests per second, and server CPU use in percent of a core.
func (a *arrivals) load(ctx context.Context, seconds float64) (rate, core float64) {
	m := a.Observe(ctx, seconds, a.added.Load)
	return m.PerSecond(), m.CPU * m.PerSecond() / 1e4
}

func (a *arrivals) measure(ctx context.Context, bare float64) {
	a.ledger.reset()
	rate, core := a.load(ctx, a.options.Seconds)
	a.Metric("new tickets", rate, "1/s")
	a.Metric("server CPU", core*1e4/rate, "µs/ticket")
	a.Metric("server CPU, of a core", core, "%")
	a.Metric("the same for as many bare requests", bare, "%")
	if m, err := a.Server.Process().Memory(); err == nil {
		a.Metric("memory of a node", float64(m.RSS>>20), "MiB")
	}
	a.AtMost("T22, found", a.ledger.note(a.Report), foundInMax, "ms")
	if core > 0 { // false if the CPU time is unknown (NaN)
		a.AtMost("T22, CPU", core, coreMax, "% of a core")
	}
}

// missed counts the pairs of compatible two-player tickets that both waited, unmatched, for more
// than the given number of milliseconds.
func (a *arrivals) missed(long float64) (n int) {
	for i, s := range a.unmatched {
		for _, o := range a.unmatched[:i] {
			together := min(s.to, o.to) - max(s.from, o.from)
			if s.size == 2 && together > load.Seconds(long/1000) && s.compatible(o.criteria) {
				n++
			}
		}
	}
	return n
}
