package matchmaker

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// New tickets are written in batches, one per grid.LingerTime. roundDelay is how long the
	// Matcher waits after each batch before it searches, so that it can match the whole batch with
	// one command. This also saves work, because a ticket that was picked as a partner needs no
	// search of its own.
	roundDelay = 20 * time.Millisecond
	// nameRetryDelay is the delay before retrying to send a match id to the pool.
	nameRetryDelay = 250 * time.Millisecond
	// newTicketAge is how long a new ticket takes priority over older ones.
	newTicketAge = time.Second
	never        = math.MaxInt64
)

// Options configures Start.
type Options struct {
	Calls grid.Calls
	Clock clock.Clock
	// Leads reports whether this node leads the ticket pool's slot. Two nodes may report true at
	// once, because the pool puts each ticket in at most one match.
	Leads   func() bool
	Records record.Store // used to look up blocked players; may be nil
	Hooks   func() Hooks // returns the current hooks; may be nil
	Log     *slog.Logger
	// OneSided requires only one ticket's query to accept the other tickets of a match.
	OneSided bool
}

// Matcher groups tickets into matches while its node leads the ticket pool's slot (Home).
type Matcher struct {
	Options
	stop      context.CancelFunc
	finishing atomic.Bool // no more rounds start
	done      sync.WaitGroup
	totals    totals

	index
	due     *btree.BTreeG[*waiter] // tickets ordered by the time of their next search
	backlog []int64                // numbers of old tickets that still need their first search
	cut     map[int64]bool         // tickets with an interrupted search to resume
	// count is how far the Matcher has read in the pool's log of removed tickets (see journal), or
	// -1 before the first read.
	count     int64
	last      int64         // number of the newest ticket read from the pool
	unnamed   int64         // number of the last match that needs Hooks.Matched
	named     int64         // number of the last match passed to Hooks.Matched
	naming    chan struct{} // semaphore for calls to Hooks.Matched
	nextOffer int64         // when Hooks.All is next due
	// no search starts before this time, because the players' blocks could not be read
	awaitsBlocksUntil int64
}

// Start starts a node's Matcher.
func Start(o Options) *Matcher {
	m := newMatcher(o)
	ctx, stop := context.WithCancel(context.Background())
	m.stop = stop
	m.done.Go(func() { m.run(ctx) })
	return m
}

// RunOnce makes all matches that are possible now, and waits for their hooks. Tests of script
// modules use it instead of Start. It does not call o.Leads.
func RunOnce(ctx context.Context, o Options) error {
	m := newMatcher(o)
	m.naming = make(chan struct{}, 1) // one hook at a time, so that their order is fixed
	for {
		more, err := m.round(ctx)
		m.done.Wait()
		// If one player in a group has blocked another, the group's tickets need another search.
		next, found := m.due.Min()
		finished := !more && (!found || next.due != 0)
		if err != nil || finished || m.awaitsBlocksUntil != 0 {
			return err
		}
	}
}

func newMatcher(o Options) *Matcher {
	if o.Hooks == nil {
		o.Hooks = func() Hooks { return Hooks{} }
	}
	m := &Matcher{Options: o, naming: make(chan struct{}, HooksMax)}
	m.sizes = defaultSizes
	m.reset()
	return m
}

// Finish is like Close, but lets the current round and its hooks run until ctx ends. The next
// leader would call an interrupted hook again.
func (m *Matcher) Finish(ctx context.Context) {
	if m != nil {
		m.finishing.Store(true)
		defer context.AfterFunc(ctx, m.stop)()
		m.done.Wait()
		m.Close()
	}
}

// Close stops the Matcher, and does nothing if m is nil. The next leader's Matcher takes over the
// waiting tickets.
func (m *Matcher) Close() {
	if m != nil {
		m.stop()
		m.done.Wait()
	}
}

func (m *Matcher) reset() {
	m.index, m.backlog, m.count, m.last = newIndex(m.sizes), nil, -1, 0
	m.cut, m.oneSided = make(map[int64]bool), m.OneSided
	m.due = btree.NewBTreeGOptions(func(a, b *waiter) bool {
		return a.due < b.due || a.due == b.due && a.number < b.number
	}, btree.Options{NoLocks: true})
}

func (m *Matcher) run(ctx context.Context) {
	for ctx.Err() == nil && !m.finishing.Load() {
		var more bool
		var err error
		if m.Leads() {
			began := m.Clock.Micros()
			more, err = m.round(ctx)
			m.totals.busy.Add(uint64(max(0, m.Clock.Micros()-began)))
		} else if m.count >= 0 {
			m.reset()
			m.named = 0
		}
		m.totals.backlog.Store(int64(len(m.backlog)))
		// Log only at debug level. The usual cause is a leaderless shard, which is logged
		// elsewhere.
		if err != nil {
			m.Log.Debug("matchmaker round failed; retrying", "error", err)
		}
		if err != nil || !more {
			pause := grid.LingerLeft(m.Clock.Micros() - roundDelay.Microseconds())
			_ = clock.Sleep(ctx, m.Clock, pause)
		}
	}
}

