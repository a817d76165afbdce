package broadcast

import (
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// FanOut delivers pushes to stream members in batches called broadcasts.
//
// All event loops write the same batch while the next one fills. If each loop ran at its own pace,
// each socket write would carry fewer frames, and socket writes dominate the cost. A short pause
// between batches lets the senders that were just acknowledged add their next message.
//
// A batch may start before an earlier one has finished in two cases: the earlier batch is slow, as
// for a very large room, or the new pushes accompany replies to this node's clients. To preserve
// order, a stream is never in two active batches.
type FanOut struct {
	origin     grid.Origin
	log        *slog.Logger
	share      int // maximum bytes per stream in one batch
	interest   interest
	loops      [conns.LoopsMax]atomic.Pointer[Loop]
	unwoken    [conns.LoopsMax / 64]atomic.Uint64 // bitmap of the loops with a deferred wakeup
	answers    sync.Pool                          // reusable *grid.Outcomes
	pause      *time.Timer
	took       meter.Histogram // duration of each broadcast in µs
	lost       atomic.Uint64   // stream pushes dropped for all members
	history    ReadHistory
	background sync.WaitGroup

	Follows       *follow.Tracker // nil until TrackFollows
	deliveryBytes atomic.Int64    // bytes of follow pushes and replies queued for the loops

	spareDeliveries sync.Pool // of *delivery

	// mu is locked by shard goroutines, event loops and timers. Lock order: mu first, then a loop's
	// Inbox.
	mu struct {
		sync.Mutex
		next     *batch   // the batch being filled
		held     *batch   // frames that wait for their stream's active batch to finish
		active   []*batch // batches being written, oldest first; at most ActiveMax
		unused   []*batch // finished batches, kept for reuse
		large    int      // at least the pending bytes of streams that have a large message
		started  uint64   // how many batches have started
		last     pace
		resumeAt time.Time // when the pause timer fires; zero if stopped
		closed   bool
		changes  changes
		// translated holds the streams that have members on another protocol, such as Nakama's.
		translated map[string]*translated
		crowds     map[*translated]int // presence counts of the large translated streams
		broken     []*translated       // streams whose missed messages must be refetched
		repairers  int                 // number of goroutines that are refetching missed messages
	}
}

// NewFanOut returns a FanOut for a server with at most the given number of loops. origin identifies
// this gateway, and pushes addressed to other gateways are ignored. The history function fetches
// missed chat messages.
func NewFanOut(
	s *conns.Server, origin grid.Origin, loops int, history ReadHistory, log *slog.Logger,
) *FanOut {
	f := &FanOut{origin: origin, log: log, history: history}
	f.mu.translated = make(map[string]*translated)
	f.mu.crowds = make(map[*translated]int)
	f.share = min(BytesMax, s.ChokeBytes())
	f.interest.sharedBits = loops > 64
	f.mu.next, f.mu.held = newBatch(), newBatch()
	f.mu.changes.init(f)
	f.answers.New = func() any {
		return &grid.Outcomes{Recycle: func(o *grid.Outcomes) { f.answers.Put(o) }}
	}
	f.pause = time.AfterFunc(time.Hour, f.resume)
	f.pause.Stop()
	return f
}

// push queues a frame for the given recipients on a stream. The caller holds mu.
func (f *FanOut) push(
	slot grid.Slot, key []byte, to grid.Audience, kind grid.Kind, body []byte,
) {
	if f.interest.in(slot) == 0 {
		return
	}
	if b, s := f.segment(slot, key); s == nil || !f.add(b, s, to, kind, body) {
		f.lost.Add(1)
		f.miss(slot, key)
	}
}

// add appends a frame to a stream's pending frames. It returns false if the stream's backlog or the
// total backlog would exceed its limit. The caller holds mu.
func (f *FanOut) add(
	b *batch, s *segment, to grid.Audience, kind grid.Kind, body []byte,
) bool {
	size := wire.HeadBytes + len(body) + len(to)
	pending := f.mu.next.bytes + f.mu.held.bytes
	f.mu.large = min(f.mu.large, pending)
	if s.large = s.large || size > largeBytes; s.large {
		if f.mu.large+size > LargePendingBytesMax || s.size()+size > LargeStreamBytesMax {
			return false
		}
		f.mu.large += size
	} else if pending-f.mu.large+size > PendingBytesMax || s.size()+size > StreamBytesMax {
		return false
	}
	b.add(s, to, kind, body)
	return true
}

// miss records that a push was dropped, so that the stream's members are notified of the loss. The
// caller holds mu.
func (f *FanOut) miss(slot grid.Slot, key []byte) {
	if _, s := f.segment(slot, key); s != nil {
		s.lost = true
	} else {
		f.mu.next.lost = true
	}
}

// Relay queues a client's message for the given recipients on a stream. Call Start to send it. If
// ref is nonzero, the sender's request is acknowledged through Deliver once the message is written.
func (f *FanOut) Relay(
	slot grid.Slot, key []byte, to grid.Audience, kind grid.Kind, body []byte, ref grid.Ref,
) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pushChangesOf(key)
	b, s := f.segment(slot, key)
	if s == nil || f.interest.in(slot) != 0 && !f.add(b, s, to, kind, body) {
		e := fault.New(fault.ResourceExhausted,
			"this stream receives messages faster than they can be delivered: send less, or "+
				"retry later")
		e.Retry = relayPause
		return e
	}
	if f.Follows != nil {
		f.Follows.HandlePush(key, to, kind, body)
	}
	if ref != (grid.Ref{}) {
		s.acks = append(s.acks, ref)
		b.hasAcks = true
	}
	return nil
}

