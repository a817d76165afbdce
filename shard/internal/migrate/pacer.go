package migrate

import (
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
)

const (
	// Unless an operator has set a rate, a node starts at rateFirst and never goes below rateMin,
	// so that a reshard ends even if writes are slow for another reason. Both are bytes per second.
	rateFirst = 2 << 20
	rateMin   = 1 << 20
	// adjustEvery is the time between two changes of that rate.
	adjustEvery = 500 * time.Millisecond

	// batchCostBytes is what a batch counts as, on top of its data. Each batch empties the
	// gateways' account caches and changes every node's slot table, however small its slots are.
	batchCostBytes = 128 << 10
)

// pacer finds the highest rate at which at most 1% of the cluster's writes are slow. It looks at
// all nodes, because parts mostly burden the target's replicas.
type pacer struct {
	rate float64           // bytes per second
	sent int               // bytes since the last adjustment
	seen map[uint32]Writes // the counts at the last adjustment, by node
}

// adjust changes the rate, given the nodes' current counts and whether all nodes have reported.
func (p *pacer) adjust(now map[uint32]Writes, complete bool) {
	var all, slow uint64
	for node, w := range now {
		was, known := p.seen[node]
		if known && w.All >= was.All && w.Slow >= was.Slow { // a restart resets the counts
			all += w.All - was.All
			slow += w.Slow - was.Slow
		}
	}
	// A rate that was not used has not been shown to be harmless.
	used := float64(p.sent) >= p.rate*adjustEvery.Seconds()/2
	switch {
	case 100*slow > all && slow > 1: // among few writes, a single slow one proves nothing
		p.rate = max(p.rate/2, rateMin)
	case 200*slow <= all && used && complete:
		p.rate *= 1.25
	}
	p.sent = 0
	p.seen = now
}

// rate returns how many bytes this node may send per second.
func (m *Mover) rate(t *shard.Table) float64 {
	if set := t.Pace().Rate; set != 0 {
		return float64(set)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pacer.rate
}

// startPacing starts to adjust the rate and measure the speed, unless that is already being done.
// The caller holds mu.
func (m *Mover) startPacing() {
	if m.pacing {
		return
	}
	m.pacing = true
	m.pacer = pacer{rate: rateFirst}
	m.running.Go(func() {
		for m.keepPacing() {
			m.adjustRate()
			if !clock.Wait(m.Clock, adjustEvery, m.ctx.Done()) {
				return
			}
		}
	})
}

// keepPacing updates the speed, and reports whether this node still has slots to send.
func (m *Mover) keepPacing() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.Host.Table()
	m.pacing = m.batches > 0
	for _, x := range t.Migrations() {
		m.pacing = m.pacing || m.sends(t, x.Slot)
	}
	if m.pacing {
		m.speed.update(m.Clock.Micros())
	} else {
		m.speed = speed{}
	}
	return m.pacing
}

func (m *Mover) adjustRate() {
	var writes map[uint32]Writes
	complete := false
	if m.Host.Table().Pace().Rate == 0 {
		writes, complete = m.Survey(m.ctx)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pacer.adjust(writes, complete)
}

// restAfterBatch waits for batchCostBytes. It does so between batches, when the source shard can
// let the gateways cache its accounts again. An operator's rate counts only data.
func (m *Mover) restAfterBatch() {
	t := m.Host.Table()
	if t.Pace().Rate != 0 {
		return
	}
	m.mu.Lock()
	m.pacer.sent += batchCostBytes
	m.mu.Unlock()
	m.sleep(time.Duration(batchesMax * batchCostBytes / m.rate(t) * float64(time.Second)))
}
