package forward

import (
	"container/list"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/pack"
)

// sets caches, for each stream, the nodes that have members on it. Only streams with both local and
// remote members are cached. An entry is removed when the shard leader reports that the stream has
// lost all local or all remote members. If that report is lost, the entry is eventually evicted.
//
// Every relayed message reads the cache, so reading takes no lock.
type sets struct {
	self    uint32
	nodes   sync.Map // stream key → []uint32, never modified; written under its stripe's lock
	stripes *striped.Set[setStripe]
	epochs  [grid.Slots]atomic.Uint32 // counts the calls of dropStamps for each slot
}

// setStripe tracks the cached streams of some slots.
type setStripe struct {
	sync.Mutex
	byKey map[string]*list.Element
	order list.List // *set values, least recently updated first
}

// set describes the cached nodes of one stream.
type set struct {
	key   string
	stamp int64
	epoch uint32 // the stamp counts only while its slot has this epoch
}

func (s *sets) init(self uint32, stripes int) {
	s.self = self
	s.stripes = striped.New(stripes, func(int) *setStripe {
		return &setStripe{byKey: make(map[string]*list.Element)}
	})
}

func (s *sets) len() (count int) {
	for _, stripe := range s.stripes.All() {
		stripe.Lock()
		count += len(stripe.byKey)
		stripe.Unlock()
	}
	return count
}

// keep caches the list of nodes that have members on a stream.
func (s *sets) keep(key []byte, now *grid.NodeSet) {
	slot := grid.SlotOf(key)
	stripe := s.stripes.At(uint64(slot))
	stripe.Lock()
	defer stripe.Unlock()
	at := stripe.byKey[string(key)]
	epoch := s.epochs[slot].Load()
	useful := len(now.Nodes) > 1 && slices.Contains(now.Nodes, s.self)
	if at == nil {
		if useful {
			s.add(stripe, &set{key: string(key), stamp: now.Stamp, epoch: epoch}, now.Nodes)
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
		*x = set{key: x.key, stamp: now.Stamp, epoch: epoch}
		s.nodes.Store(x.key, slices.Clone(now.Nodes))
		stripe.order.MoveToBack(at)
	default:
		s.forget(stripe, at)
	}
}

// add caches the set of a new stream. The caller holds the stripe's lock.
func (s *sets) add(stripe *setStripe, x *set, nodes []uint32) {
	s.nodes.Store(x.key, slices.Clone(nodes))
	stripe.byKey[x.key] = stripe.order.PushBack(x)
	if len(stripe.byKey) > SetsMax/len(s.stripes.All()) {
		s.forget(stripe, stripe.order.Front())
	}
}

// dropStamps lets any list replace the cached lists of the slots in a bitmap, because their logical
// time may have been set back.
func (s *sets) dropStamps(bitmap []byte) {
	for slot := range grid.SlotsOfBitmap(bitmap).All() {
		s.epochs[slot].Add(1)
	}
}

// forget removes one stream's list of nodes from the cache. The caller holds the stripe's lock.
func (s *sets) forget(stripe *setStripe, at *list.Element) {
	key := at.Value.(*set).key
	s.nodes.Delete(key)
	delete(stripe.byKey, key)
	stripe.order.Remove(at)
}

// of appends a stream's cached nodes, if any, including this node.
func (s *sets) of(key []byte, out []uint32) []uint32 {
	if nodes, found := s.nodes.Load(pack.View(key)); found {
		out = append(out, nodes.([]uint32)...)
	}
	return out
}
