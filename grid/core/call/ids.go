package call

import (
	"sync"

	"github.com/thronggrid/throng/grid"
)

// RequestIDs issues request IDs for writes that only this node retries, such as the writes of HTTP
// requests, scripts and Nakama's sockets. These writes share a few client IDs, so a slot tracks a
// few clients per node instead of one per player. RequestIDs is safe for concurrent use.
//
// A new client ID is created only when all existing ones are blocked by unanswered writes. The
// number of client IDs therefore never exceeds the peak number of concurrent writes.
type RequestIDs struct {
	random func([]byte)

	mu      sync.Mutex
	windows []window
	open    []uint32 // stack of the indexes of the windows that are not full
}

// window tracks the unanswered writes of one client ID.
type window struct {
	client    grid.ID
	low, next uint64 // the lowest unanswered sequence number, and the next one to issue
	pending   uint64 // bit seq%64 is set while write seq is unanswered
}

func (w *window) full() bool { return w.next-w.low == grid.RequestsMax }

// Issue returns a request ID for a new write with the given fingerprint (see grid.MarkOf). The
// caller must pass the nonzero handle to Release exactly once.
func (p *RequestIDs) Issue(mark uint32) (id grid.RequestID, handle uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.open) == 0 {
		p.open = append(p.open, uint32(len(p.windows)))
		p.windows = append(p.windows, window{low: 1, next: 1})
		p.random(p.windows[len(p.windows)-1].client[:])
	}
	at := p.open[len(p.open)-1]
	w := &p.windows[at]
	id = grid.RequestID{Client: w.client, Seq: w.next, Low: w.low, Mark: mark}
	bit := uint32(w.next % grid.RequestsMax)
	w.pending |= 1 << bit
	if w.next++; w.full() {
		p.open = p.open[:len(p.open)-1]
	}
	return id, 1 + at*grid.RequestsMax + bit
}

// Release records that a write was answered or abandoned, which lets slots discard its result. It
// ignores a zero handle.
func (p *RequestIDs) Release(handle uint32) {
	if handle == 0 {
		return
	}
	at, bit := (handle-1)/grid.RequestsMax, (handle-1)%grid.RequestsMax
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &p.windows[at]
	wasFull := w.full()
	w.pending &^= 1 << bit
	for w.low < w.next && w.pending&(1<<(w.low%grid.RequestsMax)) == 0 {
		w.low++
	}
	if wasFull && !w.full() {
		p.open = append(p.open, at)
	}
}
