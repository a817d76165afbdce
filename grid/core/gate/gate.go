package gate

import (
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// Demand classifies a command by its effect on disk and memory use.
type Demand uint8

// The values of Demand.
const (
	Grows  Demand = iota // may grow the state
	Enters               // opens a session, which is small and needed even for reads
	Frees                // releases resources
	demands
)

// Cause is the resource shortage that closes a Gate.
type Cause uint8

// The causes, most severe first. If several apply, clients get the error of the most severe.
const (
	DiskFull   Cause = iota // one of the node's disk writes is waiting for space
	MemoryHigh              // the memory in use is above its limit
	DiskLow                 // free disk space is below the reserve
	causes
)

// refuses lists the classes of commands that are rejected during each resource shortage.
var refuses = [causes][demands]bool{
	DiskFull:   {Grows: true, Enters: true, Frees: true},
	MemoryHigh: {Grows: true, Enters: true},
	DiskLow:    {Grows: true},
}

// Gate rejects commands while the node is low on disk or memory. The zero value and a nil *Gate
// admit all commands.
type Gate struct {
	// why holds the error to return for each class of command, or nil for a class that is admitted.
	// The pointer is nil while all commands are admitted.
	why     atomic.Pointer[[demands]*fault.Error]
	refused atomic.Uint64

	mu struct {
		sync.Mutex
		causes [causes]*fault.Error // the error for each active cause
	}
}

// Close starts rejecting the commands that the given shortage affects. Clients receive err.
func (g *Gate) Close(c Cause, err *fault.Error) { g.set(c, err) }

// Open records that the given resource shortage has ended. Other shortages stay in effect.
func (g *Gate) Open(c Cause) { g.set(c, nil) }

func (g *Gate) set(c Cause, err *fault.Error) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.mu.causes[c] = err
	var why *[demands]*fault.Error
	for c, err := range g.mu.causes {
		if err == nil {
			continue
		}
		if why == nil {
			why = new([demands]*fault.Error)
		}
		for d, yes := range refuses[c] {
			if yes && why[d] == nil {
				why[d] = err
			}
		}
	}
	g.why.Store(why)
}

// Closed reports whether the gate currently rejects any commands.
func (g *Gate) Closed() bool { return g != nil && g.why.Load() != nil }

// ClosedBy reports whether the given shortage is in effect.
func (g *Gate) ClosedBy(c Cause) bool {
	if !g.Closed() {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.mu.causes[c] != nil
}

// Check returns an error if commands of class d are currently rejected, and counts the rejection.
func (g *Gate) Check(d Demand) error {
	if g == nil {
		return nil
	}
	why := g.why.Load()
	if why == nil || why[d] == nil {
		return nil
	}
	g.refused.Add(1)
	return why[d]
}

// Refused returns the number of commands rejected so far.
func (g *Gate) Refused() uint64 { return g.refused.Load() }

// Metrics adds the gate's metrics to r.
func (g *Gate) Metrics(r *metrics.Registry) {
	if g == nil {
		g = new(Gate)
	}
	r.Counter("throng_commands_short_total", "Commands refused for lack of disk or memory.",
		g.Refused())
}
