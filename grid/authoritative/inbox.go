package authoritative

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// notices is a bit set of pending notifications for a match's goroutine.
type notices uint8

const (
	streamChanged notices = 1 << iota // sessions may have joined or left
	leadChanged                       // the slot may have a new leader
	nodeStops
	saved // the pending update of the match's record has completed
)

// request is a call that must run on a match's own goroutine.
type request struct {
	do        func(*loop) ([]byte, error)
	done      answer
	joiner    grid.SessionID // the joining session, if this is a join attempt
	awaits    bool           // it is askJoined for the joiner, instead of a join attempt
	handsOver bool           // a handover request, which is served even without the lease
	reads     bool           // it changes nothing
	afterEnd  byte           // its type, if a match that is being settled serves it too
}

// refuse answers a request for a match that has ended. A handover gets final, unless that is nil.
func (r request) refuse(err error, final []byte) {
	if r.handsOver && final != nil {
		r.done(final, nil)
	} else {
		r.done(nil, err)
	}
}

// inputs is a queue of player messages. It holds the encoded DataEvents back to back, and the
// arrival time of each.
type inputs struct {
	events []byte
	came   []int64
}

func (s *inputs) add(event []byte, came int64) {
	s.events = append(s.events, event...)
	s.came = append(s.came, came)
}

// all yields each input together with its encoded bytes.
func (s *inputs) all(yield func(Input, []byte) bool) {
	in := pack.NewCursor(s.events)
	for _, came := range s.came {
		from := in.Offset()
		e, _ := match.DecodeDataEvent(&in) // cannot fail: the event was validated on arrival
		if !yield(Input{e, came}, s.events[from:in.Offset()]) {
			return
		}
	}
}

// inbox holds the pending work for a match's goroutine. It is safe for concurrent use.
type inbox struct {
	wake     chan struct{} // signals that work is pending
	countMax int64         // how many inputs of one session may wait

	mu        sync.Mutex
	notices   notices
	wentAway  map[grid.SessionID]bool // they may be back before the loop reads the stream
	requests  []request
	inputs    inputs
	counts    map[grid.SessionID]queued // queued inputs per session
	overflows map[grid.SessionID]int    // inputs that did not fit, per session
	// bytes of the queued inputs that count against LargeInputBytesMax
	large  int
	closed error  // set when the loop ends; all requests then fail with it
	final  []byte // see loop.final
	// settling means that the checkpoint has the ended match, and that some requests pass closed.
	settling bool
	// wakesForInputs is set for a match that would otherwise sleep.
	wakesForInputs bool
}

func (b *inbox) wakeUp() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *inbox) notify(n notices) {
	b.mu.Lock()
	b.notices |= n
	b.mu.Unlock()
	b.wakeUp()
}

func (b *inbox) noteAway(id grid.SessionID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.wentAway == nil {
		b.wentAway = make(map[grid.SessionID]bool)
	}
	b.wentAway[id] = true
}

func (b *inbox) takeAway() (all map[grid.SessionID]bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	all = b.wentAway
	b.wentAway = nil
	return all
}

var errBusy = &fault.Error{Code: fault.ResourceExhausted, Retry: retryDelay,
	Message: "the match has too many queued joins and signals; retry later"}

func (b *inbox) addRequest(r request) error {
	b.mu.Lock()
	if final := b.final; final != nil && r.handsOver {
		b.mu.Unlock()
		r.done(final, nil)
		return nil
	}
	defer b.mu.Unlock()
	isServedWhileSettling := b.settling && r.afterEnd != 0
	switch {
	case b.settling && r.handsOver:
		b.notices |= leadChanged
		b.wakeUp()
		return errElsewhere // so that the new host reads the checkpoint
	case b.closed != nil && !isServedWhileSettling:
		return b.closed
	case len(b.requests) >= RequestsMax && !r.handsOver:
		return errBusy
	}
	b.requests = append(b.requests, r)
	b.wakeUp()
	return nil
}

// add queues a copy of an event for the next tick, or returns false if the queue has no room. Each
// session has its own quota, so by default it would take dozens of flooding sessions to make other
// players lose data.
func (b *inbox) add(from grid.SessionID, event []byte, came int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.wakesForInputs && len(b.inputs.came) == 0 {
		defer b.wakeUp()
	}
	return b.put(from, event, came)
}

func (b *inbox) setWakesForInputs(wakes bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wakesForInputs = wakes
}

func (b *inbox) hasInputs() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.inputs.came) > 0
}

