package forward

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// A stripe sends one status message per statusPause, counted across all peers. A burst of
	// statusBurst/statusPause messages is allowed, so occasional changes are sent at once.
	statusPause = 8 * time.Millisecond
	statusBurst = 500 * time.Millisecond
	// statusRetry is the interval between attempts to tell a node that it has missed changes.
	statusRetry = 500 * time.Millisecond
)

// statuses sends the status changes of one stripe of slots from this node to all other nodes,
// because followers may be connected to any node. The mutex guards all fields but f.
type statuses struct {
	f *Forwarder

	sync.Mutex
	peers   []statusPeer // the connected nodes
	message []byte       // the unsent changes
	slots   grid.SlotSet // the slots that have had a status change on this node
	paidAt  int64        // when the rate limit will allow a full burst again, in µs
	timer   clock.Timer  // calls flush; nil if no call is scheduled
	timerAt int64
	closed  bool
}

type statusPeer struct {
	node   uint32
	missed bool // the node must be told that it has missed changes
}

// shareStatuses sends or queues the status changes and announced rewinds among a log entry's
// pushes.
func (f *Forwarder) shareStatuses(e *grid.Effects) {
	if !slices.ContainsFunc(e.Pushes, isForAllNodes) {
		return
	}
	for _, p := range e.Pushes {
		if p.Kind == presence.KindStatusesLost {
			f.sets.dropStamps(e.Of(p.Body))
		}
	}
	for _, s := range f.statuses.All() {
		s.share(e)
	}
}

func isForAllNodes(p grid.Push) bool {
	return p.Kind == presence.KindStatusChange || p.Kind == presence.KindStatusesLost
}

// sends reports whether a push belongs to this stripe. A rewind has the slot that was set back, so
// it stays behind that slot's earlier changes.
func (s *statuses) sends(p grid.Push) bool {
	return isForAllNodes(p) && s.f.statuses.At(uint64(p.Slot)) == s
}

// share sends or queues this stripe's part of an entry's pushes.
func (s *statuses) share(e *grid.Effects) {
	if !slices.ContainsFunc(e.Pushes, s.sends) {
		return
	}
	s.Lock()
	defer s.Unlock()
	for i := range e.Pushes {
		if s.sends(e.Pushes[i]) {
			s.queue(e, &e.Pushes[i])
		}
	}
	ahead := time.Duration(s.paidAt-s.f.options.Clock.Micros()) * time.Microsecond
	if ahead > statusBurst {
		s.flushIn(ahead - statusBurst)
	} else {
		s.flush()
	}
}

// queue adds a push to the unsent message. The caller holds the lock.
func (s *statuses) queue(e *grid.Effects, p *grid.Push) {
	s.slots.Add(p.Slot)
	if len(s.message)+sizeOf(p) > MessageBytesMax {
		s.flush()
	}
	if len(s.message) == 0 {
		s.message = append(s.message, push)
	}
	s.message = appendPush(s.message, p, nil, e.Of(p.Stream), e.Of(p.Body))
}

// trackPeer updates the list of connected nodes. If any status changed before a node connected,
// trackPeer schedules a notice to that node that it has missed changes.
func (s *statuses) trackPeer(e peer.Event) {
	node := e.Node.Node()
	s.Lock()
	defer s.Unlock()
	s.peers = slices.DeleteFunc(s.peers, func(p statusPeer) bool { return p.node == node })
	if e.State != peer.Up {
		return
	}
	missed := !s.slots.Empty()
	s.peers = append(s.peers, statusPeer{node, missed})
	if missed {
		s.flushIn(statusPause)
	}
}

// appendPeers appends the numbers of the connected nodes.
func (s *statuses) appendPeers(nodes []uint32) []uint32 {
	s.Lock()
	defer s.Unlock()
	for _, p := range s.peers {
		nodes = append(nodes, p.node)
	}
	return nodes
}

// flush sends the queued status changes to every connected node, and notifies nodes that have
// missed earlier changes. The caller holds the lock.
func (s *statuses) flush() {
	f := s.f
	for i := range s.peers {
		p := &s.peers[i]
		if p.missed {
			notice := appendPush([]byte{push}, &grid.Push{Kind: presence.KindStatusesLost}, nil,
				grid.StatusKey(nil, grid.ID{}), s.slots.AppendBitmap(nil))
			p.missed = !f.send(p.node, peer.Pushes, notice)
		}
		if len(s.message) > 0 {
			sent := f.send(p.node, peer.Pushes, slices.Clone(s.message))
			p.missed = p.missed || !sent
		}
		if p.missed {
			s.flushIn(statusRetry)
		}
	}
	if len(s.message) > 0 {
		now := f.options.Clock.Micros()
		s.paidAt = min(max(s.paidAt, now), now+statusBurst.Microseconds()) +
			int64(len(s.peers))*statusPause.Microseconds()
		s.message = s.message[:0]
	}
}

// flushIn makes sure that flush is called within d. The caller holds the lock.
func (s *statuses) flushIn(d time.Duration) {
	at := s.f.options.Clock.Micros() + d.Microseconds()
	if s.closed {
		return
	}
	if s.timer != nil {
		if s.timerAt <= at {
			return
		}
		stopped := s.timer.Stop()
		if !stopped {
			return // it has fired, and flushes as soon as it gets the lock
		}
	}
	s.timerAt = at
	s.timer = s.f.options.Clock.AfterFunc(d, func() {
		s.Lock()
		defer s.Unlock()
		s.timer = nil
		if !s.closed {
			s.flush()
		}
	})
}

func (s *statuses) close() {
	s.Lock()
	defer s.Unlock()
	s.closed = true
	if s.timer != nil {
		s.timer.Stop()
	}
}
