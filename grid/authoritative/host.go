package authoritative

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/record/steplog"
)

// Cluster gives a Host leadership information and a way to reach other hosts. No method blocks.
type Cluster interface {
	Self() grid.Origin
	// Leader returns the last known leader of a slot, or 0 if it is unknown.
	Leader(grid.Slot) uint32
	// Leads reports whether this node leads the slot, and whether it holds the leader lease. The
	// lease guarantees that no other node serves the slot, so a slot that is changing its shard has
	// none.
	Leads(grid.Slot) (leads, leased bool)
	// Gateways appends the nodes that may have sessions on a stream. It leaves out none of them,
	// even if the stream's slot has just left this node.
	Gateways(s grid.Slot, key []byte, out []uint32) []uint32
	// AfterPushes calls done once another node has received this node's pushes, or has lost them.
	AfterPushes(node uint32, done func())
	// Tell sends a one-way message to another node, whose Host.Take receives it at most once. The
	// caller must not use the message afterwards.
	Tell(node uint32, message []byte)
	// Call sends a request to another node's Host and passes the answer to done. The answer is
	// valid only until done returns. An error marked Unknown means that the request may have been
	// delivered.
	Call(node uint32, message []byte, done func(answer []byte, err error))
}

// Options configures NewHost. Gateways may be nil if no player ever joins.
type Options struct {
	Cluster  Cluster
	Gateways grid.Gateways
	Open     Open
	// reports whether Open can succeed; optional, and must not block
	Has func(module string) bool
	// returns the rules of a handler, if it exists; Play needs it
	Rules func(module string) (_ Rules, found bool)
	Clock clock.Clock
	// Now, if set, gives steps their time instead of Clock.
	Now func() time.Time
	Log *slog.Logger

	EmptyTime time.Duration // how long a match may run without players; 0 means for ever
	// SessionGrace is how long a session outlasts its connection.
	SessionGrace time.Duration
	Grace        time.Duration // how long End lets a pinned match go on
	// Past keeps restored matches from repeating their payments. It may be nil.
	Past *steplog.Past
	// IsHindered, if set, reports whether other nodes can do work that this one must refuse.
	IsHindered func() bool
	// Closure, if set, returns when to tell matches of a maintenance and when it starts, or zeros.
	Closure   func() (warn, starts int64)
	InputsMax int // a session's queued messages; 0 means InputsPerPlayerMax
}

// Host runs matches on one node. It runs a match if the node leads the match's slot, and otherwise
// forwards the match's messages to the leader's Host.
type Host struct {
	Options
	calls   atomic.Pointer[grid.Calls] // access to the slots; nil until Connect is called
	ctx     context.Context            // cancelled by Close
	cancel  context.CancelFunc
	rescan  chan struct{} // signals that unseen has slots
	done    sync.WaitGroup
	phases  phases
	pins    [grid.Slots]pins
	detours detours
	waiting waitingList

	senders senders
	shared  struct { // for callers without a Sender
		sync.Mutex
		*Sender
	}

	isDrained atomic.Bool   // Save has been called; Close comes later
	starts    atomic.Uint64 // attempts to store a new match

	// load is the estimated time, in µs per second, that this node spends running matches.
	load                                  atomic.Int64
	ticks, slow, dropped, resumed, failed atomic.Uint64
	overflows                             atomic.Uint64 // messages dropped because of a full queue
	endedFailures                         atomic.Uint64 // failed attempts at Ender.Ended
	unsettled                             atomic.Int64
	lateness                              meter.Histogram

	// loops maps a match's id to its *loop. Every message reads it, so only writers take mu.
	loops sync.Map

	mu      sync.RWMutex
	running int // the number of loops
	bySlot  map[grid.Slot][]*loop
	unseen  grid.SlotSet // slots whose leaders may have changed since they were last read
	closed  bool
}

var _ grid.Matches = (*Host)(nil)

// NewHost returns a host with no running matches.
func NewHost(o Options) *Host {
	o.InputsMax = cmp.Or(o.InputsMax, InputsPerPlayerMax)
	h := &Host{Options: o, rescan: make(chan struct{}, 1), bySlot: map[grid.Slot][]*loop{}}
	h.detours.host = h
	h.shared.Sender = h.NewSender()
	h.ctx, h.cancel = context.WithCancel(context.Background())
	return h
}

