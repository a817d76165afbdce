package broadcast

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// A lane delivers the pushes of some slots' streams, in batches called broadcasts.
//
// All event loops write the same batch while the next one fills. If each loop ran at its own pace,
// each socket write would carry fewer frames, and socket writes dominate the cost. A short pause
// between batches lets the senders that were just acknowledged add their next message.
//
// A batch may start before an earlier one has finished in two cases: the earlier batch is slow, as
// for a very large room, or the new pushes accompany replies to this node's clients. To preserve
// order, a stream is never in two active batches.
type lane struct {
	fan     *FanOut
	pause   *time.Timer
	relayed atomic.Bool // messages were relayed since the last FanOut.Start

	// mu is locked by shard goroutines, event loops and timers. Lock order: mu first, then a loop's
	// Inbox. Nobody holds the locks of two lanes.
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
		changes  changes
		catches  map[string][]*Catch // by stream key
		// translated holds the streams that have members on another protocol, such as Nakama's.
		translated map[string]*translated
		crowds     map[*translated]bool // the large translated streams
		broken     []*translated        // streams whose missed messages must be refetched
		repairers  int                  // number of goroutines that are refetching missed messages
	}
}

func newLane(f *FanOut) *lane {
	ln := &lane{fan: f}
	ln.mu.translated = make(map[string]*translated)
	ln.mu.crowds = make(map[*translated]bool)
	ln.mu.catches = make(map[string][]*Catch)
	ln.mu.next = newBatch()
	ln.mu.held = newBatch()
	ln.mu.changes.init(ln)
	ln.pause = time.AfterFunc(time.Hour, ln.resume)
	ln.pause.Stop()
	return ln
}

// push queues a frame for the given recipients on a stream. The caller holds mu.
func (ln *lane) push(
	slot grid.Slot, key []byte, to grid.Audience, kind grid.Kind, body []byte,
) {
	ln.catch(key, to, kind, body)
	if ln.fan.interest.in(slot) == 0 {
		return
	}
	to = ln.broadcastAudience(key, to, kind)
	if b, s := ln.segment(slot, key); s == nil || !ln.add(b, s, to, kind, body) {
		ln.fan.lost.Add(1)
		ln.miss(slot, key)
	}
}

// add appends a frame to a stream's pending frames. It returns false if the stream's backlog or the
// total backlog would exceed its limit. The caller holds mu.
func (ln *lane) add(
	b *batch, s *segment, to grid.Audience, kind grid.Kind, body []byte,
) bool {
	size := wire.HeadBytes + len(body) + len(to)
	pending := ln.mu.next.bytes + ln.mu.held.bytes
	ln.mu.large = min(ln.mu.large, pending)
	s.large = s.large || size > largeBytes
	if s.large {
		if ln.mu.large+size > LargePendingBytesMax || s.size()+size > LargeStreamBytesMax {
			return false
		}
		ln.mu.large += size
	} else if pending-ln.mu.large+size > PendingBytesMax || s.size()+size > StreamBytesMax {
		return false
	}
	b.add(s, to, kind, body)
	return true
}

// miss records that a push was dropped, so that the stream's members are notified of the loss. The
// caller holds mu.
func (ln *lane) miss(slot grid.Slot, key []byte) {
	if _, s := ln.segment(slot, key); s != nil {
		s.lost = true
	} else {
		ln.mu.next.lost = true
	}
}

// segment returns the buffer for a stream's unsent frames, creating it if needed, and the batch
// that contains the buffer. Both are nil if too many streams have unsent frames. The caller holds
// mu.
func (ln *lane) segment(slot grid.Slot, key []byte) (*batch, *segment) {
	for _, b := range [...]*batch{ln.mu.next, ln.mu.held} {
		if s := b.find(key); s != nil {
			return b, s
		}
	}
	if len(ln.mu.next.segments)+len(ln.mu.held.segments) >= StreamsPendingMax {
		return nil, nil
	}
	b := ln.mu.next
	for _, u := range ln.mu.active {
		if u.has(key) {
			b = ln.mu.held
		}
	}
	return b, b.newSegment(slot, string(key))
}

// start begins a broadcast if pushes are pending. If a pause is required first, it sets a timer
// instead.
func (ln *lane) start() {
	ln.mu.Lock()
	b := ln.nextDue()
	ln.mu.Unlock()
	ln.launch(b)
}

