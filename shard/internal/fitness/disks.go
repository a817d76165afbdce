package fitness

import (
	"sync"
	"time"
)

const (
	// SuspectSync is the sync time from which a disk is compared with the others.
	SuspectSync = 100 * time.Millisecond
	// SlowSync is the sync time from which a disk is slow, whatever the others do. A change of
	// leader takes six to twelve syncs, and so interrupts a shard for seconds.
	SlowSync = 300 * time.Millisecond
	// ToleratedSync is the longest sync time with which leaders stay.
	ToleratedSync = 5 * time.Second
	// slowFactor is how many times as fast other disks must be for a change of leader to help. A
	// smaller factor would move leaders between similar disks, and each move interrupts a shard.
	slowFactor = 4
	// recoverySyncs is for how many of its slow syncs a disk still counts as slow after a faster
	// answer. When all disks recover, this node may have just begun a slow sync. That takes one,
	// and the second leaves time to measure a fast one.
	recoverySyncs = 2
)

// NeedsSyncs reports whether any disk may be slow, so that idle nodes must measure theirs.
func (all Reports) NeedsSyncs() bool {
	for _, r := range all {
		if r.SyncMax >= SuspectSync.Microseconds() {
			return true
		}
	}
	return false
}

// ElectsQuickly reports whether a node and a majority of the voters have no slow disk. A node
// without a report counts as fast.
func (all Reports) ElectsQuickly(node uint32, voters []uint32) bool {
	fast := func(n uint32) bool { return all[n] == nil || all[n].SyncMax < SlowSync.Microseconds() }
	reachable := func(n uint32) bool { return all[node] == nil || all.reaches(node, n) }
	usable := func(n uint32) bool { return fast(n) && reachable(n) }
	return fast(node) && 2*count(voters, usable) > len(voters)
}

// impairedAmong is like Report.Impaired for one group. A slow disk counts only if the group can
// commit with much faster disks alone, and stalls only if it can commit without a stalling node.
func (all Reports) impairedAmong(node uint32, voters []uint32) bool {
	r := *all[node]
	faster := func(n uint32) bool {
		return all[n] != nil && all.reaches(node, n) && all[n].SyncMax*slowFactor < r.SyncMax
	}
	r.DiskSlow = r.DiskSlow && 2*count(voters, faster) > len(voters)
	steady := func(n uint32) bool { return all[n] != nil && !all[n].Stalling }
	r.Stalling = r.Stalling && 2*count(voters, steady) > len(voters)
	return r.Impaired()
}

// Probes holds the sync times that other nodes have measured at this node's request. Reports would
// not do: when all disks become slow at once, an idle node still reports its last fast sync.
//
// Times are in µs. Probes is safe for concurrent use.
type Probes struct {
	mu sync.Mutex
	by map[uint32]probe
}

type probe struct {
	asked    int64 // when the outstanding request was sent, or 0
	answered int64 // when took was received, or 0 if there is no measurement
	took     int64

	earlier      int64 // an earlier sync time, which may be longer than took
	earlierUntil int64 // when that stops counting
}

// Begin records a request to a node. It returns false if the last one is outstanding.
func (p *Probes) Begin(node uint32, now int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.by == nil {
		p.by = make(map[uint32]probe)
	}
	one := p.by[node]
	if one.asked != 0 {
		return false
	}
	one.asked = now
	p.by[node] = one
	return true
}

// End records a node's sync time. The previous one counts for a while longer, so that when all
// disks recover, the last one to finish a slow sync is not taken for the only slow one.
func (p *Probes) End(node uint32, now, took int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	one := p.by[node]
	one.remember(one.took, now)
	// An answer waits for two syncs at most. After a much longer wait, the first one was slow.
	if waited := now - one.asked; waited > slowFactor*took {
		one.remember(waited, now)
	}
	one.asked = 0
	one.answered = now
	one.took = took
	p.by[node] = one
}

// remember lets an earlier sync time count for recoverySyncs, unless another counts for longer.
func (p *probe) remember(took, now int64) {
	took = min(took, ToleratedSync.Microseconds())
	until := now + recoverySyncs*took
	if until > p.earlierUntil {
		p.earlier = took
		p.earlierUntil = until
	}
}

// Fail records that a node gave no measurement.
func (p *Probes) Fail(node uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.by, node)
}

// Forget discards the measurements, which would become stale while no requests are sent.
func (p *Probes) Forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for node, one := range p.by {
		p.by[node] = probe{asked: one.asked}
	}
}

// Outpaced reports whether a majority of the voters syncs much faster than in the given time. A
// voter without a measurement, such as this node, counts as taking ToleratedSync. A hung disk is
// therefore outpaced in the end, whatever is known about the others.
func (p *Probes) Outpaced(voters []uint32, own time.Duration, now int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	faster := func(n uint32) bool { return p.by[n].syncTime(now)*slowFactor < own }
	return 2*count(voters, faster) > len(voters)
}

func (p probe) syncTime(now int64) time.Duration {
	if p.answered == 0 {
		return ToleratedSync
	}
	took := p.took
	if now < p.earlierUntil {
		took = max(took, p.earlier)
	}
	if p.asked != 0 {
		took = max(took, now-p.asked)
	}
	return min(time.Duration(took)*time.Microsecond, ToleratedSync)
}
