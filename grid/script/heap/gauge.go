package heap

import "github.com/thronggrid/throng/grid/script/limit"

// Gauge decides when to measure a VM's memory, which is expensive. A measurement is due once both
// the VM's estimate of its allocations and the process's allocation counter suggest that the VM
// could have reached its limit. Only a measurement can fail a script, so the allocations of other
// scripts never do.
type Gauge struct {
	// Estimate is roughly how many bytes the VM has allocated since the last measurement. The VM
	// adds to it.
	Estimate int

	base, size int    // base is exempt from the limit; size is the last measurement (both in bytes)
	earlier    int    // the part of Estimate from before the call in progress; see Budget.Claim
	room       int    // the estimate at which the next measurement is due
	allocated  uint64 // the process's allocation counter at the last measurement
}

// Reset sets the VM's baseline size in bytes. Only growth beyond the baseline counts towards the
// limit.
func (g *Gauge) Reset(base int) { *g = Gauge{base: base, size: base} }

// Size returns the last measurement in bytes.
func (g *Gauge) Size() int { return g.size }

// Exceeds reports whether the VM has grown by more than the allowed bytes. It returns false if no
// measurement is due. The measure callback returns the VM's size, and may stop counting once the
// size exceeds its argument.
func (g *Gauge) Exceeds(allowed int, measure func(most int) int) bool {
	// Let a larger VM allocate more between measurements, so that measuring stays a small share of
	// its CPU time.
	room := min(max(g.room, allowed/4), allowed+4*g.size)
	if g.Estimate < room {
		return false
	}
	if g.Estimate = int(min(uint64(g.Estimate), limit.Allocated()-g.allocated)); g.Estimate < room {
		g.earlier = 0
		return false
	}
	g.update(allowed, measure)
	return g.size > g.base+allowed
}

// update measures the VM and schedules the next measurement.
func (g *Gauge) update(allowed int, measure func(most int) int) {
	most := g.base + allowed
	size := measure(most)
	// Measure next when the VM would pass the limit if it kept growing at the same rate.
	rate := max(float64(size-g.size)/float64(g.Estimate+1), 0.01)
	*g = Gauge{base: g.base, size: size, allocated: limit.Allocated(),
		room: int(float64(most+allowed/8-size) / rate)}
}
