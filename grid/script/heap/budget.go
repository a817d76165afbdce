package heap

import "sync/atomic"

// unclaimedBytes is how much memory a script call may use without counting towards the shared
// Budget.
const unclaimedBytes = 1 << 20

// Budget limits the total memory of concurrent script calls. It is safe for concurrent use.
//
// Measuring a VM's memory is expensive, so calls are first counted by estimate. The estimates have
// a separate allowance of Bytes/4. A call is measured only if its estimate does not fit in that
// allowance.
type Budget struct {
	Bytes               int // the limit on the total measured memory of all calls
	estimated, measured atomic.Int64
}

// Claim is one call's part of a Budget. The zero value has no limit.
type Claim struct {
	budget *Budget
	gauge  *Gauge
	total  *atomic.Int64 // the Budget counter to which this claim was added, or nil
	bytes  int
}

// Claim returns an empty claim for a call that is about to start in the VM with the given gauge.
func (b *Budget) Claim(g *Gauge) Claim {
	g.earlier = g.Estimate
	return Claim{budget: b, gauge: g}
}

// Update charges the VM's memory growth to the shared budget, and reports whether it fits. The
// allowed argument is the call's own limit in bytes, and measure returns the VM's size.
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
