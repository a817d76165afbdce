package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// parameters lists the required fields first. The caller's own id comes last, because few set it.
func (g *gdScript) parameters(fields []*field) []variable {
	var first, rest, last []variable
	for _, f := range fields {
		switch all := g.variables(f); {
		case f.hidden():
		case f.required:
			first = append(first, all...)
		case f.Type == "id":
			last = append(last, all...)
		default:
			rest = append(rest, all...)
		}
	}
	return slices.Concat(first, rest, last)
}

func (v *variable) declaration(prefix string) string {
	if v.required {
		return prefix + v.name + ": " + v.kind
	}
	return prefix + v.name + ": " + v.kind + " = " + v.zero
}

func (g *gdScript) input(s *structure) {
	g.line("\n")
	g.doc("", sentence(s.Description))
	g.line("class %s:\n\textends RefCounted", g.className(s))
	all := g.parameters(s.Fields)
	g.properties(all)
	g.line("\n\tfunc _init(")
	for _, v := range all {
		g.line("\t\t%s,", v.declaration("p_"))
	}
	g.line("\t) -> void:")
	for _, v := range all {
		g.line("\t\t%[1]s = p_%[1]s", v.name)
	}
	g.line("\n\tfunc _write(w: Writer) -> void:")
	g.writer(s.Fields)
}

// writer encodes the optional fields up to the last one that is set.
func (g *gdScript) writer(fields []*field) {
	g.line("\t\tvar n := %d", least(fields))
	for i, f := range fields {
		if f.Optional {
			g.line("\t\tif %s:\n\t\t\tn = %d", g.isSet(f), i+1)
		}
	}
	g.line("\t\tw.array(n)")
	for i, f := range fields {
		indent := "\t\t"
		if f.Optional {
			g.line("\t\tif n > %d:", i)
			indent += "\t"
		}
		g.writeField(indent, f)
	}
}

// isSet returns the condition that a field does not have the value of an omitted one.
func (g *gdScript) isSet(f *field) string {
	v := g.variables(f)[0]
	if f.isVariant() || f.Words != nil {
		return v.name + " != " + v.zero
	}
	return v.name
}

func (g *gdScript) writeField(indent string, f *field) {
	name := gdName(f.Name, gdFields)
	w := fmt.Sprintf("w.field(%q)", name)
	element, list := strings.CutSuffix(f.Type, "[]")
	switch {
	case f.hidden():
		g.line("%sw.nil()", indent)
	case f.parts() != nil:
		g.line("%s%s.%s(%s, %s)", indent, w, f.Type, f.parts()[0].name, f.parts()[1].name)
	case f.fallback == random:
		g.line("%[1]s%[2]s.id(%[3]s if %[3]s else Ids.new_id())", indent, w, name)
	case list:
		g.line("%s%s.array(%s.size())", indent, w, name)
		g.line("%sfor item: %s in %s:", indent, g.typeOf(element), name)
		g.line("%s\t%s", indent, g.write("w", element, "item"))
	case f.Nullable && f.fallback == "":
		g.line("%[1]sif %[2]s:\n%[1]s\t%[3]s", indent, g.isSet(f), g.write(w, f.Type, name))
		g.line("%[1]selse:\n%[1]s\tw.nil()", indent)
	case f.Type == "id" && !f.required:
		g.line("%[1]s%[2]s.id(%[3]s if %[3]s else Ids.ZERO)", indent, w, name)
	default:
		g.line("%s%s", indent, g.write(w, f.Type, name))
	}
}

// write returns the call that encodes a value with the writer w.
func (g *gdScript) write(w, name, value string) string {
	if g.Structs[name] != nil {
		return fmt.Sprintf("w.nested(%s)", value)
	}
	if g.enums[name] != nil || name == "int64" {
		name = "number"
	}
	return fmt.Sprintf("%s.%s(%s)", w, gdName(name, map[string]string{"bool": "boolean"}), value)
}

func (g *gdScript) operations() {
	names, of := g.features()
	for _, name := range names {
		g.line(`

## The operations that the protocol calls "%[1]s.*".
class %[2]sOperations:
	extends RefCounted
	var _sender: Sender

	func _init(sender: Sender) -> void:
		_sender = sender`, name, pascal(name))
		for _, o := range of[name] {
			g.method(&o)
		}
	}
	g.line("\n\n# The operations, for the addon's own use.")
	g.line("class Operations:\n\textends RefCounted")
	g.featureProperties("\t", "")
}

// featureProperties declares a property for each feature, and the constructor that sets them.
func (g *gdScript) featureProperties(indent, namespace string) {
	names, _ := g.features()
	for _, name := range names {
		g.line("%svar %s: %s%sOperations",
			indent, gdName(name, gdFeatures), namespace, pascal(name))
	}
	g.line("\n%sfunc _init(sender: %sSender) -> void:", indent, namespace)
	for _, name := range names {
		g.line("%s\t%s = %s%sOperations.new(sender)",
			indent, gdName(name, gdFeatures), namespace, pascal(name))
	}
}

func (m *model) gdOperations() []byte {
	g := &gdScript{model: m}
	g.line(gdHeader + `
class_name ThrongOperations
extends Node
## The operations that players can call, grouped by feature. [ThrongClient] extends this class.
`)
	g.featureProperties("", "ThrongApi.")
	return g.Bytes()
}

// followsCancel reports whether a field's parameter must come last, because released games pass the
// others by position. The addon's first release already had paced.
func followsCancel(f *field) bool { return slices.Contains(f.Hints, "late") && f.Name != "paced" }

func (g *gdScript) method(o *operation) {
	fields := g.fieldsOf(o.Request)
	all := g.parameters(slices.DeleteFunc(slices.Clone(fields), followsCancel))
	mode := "Sender.Mode." + strings.ToUpper(o.mode())
	if o.Once {
		all = append(all, variable{name: "idempotent", kind: "bool", zero: "false",
			comment: "Lets the addon resend the request if its reply is lost."})
		mode = "Sender.Mode.REPEATABLE if idempotent else " + mode
	}
	result := "ThrongResult"
	if g.Structs[o.Reply] != nil {
		result = g.typeOf(o.Reply)
	}
	lane := `""`
	if f, kind, feature := g.lane(o); f != nil {
		lane = gdStream(gdName(f.Name, gdFields), kind)
	} else if feature != "" {
		lane = strconv.Quote(feature)
	}

	all = append(all, variable{name: "cancel", kind: "ThrongCancel", zero: "null"})
	for _, f := range fields {
		if followsCancel(f) {
			all = append(all, g.variables(f)...)
		}
	}

	g.line("")
	g.doc("\t", sentence(o.Description))
	for _, v := range all {
		if v.comment != "" {
			g.line("\t## [br][param %s]:", v.name)
			g.doc("\t", v.comment)
		}
	}
	g.line("\tfunc %s(", gdName(o.method(), gdMethods))
	for _, v := range all {
		g.line("\t\t%s,", v.declaration(""))
	}
	g.line("\t) -> %s:\n\t\tvar w := Writer.new()", result)
	g.writer(fields)
	g.line("\t\tvar reply := %s.new()", result)
	g.line("\t\tawait _sender.send(%q, 0x%04X, %s, w, reply, %s, cancel)",
		o.Name, o.Kind, mode, lane)
	g.line("\t\treturn reply")
}
