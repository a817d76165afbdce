package main

import (
	"slices"
	"strings"
)

// entryBytes is the room reserved for an entry of a document, besides its name and its text.
const entryBytes = 10

func (f field) required() bool { return !f.tag.has("omitempty") && !f.tag.has("grouped") }

// isWhole reports whether the document is the value of a single field without a name.
func isWhole(doc []field) bool { return len(doc) == 1 && doc[0].name == "" }

func (w *writer) appendDocumentMethod(d *decl, doc []field) {
	w.begin("appendDocument", "appends the document of the row that stores r.")
	w.line("func (r *%s) appendDocument(b []byte) []byte {", d.name)
	defer w.line("return b\n}")
	if isWhole(doc) {
		w.appendValue(doc[0])
		return
	}
	conditions, size, lengths := make([]string, len(doc)), 0, ""
	w.line("n := %d", len(doc))
	for i, f := range doc {
		switch {
		case f.name == "":
			w.failf(f.typ, "a doc tag needs a name, unless it is the only one")
		case f.tag.has("omitempty"):
			conditions[i] = w.notEmpty(f)
		case f.tag.has("grouped") && (i == 0 || doc[i-1].required()):
			w.failf(f.typ, "a grouped field must follow an optional field")
		case f.tag.has("grouped"):
			conditions[i] = conditions[i-1]
		}
		if conditions[i] != "" {
			w.line("if !(%s) {\nn--\n}", conditions[i])
		}
		size += len(f.name) + entryBytes
		if kind, _ := w.kind(f.typ); kind == "string" || kind == "[]byte" {
			lengths += "+len(" + f.value + ")"
		}
	}
	if !slices.ContainsFunc(doc, field.required) {
		w.line("if n == 0 {\nreturn b\n}")
	}
	w.line("b = pack.AppendMap(slices.Grow(b, %d%s), n)", size, lengths)
	for i, f := range doc {
		if conditions[i] != "" {
			w.line("if %s {", conditions[i])
		}
		if w.line("b = pack.AppendString(b, %q)", f.name); f.tag.has("nil") {
			w.appendOrNil(w.notEmpty(f), f)
		} else {
			w.appendValue(f)
		}
		if conditions[i] != "" {
			w.line("}")
		}
	}
}

func (w *writer) decodeDocumentMethod(d *decl, doc []field) {
	w.begin("decodeDocument", "sets the fields that a document holds, and skips unknown ones.")
	w.line("func (r *%s) decodeDocument(doc []byte) (err error) {", d.name)
	if !slices.ContainsFunc(doc, field.required) {
		w.line("if len(doc) == 0 {\nreturn nil\n}")
	}
	w.result = ""
	if w.line("in := new(pack.NewCursor(doc))"); isWhole(doc) {
		w.readValue(doc[0])
	} else {
		w.line("for range in.Map() {\nswitch string(in.String()) {")
		for _, f := range doc {
			w.line("case %q:", f.name)
			w.readFields(group{fields: []field{f}}, true)
		}
		w.line("default:\nin.Skip()\n}\n}")
	}
	w.line("return in.Done()\n}")
}

func (w *writer) parseFunc(d *decl, start string) {
	name := "parse" + strings.ToUpper(d.name[:1]) + d.name[1:]
	w.begin(name, "decodes a row with its document. A nil row gives the zero value.")
	w.line("func %s(row *record.Row) (r %s, err error) {", name, d.name)
	w.line("if row == nil {\nreturn r, nil\n}\n%sif err = r.decodeDocument(row.Doc); err != nil {",
		start)
	w.line("err = fault.New(fault.Internal, %q, row.Key, err)\n}\nreturn r, err\n}",
		"decode the "+w.pkg.name+" row %v: %v")
}
