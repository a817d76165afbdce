package sandbox

import (
	"maps"
	"unsafe"
	"weak"

	lua "github.com/yuin/gopher-lua"
)

// objectSet is a weak set of the tables, functions, coroutines and upvalues that are shared between
// calls. A set is needed because gopher-lua's types have no spare field in which to mark an object
// as shared. An object stays in the set after a script removes it from the module's variables,
// because several calls may still refer to it.
type objectSet struct {
	byAddress map[uintptr]weak.Pointer[byte]
	sweepAt   int // garbage-collected entries are purged at this map size
}

func (o *objectSet) has(object unsafe.Pointer) bool {
	p, found := o.byAddress[uintptr(object)]
	return found && p.Value() != nil // a dead weak pointer means that the address was reused
}

// add inserts an object and reports whether it was new.
func (o *objectSet) add(object unsafe.Pointer) bool {
	if o.has(object) {
		return false
	}
	if o.byAddress == nil {
		o.byAddress = make(map[uintptr]weak.Pointer[byte])
	}
	if len(o.byAddress) >= o.sweepAt {
		maps.DeleteFunc(o.byAddress, func(_ uintptr, p weak.Pointer[byte]) bool {
			return p.Value() == nil
		})
		o.sweepAt = 2*len(o.byAddress) + 1024
	}
	o.byAddress[uintptr(object)] = weak.Make((*byte)(object))
	return true
}

// addressOf returns the address of a Lua table, function, coroutine or userdata. It returns nil for
// other values.
func addressOf(v lua.LValue) unsafe.Pointer {
	switch v := v.(type) {
	case *lua.LTable:
		return unsafe.Pointer(v)
	case *lua.LFunction:
		return unsafe.Pointer(v)
	case *lua.LState:
		return unsafe.Pointer(v)
	case *lua.LUserData:
		return unsafe.Pointer(v)
	}
	return nil
}
