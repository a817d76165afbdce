package raftnet

import (
	"encoding/binary"
	"math"
	"sync"
)

// freshness is a leader's guarantee to a follower: applying the log up to an index includes every
// write acknowledged before a given time.
//
// The time comes from the follower's own clock, and the leader only echoes it. The clocks therefore
// need not agree, and a delayed message cannot make state look newer than it is.
type freshness struct {
	before int64 // time on the receiver's clock in µs, or 0 if unknown
	index  uint64
}

// TrackFreshness registers the callbacks with which followers measure how stale their state is, as
// described in host.Hook. Call it before Raft starts. The callbacks run on any goroutine and must
// not block.
func (t *Transport) TrackFreshness(
	newest func() uint64, observe func(index uint64, before int64),
) {
	t.newest, t.observe = newest, observe
}

// appendFreshness encodes the follower's latest timestamp and this leader's commit index, from
// which the follower computes its staleness.
func (t *Transport) appendFreshness(b []byte, node uint32) []byte {
	d := freshness{before: t.net.times.of(node)} // read the time before the commit index
	if t.newest != nil && d.before != 0 {
		d.index = t.newest()
	}
	if d.index == 0 {
		d.before = 0
	}
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(d.before)), d.index)
}

func readFreshness(in *reader) freshness {
	return freshness{int64(min(in.uint(), math.MaxInt64)), in.uint()}
}

// learn passes a leader's commit index and its timestamp to the TrackFreshness callback.
func (t *Transport) learn(d freshness) {
	if d.before != 0 && t.observe != nil {
		t.observe(d.index, d.before)
	}
}

// times holds the latest timestamp (µs) received from each node's clock. It is safe for concurrent
// use.
type times struct {
	mu sync.Mutex
	by map[uint32]int64
}

func (t *times) note(node uint32, at int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = make(map[uint32]int64)
	}
	t.by[node] = max(t.by[node], at)
}

// forget discards a node's timestamp, because the node's clock may differ after a restart.
func (t *times) forget(node uint32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.by, node)
}

// of returns the latest timestamp received from the node, or 0 if there is none.
func (t *times) of(node uint32) int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.by[node]
}
