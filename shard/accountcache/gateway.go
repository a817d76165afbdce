package accountcache

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/fitness"
)

const (
	// A gateway is slow if its recent polls were late by slowTotal in all, and by slowFactor times
	// as much as the promptest other gateway's.
	slowTotal  = 500 * time.Millisecond
	slowFactor = 2
	// recentTicks is how long a silent gateway is compared with the others. It may be dead.
	recentTicks = int(5 * time.Second / tick)
	// forgetTicks is how long a silent gateway is remembered. A stalling node is slow to restart.
	forgetTicks = int(10 * time.Minute / tick)
)

// gateway is another node's Cache. Invalidator.mu guards it.
type gateway struct {
	seen    position
	polled  int             // in ticks
	answer  func([]byte)    // nil unless a poll is waiting
	replied int64           // when the last poll was answered, in µs
	delays  *fitness.Delays // from each reply to the next poll
	slow    bool            // the latest poll gets no lease
	lease   clock.Timer     // runs while the gateway may have a lease, and is nil otherwise
	leases  uint64          // identifies the current timer
}

func (v *Invalidator) polled(from grid.Origin, body []byte, answer func([]byte)) {
	if answer == nil {
		return
	}
	seen, err := position{}.Codec().Parse(body)
	if err != nil || from == 0 {
		answer(nil)
		return
	}
	v.mu.Lock()
	g := v.gateways[from]
	if g == nil {
		g = &gateway{delays: v.delaysOf(from.Node())}
		v.gateways[from] = g
	} else if g.answer == nil {
		g.delays.Add(g.replied, v.o.Clock.Micros())
	}
	abandoned := g.answer // its connection has ended
	g.answer = answer
	g.seen = seen
	g.polled = v.ticks
	g.slow = v.isSlow(g)
	if !g.slow {
		v.extendLease(g)
	}
	v.finish(false)
	if abandoned != nil {
		abandoned(nil)
	}
}

// delaysOf returns the delays that a node's incarnations share, since long stalls restart it. A
// slow gateway's absence counts as one more delay, so that it must be prompt for a while first.
func (v *Invalidator) delaysOf(node uint32) *fitness.Delays {
	var previous *gateway
	for from, g := range v.gateways {
		if from.Node() == node && (previous == nil || g.polled > previous.polled) {
			previous = g
		}
	}
	if previous == nil {
		return new(fitness.Delays)
	}
	if previous.slow {
		previous.delays.Add(previous.replied, v.o.Clock.Micros())
	}
	return previous.delays
}

// isSlow reports whether a lease for g would hold up changes. If all gateways are equally late, the
// cause is this node or an overload, which uncached token checks would make worse.
func (v *Invalidator) isSlow(g *gateway) bool {
	total := g.delays.Total()
	if total < slowTotal {
		return false
	}
	var others []time.Duration
	for _, other := range v.gateways {
		recent := v.ticks < other.polled+recentTicks
		if recent && other.delays != g.delays {
			others = append(others, other.delays.Total())
		}
	}
	return len(others) == 0 || total > slowFactor*slices.Min(others)
}

// extendLease makes changes wait for g until the lease for its latest poll must have ended. That
// lease counts from when the poll was sent, however late the reply is.
func (v *Invalidator) extendLease(g *gateway) {
	if g.lease != nil {
		g.lease.Stop()
	}
	g.leases++
	number := g.leases
	g.lease = v.o.Clock.AfterFunc(leaseWait, func() {
		v.mu.Lock()
		defer v.finish(false)
		if g.leases == number { // Stop may have come too late
			g.lease = nil
		}
	})
}

// confirmed returns the newest change that all gateways with a lease have confirmed.
func (v *Invalidator) confirmed() uint64 {
	confirmed := v.latest
	for _, g := range v.gateways {
		if g.lease == nil {
			continue
		}
		if g.seen.origin != v.o.Host.Origin() {
			return 0
		}
		confirmed = min(confirmed, g.seen.number)
	}
	return confirmed
}
