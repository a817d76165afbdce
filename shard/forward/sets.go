package forward

import (
	"container/list"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
)

// sets caches, for each stream, the nodes that have members on it. Only streams with both local and
// remote members are cached. An entry is removed when the shard leader reports that the stream has
// lost all local or all remote members. If that report is lost, the entry is eventually evicted.
type sets struct {
	self uint32
	mu   struct {
		sync.Mutex
		byKey  map[string]*list.Element
		order  *list.List         // *set values, least recently updated first
		epochs [grid.Slots]uint32 // counts the calls of dropStamps for each slot
	}
}

// set lists the nodes that have members on one stream.
type set struct {
	key   string
	stamp int64
	epoch uint32 // the stamp counts only while its slot has this epoch
	nodes []uint32
}

func (s *sets) init(self uint32) {
	s.self = self
	s.mu.byKey, s.mu.order = make(map[string]*list.Element), list.New()
}

func (s *sets) len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.mu.byKey)
}

// keep caches the list of nodes that have members on a stream.
func (s *sets) keep(key []byte, now *grid.NodeSet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := s.mu.byKey[string(key)]
	epoch := s.mu.epochs[grid.SlotOf(key)]
	useful := len(now.Nodes) > 1 && slices.Contains(now.Nodes, s.self)
	if at == nil {
		if useful {
			s.add(&set{string(key), now.Stamp, epoch, slices.Clone(now.Nodes)})
		}
		return
	}
	x := at.Value.(*set)
	switch {
	case now.Stamp < x.stamp && x.epoch == epoch:
		// The list is late, or the announcement of a rewind is. A node too many does no harm.
		x.nodes = append(x.nodes, now.Nodes...)
		slices.Sort(x.nodes)
		x.nodes = slices.Compact(x.nodes)
	case useful:
		*x = set{x.key, now.Stamp, epoch, append(x.nodes[:0], now.Nodes...)}
		s.mu.order.MoveToBack(at)
	default:
		s.forget(at)
	}
}

// add caches the set of a new stream. The caller holds mu.
func (s *sets) add(x *set) {
	s.mu.byKey[x.key] = s.mu.order.PushBack(x)
	if len(s.mu.byKey) > SetsMax {
		s.forget(s.mu.order.Front())
	}
}

// dropStamps lets any list replace the cached lists of the slots in a bitmap, because their logical
// time may have been set back.
func (s *sets) dropStamps(bitmap []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for slot := range min(grid.Slots, 8*len(bitmap)) {
		if bitmap[slot/8]&(1<<(slot%8)) != 0 {
			s.mu.epochs[slot]++
		}
	}
}

// forget removes one stream's list of nodes from the cache. The caller holds mu.
func (s *sets) forget(at *list.Element) {
	delete(s.mu.byKey, at.Value.(*set).key)
	s.mu.order.Remove(at)
}

// of appends a stream's cached nodes, if any, including this node.
func (s *sets) of(key []byte, out []uint32) []uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := s.mu.byKey[string(key)]; at != nil {
		out = append(out, at.Value.(*set).nodes...)
	}
	return out
}
