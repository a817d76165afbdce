package broadcast

import (
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// FanOut delivers pushes to stream members from any goroutine. It divides the streams among lanes,
// one for each event loop, so that no lock is shared by all of a node's messages.
type FanOut struct {
	origin     grid.Origin
	log        *slog.Logger
	share      int // maximum bytes per stream in one batch
	interest   interest
	loops      [conns.LoopsMax]atomic.Pointer[Loop]
	unwoken    [conns.LoopsMax / 64]atomic.Uint64 // bitmap of the loops with a deferred wakeup
	answers    sync.Pool                          // reusable *grid.Outcomes
	lanes      []*lane
	closed     atomic.Bool
	took       meter.Histogram // duration of each broadcast in µs
	lost       atomic.Uint64   // stream pushes dropped for all members
	history    ReadHistory
	background sync.WaitGroup

	summaryAbove atomic.Int64 // see SummariseAbove

	Follows       *follow.Tracker // nil until TrackFollows
	deliveryBytes atomic.Int64    // bytes of follow pushes and replies queued for the loops

	// statusChanges counts the changes of statuses by their key's hash; see queuedFollow.
	statusChanges [grid.Slots]atomic.Uint32

	spareDeliveries sync.Pool // of *delivery
}

// NewFanOut returns a FanOut for a server with at most the given number of loops. origin identifies
// this gateway, and pushes addressed to other gateways are ignored. The history function fetches
// missed chat messages.
func NewFanOut(
	s *conns.Server, origin grid.Origin, loops int, history ReadHistory, log *slog.Logger,
) *FanOut {
	f := &FanOut{origin: origin, log: log, history: history}
	f.share = min(BytesMax, s.ChokeBytes())
	f.interest.sharedBits = loops > 64
	f.answers.New = func() any {
		return &grid.Outcomes{Recycle: func(o *grid.Outcomes) { f.answers.Put(o) }}
	}
	for range min(loops, lanesMax) {
		f.lanes = append(f.lanes, newLane(f))
	}
	return f
}

// laneNumber returns the index of the lane that has a slot's streams.
func (f *FanOut) laneNumber(slot grid.Slot) int { return int(slot) % len(f.lanes) }

func (f *FanOut) laneOf(slot grid.Slot) *lane { return f.lanes[f.laneNumber(slot)] }

func (f *FanOut) laneOfKey(key []byte) *lane { return f.laneOf(grid.SlotOf(key)) }

// Relay queues a client's message for the given recipients on a stream. Call Start to send it. If
// ref is nonzero, the sender's request is acknowledged through Deliver once the message is written.
func (f *FanOut) Relay(
	slot grid.Slot, key []byte, to grid.Audience, kind grid.Kind, body []byte, ref grid.Ref,
) error {
	ln := f.laneOf(slot)
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.relayed.Store(true)
	ln.pushChangesOf(key)
	b, s := ln.segment(slot, key)
	fits := s != nil
	if fits && f.interest.in(slot) != 0 {
		fits = ln.add(b, s, to, kind, body)
	}
	if !fits {
		e := fault.New(fault.ResourceExhausted,
			"this stream receives messages faster than they can be delivered: send less, or "+
				"retry later")
		e.Retry = relayPause
		return e
	}
	ln.catch(key, to, kind, body)
	if f.Follows != nil {
		f.Follows.HandlePush(key, to, kind, body)
	}
	if ref != (grid.Ref{}) {
		s.acks = append(s.acks, ref)
		b.hasAcks = true
	}
	return nil
}

// Start begins to send the relayed messages.
func (f *FanOut) Start() {
	for _, ln := range f.lanes {
		if ln.relayed.Load() { // a load is cheaper than a swap
			ln.relayed.Store(false)
			ln.start()
		}
	}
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
	f.closed.Store(true)
	for _, ln := range f.lanes {
		ln.stopTimers()
	}
}

// Wait waits for the FanOut's goroutines. Call it after Close, once their contexts have ended.
func (f *FanOut) Wait() { f.background.Wait() }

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
	s := Stats{Took: f.took.Read(), Lost: f.lost.Load()}
	for _, ln := range f.lanes {
		ln.addStats(&s)
	}
	return s
}
