package call

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/striped"
)

// RequestIDs issues request IDs for writes that only this node retries, such as the writes of HTTP
// requests, scripts and Nakama's sockets. These writes share a few client IDs, so a slot tracks a
// few clients per node instead of one per player. RequestIDs is safe for concurrent use.
//
// A stripe creates a client ID only when all its others are blocked by unanswered writes. It
// therefore never has more client IDs than it has had concurrent writes.
type RequestIDs struct {
	random  func([]byte)
	stripes *striped.Set[windows]
}

func newRequestIDs(stripes int, random func([]byte)) *RequestIDs {
	create := func(index int) *windows { return &windows{stripe: uint32(index)} }
	return &RequestIDs{random: random, stripes: striped.New(stripes, create)}
}

// windows holds the client IDs of one stripe.
type windows struct {
	stripe uint32

	mu   sync.Mutex
	all  []window
	open []uint32 // stack of the indexes of the windows that are not full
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
	s := p.stripes.Next()
	id, place := s.issue(p.random)
	id.Mark = mark
	return id, 1 + place*uint32(len(p.stripes.All())) + s.stripe
}

// Release records that a write was answered or abandoned, which lets slots discard its result. It
// ignores a zero handle.
func (p *RequestIDs) Release(handle uint32) {
	if handle == 0 {
		return
	}
	place := (handle - 1) / uint32(len(p.stripes.All()))
	p.stripes.At(uint64(handle - 1)).release(place)
}

// issue returns a request ID, and the place that identifies its window and its bit there.
func (s *windows) issue(random func([]byte)) (id grid.RequestID, place uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.open) == 0 {
		s.open = append(s.open, uint32(len(s.all)))
		s.all = append(s.all, window{low: 1, next: 1})
		random(s.all[len(s.all)-1].client[:])
	}
	at := s.open[len(s.open)-1]
	w := &s.all[at]
	id = grid.RequestID{Client: w.client, Seq: w.next, Low: w.low}
	bit := uint32(w.next % grid.RequestsMax)
	w.pending |= 1 << bit
	w.next++
	if w.full() {
		s.open = s.open[:len(s.open)-1]
	}
	return id, at*grid.RequestsMax + bit
}

func (s *windows) release(place uint32) {
	at := place / grid.RequestsMax
	bit := place % grid.RequestsMax
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &s.all[at]
	wasFull := w.full()
	w.pending &^= 1 << bit
	for w.low < w.next && w.pending&(1<<(w.low%grid.RequestsMax)) == 0 {
		w.low++
	}
	if wasFull && !w.full() {
		s.open = append(s.open, at)
	}
}
