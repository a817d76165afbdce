package js

import (
	"maps"
	"slices"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
)

// siteContext returns a ctx argument with only the fields that all calls share.
func (v *vm) siteContext() *goja.Object {
	o := v.NewObject()
	v.set(o, "node", v.interpreter.Site.Node)
	v.set(o, "version", v.interpreter.Site.Version)
	v.set(o, "env", v.env)
	return o
}

// context returns the ctx argument of a call.
func (v *vm) context(from script.Origin) *goja.Object {
	o := v.siteContext()
	script.WriteContext(contextWriter{v, o, from.Mode == nk.RPC}, from)
	return o
}

// contextWriter implements script.ContextWriter.
type contextWriter struct {
	vm    *vm
	o     *goja.Object
	isRPC bool
}

func (w contextWriter) Wants(name string) bool {
	return w.isRPC || name != "headers" && name != "query_params"
}

func (w contextWriter) set(name string, v any)         { w.vm.set(w.o, nakama.CamelCase(name), v) }
func (w contextWriter) SetText(name, text string)      { w.set(name, text) }
func (w contextWriter) SetNumber(name string, n int64) { w.set(name, n) }

func (w contextWriter) SetStrings(name string, all map[string]string) {
	w.set(name, w.vm.convert(nk.NewDictionary(all)))
}

func (w contextWriter) SetLists(name string, all map[string][]string) {
	lists := w.vm.NewObject()
	for _, key := range slices.Sorted(maps.Keys(all)) {
		values := make([]any, len(all[key]))
		for i, text := range all[key] {
			values[i] = text
		}
		w.vm.set(lists, key, w.vm.NewArray(values...))
	}
	w.set(name, lists)
}
