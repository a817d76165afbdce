package sandbox

import "github.com/thronggrid/throng/grid/script/limit"

// A long call yields the CPU and the lock on shared objects after every limit.SliceSteps
// instructions. Package limit describes how long calls take turns.

// OwnLane exempts this Lua state from the queue in which long-running calls take turns on the CPU.
// Its calls then neither wait for other long calls nor delay them.
func (s *State) OwnLane() { s.lane = make(limit.Lane, 1) }

// pause lets other calls run, and returns when this call may continue.
func (s *State) pause() {
	b := &s.budget
	b.pauseBy = 0
	// A function's first calls take the write lock in case they modify shared objects (see
	// trialCalls). End that precaution for this function, because its long calls would block all
	// other calls.
	if s.trial {
		s.trial = false
		s.profile.calls.Store(trialCalls)
	}
	s.suspend()
	defer s.resume()
	if s.wrote && s.shared.outgrown(s) {
		b.stop(ErrMemory)
	}
	if b.err != nil {
		return
	}
	var function limit.Lane
	if s.profile != nil {
		function = s.profile.lane
	}
	next := s.lane
	if b.limits.Slow {
		next = s.host.cpu.Throttled
	}
	if err := s.turn.Yield(&b.timer, function, next); err != nil {
		b.stop(err)
	} else if b.limits.Slow {
		// Ignore the time spent sleeping, which would otherwise trigger another pause immediately.
		b.millis = s.host.cpu.Millis()
	}
}

// Wait runs a blocking function and lets other calls run in the meantime. The function must not use
// the state or any Lua value. It must return when the call's context ends; get that context from
// CallContext before calling Wait. Wait may be nested, or called concurrently by goroutines that
// the call is waiting for.
func (s *State) Wait(f func()) {
	s.addWaits(1)
	defer s.addWaits(-1)
	f()
}

func (s *State) addWaits(n int) {
	s.waitsMu.Lock()
	defer s.waitsMu.Unlock()
	b := &s.budget
	if s.waits == 0 {
		s.turn.Leave()
		s.suspend()
		b.timer.BeginWait()
	}
	s.waits += n
	if s.waits == 0 {
		b.timer.EndWait()
		s.resume()
		b.waited, b.work, b.pauseBy = true, 0, 0
	}
}
