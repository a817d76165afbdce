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
	// statusLevel is the feature level from which all nodes accept status changes.
	statusLevel = 3
	// Status messages are rate-limited to one per statusPause, counted across all peers. A burst of
	// statusBurst/statusPause messages is allowed, so occasional changes are sent at once.
	statusPause = 8 * time.Millisecond
	statusBurst = 500 * time.Millisecond
	// statusRetry is the interval between attempts to tell a node that it has missed changes.
	statusRetry = 500 * time.Millisecond
)

// statuses sends changes in players' statuses from this node to all other nodes, because followers
// may be connected to any node. The mutex guards all fields.
type statuses struct {
	sync.Mutex
	peers   []statusPeer         // the connected nodes
	message []byte               // the unsent changes
	slots   [grid.Slots / 8]byte // bitmap of the slots that have had a status change on this node
	paidAt  int64                // when the rate limit will allow a full burst again, in µs
	timer   clock.Timer          // calls flushStatuses; nil if no call is scheduled
	timerAt int64
	closed  bool
}

type statusPeer struct {
	node   uint32
	missed bool // the node must be told that it has missed changes
}

// sharesStatuses reports whether all nodes accept status changes.
func (f *Forwarder) sharesStatuses() bool { return f.atLevel(statusLevel) }

func (f *Forwarder) atLevel(level uint64) bool {
	return f.options.Level != nil && f.options.Level() >= level
}

// trackPeer updates the list of connected nodes. If any status changed before a node connected,
// trackPeer schedules a notice to that node that it has missed changes.
func (f *Forwarder) trackPeer(e peer.Event) {
	s, node := &f.statuses, e.Node.Node()
	s.Lock()
	defer s.Unlock()
	s.peers = slices.DeleteFunc(s.peers, func(p statusPeer) bool { return p.node == node })
	if e.State != peer.Up {
		return
	}
	missed := s.slots != [len(s.slots)]byte{}
	if s.peers = append(s.peers, statusPeer{node, missed}); missed {
		f.flushStatusesIn(statusPause)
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

func isForAllNodes(p grid.Push) bool {
	return p.Kind == presence.KindStatusChange || p.Kind == presence.KindStatusesLost
}

// shareStatuses sends or queues the status changes and announced rewinds among a log entry's
// pushes.
func (f *Forwarder) shareStatuses(e *grid.Effects) {
	if !slices.ContainsFunc(e.Pushes, isForAllNodes) {
		return
	}
	s := &f.statuses
	s.Lock()
	defer s.Unlock()
	for _, p := range e.Pushes {
		if !isForAllNodes(p) {
			continue
		}
		if p.Kind == presence.KindStatusesLost {
			f.sets.dropStamps(e.Of(p.Body))
		}
		s.slots[p.Slot/8] |= 1 << (p.Slot % 8)
		if len(s.message)+sizeOf(&p) > MessageBytesMax {
			f.flushStatuses()
		}
		if len(s.message) == 0 {
			s.message = append(s.message, push)
		}
		s.message = appendPush(s.message, &p, nil, e.Of(p.Stream), e.Of(p.Body))
	}
	ahead := time.Duration(s.paidAt-f.options.Clock.Micros()) * time.Microsecond
	if ahead > statusBurst {
		f.flushStatusesIn(ahead - statusBurst)
	} else {
		f.flushStatuses()
	}
}

// flushStatuses sends the queued status changes to every connected node, and notifies nodes that
// have missed earlier changes. The caller holds the lock.
//
// Below feature level statusLevel, it sends nothing but still marks the changes as missed. Another
// node may activate that level before this one does, and already expect them.
func (f *Forwarder) flushStatuses() {
	s, shares := &f.statuses, f.sharesStatuses()
	for i := range s.peers {
		p := &s.peers[i]
		if p.missed && shares {
			notice := appendPush([]byte{push}, &grid.Push{Kind: presence.KindStatusesLost}, nil,
				grid.StatusKey(nil, grid.ID{}), s.slots[:])
			p.missed = !f.send(p.node, peer.Pushes, notice)
		}
		if len(s.message) > 0 && !(shares && f.send(p.node, peer.Pushes, slices.Clone(s.message))) {
			p.missed = true
		}
		if p.missed {
			f.flushStatusesIn(statusRetry)
		}
	}
	if len(s.message) > 0 {
		now := f.options.Clock.Micros()
		s.paidAt = min(max(s.paidAt, now), now+statusBurst.Microseconds()) +
			int64(len(s.peers))*statusPause.Microseconds()
		s.message = s.message[:0]
	}
}

// flushStatusesIn makes sure that flushStatuses is called within d. The caller holds the lock.
func (f *Forwarder) flushStatusesIn(d time.Duration) {
	s, at := &f.statuses, f.options.Clock.Micros()+d.Microseconds()
	if s.closed || s.timer != nil && (s.timerAt <= at || !s.timer.Stop()) {
		return
	}
	s.timerAt, s.timer = at, f.options.Clock.AfterFunc(d, func() {
		s.Lock()
		defer s.Unlock()
		if s.timer = nil; !s.closed {
			f.flushStatuses()
		}
	})
}

func (s *statuses) close() {
	s.Lock()
	defer s.Unlock()
	if s.closed = true; s.timer != nil {
		s.timer.Stop()
	}
}
