package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

func (w *writer) requestMethods(d *decl) {
	groups := w.layout(d, "r")
	w.begin("Fields", "returns the number of fields that Append appends.")
	w.line("func (r *%s) Fields() int {", d.name)
	w.line("return %s\n}", w.count(groups))
	w.begin("Append", "appends the fields of the request to b, without an array header.")
	w.line("func (r *%s) Append(b []byte) []byte {", d.name)
	w.appendFields(groups, "r.Fields()")
	w.line("return b\n}")
}

func (w *writer) appendFunc(d *decl, name string) {
	w.begin(name, "appends r to b as a msgpack array.")
	if isMethod(name) {
		w.line("func (r *%s) %s(b []byte) []byte {", d.name, name[1:])
	} else {
		w.line("func %s(b []byte, r %s) []byte {", name, d.name)
	}
	w.appendStruct(d, "r")
	w.line("return b\n}")
}

// count returns a Go expression for the length of the encoded array. If the length depends on
// omitempty fields, count first emits the statements that compute it.
func (w *writer) count(groups []group) string {
	first := slices.IndexFunc(groups, group.omitEmpty)
	if first < 0 {
		return strconv.Itoa(groups[len(groups)-1].end)
	}
	n := w.local("n")
	w.line("%s := %d", n, groups[first].start)
	for _, g := range groups[first:] {
		w.line("if %s {\n%s = %d\n}", w.notEmpty(g.fields[0]), n, g.end)
	}
	return n
}

func (w *writer) notEmpty(f field) string {
	switch kind, _ := w.kind(f.typ); kind {
	case "bool":
		return f.value
	case "string", "slice", "[]byte":
		return "len(" + f.value + ") > 0"
	case "pointer":
		return f.value + " != nil"
	case "struct", "array":
		return fmt.Sprintf("%s != (%s{})", f.value, w.typeName(f.typ))
	}
	return f.value + " != 0"
}

func (w *writer) appendStruct(d *decl, value string) {
	groups := w.layout(d, value)
	count := w.count(groups)
	if !d.directive.has("bare") {
		w.line("b = pack.AppendArray(b, %s)", count)
	}
	w.appendFields(groups, count)
}

func (w *writer) appendFields(groups []group, count string) {
	for _, g := range groups {
		if g.omitEmpty() {
			w.line("if %s > %d {", count, g.start)
		}
		for _, f := range g.fields {
			if f.tag.has("default") {
				f.value = fmt.Sprintf("cmp.Or(%s, %s)", f.value, f.tag["default"])
			}
			if f.tag.has("nil") {
				w.appendOrNil(w.notEmpty(f), f)
			} else {
				w.appendValue(f)
			}
		}
		if g.omitEmpty() {
			w.line("}")
		}
	}
}

func (w *writer) appendOrNil(condition string, f field) {
	w.line("if %s {", condition)
	w.appendValue(f)
	w.line("} else {\nb = pack.AppendNil(b)\n}")
}

func (w *writer) appendValue(f field) {
	kind, elem := w.kind(f.typ)
	name, d := w.typeName(f.typ), w.declOf(f.typ)
	call := func(fn, value string) { w.line("b = %s(b, %s)", fn, value) }
	if p, fn := w.formatFunc(f, "append"); fn != nil {
		if params := fn.Type.Params.List; w.handlesWhole(f, typ{p, params[len(params)-1].Type}) {
			call(w.qualify(p, fn.Name.Name), f.value+f.with)
			return
		}
	}
	switch {
	case d.method("append") != "":
		w.line("b = %s%s(b)", f.value, d.method("append"))
	case kind == "pointer":
		w.appendOrNil(w.notEmpty(f), f.element(elem, "(*"+f.value+")"))
	case kind == "slice":
		i := w.local("i")
		call("pack.AppendArray", "len("+f.value+")")
		w.line("for %s := range %s {", i, f.value)
		w.appendValue(f.element(elem, f.value+"["+i+"]"))
		w.line("}")
	case kind == "struct" && isMethod(d.directive["append"]):
		w.line("b = %s%s(b)", f.value, d.directive["append"])
	case kind == "struct" && d.directive.has("append"):
		call(w.qualify(d.pkg, d.directive["append"]), f.value)
	case kind == "struct":
		w.appendStruct(d, f.value)
	case f.tag.has("stream"):
		call("grid.AppendStream", f.value)
	case name == "grid.SessionID":
		call("grid.AppendSession", f.value)
	case kind == "array":
		call("pack.AppendBytes", f.value+"[:]")
	case kind == "[]byte", f.tag.has("bytes"):
		call("pack.AppendBytes", convert(f.value, name, "[]byte"))
	case kind == "string":
		call("pack.AppendString", convert(f.value, name, "string"))
	case kind == "bool":
		call("pack.AppendBool", convert(f.value, name, "bool"))
	case strings.HasPrefix(kind, "uint"), f.tag.has("uint"):
		call("pack.AppendUint", convert(f.value, name, "uint64"))
	case kind == "int", kind == "int64":
		call("pack.AppendInt", convert(f.value, name, "int64"))
	default:
		w.failf(f.typ, "cannot encode type %s: give the field a hand-written format", name)
	}
}
