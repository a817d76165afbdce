package follow

import (
	"context"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
)

// A partition holds the follows of some of a Tracker's connections.
type partition struct {
	*shared
	wake chan struct{}

	mu struct {
		sync.Mutex
		inbox
		stats Stats
		rate  meter.Window // pushes per second
	}

	// The remaining fields belong to run.
	graph
	shards  grid.ShardClient // nil until the first query
	spare   inbox
	now     int64 // start of run's current iteration, in µs
	queries int   // queries in flight
	stats   Stats

	unsent        int   // queries that wait for a flush; they count as in flight
	unsentRereads int   // the rereads among them
	flushPaidAt   int64 // when the debt for flushes ends, in µs; see queryCost
	flushSet      bool  // the next flush is scheduled

	queued []*request // follow requests that have not started, oldest first
	closed []uint64   // closed connections whose follows have yet to end

	joining map[grid.ID]joiners // recent stored follows, by followed user

	waiting     map[userID]waiters // what waits for the reads in flight
	rereads     int                // reads in flight that refresh a stale user
	due         []userID           // includes all stale users, in the order of their next read
	dueLeft     int                // how many of them the current refresh may still examine
	rereadsLeft int                // how many it may still read from other nodes
	dataDebt    int64              // when the debt for stream data ends; see dataBurstCost
	timerSet    bool               // the next refresh is scheduled
	lost        grid.SlotSet       // slots that have lost pushes since the current scan began

	unloaded []grid.Slot // the slots that this partition has to load into the mirror
	loads    int         // such loads in flight

	key, query, reply, event, packed, row []byte // reusable buffers
	conns                                 []uint64
}

// inbox holds the input queued for the next iteration of run.
type inbox struct {
	tasks  []task
	pushes grid.Effects
	closed []uint64
	lost   grid.SlotSet
	drops  uint64 // pushes dropped because the inbox was full
}

// task is a function for run to call.
type task struct {
	run   func()
	after int // how many of the inbox's pushes came before it
}

func newPartition(s *shared) *partition {
	return &partition{shared: s, wake: make(chan struct{}, 1), graph: newGraph(),
		waiting: map[userID]waiters{}, joining: map[grid.ID]joiners{}}
}

// addStats adds the sizes and counters as of run's latest iteration.
func (p *partition) addStats(sum *Stats) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.rate.Advance(p.clock.Micros(), time.Second)
	sum.Rate = max(sum.Rate, int(p.mu.rate.Last)) // each partition receives all pushes
	sum.Followers += p.mu.stats.Followers
	sum.Follows += p.mu.stats.Follows
	sum.Users += p.mu.stats.Users
	sum.Skipped += p.mu.stats.Skipped
}

// postPush copies a push of a status stream into the inbox.
func (p *partition) postPush(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := &p.mu.pushes; len(e.Bytes)+len(body) > InboxBytesMax {
		p.mu.lost.Add(grid.SlotOfStream(key, true))
		p.mu.drops++
	} else {
		e.PushNodes(&grid.Turn{}, nil, key, kind, append(e.Begin(), body...))
		e.Select(to)
	}
	p.signal()
}

// postLoss records that changes from some slots may be missing.
func (p *partition) postLoss(slots *grid.SlotSet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.lost.Merge(slots)
	p.signal()
}

func (p *partition) postClosed(conn uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.closed = append(p.mu.closed, conn)
	p.signal()
}

// post makes run call a function. Tasks and pushes are handled in order.
func (p *partition) post(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.tasks = append(p.mu.tasks, task{f, len(p.mu.pushes.Pushes)})
	p.signal()
}

func (p *partition) postAfter(d time.Duration, f func()) {
	p.clock.AfterFunc(d, func() { p.post(f) })
}

func (p *partition) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *partition) run(ctx context.Context) {
	for {
		select {
		case <-p.wake:
			p.turn()
		case <-ctx.Done():
			return
		}
	}
}

// turn is one iteration of run. It processes the inbox, and then does a limited amount of each kind
// of other work.
func (p *partition) turn() {
	p.now = p.clock.Micros()
	p.handleInbox()
	p.disconnectSome()
	p.scanSome()
	p.startSome()
	p.flush(p.loadSome() + p.refreshSome())
	if p.users.len() == 0 && p.users.last() > usersKept { // release the memory
		p.graph = newGraph()
		p.due = nil
		p.dueLeft = 0
	}
	scans := p.bySlot.Walking() || !p.lost.Empty() || p.canLoad()
	if scans || len(p.closed) > 0 || len(p.queued) > 0 && p.hasRoom() || p.canRefresh() {
		p.signal()
	}
	if !p.timerSet && len(p.queued)+len(p.due) > 0 {
		p.timerSet = true
		p.postAfter(refreshPause, p.beginRefresh)
	}
	p.stats.Followers = p.followers.len()
	p.stats.Follows = p.follows
	p.stats.Users = p.users.len()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.mu.stats = p.stats
}

func (p *partition) handleInbox() {
	p.mu.Lock()
	p.spare, p.mu.inbox = p.mu.inbox, p.spare
	p.mu.rate.Advance(p.now, time.Second)
	p.mu.rate.Current += int64(len(p.spare.pushes.Pushes)) + int64(p.spare.drops)
	p.mu.Unlock()
	in, e := &p.spare, &p.spare.pushes
	p.lost.Merge(&in.lost)
	p.stats.Skipped += in.drops
	handled := 0
	handlePushes := func(count int) {
		for ; handled < count; handled++ {
			push := &e.Pushes[handled]
			p.pushed(e.Of(push.Stream), e.Of(push.Audience), push.Kind, e.Of(push.Body))
		}
	}
	for _, t := range in.tasks {
		handlePushes(t.after)
		t.run()
	}
	handlePushes(len(e.Pushes))
	clear(in.tasks)
	e.Reset()
	p.closed = append(p.closed, in.closed...)
	*in = inbox{tasks: in.tasks[:0], pushes: *e, closed: in.closed[:0]}
	if cap(in.tasks)+cap(e.Pushes) > bufferKept {
		*in = inbox{}
	}
}

// hasRoom reports whether more queries may start.
func (p *partition) hasRoom() bool {
	return p.queries < p.share(queriesMax) && !p.gateway.Congested()
}
