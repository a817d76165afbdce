package js

import (
	"slices"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/js/sandbox"
)

// A globalsWatch logs a warning when a handler changes a global object, because other VMs do not
// see the change. Only the first VM of a pool is watched.
//
// Nakama freezes global objects by default, but games can turn that off. Throng only warns, so that
// those games run too.
type globalsWatch struct {
	unchanged []watchedObject
	calls     int
}

type watchedObject struct {
	name    string
	object  *goja.Object
	members []goja.Value // the object's contents just after the program loaded
}

func watchGlobals(v *vm) *globalsWatch {
	w := new(globalsWatch)
	add := func(name string, value goja.Value) {
		if o, ok := value.(*goja.Object); ok && !isFunction(o) {
			w.unchanged = append(w.unchanged, watchedObject{name, o, membersOf(o)})
		}
	}
	for name, value := range v.Globals {
		add(name, value)
		f, ok := value.(*goja.Object)
		if ok && name == "InitModule" && sandbox.Kind(f) == "script" {
			// A bundle's top-level variables are local, and goja does not keep their names.
			for _, s := sandbox.Closure(f); s != nil && s.Outer != nil; s = s.Outer {
				for _, local := range s.Values {
					add("(unknown)", local)
				}
			}
		}
	}
	return w
}

// afterCall warns about global objects that have changed. To save time, it checks only after calls
// 1, 2, 4, 8 and so on.
func (w *globalsWatch) afterCall(v *vm) {
	if w.calls++; w.calls&(w.calls-1) != 0 {
		return
	}
	w.unchanged = slices.DeleteFunc(w.unchanged, func(o watchedObject) bool {
		changed := !slices.EqualFunc(o.members, membersOf(o.object), goja.Value.SameAs)
		if changed {
			v.Module().Log.Warn("a script changed a global object, which other VMs do not "+
				"see: keep shared data in storage or in the local cache", "name", o.name)
		}
		return changed
	})
}

func membersOf(o *goja.Object) (all []goja.Value) {
	for _, p := range sandbox.Properties(o) {
		all = append(all, p.Value)
	}
	for _, v := range sandbox.Elements(o) {
		all = append(all, v)
	}
	for key, v := range sandbox.Entries(o) {
		all = append(all, key, v)
	}
	return slices.DeleteFunc(all, func(v goja.Value) bool { return v == nil })
}
