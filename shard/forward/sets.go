package forward

import (
	"container/list"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// sets caches, for each stream, the nodes that have members on it. Only streams with both local and
// remote members are cached. An entry is removed when the shard leader reports that the stream has
// lost all local or all remote members. If that report is lost, the entry is eventually evicted.
//
// Every relayed message reads the cache, so reading takes no lock.
type sets struct {
	self  uint32
	nodes sync.Map // stream key → []uint32, which is never modified; written under mu
	mu    struct {
		sync.Mutex
		byKey  map[string]*list.Element
		order  *list.List         // *set values, least recently updated first
		epochs [grid.Slots]uint32 // counts the calls of dropStamps for each slot
	}
}

// set describes the cached nodes of one stream.
type set struct {
	key   string
	stamp int64
	epoch uint32 // the stamp counts only while its slot has this epoch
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
			s.add(&set{string(key), now.Stamp, epoch}, now.Nodes)
		}
		return
	}
	x := at.Value.(*set)
	switch {
	case now.Stamp < x.stamp && x.epoch == epoch:
		// The list is late, or the announcement of a rewind is. A node too many does no harm.
		both := s.of(key, slices.Clone(now.Nodes))
		slices.Sort(both)
		s.nodes.Store(x.key, slices.Compact(both))
	case useful:
		*x = set{x.key, now.Stamp, epoch}
		s.nodes.Store(x.key, slices.Clone(now.Nodes))
		s.mu.order.MoveToBack(at)
	default:
		s.forget(at)
	}
}

// add caches the set of a new stream. The caller holds mu.
func (s *sets) add(x *set, nodes []uint32) {
	s.nodes.Store(x.key, slices.Clone(nodes))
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
	key := at.Value.(*set).key
	s.nodes.Delete(key)
	delete(s.mu.byKey, key)
	s.mu.order.Remove(at)
}

// of appends a stream's cached nodes, if any, including this node.
func (s *sets) of(key []byte, out []uint32) []uint32 {
	if nodes, found := s.nodes.Load(pack.View(key)); found {
		out = append(out, nodes.([]uint32)...)
	}
	return out
}
