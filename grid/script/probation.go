package script

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

// A call that exceeded its CPU or memory limit is likely to be repeated, and the resulting garbage
// collection slows the whole node. The caller is therefore put on probation: for a minute its calls
// of that function run with much lower limits. A call that exceeds those limits has its reply
// delayed, to slow down retries. Load cannot cause probation; see the invariants of package limit.
const (
	probationTime  = time.Minute
	probationSteps = 100_000
	probationBytes = 1 << 20
	probationPause = time.Second
	// probationCallersMax is how many callers of a function can be on probation at once. With one
	// more, the function itself is at fault, or an attacker has many accounts, so all callers are.
	probationCallersMax = 3
)

// probation records whose calls of one function have reduced limits. Times are values of
// Engine.nanos. All calls without a player count as one caller, with the zero ID.
type probation struct {
	latest atomic.Int64 // when the last probation ends, so that calls normally need no lock

	mu       sync.Mutex
	everyone int64 // when the probation of all callers ends
	callers  [probationCallersMax]struct {
		player grid.ID
		until  int64
	}
}

// covers reports whether a player is on probation.
func (p *probation) covers(player grid.ID, now int64) bool {
	if now >= p.latest.Load() {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.callers {
		if c.player == player && now < c.until {
			return true
		}
	}
	return now < p.everyone
}

// begin puts a player on probation.
func (p *probation) begin(player grid.ID, now int64) {
	until := now + int64(probationTime)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.latest.Store(max(until, p.latest.Load()))
	place := -1
	for i, c := range p.callers {
		if c.player == player { // several calls of one player can fail together
			place = i
			break
		}
		if now >= c.until {
			place = i
		}
	}
	if place < 0 {
		p.everyone = until
		return
	}
	p.callers[place].player = player
	p.callers[place].until = until
}
