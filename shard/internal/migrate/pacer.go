package migrate

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
)

const (
	// rateFirst is the rate at which a node starts, in bytes per second, unless an operator has
	// set one. Even two cores that run three replicas can sustain it until the first adjustment.
	rateFirst = 2 << 20
	// rateMin lets a reshard end even if writes are slow for another reason. A gigabyte then takes
	// about a quarter of an hour.
	rateMin = 1 << 20
	// adjustEvery is the time between two changes of the rate. In less, a game with a few hundred
	// writes a second would have too few to judge their p99.
	adjustEvery = 500 * time.Millisecond

	// Players feel a rate that is too high, and not one that is too low, so it falls quickly and
	// rises slowly. Three increases undo one decrease.
	slowDown = 0.5
	speedUp  = 1.25

	// The rate falls if more than slowShareMax of the writes were slow, which means that their p99
	// is slow. It rises only up to half of that, so that it can rest in between.
	slowShareMax  = 0.01
	slowShareCalm = slowShareMax / 2
	// slowWritesMin ignores a single slow write, which a game has without any reshard too.
	slowWritesMin = 2

	// A batch counts as at least slotBytesMin for each slot. However small a slot is, it costs six
	// steps and is frozen once, so a young game's slots must not all move in one burst. At rateMin,
	// a node moves 128 slots a second, and all 4,096 in about half a minute.
	slotBytesMin = 8 << 10
)

// pacer finds the highest rate at which the cluster's write p99 is not slow. It looks at all nodes,
// because parts mostly burden the target's replicas.
type pacer struct {
	rate float64           // bytes per second
	sent int               // bytes since the last adjustment
	seen map[uint32]Writes // the counts at the last adjustment, by node
}

// adjust changes the rate, given the nodes' current counts and whether all nodes have reported.
func (p *pacer) adjust(now map[uint32]Writes, complete bool) {
	recent := writesBetween(p.seen, now)
	slowShare := float64(recent.Slow) / float64(max(recent.All, 1))
	harms := slowShare > slowShareMax && recent.Slow >= slowWritesMin
	// A silent node may be the one that suffers.
	isCalm := slowShare <= slowShareCalm && complete
	// A rate that was mostly unused has not been shown to be harmless.
	wasUsed := float64(p.sent) >= p.rate*adjustEvery.Seconds()/2

	switch {
	case harms:
		p.rate = max(p.rate*slowDown, rateMin)
	case isCalm && wasUsed:
		p.rate *= speedUp
	}
	p.sent = 0
	p.seen = now
}

// writesBetween sums the writes of the nodes that have reported both times.
func writesBetween(before, now map[uint32]Writes) (sum Writes) {
	for node, w := range now {
		was, known := before[node]
		hasRestarted := w.All < was.All || w.Slow < was.Slow
		if known && !hasRestarted {
			sum.All += w.All - was.All
			sum.Slow += w.Slow - was.Slow
		}
	}
	return sum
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
	isOurs := func(x shard.Migration) bool { return m.sends(t, x.Slot) }
	m.pacing = m.batches > 0 || slices.ContainsFunc(t.Migrations(), isOurs)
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
