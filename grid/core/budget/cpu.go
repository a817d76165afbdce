package budget

import "time"

const (
	// cpuBacklog is the CPU time for each core that a budget admits beyond what keeps the cores
	// busy. It lets a few cheap calls pass an expensive one, and adds little to their latency.
	cpuBacklog = 100 * time.Millisecond
	// cpuHeadroom allows for calls that wait longer, or compute less, than the recent ones did.
	cpuHeadroom = 2
	// The costs are averaged over the calls of cpuPeriod, and at least averagedCalls. One expensive
	// call among thousands of cheap ones must not get them refused.
	cpuPeriod = 500 * time.Millisecond
)

// Usage describes how a call spent its time, if it competed for the CPU.
type Usage struct {
	Computing time.Duration // running or ready to run; may be zero if that time was negligible
	Waiting   time.Duration // waiting for other dependencies
	Queued    time.Duration // waiting behind the budget's other running calls
}

// Add adds the times of other to u.
func (u *Usage) Add(other Usage) {
	u.Computing += other.Computing
	u.Waiting += other.Waiting
	u.Queued += other.Queued
}

// cpuLimit limits a budget's running calls to as many as the CPU can serve promptly. The excess
// then waits or is refused before it has had any effect.
//
// The limit follows from what recent calls cost, and not from how long they were queued. An
// overload therefore does not lower it, and there is nothing to recover from afterwards.
type cpuLimit struct {
	cores int // 0 if the budget has no such limit

	computing, waiting time.Duration // moving averages of the calls' Usage
	recent             float64       // about how many calls have finished in the last cpuPeriod
	observed           time.Duration // when the last one finished
}

// observe records a finished call.
func (c *cpuLimit) observe(u Usage, now time.Duration) {
	if c.cores == 0 {
		return
	}
	if c.recent == 0 { // do not admit a crowd while the averages catch up
		c.computing = u.Computing
		c.waiting = u.Waiting
	}
	elapsed := max(0, now-c.observed)
	c.observed = now
	c.recent = 1 + c.recent*float64(cpuPeriod)/float64(cpuPeriod+elapsed)
	calls := time.Duration(max(averagedCalls, c.recent))
	c.computing += (u.Computing - c.computing) / calls
	c.waiting += (u.Waiting - c.waiting) / calls
}

// interval returns the time between two finished calls while the cores are busy with them.
func (c *cpuLimit) interval() time.Duration {
	if c.cores == 0 {
		return 0
	}
	return c.computing / time.Duration(c.cores)
}

// places returns how many calls may run at once, up to most. By Little's law, the cores are busy if
// one call runs for each interval in a call's duration.
func (c *cpuLimit) places(most int) int {
	interval := c.interval()
	if interval == 0 {
		return most
	}
	duration := c.computing + c.waiting
	return int(min((cpuHeadroom*duration+cpuBacklog)/interval, time.Duration(most)))
}