// segment returns the buffer for a stream's unsent frames, creating it if needed, and the batch
// that contains the buffer. Both are nil if too many streams have unsent frames. The caller holds
// mu.
func (f *FanOut) segment(slot grid.Slot, key []byte) (*batch, *segment) {
	for _, b := range [...]*batch{f.mu.next, f.mu.held} {
		if s := b.find(key); s != nil {
			return b, s
		}
	}
	if len(f.mu.next.segments)+len(f.mu.held.segments) >= StreamsPendingMax {
		return nil, nil
	}
	b := f.mu.next
	for _, u := range f.mu.active {
		if u.has(key) {
			b = f.mu.held
		}
	}
	return b, b.newSegment(slot, string(key))
}

// Start begins a broadcast if pushes are pending. If a pause is required first, Start sets a timer
// instead.
func (f *FanOut) Start() {
	f.mu.Lock()
	b := f.nextDue()
	f.mu.Unlock()
	f.launch(b)
}

// mayBegin reports whether pushes are pending and another broadcast may start. The caller holds mu.
func (f *FanOut) mayBegin() bool {
	some := len(f.mu.next.segments) > 0 || f.mu.next.lost
	return some && !f.mu.closed && len(f.mu.active) < ActiveMax
}

// nextDue returns the pending batch of pushes if it may be broadcast now, or nil. If the batch must
// wait for a pause, nextDue sets the timer. The caller holds mu.
func (f *FanOut) nextDue() *batch {
	if !f.mayBegin() {
		return nil
	}
	now := time.Now()
	pause := f.mu.last.pause(f.mu.next.frames, now)
	if n := len(f.mu.active); n > 0 {
		pause = max(pause, patience-now.Sub(f.mu.active[n-1].began))
	}
	if pause < pauseMin {
		return f.take(now)
	}
	if begins := now.Add(pause); f.mu.resumeAt.IsZero() || begins.Before(f.mu.resumeAt) {
		f.mu.resumeAt = begins
		f.pause.Reset(pause)
	}
	return nil
}

// take activates and returns the pending batch. The caller holds mu.
func (f *FanOut) take(now time.Time) *batch {
	if !f.mu.resumeAt.IsZero() {
		f.mu.resumeAt = time.Time{}
		f.pause.Stop()
	}
	b := f.mu.next
	if n := len(f.mu.unused); n > 0 {
		f.mu.next, f.mu.unused = f.mu.unused[n-1], f.mu.unused[:n-1]
	} else {
		f.mu.next = newBatch()
	}
	b.holdExcess(f.mu.held, f.share)
	b.began = now
	f.mu.started++
	b.number = f.mu.started
	f.mu.active = append(f.mu.active, b)
	return b
}

