package main

import (
	"cmp"
	"fmt"
	"go/types"
	"strings"
)

func (w *writer) readFunc(d *decl, name string) {
	w.begin(name, "decodes a request of n fields whose array header has already been read.")
	if !w.beginMethod(d, name, "in *pack.Cursor, n int") {
		w.line("func %s(in *pack.Cursor, n int) (r *%s, err error) {", name, d.name)
		w.line("r = new(%s)", d.name)
	}
	groups := w.layout(d, "r")
	if groups[0].end > 0 {
		w.try("err = grid.CheckFields(n, %d)", groups[0].end)
	}
	w.readFields(groups[0], true)
	for _, g := range groups[1:] {
		w.line("if n >= %d {", g.end)
		w.readFields(g, false)
		w.line("}")
	}
	w.validateOptional(groups)
	w.line("return %s%s\n}", w.result, w.validated(d, "r", "in.Err()"))
}

func (w *writer) decodeFunc(d *decl, name string) {
	w.begin(name, "decodes one "+d.name+", skipping any fields that a later version added.")
	if !w.beginMethod(d, name, "in *pack.Cursor") {
		w.line("func %s(in *pack.Cursor) (r %s, err error) {", name, d.name)
	}
	// Generate the assignment to err and the return as separate statements. The expression may call
	// the validate method, which can modify r.
	w.line("err = %s\nreturn %serr\n}", w.readStruct(d, "r"), w.result)
}

// beginMethod reports whether the decoder to generate is a method rather than a function. If so, it
// emits the method's signature and a statement that zeroes the receiver.
func (w *writer) beginMethod(d *decl, name, params string) bool {
	w.result = "r, "
	if isMethod(name) {
		w.result = ""
		w.line("func (r *%s) %s(%s) (err error) {\n*r = %[1]s{}", d.name, name[1:], params)
	}
	return isMethod(name)
}

// try generates a statement that assigns err, followed by a return if err is not nil.
func (w *writer) try(format string, args ...any) {
	w.line("if %s; err != nil {\nreturn %serr\n}", fmt.Sprintf(format, args...), w.result)
}

// validated returns the Go expression for the error that a generated decoder returns. That is
// normally the err argument. If the struct has a validate method, validated emits an early return
// on err, and the expression is a call to that method.
func (w *writer) validated(d *decl, value, err string) string {
	if d.method("validate") == "" {
		return err
	}
	w.try("err = %s", err)
	return value + d.method("validate") + "()"
}

// readStruct generates code that decodes a msgpack array into a struct. It returns the Go
// expression for the final error.
func (w *writer) readStruct(d *decl, value string) string {
	groups, more := w.layout(d, value), w.local("more")
	if d.directive.has("bare") {
		w.readFields(groups[0], true)
		return w.validated(d, value, "in.Err()")
	}
	w.line("%s := in.Fields(%d)", more, groups[0].end)
	w.readFields(groups[0], true)
	for _, g := range groups[1:] {
		w.line("if %s >= %d {\n%[1]s -= %[2]d", more, g.end-g.start)
		w.readFields(g, false)
	}
	w.body.WriteString(strings.Repeat("}\n", len(groups)-1))
	w.validateOptional(groups)
	return w.validated(d, value, "in.End("+more+")")
}

func (w *writer) readFields(g group, required bool) {
	for _, f := range g.fields {
		if f.tag.has("nil") {
			w.line("if !in.Nil() {")
			w.readValue(f)
			w.line("}")
		} else {
			w.readValue(f)
		}
		if required {
			w.validateInlined(f)
		}
	}
}

// validateOptional validates the inlined structs that end in an optional field, even if a message
// omits that field.
func (w *writer) validateOptional(groups []group) {
	for _, g := range groups[1:] {
		for _, f := range g.fields {
			w.validateInlined(f)
		}
	}
}

// validateInlined validates the inlined structs whose last field is f.
func (w *writer) validateInlined(f field) {
	for _, method := range f.validate {
		w.try("err = in.Err()")
		w.try("err = %s()", method)
	}
}

// readFormat emits a call to the field's hand-written decoder. It returns false if the field has no
// such decoder.
func (w *writer) readFormat(f field) bool {
	p, fn := w.formatFunc(f, "decode", "read")
	if fn == nil || fn.Type.Results == nil {
		return false
	}
	results := fn.Type.Results.List
	if !w.handlesWhole(f, typ{p, results[0].Type}) {
		return false
	}
	call := fmt.Sprintf("%s(in, %s)", w.qualify(p, fn.Name.Name), f.tag[f.format])
	if types.ExprString(results[len(results)-1].Type) == "error" {
		w.try("%s, err = %s", f.value+f.with, call)
	} else {
		w.line("%s = %s", f.value+f.with, call)
	}
	return true
}

