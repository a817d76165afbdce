package sandbox

import (
	"reflect"
	"time"
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// What values take, about: a function, or a table without elements, and what comes with the first
// one and with each.
const (
	objectBytes  = 104
	arrayBytes   = 512 // for elements in the order of an array,
	elementBytes = 16
	entriesBytes = 1400 // and for those with any other key
	entryBytes   = 64
	threadBytes  = 32 << 10
)

// sharedBytes is from which size on a string counts once, however many values it is.
const sharedBytes = 1 << 10

// sliceValues is how many values are weighed in about the time of a slice.
const sliceValues = 1000

// scale weighs what can be reached from some values. What it has no way into, as what functions of
// Go keep, it does not know.
type scale struct {
	bytes, most int
	seen        map[unsafe.Pointer]struct{}
	texts       map[unsafe.Pointer]int // how long the longest string is that begins there
	todo        []lua.LValue

	values int
	pause  func() (goOn bool) // is called after each slice; nil: there are none
}

// weight returns how many bytes the script can reach. It stops above most, or if pause says so.
func (s *State) weight(most int, pause func() (goOn bool)) int {
	x := scale{most: most, pause: pause, seen: make(map[unsafe.Pointer]struct{}),
		texts: make(map[unsafe.Pointer]int)}
	x.add(s.G.Global)
	x.add(s.G.Registry)
	x.thread(s.LState)
	x.add(s.running())
	for len(x.todo) > 0 && x.bytes <= x.most {
		v := x.todo[len(x.todo)-1]
		x.todo = x.todo[:len(x.todo)-1]
		x.open(v)
	}
	return x.bytes
}

// kept is when a state is weighed next between calls.
type kept struct {
	calls     int           // until it looks,
	allocated uint64        // what the process had allocated when it was weighed last,
	ran       time.Duration // and how long calls have taken since
}

// weighKept spoils a state in which calls have left more than one may hold: short ones are never
// weighed. The more there is to weigh, the more calls share the cost.
func (s *State) weighKept(most int, took time.Duration) {
	const callsMin, bytesPerCall = 16, 4 << 10
	const bytesPerNano = 2 // that a script allocates at the most
	s.kept.ran += took
	if s.kept.calls--; s.kept.calls > 0 || s.base == 0 || int(s.kept.ran)*bytesPerNano < most {
		return
	}
	s.kept.calls = callsMin
	if now := allocated(); now-s.kept.allocated >= uint64(most) {
		weight := s.weight(s.base+most, nil)
		s.spoiled = weight > s.base+most
		s.kept = kept{calls: max(callsMin, min(weight, 4*s.base)/bytesPerCall), allocated: now}
	}
}

// add weighs a value, and notes to look at what it refers to.
func (x *scale) add(v lua.LValue) {
	if x.bytes > x.most {
		return
	}
	if x.values++; x.values%sliceValues == 0 && x.pause != nil && !x.pause() {
		x.most = -1
	}
	var at unsafe.Pointer
	switch v := v.(type) {
	case lua.LString:
		if x.bytes += len(v); len(v) >= sharedBytes {
			at = unsafe.Pointer(unsafe.StringData(string(v)))
			x.bytes -= min(len(v), x.texts[at])
			x.texts[at] = max(len(v), x.texts[at])
		}
		return
	case *lua.LTable, *lua.LFunction, *lua.LState, *lua.LUserData:
		at = reflect.ValueOf(v).UnsafePointer()
	default:
		return
	}
	if _, is := x.seen[at]; !is {
		x.seen[at] = struct{}{}
		x.bytes += objectBytes
		x.todo = append(x.todo, v)
	}
}

func (x *scale) open(v lua.LValue) {
	switch v := v.(type) {
	case *lua.LTable:
		x.add(v.Metatable)
		n := v.MaxN()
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
			if u != nil {
				x.add(u.Value())
			}
		}
	case *lua.LUserData:
		x.add(v.Metatable)
	case *lua.LState:
		x.bytes += threadBytes
		x.thread(v)
	}
}

// thread adds what the calls of a thread have in their registers: locals, arguments and what is not
// assigned yet. All lie in one row. gopher-lua names them from the first local of a call on; what
// comes before that, by numbers below 1, are arguments without a name, and then the calls before.
func (x *scale) thread(l *lua.LState) {
	if l.Parent != nil {
		x.add(l.Parent)
	}
	now, is := l.GetStack(0)
	if l.Dead || !is {
		return
	}
	for n := 1; ; n++ {
		name, value := l.GetLocal(now, n)
		if name == "" {
			break
		}
		x.add(value)
	}
	defer func() { _ = recover() }() // before the first register there is none
	for n := 0; x.bytes <= x.most; n-- {
		_, value := l.GetLocal(now, n)
		x.bytes += elementBytes
		x.add(value)
	}
}
