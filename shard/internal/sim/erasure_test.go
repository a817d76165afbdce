package sim

import (
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// Replicas delete old commands and rewrite periods at their own times. That must lose nothing, whenever a node loses
// power.
func TestErasureUnderPowerCuts(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		for round := range 2 {
			p.deletePlayer(round)
			_, old := p.files(p.nodes[0], 0)
			shift := p.clockShift.Add((8 * day).Microseconds())
			for _, each := range p.nodes {
				each.wrongClock.Store(shift)
			}
			n := p.nodes[p.dice(3)]
			_, life := n.running()
			// The next syncs belong to the snapshots and to the erasure of the log.
			n.whileAlive(life, func() { n.disk.cutAt(1+int(p.dice(30)), func() { n.crash(life) }) })
			for range 5 {
				time.Sleep(sweepEvery)
				collectGarbage()
			}
			p.check()
			_, now := p.files(p.nodes[0], 0)
			p.failIf(slices.Equal(old, now), "the history is not rewritten after eight days")
		}
		blackout(p.world, nil, 0, nil)
		p.await(settleWithin, p.unsettled)
		p.check()
	})
}

// collectGarbage lets the nodes find their replaced files, without which rewrites stop. A real node does so in
// host.Options.Trim, but a simulation collects only after many steps.
func collectGarbage() {
	synctest.Wait() // goroutines that ran meanwhile would make the run depend on real time
	runtime.GC()
}
