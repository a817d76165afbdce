package main

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// field is a value to encode or decode: a struct field, or an element of one.
type field struct {
	typ
	value    string // the Go expression, such as r.User
	with     string // an extra argument, such as ", r.Other", from the with= option
	tag      options
	format   string   // selects hand-written functions, such as appendX and decodeX for "x"
	validate []string // validate methods to call after this field, if it ends an inlined struct

	place, name string // in a row: the tag that stores the field, and its stored name
}

// element returns the field for an element of the slice or pointer f.
func (f field) element(t typ, value string) field {
	f.typ, f.value = t, value
	return f
}

// group is a sequence of consecutive fields that an encoded message contains either all or none of.
type group struct {
	fields     []field
	start, end int // the group's range of indexes in the encoded array
}

func (g group) omitEmpty() bool { return len(g.fields) > 0 && g.fields[0].tag.has("omitempty") }

// layout returns the fields of the struct value in wire order. The first group holds the required
// fields and may be empty. The other groups are optional.
func (w *writer) layout(d *decl, value string) []group {
	required, err := strconv.Atoi(cmp.Or(d.directive["required"], "-1"))
	if err != nil {
		w.failf(d.typ, "required must be a number")
	}
	groups := []group{{}}
	for _, f := range w.fields(d, value) {
		switch last := groups[len(groups)-1]; {
		case f.tag.has("grouped"):
			if len(groups) == 1 {
				w.failf(f.typ, "a grouped field must follow an optional field")
			}
		case last.omitEmpty() && !f.tag.has("omitempty"):
			w.failf(f.typ, "a field after an omitempty field must be omitempty or grouped")
		case f.tag.has("omitempty"), required >= 0 && last.end >= required:
			groups = append(groups, group{start: last.end, end: last.end})
		}
		g := &groups[len(groups)-1]
		g.fields = append(g.fields, f)
		g.end++
		if f.format == "page" {
			g.end++ // the page format encodes two elements: the limit and the cursor
		}
	}
	if d.directive.has("bare") && (len(groups) > 1 || groups[0].end != 1) {
		w.failf(d.typ, "bare needs a struct with one required field")
	}
	return groups
}

// fields returns the encoded fields of the struct value, with inlined structs flattened.
func (w *writer) fields(d *decl, value string) (all []field) {
	s, ok := d.expr.(*ast.StructType)
	if !ok {
		w.failf(d.typ, "%s is not a struct", d.name)
		return nil
	}
	paired := map[string]bool{}
	for _, source := range s.Fields.List {
		for _, name := range fieldNames(source) {
			f := w.newField(d, source)
			f.value = value + "." + name
			if paired[name] && len(f.tag) > 0 && !f.tag.has("-") {
				w.failf(f.typ, "%s is encoded with an earlier field and takes no options", name)
			}
			if f.tag.has("-") || paired[name] {
				continue
			}
			w.checkApplies(f)
			for other := range strings.FieldsSeq(strings.ReplaceAll(f.tag["with"], "+", " ")) {
				f.with, paired[other] = f.with+", "+value+"."+other, true
			}
			inner := w.declOf(f.typ)
			if inner == nil || !f.tag.has("inline") {
				all = append(all, f)
				continue
			}
			all = append(all, w.fields(inner, f.value)...)
			if m := inner.method("validate"); m != "" && len(all) > 0 {
				last := &all[len(all)-1]
				last.validate = append(last.validate, f.value+m)
			}
		}
	}
	return w.reorder(d, value, all)
}

// reorder moves the fields that the order directive lists to the front. The name of an embedded
// struct stands for all its fields.
func (w *writer) reorder(d *decl, value string, rest []field) (first []field) {
	for name := range strings.SplitSeq(d.directive["order"], ",") {
		named := func(f field) bool {
			return slices.Contains(strings.Split(f.value[len(value)+1:], "."), name)
		}
		if name != "" && !slices.ContainsFunc(rest, named) {
			w.failf(d.typ, "order lists unknown field %s", name)
		}
		for i := slices.IndexFunc(rest, named); i >= 0; i = slices.IndexFunc(rest, named) {
			first = append(first, rest[i])
			rest = slices.Delete(rest, i, i+1)
		}
	}
	return append(first, rest...)
}

// lastName returns the part of a selector expression after its last dot.
func lastName(selector string) string { return path.Ext("." + selector)[1:] }

func fieldNames(f *ast.Field) (names []string) {
	if f.Names == nil {
		return []string{lastName(types.ExprString(f.Type))}
	}
	for _, name := range f.Names {
		names = append(names, name.Name)
	}
	return names
}

// newField parses the tag of a field in the struct d, and returns the field with its format and its
// explicit and implied codec options.
func (w *writer) newField(d *decl, source *ast.Field) field {
	f := field{typ: typ{d.pkg, source.Type}}
	if source.Tag == nil {
		return f
	}
	tag := reflect.StructTag(strings.Trim(source.Tag.Value, "`"))
	f.tag = parseOptions(strings.Split(tag.Get("codec"), ","))
	if tag.Get("is") == "stream" && !f.tag.has("-") {
		f.tag["stream"] = ""
	}
	w.checkTag(f)
	if f.tag.has("size") {
		f.tag["uint"] = "math.MaxInt32"
	}
	if f.tag.has("page") {
		f.tag["with"] = "Cursor"
	}
	w.setFormat(&f)
	return f
}

func (w *writer) setFormat(f *field) {
	for key := range f.tag {
		if key == "uint" || slices.Contains(flagOptions, key) ||
			slices.Contains(valueOptions, key) {
			continue
		}
		if f.format != "" {
			w.failf(f.typ, "a field can have only one format")
		}
		f.format = key
		if _, fn := w.formatFunc(*f, "append", "decode", "read"); fn == nil {
			w.failf(f.typ, "unknown option or format %q", key)
		}
	}
}

// formatFunc finds the hand-written function for the field's format. For example, the verb "append"
// and the format "user" find appendUser.
func (w *writer) formatFunc(f field, verbs ...string) (*pkg, *ast.FuncDecl) {
	if f.format == "" {
		return nil, nil
	}
	search := []*pkg{f.pkg, w.load(module + "grid")}
	if name, _, ok := strings.Cut(f.format, "."); ok {
		search = []*pkg{w.load(f.pkg.imports[name])}
	}
	for _, p := range search {
		for _, verb := range verbs {
			if fn := p.funcs[verb+strings.ToLower(lastName(f.format))]; fn != nil {
				return p, fn
			}
		}
	}
	return nil, nil
}

// handlesWhole reports whether a hand-written function for type t encodes the whole field, rather
// than one element of a slice or pointer.
func (w *writer) handlesWhole(f field, t typ) bool {
	want, elem := w.kind(f.typ)
	got, _ := w.kind(t)
	return elem.expr == nil || got == want
}