// postpone puts back a request, so that close refuses it.
func (b *inbox) postpone(r request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.requests = append(b.requests, r)
}

// queued describes one session's waiting inputs.
type queued struct {
	grid.Size     // Bytes counts only the ordinary ones
	large     int // the bytes of the others
}

// largeEventBytes is above the size of any event with up to match.DataBytesMax bytes of data.
const largeEventBytes = match.DataBytesMax + 1<<10

const (
	// A session may queue no further large message once it has largeBytesPerSession. As with
	// PlayerBytesMax, it thus takes about 32 sessions to fill a match's queue.
	largeBytesPerSession = LargeInputBytesMax / 32
	// sessionBytesCeiling limits a session's quota, which grows with Options.InputsMax. Otherwise
	// one session could fill the queue.
	sessionBytesCeiling = InputBytesMax / 4
)

// put queues an event, or returns false if the queue has no room. The caller must hold mu.
func (b *inbox) put(from grid.SessionID, event []byte, came int64) bool {
	if b.reserve(from, event) {
		b.inputs.add(event, came)
		return true
	}
	if b.overflows == nil {
		b.overflows = make(map[grid.SessionID]int)
	}
	b.overflows[from]++
	return false
}

func (b *inbox) takeOverflows() map[grid.SessionID]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := b.overflows
	b.overflows = nil
	return all
}

// reserve counts an event against the quotas, unless it exceeds one. The caller must hold mu.
func (b *inbox) reserve(from grid.SessionID, event []byte) bool {
	own := b.counts[from]
	own.Count++
	large := b.large
	// Large messages have their own quota, so that they do not displace ordinary ones.
	if len(event) > largeEventBytes {
		if own.large >= largeBytesPerSession {
			return false
		}
		large += len(event)
		own.large += len(event)
	} else {
		own.Bytes += int64(len(event))
	}
	quota := min(PlayerBytesMax*max(1, b.countMax/InputsPerPlayerMax), sessionBytesCeiling)
	ordinary := len(b.inputs.events) + len(event) - large
	sessionIsFull := own.Count > b.countMax || own.Bytes > quota
	matchIsFull := large > LargeInputBytesMax || ordinary > InputBytesMax
	if sessionIsFull || matchIsFull {
		return false
	}
	b.large = large
	if b.counts == nil {
		b.counts = make(map[grid.SessionID]queued)
	}
	b.counts[from] = own
	return true
}

// putBack requeues inputs for the next tick, ahead of any newer ones. It returns the number of
// inputs that no longer fit.
func (b *inbox) putBack(early inputs) (dropped uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	since := b.inputs
	b.inputs = inputs{}
	b.large = 0
	clear(b.counts)
	for _, part := range []inputs{early, since} {
		for in, event := range part.all {
			if !b.put(in.Session, event, in.Came) {
				dropped++
			}
		}
	}
	return dropped
}

// take removes and returns the pending notifications and requests.
func (b *inbox) take() (n notices, all []request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n = b.notices
	all = b.requests
	b.notices = 0
	b.requests = nil
	return n, all
}

// swap removes and returns the queued inputs. Its argument holds the previous tick's inputs, whose
// buffers are reused for the new queue.
func (b *inbox) swap(before inputs) inputs {
	// Reuse saves an allocation in each tick, but a burst must not leave every match a large
	// buffer.
	const keptBytesMax = 16 << 10
	if cap(before.events) > keptBytesMax {
		before = inputs{}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.inputs
	b.inputs = inputs{before.events[:0], before.came[:0]}
	b.large = 0
	clear(b.counts)
	return now
}

func (b *inbox) setFinal(final []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.final = final
}

// beginSettling is like close, but keeps the requests that a match serves after its end.
func (b *inbox) beginSettling() {
	b.mu.Lock()
	b.closed = errNotFound
	b.settling = true
	all := b.requests
	final := b.final
	b.requests = nil
	b.final = nil
	var refused []request
	for _, r := range all {
		if r.afterEnd != 0 {
			b.requests = append(b.requests, r)
		} else {
			refused = append(refused, r)
		}
	}
	b.mu.Unlock()
	for _, r := range refused {
		r.refuse(errNotFound, final)
	}
}

// close fails all pending and future requests with the given error.
func (b *inbox) close(with error) {
	b.mu.Lock()
	b.closed = with
	b.settling = false
	all := b.requests
	b.requests = nil
	b.mu.Unlock()
	for _, r := range all {
		r.refuse(with, b.final)
	}
}
