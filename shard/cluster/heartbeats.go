package cluster

import (
	"maps"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/pack"
)

// heartbeats holds the last heartbeat from each node in the meta leader's current term.
type heartbeats struct {
	mu      sync.Mutex
	term    uint64 // the meta group's term
	from    int64  // when this node started collecting heartbeats, in µs
	checked int64  // time of the last leadership check, in µs
	by      map[uint32]lastHeartbeat
}

// lastHeartbeat is a node's most recent heartbeat.
type lastHeartbeat struct {
	at        int64 // arrival time in µs
	heartbeat heartbeat
}

// note records a heartbeat.
func (s *heartbeats) note(b *heartbeat, now int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by == nil {
		s.by = make(map[uint32]lastHeartbeat)
	}
	s.by[b.origin.Node()] = lastHeartbeat{now, *b}
}

// pauseMax is the longest normal gap between leadership checks. A longer gap means that the process
// was paused and missed heartbeats.
const pauseMax = 5 * time.Second

// leads records whether this node is the meta leader, and returns the leads argument. After an
// election or a process pause, this node has missed heartbeats. Each node's silence is then
// measured from now, so that healthy nodes do not appear dead.
func (s *heartbeats) leads(leads bool, term uint64, now int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !leads:
		s.term = 0
	case s.term != term || now-s.checked > pauseMax.Microseconds():
		s.term, s.from = term, now
		clear(s.by)
	}
	s.checked = now
	return leads
}

// all returns each node's latest heartbeat, and the time when collection started.
func (s *heartbeats) all() (by map[uint32]lastHeartbeat, from int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.by), s.from
}

// takeLastSeen replies with the time since each node's last heartbeat, as a list of [node, µs]
// pairs.
func (n *Node) takeLastSeen(answer func([]byte)) {
	if !n.Leads() {
		answer(redirect(n.otherLeader()))
		return
	}
	now := n.clock.Micros()
	by, _ := n.heartbeats.all()
	b := pack.AppendArray(nil, len(by))
	for node, s := range by {
		b = pack.AppendUint(pack.AppendArray(b, 2), uint64(node))
		b = pack.AppendUint(b, uint64(max(0, now-s.at)))
	}
	answer(done(b))
}

// decodeLastSeen decodes a reply that lists the time since each node's last heartbeat.
func decodeLastSeen(body []byte) (map[uint32]time.Duration, error) {
	in := pack.NewCursor(body)
	silent := make(map[uint32]time.Duration)
	for range in.Array() {
		more := in.Fields(2)
		node, micros := readNumber(&in), min(in.Uint(), silentMicrosMax)
		if in.End(more) != nil {
			break
		}
		silent[node] = time.Duration(micros) * time.Microsecond
	}
	return silent, in.Done()
}

// silentMicrosMax caps the decoded time since a node's last heartbeat.
const silentMicrosMax = 1 << 50
