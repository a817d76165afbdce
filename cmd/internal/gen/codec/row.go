package main

import (
	"fmt"
	"go/ast"
	"reflect"
	"slices"
	"strings"
)

// rowTags lists the tags that place a field in a row, with the options of each.
var rowTags = map[string][]string{"key": {"uint"}, "column": {"uint"},
	"doc": {"uint", "bytes", "view", "nil", "omitempty", "grouped"}}

// rowFuncs generates the functions that convert between a struct and a record.Row.
func (w *writer) rowFuncs(d *decl) {
	in := map[string][]field{}
	for _, f := range w.reorder(d, "r", w.rowFields(d, "r")) {
		if slices.ContainsFunc(in[f.place], func(g field) bool { return g.name == f.name }) {
			w.failf(f.typ, "two fields have the %s name %q", f.place, f.name)
		}
		in[f.place] = append(in[f.place], f)
	}
	doc, start := in["doc"], "" // start is the statement that decodes the key and the columns
	if in["key"] != nil {
		columns := slices.Concat(w.columns("Key", in["key"]), w.columns("Columns", in["column"]))
		w.rowMethods(d, columns, doc)
		start = "r = " + w.columnsFunc(d, columns) + "(row)\n"
	} else if in["column"] != nil || doc == nil {
		w.failf(d.typ, "%s needs a field with a key tag, or else only doc tags", d.name)
	}
	if doc != nil {
		w.appendDocumentMethod(d, doc)
		w.decodeDocumentMethod(d, doc)
		w.parseFunc(d, start)
	}
}

// rowFields returns one field for each row tag in the struct value and its embedded structs.
func (w *writer) rowFields(d *decl, value string) (all []field) {
	s, ok := d.expr.(*ast.StructType)
	if !ok {
		w.failf(d.typ, "%s is not a struct", d.name)
		return nil
	}
	for _, source := range s.Fields.List {
		for _, name := range fieldNames(source) {
			f := field{typ: typ{d.pkg, source.Type}, value: value + "." + name}
			if kind, _ := w.kind(f.typ); kind == "struct" && source.Names == nil {
				all = append(all, w.rowFields(w.declOf(f.typ), f.value)...)
			} else if source.Tag != nil {
				all = append(all, w.placed(f, strings.Trim(source.Tag.Value, "`"))...)
			}
		}
	}
	return all
}

// placed returns a copy of f for each of its row tags, or for each element of an array of columns.
func (w *writer) placed(f field, tags string) (all []field) {
	for place, known := range rowTags {
		tag, ok := reflect.StructTag(tags).Lookup(place)
		if !ok {
			continue
		}
		items := strings.Split(tag, ",")
		f.place, f.name, f.tag, f.format = place, items[0], parseOptions(items[1:]), ""
		w.checkTag(f)
		w.setRowFormat(&f, known)
		w.checkApplies(f)
		array, isArray := f.expr.(*ast.ArrayType)
		if !isArray || array.Len == nil || place == "doc" {
			all = append(all, f)
			continue
		}
		for i, name := range strings.Fields(f.name) {
			e := f.element(typ{f.pkg, array.Elt}, fmt.Sprintf("%s[%d]", f.value, i))
			e.name = name
			all = append(all, e)
		}
	}
	return all
}

func (w *writer) setRowFormat(f *field, known []string) {
	for option := range f.tag {
		if slices.Contains(known, option) {
			continue
		} else if f.format != "" {
			w.failf(f.typ, "a field can have only one format")
		}
		f.format = option
		_, fn := w.formatFunc(*f, "append", "decode", "read")
		if f.place != "doc" {
			fn = f.pkg.funcs[strings.ToLower(option)+"value"]
		}
		if fn == nil {
			w.failf(f.typ, "unknown %s option or format %q", f.place, option)
		}
	}
}

// column is a field in the list Key or Columns of a row.
type column struct {
	field
	list, recordType, write, read string // the last three come from columnCode
}

func (w *writer) columns(list string, fields []field) (all []column) {
	for i, f := range fields {
		recordType, write, read := w.columnCode(f, fmt.Sprintf("row.%s[%d]", list, i))
		all = append(all, column{f, list, recordType, write, read})
	}
	return all
}

// columnCode returns the Go expressions for a column's record.Type, for its record.Value, and for
// the field's value given the record.Value from. The last is empty if the column is only written.
func (w *writer) columnCode(f field, from string) (recordType, write, read string) {
	if fn := f.pkg.funcs[strings.ToLower(f.format)+"value"]; f.format != "" && fn != nil {
		write = fn.Name.Name + "(" + f.value + ")"
		if fn := f.pkg.funcs["parse"+strings.ToLower(f.format)]; fn != nil {
			read = fn.Name.Name + "(" + from + ")"
		}
		return write + ".Type()", write, read
	}
	name := w.typeName(f.typ)
	as := func(stored, getter, goType string) (_, _, _ string) {
		return "record.Type" + stored, "record." + stored + "(" +
			convert(f.value, name, goType) + ")", convert(from+"."+getter+"()", goType, name)
	}
	switch kind, _ := w.kind(f.typ); {
	case name == "grid.ID":
		return as("UUID", "UUID", name)
	case kind == "string":
		return as("String", "Text", kind)
	case kind == "[]byte":
		return as("Bytes", "Bytes", kind)
	case kind == "bool":
		return "record.TypeUint", "record.Uint(func() uint64 {\nif " + f.value +
			" {\nreturn 1\n}\nreturn 0\n}())", from + ".Uint() == 1"
	case strings.HasPrefix(kind, "uint"), f.tag.has("uint"):
		return as("Uint", "Uint", "uint64")
	case kind == "int", kind == "int64":
		return as("Int", "Int", "int64")
	}
	w.failf(f.typ, "a column cannot hold type %s: give the field a hand-written format", name)
	return "", "", ""
}

func (w *writer) rowMethods(d *decl, columns []column, doc []field) {
	w.begin("table", "returns t with the key and the columns of "+d.name+".")
	w.line("func (r %s) table(t record.Table) *record.Table {", d.name)
	values := map[string]string{}
	for _, c := range columns {
		w.line("t.%s = append(t.%[1]s, record.Column{Name: %[2]q, Type: %[3]s})",
			c.list, c.name, c.recordType)
		values[c.list] += c.write + ",\n"
	}
	w.line("return &t\n}")
	w.begin("key", "returns the key of the row that stores r.")
	w.line("func (r *%s) key() []record.Value {", d.name)
	w.line("return []record.Value{\n%s}\n}", values["Key"])
	w.begin("row", "returns the row that stores r.")
	w.line("func (r *%s) row() *record.Row {\nreturn &record.Row{\nKey: r.key(),", d.name)
	if list := values["Columns"]; list != "" {
		w.line("Columns: []record.Value{\n%s},", list)
	}
	if doc != nil {
		w.line("Doc: r.appendDocument(nil),")
	}
	w.line("}\n}")
}

// columnsFunc generates the function that decodes a row's key and columns, and returns its name.
func (w *writer) columnsFunc(d *decl, columns []column) string {
	name := strings.ToLower(d.name[:1]) + d.name[1:] + "Of"
	w.begin(name, "decodes a row's key and columns. A nil row gives the zero value.")
	w.line("func %s(row *record.Row) (r %s) {\nif row == nil {\nreturn r\n}", name, d.name)
	for _, c := range columns {
		if c.read != "" {
			w.line("%s = %s", c.value, c.read)
		}
	}
	w.line("return r\n}")
	return name
}
