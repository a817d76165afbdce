package sandbox

import (
	"runtime"
	"time"
)

// Most calls finish or wait within a few thousand instructions, and are never interrupted. A call
// that computes for longer moves to the "slow lane", where it still runs at full speed but takes
// turns with other long calls. It yields the CPU and the lock on shared objects after every slice
// of sliceSteps instructions.
const (
	quickSteps = 100_000
	sliceSteps = 2_500
	// When deciding whether a call is long-running, each elapsed millisecond counts as tickSteps
	// instructions. Counting instructions alone is not enough, because a single one can take a
	// millisecond.
	tickSteps = 5_000
	// turnTime is how long a long-running call may compute before the next one gets a turn.
	turnTime = time.Millisecond
	// A call with Limits.Slow sleeps restTimes times as long as it has just computed.
	restTimes        = 4
	restMin, restMax = time.Millisecond, 100 * time.Millisecond
)

// A lane is a semaphore that limits how many long-running calls compute at once.
type lane chan struct{}

// newLane returns a semaphore with one permit per CPU core.
func newLane() lane { return make(lane, min(runtime.GOMAXPROCS(0), runtime.NumCPU())) }

// OwnLane exempts this Lua state from the queue in which long-running calls take turns on the CPU.
// Its calls then neither wait for other long calls nor delay them.
func (s *State) OwnLane() { s.lane = make(lane, 1) }

// take waits for a permit from the semaphore and returns l. It returns nil if the Lua call times
// out or is cancelled first.
func (l lane) take(b *budget) lane {
	select {
	case l <- struct{}{}:
		return l
	case <-b.context().Done():
		return nil
	}
}

// leave releases the semaphore's permit and sets l to nil. It does nothing if l is already nil.
func (l *lane) leave() {
	if *l != nil {
		<-*l
		*l = nil
	}
}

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
	if s.turn != nil {
		took := time.Since(s.turnBegan)
		if s.turn == s.host.throttled {
			time.Sleep(min(max(restTimes*took, restMin), restMax))
		} else if took < turnTime {
			return
		}
		s.turn.leave()
		runtime.Gosched()
	}
	// Let only a few long calls of the same function proceed, and queue the rest in order. If all
	// of them shared the CPU, they would all hold memory at once, crowd out other functions, and
	// time out together.
	if s.profile != nil && s.admitted == nil {
		s.admitted = s.profile.lane.take(b)
	}
	next := s.lane
	if b.limits.Slow {
		next = s.host.throttled
	}
	s.turn, s.turnBegan = next.take(b), time.Now()
	b.queued = s.turn == nil
	if s.turn == s.host.throttled {
		// Ignore the time spent sleeping, which would otherwise trigger another pause immediately.
		b.millis = s.host.millis.now.Load()
	}
}

func (s *State) leaveLane() {
	s.turn.leave()
	s.admitted.leave()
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
	if s.waits == 0 {
		s.leaveLane()
		s.suspend()
	}
	if s.waits += n; s.waits == 0 {
		s.resume()
		b := &s.budget
		b.waited, b.work, b.pauseBy = true, 0, 0
	}
}
