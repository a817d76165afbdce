package authoritative

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// news is what a loop is told of.
type news uint8

const (
	streamChanged news = 1 << iota // who is on it, perhaps
	leadChanged                    // perhaps
	nodeStops
	saved // the command that was under way is answered
)

// request is what a loop is asked.
type request struct {
	do     func(*loop) ([]byte, error)
	done   answer
	paused bool // it is served also while another node leads
}

// inputs are DataEvents, back to back, and when each came.
type inputs struct {
	events []byte
	came   []int64
}

// inbox has what waits for a loop. Any goroutine may add to it.
type inbox struct {
	wake chan struct{} // a token: there is news, or a request, or it is time

	mu       sync.Mutex
	news     news
	requests []request
	inputs   inputs
	counts   map[grid.SessionID]int // of the inputs
	closed   bool
}

func (b *inbox) ring() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *inbox) note(n news) {
	b.mu.Lock()
	b.news |= n
	b.mu.Unlock()
	b.ring()
}

var errBusy = &fault.Error{Code: fault.ResourceExhausted, Retry: againIn,
	Message: "too many joins and signals wait for the match: ask again"}

func (b *inbox) ask(r request) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.closed:
		return errElsewhere
	case len(b.requests) >= RequestsMax && !r.paused:
		return errBusy
	}
	b.requests = append(b.requests, r)
	b.ring()
	return nil
}

// add keeps a copy of an event for the next tick, if there is room. Each session has room of its
// own, so who floods a match loses nobody else's data.
func (b *inbox) add(from grid.SessionID, event []byte, came int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	held := len(b.inputs.events) + len(event)
	if n := b.counts[from]; n >= InputsPerPlayerMax || held > InputBytesMax ||
		held > InputBytesMax/2 && n > 0 {
		return false
	}
	if b.counts == nil {
		b.counts = make(map[grid.SessionID]int)
	}
	b.counts[from]++
	b.inputs = inputs{append(b.inputs.events, event...), append(b.inputs.came, came)}
	return true
}

// take returns the news and requests.
func (b *inbox) take() (n news, all []request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n, all, b.news, b.requests = b.news, b.requests, 0, nil
	return n, all
}

// swap returns the inputs, and fills the room of those of the tick before next.
func (b *inbox) swap(before inputs) inputs {
	const keptBytesMax = 16 << 10
	if cap(before.events) > keptBytesMax {
		before = inputs{}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.inputs
	b.inputs = inputs{before.events[:0], before.came[:0]}
	clear(b.counts)
	return now
}

// close answers what waits: the loop is gone.
func (b *inbox) close() {
	b.mu.Lock()
	b.closed = true
	b.mu.Unlock()
	_, all := b.take()
	for _, r := range all {
		r.done(nil, errElsewhere)
	}
}
