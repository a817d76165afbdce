package sandbox

import (
	"runtime"
	"sync"
	"time"
)

// Most calls are over within some thousand instructions, and run as they come. One that goes on
// moves to the slow lane: few compute there at a time, a slice each, and rest behind it. Else the
// rest of the server would wait for their processors, by the ten milliseconds that Go lets a
// goroutine run.
const (
	quickSteps = 100_000
	sliceSteps = 2_500
	// A rest is so many times as long as its slice: one that has kept the collector busy is long.
	restTimes        = 4
	restMin, restMax = time.Millisecond, 100 * time.Millisecond
	// tickSteps is what a millisecond counts for: single instructions may take that long.
	tickSteps = 5_000
)

// What a script allocates costs the collector's time, on all cores and whenever it comes. So what
// calls allocate beyond quickBytes each comes out of laneBytes a second for each token.
const (
	quickBytes = 2 << 20
	laneBytes  = 16 << 20
	creditMax  = 10 * time.Millisecond // so that rests count for it
	debtMax    = time.Second           // else calls that are long over would hold up others
)

// lane is the slow lane of a process, or of one state.
type lane struct {
	tokens chan struct{} // one for each call that computes in it

	mu   sync.Mutex
	paid time.Time // until when what was allocated in it lasts
}

// newLane returns one for half of the cores: a node sets GOMAXPROCS to twice their number.
func newLane() *lane {
	return &lane{tokens: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/4))}
}

// OwnLane gives a state a slow lane for itself: it waits for no others, and holds up none.
func (s *State) OwnLane() { s.lane = &lane{tokens: make(chan struct{}, 1)} }

// charge returns how long a call waits that has allocated so much.
func (l *lane) charge(bytes int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	wait := time.Duration(bytes/cap(l.tokens)) * time.Second / laneBytes
	wait = min(max(time.Until(l.paid), -creditMax)+wait, debtMax)
	l.paid = time.Now().Add(wait)
	return wait
}

// pace begins the next slice of a call in the slow lane, unless the call ends first.
func (s *State) pace() {
	if s.waits { // it would keep the token while it waits
		return
	}
	b, lane := &s.budget, s.lane
	if s.inLane {
		// With the token, so that the lane rests, however many are in it.
		time.Sleep(min(max(restTimes*time.Since(s.sliceBegan), restMin), restMax))
		s.leaveLane()
	}
	if owed := b.taken - max(b.paid, quickBytes); owed > 0 {
		b.paid = b.taken
		select {
		case <-time.After(lane.charge(owed)):
		case <-b.context().Done():
		}
	}
	select {
	case lane.tokens <- struct{}{}:
		s.inLane, s.sliceBegan = true, time.Now()
	case <-b.context().Done():
	}
	b.mark = allocated() // what came meanwhile is others'
}

func (s *State) leaveLane() {
	if s.inLane {
		<-s.lane.tokens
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
