package fitness

import (
	"slices"
	"time"
)

const (
	// DelayWindow is how long a delay counts.
	DelayWindow = 30 * time.Second
	// A delay below shortDelay is normal on a busy machine.
	shortDelay = 100 * time.Millisecond
)

// Delays holds the recent delays of a recurring event. They must not overlap, which bounds their
// number. The zero value is ready, and not safe for concurrent use.
type Delays struct {
	recent []delay
}

type delay struct {
	ended  int64 // in µs
	length time.Duration
}

// Add records when the event was due and when it happened, in µs, and forgets old delays.
func (d *Delays) Add(due, now int64) {
	d.recent = slices.DeleteFunc(d.recent,
		func(old delay) bool { return now-old.ended > DelayWindow.Microseconds() })
	length := time.Duration(now-due) * time.Microsecond
	if length >= shortDelay {
		d.recent = append(d.recent, delay{now, length})
	}
}

// Total returns the sum of the delays.
func (d *Delays) Total() (total time.Duration) {
	for _, r := range d.recent {
		total += r.length
	}
	return total
}

func (d *Delays) longest() (longest time.Duration) {
	for _, r := range d.recent {
		longest = max(longest, r.length)
	}
	return longest
}

// A process counts as stalling from stallingFrom of delays, until they fall below stallingUntil.
const (
	stallingFrom  = 1500 * time.Millisecond
	stallingUntil = 750 * time.Millisecond
)

// Stalls detects that this process keeps stalling, from the delays of a periodic timer. The zero
// value is ready, and not safe for concurrent use.
type Stalls struct {
	delays   Delays
	stalling bool
}

// Add records when the timer was due and when it fired, in µs.
func (s *Stalls) Add(due, now int64) {
	s.delays.Add(due, now)
	// A single pause is over by the time that it is noticed, however long it was.
	repeated := s.delays.Total() - s.delays.longest()
	if repeated >= stallingFrom {
		s.stalling = true
	} else if s.delays.Total() < stallingUntil {
		s.stalling = false
	}
}

// Stalling reports whether the process keeps stalling.
func (s *Stalls) Stalling() bool { return s.stalling }