// startNow is like start, but never pauses.
func (ln *lane) startNow() {
	var b *batch
	ln.mu.Lock()
	if ln.mayBegin() {
		b = ln.take(time.Now())
	}
	ln.mu.Unlock()
	ln.launch(b)
}

// mayBegin reports whether pushes are pending and another broadcast may start. The caller holds mu.
func (ln *lane) mayBegin() bool {
	some := len(ln.mu.next.segments) > 0 || ln.mu.next.lost
	return some && !ln.fan.closed.Load() && len(ln.mu.active) < ActiveMax
}

// nextDue returns the pending batch of pushes if it may be broadcast now, or nil. If the batch must
// wait for a pause, nextDue sets the timer. The caller holds mu.
func (ln *lane) nextDue() *batch {
	if !ln.mayBegin() {
		return nil
	}
	now := time.Now()
	pause := ln.mu.last.pause(ln.mu.next.frames, now)
	if n := len(ln.mu.active); n > 0 {
		pause = max(pause, patience-now.Sub(ln.mu.active[n-1].began))
	}
	if pause < pauseMin {
		return ln.take(now)
	}
	if begins := now.Add(pause); ln.mu.resumeAt.IsZero() || begins.Before(ln.mu.resumeAt) {
		ln.mu.resumeAt = begins
		ln.pause.Reset(pause)
	}
	return nil
}

// take activates and returns the pending batch. The caller holds mu.
func (ln *lane) take(now time.Time) *batch {
	if !ln.mu.resumeAt.IsZero() {
		ln.mu.resumeAt = time.Time{}
		ln.pause.Stop()
	}
	b := ln.mu.next
	if n := len(ln.mu.unused); n > 0 {
		ln.mu.next = ln.mu.unused[n-1]
		ln.mu.unused = ln.mu.unused[:n-1]
	} else {
		ln.mu.next = newBatch()
	}
	b.holdExcess(ln.mu.held, ln.fan.share)
	b.lane = ln
	b.began = now
	ln.mu.started++
	b.number = ln.mu.started
	ln.mu.active = append(ln.mu.active, b)
	return b
}

// launch passes a batch to every event loop that has recipients for it.
func (ln *lane) launch(b *batch) {
	for b != nil {
		loops := b.findLoops(&ln.fan.interest)
		b.loopsLeft.Store(1) // hold a reference until every loop has the batch
		for i := range ln.fan.loops {
			l := ln.fan.loops[i].Load()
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
		b = ln.finish(b)
	}
}

// done is called by each loop that has written its part of a broadcast.
func (ln *lane) done(b *batch) {
	if b.loopsLeft.Add(-1) == 0 {
		ln.launch(ln.finish(b))
	}
}

// finish cleans up after a batch has been written. It acknowledges the batch's relayed messages to
// their senders, and queues the frames that were postponed behind the batch. It returns the next
// batch to start, or nil.
func (ln *lane) finish(b *batch) *batch {
	ln.fan.answer(b)
	now := time.Now()
	ln.fan.took.Record(uint64(max(0, now.Sub(b.began)).Microseconds()))
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.mu.active = slices.DeleteFunc(ln.mu.active, func(u *batch) bool { return u == b })
	ln.mu.held.release(b, ln.mu.next)
	ln.mu.last = pace{frames: b.frames + ln.mu.next.frames, ended: now, took: now.Sub(b.began)}
	b.reset()
	ln.mu.unused = append(ln.mu.unused, b)
	return ln.nextDue()
}

// resume starts the next broadcast when the pause timer fires.
func (ln *lane) resume() {
	ln.mu.Lock()
	var b *batch
	if !ln.mu.resumeAt.IsZero() && !ln.fan.closed.Load() {
		b = ln.take(time.Now())
	}
	ln.mu.Unlock()
	ln.launch(b)
}

func (ln *lane) stopTimers() {
	ln.mu.Lock()
	defer ln.mu.Unlock()
	ln.pause.Stop()
	ln.mu.changes.timer.Stop()
}

// addStats adds the lane's share to s.
func (ln *lane) addStats(s *Stats) {
	ln.mu.Lock()
	defer ln.mu.Unlock()
	s.Active += len(ln.mu.active)
	s.Waits += len(ln.mu.next.segments) + len(ln.mu.held.segments) + len(ln.mu.changes.byKey)
	s.Crowd = max(s.Crowd, ln.largestCrowd())
}
