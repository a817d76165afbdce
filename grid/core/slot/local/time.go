package local

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
)

// Due returns the time of the next scheduled work in any slot, in Unix microseconds, or
// math.MaxInt64 if there is none.
func (s *Shards) Due() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	due := int64(math.MaxInt64)
	for _, at := range s.slots {
		due = min(due, at.Due())
	}
	return due
}

// Stamp returns the latest logical time of any slot, in Unix microseconds. It can be slightly ahead
// of the time that was set, because each command needs a timestamp of its own.
func (s *Shards) Stamp() (latest int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.slots {
		latest = max(latest, at.Stamp())
	}
	return latest
}

// Tick sets the time and runs all scheduled work that is due.
func (s *Shards) Tick(micros int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.micros = micros
	for n := range grid.Slot(grid.Slots) {
		for s.slots[n] != nil && s.slots[n].Due() <= micros {
			s.apply(&slot.Command{Slot: n, Kind: slot.KindDue, Body: slot.AppendDue(nil)})
		}
	}
}

// Timed makes operations that functions serve use the time that SetTime and Tick set. Pass it to
// Client.
func (s *Shards) Timed(services *grid.Services) { services.Clock = s.Clock() }

// Clock returns the time that SetTime and Tick set.
func (s *Shards) Clock() clock.Clock { return timed{written{s}} }

// timed has real timers, so that timeouts work.
type timed struct{ written }

func (timed) AfterFunc(d time.Duration, f func()) clock.Timer {
	return clock.Real().AfterFunc(d, f)
}
