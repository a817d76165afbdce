package heap

import "sync/atomic"

// unclaimedBytes is how much a call may grow without claiming the memory from a Budget.
const unclaimedBytes = 1 << 20

// Budget limits the total memory of concurrent calls, each of which may be within its own limit. It
// is safe for concurrent use.
//
// Measuring is expensive, so calls first claim their estimates, from an extra allowance of a
// quarter of the budget. They are measured only while that allowance is used up.
type Budget struct {
	Bytes               int // the limit on the total of the measured calls
	estimated, measured atomic.Int64
}

// Claim is one call's part of a Budget. The zero value has no limit.
type Claim struct {
	budget *Budget
	gauge  *Gauge
	total  *atomic.Int64 // the budget's counter that includes bytes, or nil
	bytes  int
}

// Claim returns an empty claim for a call that is about to start in the VM with the given gauge.
func (b *Budget) Claim(g *Gauge) Claim {
	g.earlier = g.Estimate
	return Claim{budget: b, gauge: g}
}

// Update claims the VM's growth, and reports whether the budget has room for it. The arguments are
// the same as for Gauge.Exceeds.
func (c *Claim) Update(allowed int, measure func(most int) int) bool {
	if c.budget == nil {
		return true
	}
	g := c.gauge
	estimate := g.size - g.base + g.Estimate - g.earlier
	if estimate <= c.bytes+max(unclaimedBytes, g.size/2) { // large VMs are measured less often
		return true
	}
	if c.Release(); c.take(&c.budget.estimated, estimate, c.budget.Bytes/4) {
		return true
	}
	g.update(allowed, measure)
	growth := g.size - g.base
	return growth <= unclaimedBytes || c.take(&c.budget.measured, growth, c.budget.Bytes)
}

// take adds bytes to one of the budget's counters, unless the sum would exceed most.
func (c *Claim) take(total *atomic.Int64, bytes, most int) bool {
	if total.Add(int64(bytes)) > int64(most) {
		total.Add(-int64(bytes))
		return false
	}
	c.total, c.bytes = total, bytes
	return true
}

// Release returns the claimed memory to the budget.
func (c *Claim) Release() {
	if c.total != nil {
		c.total.Add(-int64(c.bytes))
		c.total, c.bytes = nil, 0
	}
}