// follow reads which tickets were added to or removed from the pool, and updates the Matcher's
// index.
func (m *Matcher) follow(ctx context.Context) error {
	for {
		c, err := call.Query[changes](ctx, m.Calls, Home(), kindChanges,
			changesQuery{m.count, m.last})
		if err != nil {
			return fmt.Errorf("read the pool: %w", err)
		}
		if c.reset {
			m.reset()
		}
		m.drop(c.ended)
		for _, e := range c.renamed {
			if w := m.tickets[e.number]; w != nil {
				w.members = e.members
			} else if e.number <= m.last { // it was paused, or has returned from a failed match
				c.added = append(c.added, e)
			}
		}
		now := m.Clock.Micros()
		for _, e := range c.added {
			if m.last = max(m.last, e.number); m.tickets[e.number] != nil {
				continue
			}
			if len(m.cut) > 0 && len(m.recent) > 0 && len(m.recent) == m.recentMax {
				// The oldest unindexed ticket is about to move into the index. An interrupted
				// search that has already scanned that part of the index would miss the ticket on
				// resuming. To compensate, schedule a search for this ticket's partners.
				w := m.waiters[m.recent[0].place]
				m.schedule(w, min(w.due, now))
			}
			m.due.Set(m.add(e, now))
		}
		if m.count, m.unnamed = c.count, c.unnamed; !c.more {
			return nil
		}
	}
}

// drop removes the tickets with the given numbers from the index, and cancels their searches.
func (m *Matcher) drop(numbers []int64) {
	for _, number := range numbers {
		if w := m.tickets[number]; w != nil {
			m.schedule(w, never)
			m.remove(w)
			delete(m.cut, number)
		}
	}
}

// schedule sets when the Matcher next searches for a ticket's partners.
func (m *Matcher) schedule(w *waiter, at int64) {
	if w.due != never {
		m.due.Delete(w)
	}
	if w.due = at; at != never {
		m.due.Set(w)
	}
}

// nextDue returns the next ticket to find partners for, or nil if none is due. After a failover or
// a burst there is a backlog of old tickets. New tickets go first, because most old tickets have no
// match anyway.
func (m *Matcher) nextDue(now int64) *waiter {
	for w, found := m.due.Min(); found && w.due <= now; w, found = m.due.Min() {
		if w.due != 0 || w.searched || w.number >= now-newTicketAge.Microseconds() {
			return w
		}
		m.schedule(w, m.nextSearch(w, now))
		m.backlog = append(m.backlog, w.number)
	}
	for n := len(m.backlog); n > 0; n-- {
		w := m.tickets[m.backlog[n-1]]
		if m.backlog = m.backlog[:n-1]; w != nil {
			return w
		}
	}
	return nil
}

// nextSearch returns when to retry the search for an unmatched ticket. That is as soon as its query
// widens, its Patience expires, or an interrupted search is due to resume. Until then, the ticket
// can still be picked as another ticket's partner.
//
// Removing other tickets does not trigger a retry, even if the last search hit a limit and missed a
// possible group.
func (m *Matcher) nextSearch(w *waiter, now int64) int64 {
	at := int64(never)
	if w.stage < len(w.Wider) {
		at = w.number + w.Wider[w.stage].After.Microseconds()
	}
	if w.Min < w.Max && w.patienceEnd() > now {
		at = min(at, w.patienceEnd())
	}
	if w.resume != nil {
		at = min(at, now+time.Second.Microseconds())
	}
	// A newer ticket's search does not find this one unless its own query accepts it. So this one
	// keeps searching, with pauses that double. Twice its patience covers Nakama's last interval.
	if end := 2*w.patienceEnd() - w.number; m.OneSided && end > now {
		at = min(at, end, now+max(now-w.number, time.Second.Microseconds()))
	}
	return at
}

// Work holds a Matcher's counters.
type Work struct {
	Searches uint64
	CutOff   uint64 // searches interrupted because they exceeded their work budget
	Groups   uint64 // groups of tickets proposed as matches
	Backlog  int    // tickets over a second old and not searched yet; may include removed ones
	// BusyMicros is the time spent matching, including waits for hooks and for the pool's slot.
	BusyMicros uint64
}

type totals struct {
	searches, cutOff, groups, busy atomic.Uint64
	backlog                        atomic.Int64
}

// Work returns the current counters. It is safe for concurrent use.
func (m *Matcher) Work() Work {
	t := &m.totals
	return Work{t.searches.Load(), t.cutOff.Load(), t.groups.Load(), int(t.backlog.Load()),
		t.busy.Load()}
}

// Metrics adds the matcher's metrics to r. They change only while this node leads the pool's slot.
func (m *Matcher) Metrics(r *metrics.Registry) {
	if m == nil {
		m = new(Matcher)
	}
	t := &m.totals
	r.Counter("throng_matchmaker_searches_total", "Searches for compatible tickets.",
		t.searches.Load())
	r.Counter("throng_matchmaker_searches_cut_total",
		"Searches paused for a second because their queries were too expensive.", t.cutOff.Load())
	r.Counter("throng_matchmaker_groups_total", "Groups that were found: each becomes a match, "+
		"unless one of its tickets has ended.", t.groups.Load())
	r.Counter("throng_matchmaker_busy_seconds_total", "Time spent matching tickets. The "+
		"matchmaker is saturated when the rate nears 1.", metrics.Seconds(t.busy.Load()))
	r.Gauge("throng_matchmaker_backlog", "Tickets that have waited for over a second for their "+
		"first search on this node.", t.backlog.Load())
}
