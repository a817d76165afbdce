package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// The built-in tag options. flagOptions take no value, and valueOptions require one. The uint
// option is in neither list, because its value is optional.
var (
	flagOptions  = strings.Fields("omitempty grouped inline nil view bytes size stream -")
	valueOptions = strings.Fields("default cap with max of")
)

// conflicts lists pairs of options in which one would override the other.
var conflicts = [][2]string{{"omitempty", "grouped"}, {"omitempty", "default"}, {"nil", "default"},
	{"size", "uint"}, {"page", "with"}, {"stream", "view"}, {"stream", "bytes"}, {"cap", "max"}}

func (w *writer) checkDirective(d *decl) {
	for key, value := range d.directive {
		switch key {
		case "request", "command", "reply", "bare", "row":
			if value != "" {
				w.failAt(d.directivePos, "%s takes no value", key)
			}
		case "read", "append", "decode":
			if !token.IsIdentifier(strings.TrimPrefix(value, ".")) {
				w.failAt(d.directivePos, "%s needs a function name, as in %[1]s=F", key)
			}
		case "required", "order", "kind":
			if value == "" {
				w.failAt(d.directivePos, "%s needs a value", key)
			}
		default:
			w.failAt(d.directivePos, "unknown directive option %q", key)
		}
	}
}

// checkCycles rejects a type that contains itself, because its decoder would have no depth limit.
// It skips structs that have both a hand-written encoder and a hand-written decoder.
func (w *writer) checkCycles(f field, parents []*decl) {
	d := w.declOf(f.typ)
	kind, elem := w.kind(f.typ)
	if w.err != nil || kind == "struct" && w.handWritten(f) {
		return
	}
	if d != nil && slices.Contains(parents, d) {
		w.failf(f.typ, "recursive type %s needs a hand-written encoder and decoder", d.name)
		return
	}
	parents = append(parents, d)
	if elem.expr != nil {
		w.checkCycles(f.element(elem, ""), parents)
	} else if kind == "struct" {
		for _, source := range d.expr.(*ast.StructType).Fields.List {
			if inner := w.newField(d, source); !inner.tag.has("-") {
				w.checkCycles(inner, parents)
			}
		}
	}
}

// handWritten reports whether the field has both a hand-written encoder and a hand-written decoder.
func (w *writer) handWritten(f field) bool {
	_, encoder := w.formatFunc(f, "append")
	_, decoder := w.formatFunc(f, "decode", "read")
	return encoder != nil && decoder != nil
}

// checkTag rejects malformed and conflicting options.
func (w *writer) checkTag(f field) {
	for key, value := range f.tag {
		switch {
		case (key == "inline" || key == "-") && len(f.tag) > 1:
			w.failf(f.typ, "%s cannot be combined with other options", key)
		case value != "" && slices.Contains(flagOptions, key):
			w.failf(f.typ, "%s takes no value", key)
		case value == "" && slices.Contains(valueOptions, key):
			w.failf(f.typ, "%s needs a value", key)
		}
	}
	for _, pair := range conflicts {
		if f.tag.has(pair[0]) && f.tag.has(pair[1]) {
			w.failf(f.typ, "%s cannot be combined with %s", pair[0], pair[1])
		}
	}
}

// checkApplies rejects tag options that do not suit the field's type, or that its hand-written
// codec would ignore.
func (w *writer) checkApplies(f field) {
	outer, elem := w.kind(f.typ)
	leaf, kind, list := f.typ, outer, false
	for elem.expr != nil {
		leaf, list = elem, list || kind == "slice"
		kind, elem = w.kind(leaf)
	}
	p, decoder := w.formatFunc(f, "decode", "read")
	if decoder != nil && decoder.Type.Results != nil {
		list = list && !w.handlesWhole(f, typ{p, decoder.Type.Results.List[0].Type})
	}
	text := kind == "string" || kind == "[]byte"
	integer := slices.Contains(strings.Fields("int int64 uint uint8 uint16 uint32 uint64"), kind)
	applies := map[string]bool{
		"inline": outer == "struct",
		"cap":    list,
		"max":    list,
		"of":     f.tag.has("max"),
		"with":   f.format != "",
		"view":   decoder == nil && (text || w.typeName(leaf) == "grid.Names"),
		"bytes":  kind == "string" && !w.handWritten(f),
		"stream": text && !w.handWritten(f),
		"size":   integer && decoder == nil,
		"uint":   integer && !w.handWritten(f) && (decoder == nil || f.tag["uint"] == ""),
	}
	for _, key := range slices.Sorted(maps.Keys(applies)) {
		if f.tag.has(key) && !applies[key] {
			w.failf(f.typ, "%s does not apply to this field's type or format", key)
		}
	}
	bits := map[string]int{"uint8": 8, "uint16": 16, "uint32": 32}[kind]
	if limit := f.tag["uint"]; limit != "" && bits > 0 && !(bits == 32 && f.tag.has("size")) {
		_, err := strconv.ParseUint(limit, 0, bits)
		if err != nil && f.pkg.constTypes[limit] != types.ExprString(leaf.expr) {
			w.failf(f.typ, "%s may overflow %s: use uint=MAX with a number that fits or a "+
				"constant of the field's type", limit, kind)
		}
	}
}