// launch passes a batch to every event loop that has recipients for it.
func (f *FanOut) launch(b *batch) {
	for b != nil {
		loops := b.findLoops(&f.interest)
		b.loopsLeft.Store(1) // hold a reference until every loop has the batch
		for i := range f.loops {
			l := f.loops[i].Load()
			if l == nil {
				break
			}
			if loops&bit(i) == 0 {
				continue
			}
			b.loopsLeft.Add(1)
			if !l.enqueueBroadcast(b) {
				b.loopsLeft.Add(-1)
			}
		}
		if b.loopsLeft.Add(-1) > 0 {
			return
		}
		b = f.finish(b)
	}
}

// done is called by each loop that has written its part of a broadcast.
func (f *FanOut) done(b *batch) {
	if b.loopsLeft.Add(-1) == 0 {
		f.launch(f.finish(b))
	}
}

// finish cleans up after a batch has been written. It acknowledges the batch's relayed messages to
// their senders, and queues the frames that were postponed behind the batch. It returns the next
// batch to start, or nil.
func (f *FanOut) finish(b *batch) *batch {
	f.answer(b)
	now := time.Now()
	f.took.Record(uint64(max(0, now.Sub(b.began)).Microseconds()))
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.active = slices.DeleteFunc(f.mu.active, func(u *batch) bool { return u == b })
	f.mu.held.release(b, f.mu.next)
	f.mu.last = pace{frames: b.frames + f.mu.next.frames, ended: now, took: now.Sub(b.began)}
	b.reset()
	f.mu.unused = append(f.mu.unused, b)
	return f.nextDue()
}

// resume starts the next broadcast when the pause timer fires.
func (f *FanOut) resume() {
	f.mu.Lock()
	var b *batch
	if !f.mu.resumeAt.IsZero() && !f.mu.closed {
		b = f.take(time.Now())
	}
	f.mu.Unlock()
	f.launch(b)
}

// answer sends an acknowledgement to the sender of each relayed message in the written batch b.
func (f *FanOut) answer(b *batch) {
	if !b.hasAcks {
		return
	}
	var batches [conns.LoopsMax]*grid.Outcomes
	for i := range b.segments {
		for _, ref := range b.segments[i].acks {
			o := batches[conns.LoopOfNumber(ref.Conn)]
			if o == nil {
				o = f.answers.Get().(*grid.Outcomes)
				o.Refs, o.Ends, o.Bytes = o.Refs[:0], o.Ends[:0], o.Bytes[:0]
				batches[conns.LoopOfNumber(ref.Conn)] = o
			}
			o.Refs = append(o.Refs, ref)
			o.Bytes = append(o.Bytes, byte(fault.OK), wire.EmptyArray)
			o.Ends = append(o.Ends, uint32(len(o.Bytes)))
		}
	}
	for i, o := range batches {
		if o != nil {
			f.loops[i].Load().Deliver(o)
		}
	}
}

// Close prevents further broadcasts from starting.
func (f *FanOut) Close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mu.closed = true
	f.pause.Stop()
	f.mu.changes.timer.Stop()
}

// Stats holds a FanOut's statistics.
type Stats struct {
	Took   meter.Reading // duration of each broadcast in µs
	Lost   uint64        // stream pushes dropped for all members
	Active int           // broadcasts in progress
	Waits  int           // streams with pending pushes
	// Crowd is the number of visible presences in the largest stream that has a Nakama client. It
	// is 0 if that number is below 100.
	Crowd int
}

// Stats returns the current broadcast statistics.
func (f *FanOut) Stats() Stats {
	f.mu.Lock()
	defer f.mu.Unlock()
	return Stats{Took: f.took.Read(), Lost: f.lost.Load(), Active: len(f.mu.active),
		Waits: len(f.mu.next.segments) + len(f.mu.held.segments) + len(f.mu.changes.byKey),
		Crowd: f.largestCrowd()}
}
