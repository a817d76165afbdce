package sandbox

import (
	"runtime"
	"time"
)

// Most calls are over within some thousand instructions, and run as they come. One that goes on
// moves to the slow lane: few compute there at a time, a slice each, and rest behind it. Else the
// rest of the server would wait for their processors, by the ten milliseconds that Go lets a
// goroutine run.
const (
	quickSteps = 100_000
	sliceSteps = 15_000
	// A rest is so many times as long as its slice: one that has kept the collector busy is long.
	restTimes        = 4
	restMin, restMax = time.Millisecond, 100 * time.Millisecond
	// tickSteps is what a millisecond counts for: single instructions may take that long.
	tickSteps = 5_000
)

// lane has a token for each call that computes in the slow lane.
type lane chan struct{}

func newLane() lane { return make(lane, max(1, runtime.GOMAXPROCS(0)/2)) }

// pace begins the next slice of a call in the slow lane, unless the call ends first.
func (s *State) pace() {
	if s.waits { // it would keep the token while it waits
		return
	}
	if s.inLane {
		// With the token, so that the lane rests, however many are in it.
		time.Sleep(min(max(restTimes*time.Since(s.sliceBegan), restMin), restMax))
		s.leaveLane()
	}
	select {
	case s.host.lane <- struct{}{}:
		s.inLane, s.sliceBegan = true, time.Now()
	case <-s.budget.context().Done():
	}
}

func (s *State) leaveLane() {
	if s.inLane {
		<-s.host.lane
		s.inLane = false
	}
}

// Wait calls a function that a script waits for, and lets others compute meanwhile.
func (s *State) Wait(f func()) {
	s.leaveLane()
	was := s.waits
	s.waits = true
	defer func() { s.waits, s.budget.waited = was, true }() // f raises errors by panics
	f()
}
