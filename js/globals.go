package js

import (
	"slices"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/js/sandbox"
)

// A globalsWatch warns about handlers that change a global object. Such a change is
// visible in one VM only. Nakama prevents it by freezing these objects, unless it is configured not
// to, so a warning lets both kinds of games run. Only the first VM of a pool is watched.
type globalsWatch struct {
	members map[string][]goja.Value // of each global object that has not changed since loading
	calls   int
}

func watchGlobals(v *vm) *globalsWatch {
	w := &globalsWatch{members: make(map[string][]goja.Value)}
	for name, value := range v.Globals {
		if o, ok := value.(*goja.Object); ok && !isFunction(o) {
			w.members[name] = membersOf(o)
		}
	}
	return w
}

// afterCall compares the globals after calls 1, 2, 4, 8 and so on.
func (w *globalsWatch) afterCall(v *vm) {
	if w.calls++; w.calls&(w.calls-1) != 0 {
		return
	}
	for name, value := range v.Globals {
		before, watched := w.members[name]
		if o, ok := value.(*goja.Object); ok && watched &&
			!slices.EqualFunc(before, membersOf(o), goja.Value.SameAs) {
			delete(w.members, name)
			v.Module().Log.Warn("a script changed a global object, which other VMs do not "+
				"see: keep shared data in storage or in the local cache", "name", name)
		}
	}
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
