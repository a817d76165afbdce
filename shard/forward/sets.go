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
		byKey map[string]*list.Element
		order *list.List // *set values, least recently updated first
	}
}

// set lists the nodes that have members on one stream.
type set struct {
	key   string
	stamp int64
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

// keep caches the list of nodes that have members on a stream, unless a newer list is cached.
func (s *sets) keep(key []byte, now *grid.NodeSet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := s.mu.byKey[string(key)]
	useful := len(now.Nodes) > 1 && slices.Contains(now.Nodes, s.self)
	switch {
	case at == nil && useful:
		x := &set{string(key), now.Stamp, slices.Clone(now.Nodes)}
		s.mu.byKey[x.key] = s.mu.order.PushBack(x)
		if len(s.mu.byKey) > SetsMax {
			s.forget(s.mu.order.Front())
		}
	case at == nil:
	case now.Stamp < at.Value.(*set).stamp && !grid.Rewound(at.Value.(*set).stamp, now.Stamp):
	case useful:
		x := at.Value.(*set)
		x.stamp, x.nodes = now.Stamp, append(x.nodes[:0], now.Nodes...)
		s.mu.order.MoveToBack(at)
	default:
		s.forget(at)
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
