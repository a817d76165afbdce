package sandbox

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/limit"
)

// Shared holds the globals and variables of loaded modules, for any number of concurrent calls.
//
// Each call runs on a State of its own and holds the lock while it computes, but not while it
// waits. Most calls only read shared objects, so they take the lock for reading and run in
// parallel. The write barrier (barrier.go) upgrades the lock before a call changes a shared object.
type Shared struct {
	root     *State          // the state that loaded the modules; it never runs again
	declared map[string]bool // globals that the modules defined while loading

	lock     sync.RWMutex // guards the set of shared objects and their contents
	upgrades atomic.Int32 // number of calls upgrading from the read lock to the write lock
	objects  objectSet

	suspended sync.Map // the set of states whose calls are waiting or paused

	bytesMax int          // the memory limit of the shared objects
	room     atomic.Int64 // bytes that calls may add before memory is measured again
	full     atomic.Bool
}

// Share makes all Lua values reachable from s available to concurrent calls. Those calls may grow
// the shared values by at most growthMax bytes. Afterwards, s itself must not run any code.
func (s *State) Share(growthMax int) *Shared {
	h := &Shared{root: s, declared: s.declaredGlobals()}
	x := scale{most: math.MaxInt, visit: h.objects.add}
	x.addGlobals(s.LState)
	h.bytesMax = x.total() + growthMax
	h.room.Store(int64(growthMax))
	return h
}

// NewState returns a lightweight Lua state that uses the shared globals. Lua values may be used
// only between the state's Enter and Leave calls.
func (h *Shared) NewState() *State {
	s := h.root.host.newState()
	*s.G = *h.root.G
	s.G.MainThread, s.G.CurrentThread, s.Env = s.LState, s.LState, s.G.Global
	s.shared = h
	return s
}

// Full reports whether the modules' shared variables have exceeded their memory limit.
func (h *Shared) Full() bool { return h.full.Load() }

// outgrown reports whether the objects shared between calls exceed their memory limit. It measures
// them only if enough data was stored since the last measurement. The caller must not hold the
// lock.
//
// If paused is not nil, that call's private objects are counted too, because the call may have
// moved data from a module variable into a local.
func (h *Shared) outgrown(paused *State) bool {
	minRoom := int64(h.bytesMax / 8) // avoids measuring constantly when close to the limit
	if room := h.room.Load(); room >= 0 || !h.room.CompareAndSwap(room, minRoom) {
		return false
	}
	h.lock.RLock()
	defer h.lock.RUnlock()
	x := scale{most: h.bytesMax, visit: visitOnce(nil), pause: func() bool {
		h.lock.RUnlock()
		h.lock.RLock()
		return true
	}}
	x.addGlobals(h.root.LState)
	if paused != nil && x.total() <= x.most {
		x.most += paused.budget.limits.Bytes
		x.thread(paused.LState)
	}
	left := int64(x.most - x.total())
	if left < 0 && paused != nil {
		h.room.Store(-1) // measure again when the paused call has ended
	} else {
		h.room.Add(max(0, left-minRoom))
	}
	return left < 0
}

// trialCalls is the length of a function's trial: its first calls, which take the write lock in
// case they write shared objects. If none of them writes, later calls take only the read lock. The
// trial ends early if a call runs long enough to be paused.
//
// The trial is needed because two calls that upgrade their read locks at the same moment can lose
// an update: both read the old value before either writes. An update can still be lost if a
// function first writes after its trial, and the bytecode scan in predict.go did not find the
// write.
const trialCalls = 100

// Profile records whether a Lua function writes to objects shared between calls. That decides
// whether the function's next call takes the read lock or the write lock.
type Profile struct {
	calls  atomic.Int32 // number of calls so far; stops counting at trialCalls
	writes atomic.Bool  // some call has changed a shared object
	lane   limit.Lane   // limits the function's concurrent long-running calls
}

// NewProfile returns a Profile for a function whose bytecode has not been scanned for writes.
func NewProfile() *Profile { return &Profile{lane: limit.NewLane()} }

// access tracks whether one Lua call holds the read lock or the write lock on the modules' shared
// objects.
type access struct {
	profile   *Profile
	trial     bool // the call takes the write lock as a precaution; see trialCalls
	exclusive bool // the call holds the write lock
	barrier
}

// Enter starts a Lua call by locking the modules' shared objects. The function's profile p decides
// between the read lock and the write lock. The state must come from Shared.NewState.
func (s *State) Enter(p *Profile) {
	s.access = access{profile: p, trial: p.calls.Load() < trialCalls}
	if s.trial {
		p.calls.Add(1)
	}
	s.acquire()
}

// Leave ends a call and releases the lock taken by Enter.
func (s *State) Leave() {
	s.turn.Leave() // converting a large result after Run can have taken a turn
	if s.budget.err == ErrMemory {
		s.dropGlobals()
	}
	s.release()
	if s.wrote && s.shared.outgrown(nil) {
		s.shared.full.Store(true)
	}
	s.access = access{}
}

// writing reports whether the call holds the write lock and its function is known to write shared
// objects.
func (s *State) writing() bool { return s.exclusive && s.profile.writes.Load() }

// suspend releases the lock on the shared objects in the middle of a call. State.resume takes it
// again.
func (s *State) suspend() {
	if s.shared != nil {
		s.shared.suspended.Store(s, nil)
		s.release()
	}
}

func (s *State) resume() {
	if s.shared != nil {
		since := s.budget.timer.Mark()
		s.acquire()
		s.budget.timer.Excuse(since)
		s.shared.suspended.Delete(s)
	}
}

// suspendedValues returns the values in the registers of suspended calls. The caller holds the
// write lock.
func (h *Shared) suspendedValues() map[lua.LValue]bool {
	values := make(map[lua.LValue]bool)
	for s := range h.suspended.Range {
		for l := s.(*State).G.CurrentThread; l != nil; l = l.Parent {
			for _, v := range registersOf(l) {
				if v != nil {
					values[v] = true
				}
			}
		}
	}
	return values
}

// acquire locks the modules' shared objects. It takes the write lock if the function may write to
// them, and the read lock otherwise.
func (s *State) acquire() {
	h := s.shared
	if !s.trial && !s.profile.writes.Load() {
		if h.lock.RLock(); !s.profile.writes.Load() {
			return
		}
		h.lock.RUnlock() // the function turned out to write while we waited, so take the write lock
	}
	// Let calls that are upgrading from the read lock get the write lock first. Otherwise we could
	// change values that they have already read.
	for h.lock.Lock(); h.upgrades.Load() > 0; h.lock.Lock() {
		h.lock.Unlock()
		time.Sleep(50 * time.Microsecond)
	}
	s.exclusive = true
	s.restoreGlobals()
}

// release lets other calls use the shared objects.
func (s *State) release() {
	if !s.exclusive {
		s.shared.lock.RUnlock()
		return
	}
	s.shareUnguarded()
	s.saveGlobals()
	s.exclusive = false
	s.shared.lock.Unlock()
}

// upgrade switches the call to the write lock, unless it already holds it. If the call later
// releases the lock to wait, it takes the write lock again when it resumes.
func (s *State) upgrade() {
	if s.wrote {
		return
	}
	s.wrote = true
	s.profile.writes.Store(true)
	if h := s.shared; !s.exclusive {
		h.upgrades.Add(1)
		s.host.cpu.Tick() // tick the clock, so that long calls soon release the read lock
		since := s.budget.timer.Mark()
		h.lock.RUnlock()
		h.lock.Lock()
		s.budget.timer.Excuse(since)
		h.upgrades.Add(-1)
		s.exclusive = true
	}
}
