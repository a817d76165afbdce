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

// nextDue returns the time of the first tick after t.
func (l *loop) nextDue(t int64) int64 {
	period := l.period()
	due := t + period - ((t-l.phase)%period+period)%period
	if took := l.load / int64(l.Rate); !l.heavy && took > heavyMicros {
		delay := period/8 + period*3/4*int64(l.slot)/grid.Slots
		l.heavy, l.phase, due = true, l.phase+delay, due+delay
	}
	return due
}
