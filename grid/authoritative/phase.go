package authoritative

import (
	"sync"

	"github.com/thronggrid/throng/grid"
)

// Waking a thread costs more than a typical tick. So a few matches with the same tick rate get the
// same phase, and the runtime fires their timers in one wake-up. Each keeps its own goroutine.
const (
	// phaseMatches bounds the burst of work that a wake-up starts.
	phaseMatches = 16
	// heavyMicros is the average duration of a tick above which a match gets a phase of its own.
	heavyMicros = 2000
)

// phases assigns the phases of new matches. It is safe for concurrent use.
type phases struct {
	mu     sync.Mutex
	byRate [RateMax + 1]struct{ start, matches int64 }
}

// assign returns the time, in µs, from which a new match counts its tick intervals.
func (p *phases) assign(rate int, now int64) int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	latest := &p.byRate[min(rate, RateMax)]
	if latest.matches++; latest.matches%phaseMatches == 1 {
		latest.start = now
	}
	return latest.start
}

// offsetOf returns how far a heavy match leaves its phase, so that such matches spread over a tick.
func offsetOf(slot grid.Slot, period int64) int64 {
	return period/8 + period*3/4*int64(slot)/grid.Slots
}
