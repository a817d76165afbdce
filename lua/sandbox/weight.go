package sandbox

import (
	"time"
	"unsafe"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/limit"
)

// The approximate memory use of Lua values. objectBytes is the size of a function or an empty
// table.
const (
	objectBytes  = 104
	arrayBytes   = 512 // the minimum size of a table's array part
	elementBytes = 16
	entriesBytes = 1400 // the base size of a table's hash part
	entryBytes   = 64
	threadBytes  = 32 << 10
)

// When memory is measured, a string of at least longTextBytes is counted only once, however often
// it is referenced.
const longTextBytes = 1 << 10

// sliceValues is how many values a memory scan visits before it lets other calls run. That takes
// about as long as a script runs between two limit checks.
const sliceValues = 1000

// scale estimates the memory reachable from a set of values. It cannot see values held by Go
// closures.
type scale struct {
	bytes, most int
	visit       func(object unsafe.Pointer) bool // reports whether to count and follow an object
	texts       map[unsafe.Pointer]int           // the longest string seen at each address
	todo        []lua.LValue

	values  int
	pause   func() (goOn bool) // if set, called every sliceValues values
	barrier *barrier           // if set, collects the running coroutines and open upvalues
}

// visitOnce returns a filter for memory scans that accepts each object only once. If except is not
// nil, the filter also rejects all objects that are shared between calls.
func visitOnce(except *Shared) func(unsafe.Pointer) bool {
	seen := make(map[unsafe.Pointer]bool)
	return func(object unsafe.Pointer) bool {
		if seen[object] || except != nil && except.objects.has(object) {
			return false
		}
		seen[object] = true
		return true
	}
}

// weight estimates the memory that the script can reach, excluding objects shared between calls. It
// stops early if the total exceeds most bytes, or if pause returns false.
func (s *State) weight(most int, pause func() (goOn bool)) int {
	x := scale{most: most, pause: pause, visit: visitOnce(s.shared)}
	x.addGlobals(s.LState)
	x.thread(s.LState)
	return x.total()
}

func (x *scale) addGlobals(l *lua.LState) {
	x.add(l.G.Global)
	x.add(l.G.Registry)
	x.add(l.GetMetatable(lua.LString("")))
}

// total finishes the memory scan by following all references from the queued values. It returns
// their estimated size in bytes.
func (x *scale) total() int {
	for len(x.todo) > 0 && x.bytes <= x.most {
		v := x.todo[len(x.todo)-1]
		x.todo = x.todo[:len(x.todo)-1]
		x.open(v)
	}
	return x.bytes
}

// kept decides when to next measure the memory that a Lua state retains between calls.
type kept struct {
	calls     int           // calls until the next check
	allocated uint64        // the process's allocation counter at the last measurement
	ran       time.Duration // total duration of calls since the last measurement
}

// weighKept occasionally measures the memory that the Lua state retains between calls. If the
// memory has grown by more than most bytes, the state is marked to be discarded. The measurement
// catches growth from short calls, which are never measured while they run. Larger states are
// measured less often.
func (s *State) weighKept(most int, took time.Duration) {
	const callsMin, bytesPerCall = 16, 4 << 10
	const bytesPerNano = 2 // an upper bound on a script's allocation rate
	s.kept.ran += took
	if s.kept.calls--; s.kept.calls > 0 || s.base == 0 || int(s.kept.ran)*bytesPerNano < most {
		return
	}
	s.kept.calls = callsMin
	if now := limit.Allocated(); now-s.kept.allocated >= uint64(most) {
		weight := s.weight(s.base+most, nil)
		s.spoiled = weight > s.base+most
		s.kept = kept{calls: max(callsMin, min(weight, 4*s.base)/bytesPerCall), allocated: now}
	}
}

// add adds a Lua value's size to the memory estimate, and queues the value so that its references
// are followed.
func (x *scale) add(v lua.LValue) {
	if v == nil || x.bytes > x.most {
		return
	}
	if x.values++; x.values%sliceValues == 0 && x.pause != nil && !x.pause() {
		x.most = -1
	}
	if text, ok := v.(lua.LString); ok {
		if x.bytes += len(text); len(text) >= longTextBytes {
			if x.texts == nil {
				x.texts = make(map[unsafe.Pointer]int)
			}
			at := unsafe.Pointer(unsafe.StringData(string(text)))
			x.bytes -= min(len(text), x.texts[at])
			x.texts[at] = max(len(text), x.texts[at])
		}
	} else if at := addressOf(v); at != nil && x.visit(at) {
		x.bytes += objectBytes
		x.todo = append(x.todo, v)
	}
}

func (x *scale) open(v lua.LValue) {
	switch v := v.(type) {
	case *lua.LTable:
		x.add(v.Metatable)
		n := arrayLength(v)
		if n > 0 {
			x.bytes += max(arrayBytes, n*elementBytes)
		}
		entries := 0
		v.ForEach(func(key, value lua.LValue) {
			number, _ := key.(lua.LNumber)
			if i := int(number); i < 1 || i > n || lua.LNumber(i) != number {
				entries++
				x.add(key)
			}
			x.add(value)
		})
		if entries > 0 {
			x.bytes += entriesBytes + entries*entryBytes
		}
	case *lua.LFunction:
		x.bytes += elementBytes * len(v.Upvalues)
		if v.Env != nil {
			x.add(v.Env)
		}
		for _, u := range v.Upvalues {
			x.addUpvalue(u)
		}
	case *lua.LUserData:
		x.add(v.Metatable)
	case *lua.LState:
		x.bytes += threadBytes
		x.thread(v)
	}
}

func (x *scale) addUpvalue(u *lua.Upvalue) {
	if u != nil && x.visit(unsafe.Pointer(u)) {
		x.openUpvalue(u)
	}
}

func (x *scale) openUpvalue(u *lua.Upvalue) {
	if x.barrier != nil && !u.IsClosed() {
		addTo(&x.barrier.upvalues, u)
	}
	x.add(u.Value())
}

// thread adds everything on a Lua thread's stack to the memory estimate: functions, arguments,
// locals and temporaries.
func (x *scale) thread(l *lua.LState) {
	if l.Dead {
		return
	}
	if x.barrier != nil && l.Parent != nil {
		addTo(&x.barrier.unguarded, lua.LValue(l))
	}
	pause := x.pause
	x.pause = nil // do not pause here: another call could resume the thread and reuse its frames
	for frame := frameOf(l); frame != nil; frame = *frameCaller.of(frame) {
		x.add(*frameFunction.of(frame))
	}
	for u := range openUpvalues(l) {
		x.addUpvalue(u)
	}
	for _, v := range registersOf(l) {
		if v != nil {
			x.bytes += elementBytes
			x.add(v)
		}
	}
	x.pause = pause
}