// Connect gives the host access to the slots, which it needs to create matches. It must be called
// before Place and Ask. For handlers with Rules.Defined, calls must be a job.Calls.
func (h *Host) Connect(calls grid.Calls) { h.calls.Store(&calls) }

func (h *Host) slots() grid.Calls { return *h.calls.Load() }

func (h *Host) loop(id grid.ID) *loop {
	found, _ := h.loops.Load(id)
	l, _ := found.(*loop)
	return l
}

// start runs the match described by r in a new goroutine, which first calls begin to initialize the
// match. It returns false if the match already runs on this node or the host is closed.
func (h *Host) start(r record, begin func(*loop) error) (started bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed || h.loop(r.ID) != nil {
		return false
	}
	l := newLoop(h, r)
	h.loops.Store(r.ID, l)
	h.bySlot[l.slot] = append(h.bySlot[l.slot], l)
	h.running++
	h.done.Go(func() {
		l.run(begin)
		// Forget the loop before the rescan, or start would take the match for still running.
		h.forget(l)
		l.inbox.close(errElsewhere)
		if l.rescan {
			h.Look(grid.SlotSetOf(l.slot))
		}
	})
	return true
}

// forget removes a loop that has ended.
func (h *Host) forget(l *loop) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.loops.Delete(l.record.ID)
	h.bySlot[l.slot] = slices.DeleteFunc(h.bySlot[l.slot], func(o *loop) bool { return o == l })
	h.running--
}

// Notice wakes the matches that sessions have joined or left, as shown by the pushes in e. The
// pushes come from a log entry that this node proposed. Notice does not retain e.
func (h *Host) Notice(e *grid.Effects) {
	for i := range e.Pushes {
		p := &e.Pushes[i]
		isNews := p.Kind == presence.KindChange || p.Kind == presence.KindHiddenChange
		if !isNews && p.Kind != kindStarted {
			continue
		}
		if match.SortOfKey(e.Of(p.Stream)) != match.Authoritative {
			continue
		}
		if l := h.loop(idOf(e.Of(p.Stream))); l != nil {
			if id := presence.WentAway(e.Of(p.Body)); id != 0 {
				l.inbox.noteAway(id)
			}
			l.inbox.notify(streamChanged)
		} else if p.Kind == kindStarted {
			// The previous leader created the match, but the command committed after this node
			// became leader. Read its slot again to take it over.
			h.Look(grid.SlotSetOf(p.Slot))
		}
	}
}

// inBackground runs f in a goroutine for which Close waits. It returns false if that is too late.
func (h *Host) inBackground(f func()) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if h.closed && h.running == 0 {
		return false
	}
	h.done.Go(f)
	return true
}

func (h *Host) isClosed() bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.closed
}

// pause sleeps for d and reports whether ctx is still active.
func (h *Host) pause(ctx context.Context, d time.Duration) bool {
	return clock.Sleep(ctx, h.Clock, d) == nil && ctx.Err() == nil
}

// Stats holds a host's counters since it started.
type Stats struct {
	Running  int
	Ticks    uint64
	Slow     uint64        // ticks that took longer than the tick interval
	Dropped  uint64        // player messages dropped because of a full queue or a missing match
	Resumed  uint64        // matches resumed from another node or from a checkpoint
	Failed   uint64        // matches that ended with an error or were lost with their node
	Lateness meter.Reading // delay of each tick in µs, including skipped ticks

	Unsettled int // matches that wait for an operator now
}

// Stats returns the host's current counters.
func (h *Host) Stats() Stats {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return Stats{
		Running:   h.running,
		Ticks:     h.ticks.Load(),
		Slow:      h.slow.Load(),
		Dropped:   h.dropped.Load(),
		Resumed:   h.resumed.Load(),
		Failed:    h.failed.Load(),
		Lateness:  h.lateness.Read(),
		Unsettled: int(h.unsettled.Load()),
	}
}