func (w *writer) readValue(f field) {
	if w.readFormat(f) {
		return
	}
	kind, elem := w.kind(f.typ)
	switch name, d := w.typeName(f.typ), w.declOf(f.typ); {
	case kind == "pointer":
		w.line("if !in.Nil() {\n%s = new(%s)", f.value, w.typeName(elem))
		w.readValue(f.element(elem, "(*"+f.value+")"))
		w.line("}")
	case kind == "slice":
		w.readSlice(f, elem)
	case name == "grid.ID":
		w.try("%s, err = grid.ReadID(in)", f.value)
	case name == "grid.SessionID":
		w.try("%s, err = grid.ReadSession(in)", f.value)
	case name == "grid.Names" && f.tag.has("view"):
		w.line("%s = grid.ReadNames(in)", f.value)
	case name == "grid.Names":
		w.line("%s = grid.ReadNames(in).Clone()", f.value)
	case kind == "struct" && isMethod(d.directive["decode"]):
		w.try("err = %s%s(in)", f.value, d.directive["decode"])
	case kind == "struct" && d.directive.has("decode"):
		w.try("%s, err = %s(in)", f.value, w.qualify(d.pkg, d.directive["decode"]))
	case d.method("append") != "":
		w.failf(f.typ, "type %s has a hand-written encoder: give the field a format", name)
	case kind == "struct":
		w.try("err = %s", w.readStruct(d, f.value))
	case f.tag.has("stream") && kind == "string":
		w.try("%s, err = grid.ReadStreamKey(in)", f.value)
	case f.tag.has("stream"):
		w.try("%s, err = grid.ReadStream(in, nil)", f.value)
	default:
		value, from := w.scalar(f, kind)
		w.line("%s = %s", f.value, convert(value, from, name))
	}
}

// readSlice generates code that decodes a slice. That code collects the elements in a local
// variable, so the compiler can grow a short slice on the stack and allocate it only once.
func (w *writer) readSlice(f field, elem typ) {
	count, list, e := w.local("count"), w.local("list"), w.local("e")
	w.line("%s := in.Array()", count)
	if limit := f.tag["max"]; limit != "" {
		noun := cmp.Or(f.tag["of"], strings.ToLower(lastName(f.value)))
		w.line("if %s > %s {\nreturn %sfault.OverLimit(\n%q, %[1]s, %[2]s)\n}",
			count, limit, w.result, "%d "+noun+" in one request: use up to %d")
		w.line("%s := make([]%s, 0, %s)", list, w.typeName(elem), count)
	} else if f.tag.has("cap") {
		w.line("%s := make([]%s, 0, min(%s, %s))", list, w.typeName(elem), count, f.tag["cap"])
	} else {
		w.line("var %s []%s", list, w.typeName(elem))
	}
	w.line("for range %s {\nvar %s %s", count, e, w.typeName(elem))
	w.readValue(f.element(elem, e))
	w.line("%s = append(%[1]s, %[2]s)\n}\n%[3]s = %[1]s", list, e, f.value)
}

// scalar returns an expression that reads f, and the type of that expression.
func (w *writer) scalar(f field, kind string) (value, typeName string) {
	text := "in.String()"
	if f.tag.has("bytes") {
		text = "in.Bytes()"
	}
	switch {
	case kind == "string" && f.tag.has("view"):
		return "pack.View(" + text + ")", "string"
	case kind == "string":
		return text, "[]byte"
	case kind == "[]byte" && f.tag.has("view"):
		return "in.Bytes()", kind
	case kind == "[]byte":
		return "bytes.Clone(in.Bytes())", kind
	case kind == "bool":
		return "in.Bool()", kind
	case f.tag["uint"] != "":
		return "min(in.Uint(), uint64(" + f.tag["uint"] + "))", "uint64"
	case kind == "uint8", kind == "uint16", kind == "uint32":
		return "min(in.Uint(), math.MaxU" + kind[1:] + ")", "uint64"
	case kind == "uint64", f.tag.has("uint"):
		return "in.Uint()", "uint64"
	case kind == "int", kind == "int64":
		return "in.Int()", "int64"
	}
	w.failf(f.typ, "cannot decode type %s: give the field a hand-written format", kind)
	return "", ""
}
