package authoritative

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// notices is a bit set of pending notifications for a match's goroutine.
type notices uint8

const (
	streamChanged notices = 1 << iota // sessions may have joined or left
	leadChanged                       // the slot may have a new leader
	nodeStops
	lastNodeStops // so a match without checkpoints must end now
	waitedTooLong // the node has too many empty matches
	saved         // the pending update of the match's record has completed
)

// request is a call that must run on a match's own goroutine.
type request struct {
	do        func(*loop) ([]byte, error)
	done      answer
	joiner    grid.SessionID // the joining session, if this is a join attempt
	seats     []grid.ID      // the users who get reserved seats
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
	// isFinalTaken means that the next host has got final.
	isFinalTaken bool
	// settling means that the checkpoint has the ended match, and that some requests pass closed.
	settling bool
	// wakesForInputs is set for a match that would otherwise sleep.
	wakesForInputs bool
	// isDelayed means that the inputs have piled up because the match has paused or moved.
	isDelayed  bool
	hasMoved   bool // it takes no more inputs
	spectators map[grid.SessionID]bool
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
		b.isFinalTaken = true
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

// postpone puts back a request, so that close refuses it.
func (b *inbox) postpone(r request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.requests = append(b.requests, r)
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

func (b *inbox) setFinal(final []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.final = final
}

func (b *inbox) hasFinal() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.final != nil
}

// beginSettling is like close, but keeps the requests that a match serves after its end. It
// reports whether the next host has got final.
func (b *inbox) beginSettling() (isFinalTaken bool) {
	b.mu.Lock()
	b.closed = errNotFound
	b.settling = true
	all := b.requests
	final := b.final
	b.requests = nil
	b.final = nil
	isFinalTaken = b.isFinalTaken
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
		isFinalTaken = isFinalTaken || r.handsOver
	}
	return isFinalTaken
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
