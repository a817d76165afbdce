package sandbox

import (
	"math"
	"unsafe"

	lua "github.com/yuin/gopher-lua"
)

// The write barrier is a check that runs before a script modifies a table, global or upvalue. It
// lets concurrent calls share the modules' variables safely, by keeping two invariants:
//
//	I1  A call holds the write lock whenever it changes an object in Shared.objects.
//	I2  While no call holds the write lock, every object that two calls can reach is in that set.

// installBarrier adds the write barrier to every VM instruction that writes to a table, global or
// upvalue. It changes gopher-lua's global dispatch table, so it affects all Lua states in the
// process.
func installBarrier() {
	for _, op := range []int{lua.OP_SETTABLE, lua.OP_SETTABLEKS, lua.OP_SETLIST, lua.OP_SETGLOBAL,
		lua.OP_SETUPVAL} {
		store := handlers[op]
		handlers[op] = func(l *lua.LState, i instruction, baseFrame unsafe.Pointer) int {
			if b, ok := l.Context().(*budget); ok && b.state.shared != nil {
				b.state.beforeStore(l, i)
			}
			return store(l, i, baseFrame)
		}
	}
}

// barrier tracks one Lua call's writes to objects that are shared with other calls.
type barrier struct {
	wrote   bool           // the call has changed a shared object
	private unsafe.Pointer // the last object found not to be shared, to save a lookup in loops
	globals map[string]*implicitGlobal

	// These two sets hold shared objects that can change without passing the write barrier, such as
	// coroutines and open upvalues, whose values are in VM registers. Before the write lock is
	// released, the objects are scanned again to mark their new contents as shared.
	unguarded map[lua.LValue]struct{}
	upvalues  map[*lua.Upvalue]struct{}
}

// BeforeWrite must be called before Go code modifies a script's object. The extra arguments are the
// values that will be stored in the object. Other calls may run during BeforeWrite and Spend, so
// read the object's contents only afterwards.
func (s *State) BeforeWrite(object lua.LValue, stored ...lua.LValue) {
	if s.lockIfShared(addressOf(object)) {
		s.share(stored...)
	}
}

// lockIfShared reports whether a Lua object is shared between calls. If so, it also takes the write
// lock.
func (s *State) lockIfShared(object unsafe.Pointer) bool {
	if s.shared == nil || object == s.private {
		return false
	}
	if !s.shared.objects.has(object) {
		s.private = object
		return false
	}
	s.upgrade()
	return true
}

// beforeStore runs before each VM instruction that writes to a table, global or upvalue. If the
// target is shared between calls, it takes the write lock and marks the stored value as shared too.
func (s *State) beforeStore(l *lua.LState, i instruction) {
	function, locals := activation(l)
	a := locals[i.A()]
	switch i.Op() {
	case lua.OP_SETUPVAL:
		if s.lockIfShared(unsafe.Pointer(function.Upvalues[i.B()])) {
			s.share(a)
		}
	case lua.OP_SETGLOBAL:
		name := function.Proto.Constants[i.Bx()]
		s.beforeSet(l, function.Env, name, a)
		s.assignGlobal(name.String())
	case lua.OP_SETLIST: // fills a new table, which may already be visible via a shared coroutine
		if s.wrote && s.lockIfShared(addressOf(a)) {
			addTo(&s.unguarded, a)
		}
	default:
		if t, ok := a.(*lua.LTable); ok && t.Metatable == lua.LNil &&
			!s.lockIfShared(unsafe.Pointer(t)) {
			return
		}
		s.beforeSet(l, a, operand(function, locals, i.B()), operand(function, locals, i.C()))
	}
}

// beforeSet prepares for target[key] = value by taking the write lock if the table is shared. It
// also checks each table to which __newindex would redirect the write.
func (s *State) beforeSet(l *lua.LState, target, key, value lua.LValue) {
	for range lua.MaxTableGetLoop {
		if t, ok := target.(*lua.LTable); ok {
			if s.beforeRawSet(t, key, value); t.Metatable == lua.LNil || t.RawGet(key) != lua.LNil {
				return
			}
		}
		target = l.GetMetaField(target, "__newindex")
		if target == lua.LNil || target.Type() == lua.LTFunction {
			return
		}
	}
}

// beforeRawSet prepares for storing one key in t. If t is shared between calls, it takes the write
// lock, marks the key and value as shared, and counts the table's growth against the memory limit.
func (s *State) beforeRawSet(t *lua.LTable, key, value lua.LValue) {
	if !s.lockIfShared(unsafe.Pointer(t)) {
		return
	}
	s.share(key, value)
	if n, ok := key.(lua.LNumber); ok && n < arrayMax && int(n) > arrayLength(t) {
		s.shared.room.Add(-int64(int(n)-arrayLength(t)) * elementBytes)
	} else if value != lua.LNil && t.RawGet(key) == lua.LNil {
		s.shared.dropDeletedKeys(t)
	}
}

// beforeResume takes the write lock if co is shared between calls, because resuming a coroutine
// modifies it.
func (s *State) beforeResume(co *lua.LState) {
	if s.lockIfShared(unsafe.Pointer(co)) {
		addTo(&s.unguarded, lua.LValue(co))
		for u := range openUpvalues(co) {
			addTo(&s.upvalues, u)
		}
	}
}

// share marks values, and everything reachable from them, as shared between calls. Call it when
// storing the values in an object that is already shared.
func (s *State) share(values ...lua.LValue) {
	bytes := entryBytes
	for _, v := range values {
		if text, ok := v.(lua.LString); ok {
			bytes += len(text)
		} else if at := addressOf(v); at != nil && !s.shared.objects.has(at) {
			s.mark(func(x *scale) { x.add(v) })
		}
	}
	s.shared.room.Add(-int64(bytes))
}

// shareUnguarded finds the values that were stored in shared objects without the write barrier, and
// marks them as shared. It must run before the write lock is released, or other calls could modify
// those values without taking the lock (invariant I2 at the top of this file).
func (s *State) shareUnguarded() {
	objects, upvalues := s.unguarded, s.upvalues
	if objects == nil && upvalues == nil {
		return
	}
	s.unguarded, s.upvalues = nil, nil // the scan re-adds running coroutines and open upvalues
	s.mark(func(x *scale) {
		for v := range objects {
			x.open(v)
		}
		for u := range upvalues {
			x.openUpvalue(u)
		}
	})
}

// mark scans the Lua object graph and marks every object that it reaches as shared between calls.
// addRoots supplies the starting points.
func (s *State) mark(addRoots func(*scale)) {
	x := scale{most: math.MaxInt, visit: s.shared.objects.add, barrier: &s.barrier}
	addRoots(&x)
	s.shared.room.Add(-int64(x.total()))
	s.private = nil
}

func addTo[K comparable](set *map[K]struct{}, key K) {
	if *set == nil {
		*set = make(map[K]struct{})
	}
	(*set)[key] = struct{}{}
}
