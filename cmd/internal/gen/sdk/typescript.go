package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

type typeScript struct {
	source
	*model
}

func (m *model) typeScript() []byte {
	g := &typeScript{model: m}
	g.line(header + `

import type { CallOptions, Operation, Send } from "./operation.ts";
import type { Note, Reader } from "./reader.ts";
import type { Int64, Json, StreamId } from "./values.ts";
import { checkNames, checkNotEmpty, newId } from "./values.ts";
import type { Writer } from "./writer.ts";`)
	g.errors()
	for _, name := range slices.Sorted(maps.Keys(m.enums)) {
		g.line("\nconst WORDS_%s = [%s] as const;", name, quoted(m.enums[name], ", "))
		g.line(`export type %s = %s | "unknown";`, name, quoted(m.enums[name], " | "))
	}
	for _, s := range m.used {
		if g.declare(s); s.input {
			g.writer(s)
		} else {
			g.reader(s)
		}
	}
	g.pushes()
	g.operations()
	return g.Bytes()
}

func quoted(words []string, separator string) string {
	return `"` + strings.Join(words, `"`+separator+`"`) + `"`
}

func (g *typeScript) doc(indent, text string) {
	text = strings.ReplaceAll(spell(text, typeScriptName), "*/", `*\/`)
	if len(indent+text) > 93 {
		g.line("%s/**", indent)
		g.wrapped(indent+" * ", text)
		g.line("%s */", indent)
	} else if text != "" {
		g.line("%s/** %s */", indent, text)
	}
}

func (g *typeScript) errors() {
	var names []string
	g.line("\n/** The category of an error. */\nexport type Code =")
	for _, c := range g.Codes {
		names = append(names, c.Name)
		g.doc("  ", sentence(c.Means))
		g.line("  | %q", c.Name)
	}
	g.line("\n/** @internal */\nexport const CODES: Code[] = [%s];", quoted(names, ", "))
	g.line("\n/** @internal */\nexport const GOODBYE_CODES: Record<number, Code> = {")
	for _, r := range g.Reasons {
		g.line("  %d: %q,", r.Number, r.Code)
	}
	g.line("};\n\n/** The cause of an error. A newer server may send others. */")
	g.line("export type Reason =")
	for _, r := range g.ErrorReasons {
		g.doc("  ", sentence(r.Message))
		g.line("  | %q", r.Reason)
	}
}

func (g *typeScript) typeOf(name string, input bool) string {
	if element, list := strings.CutSuffix(name, "[]"); list && input {
		return "readonly " + g.typeOf(element, input) + "[]"
	} else if list {
		return g.typeOf(element, input) + "[]"
	} else if s := g.Structs[name]; s != nil {
		return s.name
	}
	return cmp.Or(scalars[name].ts, name)
}

func (g *typeScript) declare(s *structure) {
	g.line("")
	g.doc("", sentence(s.Description))
	g.line("export interface %s {", s.name)
	for _, f := range s.Fields {
		mark, null := "", ""
		if s.input && f.hidden() {
			continue
		} else if s.input && !f.required {
			mark = "?"
		}
		for _, p := range f.parts() {
			g.doc("  ", sentence(p.description))
			g.line("  %s%s: %s;", camel(p.name), mark, p.ts)
		}
		if f.Nullable {
			null = " | null"
		}
		if f.parts() == nil {
			g.doc("  ", f.comment())
			g.line("  %s%s: %s%s;", camel(f.Name), mark, g.typeOf(f.Type, s.input), null)
		}
	}
	g.line("}")
}

// zero returns the value of an omitted field.
func (g *typeScript) zero(f *field) string {
	switch {
	case f.fallback == random:
		return "newId()"
	case f.Words != nil:
		return strconv.Quote(cmp.Or(f.fallback, f.Words[0]))
	case strings.HasSuffix(f.Type, "[]"):
		return "[]"
	}
	return cmp.Or(f.fallback, scalars[f.Type].tsZero)
}

func (g *typeScript) read(name string) string {
	if element, list := strings.CutSuffix(name, "[]"); list {
		return "r.list(() => " + g.read(element) + ")"
	} else if s := g.Structs[name]; s != nil {
		return "read" + s.name + "(r)"
	} else if g.enums[name] != nil {
		return "r.word(WORDS_" + name + ")"
	}
	return "r." + name + "()"
}

func (g *typeScript) reader(s *structure) {
	g.line("\nfunction read%[1]s(r: Reader): %[1]s {", s.name)
	g.line("  const n = r.array(%d);\n  const value: %s = {", least(s.Fields), s.name)
	for i, f := range s.Fields {
		value, absent := g.read(f.Type), g.zero(f)
		if f.parts() != nil {
			absent = "{"
			for _, p := range f.parts() {
				absent += " " + camel(p.name) + ": " + p.tsZero + ","
			}
			absent += " }"
		} else if f.Nullable {
			value, absent = "r.nil() ? null : "+value, "null"
		}
		if f.Optional {
			value = fmt.Sprintf("n <= %d ? %s : %s", i, absent, value)
		}
		if f.parts() != nil {
			g.line("    ...(%s),", value)
		} else {
			g.line("    %s: %s,", camel(f.Name), value)
		}
	}
	g.line("  };\n  r.skip(n - %d);\n  return value;\n}", len(s.Fields))
}

// write returns the call that encodes a value with the writer w.
func (g *typeScript) write(w, name, value string) string {
	if element, list := strings.CutSuffix(name, "[]"); list {
		return fmt.Sprintf("%s.list(%s, (x) => %s)", w, value, g.write("w", element, "x"))
	} else if s := g.Structs[name]; s != nil {
		return fmt.Sprintf("write%s(%s, %s)", s.name, w, value)
	} else if g.enums[name] != nil {
		return fmt.Sprintf("%s.word(WORDS_%s, %s)", w, name, value)
	} else if name == "int64" {
		name = "number"
	}
	return fmt.Sprintf("%s.%s(%s)", w, name, value)
}

// writer encodes the optional fields up to the last one that is set.
func (g *typeScript) writer(s *structure) {
	g.line("\nfunction write%[1]s(w: Writer, v: %[1]s): void {", s.name)
	count, names := strconv.Itoa(least(s.Fields)), ""
	for i, f := range s.Fields {
		for _, p := range f.parts() {
			names += " " + camel(p.name)
		}
		if f.parts() == nil {
			names += " " + camel(f.Name)
		}
		if f.Optional {
			count = fmt.Sprintf("v.%s !== undefined ? %d : %s", camel(f.Name), i+1, count)
		}
	}
	g.line("  checkNames(v, %q);\n  const n = %s;\n  w.array(n);", names[1:], count)
	for i, f := range s.Fields {
		w, value := fmt.Sprintf("w.field(%q)", camel(f.Name)), "v."+camel(f.Name)
		if slices.Contains(f.Hints, "nonempty") {
			g.line("  checkNotEmpty(%s, %q);", value, camel(f.Name))
		}
		var call string
		switch {
		case f.hidden():
			call = "w.nil()"
		case f.parts() != nil:
			call = g.write(w, f.Type, "v")
		case f.required:
			call = g.write(w, f.Type, value)
		case f.Nullable && f.fallback == "":
			call = value + " == null ? w.nil() : " + g.write(w, f.Type, value)
		default:
			call = g.write(w, f.Type, value+" ?? "+g.zero(f))
		}
		if f.Optional {
			call = fmt.Sprintf("if (n > %d) %s", i, call)
		}
		g.line("  %s;", call)
	}
	g.line("}")
}

func (g *typeScript) pushes() {
	g.line("\n/** A message that the server sends without a request. */\nexport type Push =")
	for _, p := range g.Pushes {
		g.doc("  ", "Sent to "+strings.ReplaceAll(p.Recipients, " S", " the stream")+".")
		g.line("  | { name: %q; body: %s }", p.Name, g.typeOf(p.Body, false))
	}
	g.line("\n/** @internal */")
	g.line("export const PUSHES: Record<number, (r: Reader) => [Push, StreamId?]> = {")
	for _, p := range g.Pushes {
		body, stream := "(r.array(), {})", ""
		if g.Structs[p.Body] != nil {
			body = g.read(p.Body)
		}
		if f, kind := g.streamOf(p.Body); f != nil {
			stream = ", " + g.stream("body.", f, kind)
		}
		g.line("  0x%04x: (r) => { const body = %s; return [{ name: %q, body }%s]; },",
			p.Kind, body, p.Name, stream)
	}
	g.line("};")
}

// stream returns the expression for the stream that a field names.
func (g *typeScript) stream(of string, f *field, kind string) string {
	if kind == "" {
		return of + camel(f.Name)
	}
	return fmt.Sprintf("`%s:${%s%s}`", kind, of, camel(f.Name))
}

func (g *typeScript) operations() {
	var methods typeScript
	names, of := g.features()
	for _, name := range names {
		methods.line("\n  readonly %s = {", camel(name))
		for _, o := range of[name] {
			methods.doc("    ", sentence(o.Description))
			methods.line("    %s,", g.operation(&o))
		}
		methods.line("  };")
	}
	g.line(`
/** The operations that players can call, grouped by feature. */
export class Operations {
  readonly #send: Send;

  /** @internal */
  constructor(send: Send) {
    this.#send = send;
  }
%s}`, &methods)
}

// operation declares an operation, and returns its method.
func (g *typeScript) operation(o *operation) string {
	request, reply, write, read := "object", "void", "(w) => w.array(0)", "() => {}"
	if s := g.Structs[o.Request]; s != nil {
		request, write = s.name, "write"+s.name
	}
	if s := g.Structs[o.Reply]; s != nil {
		reply, read = s.name, "read"+s.name
	}
	constant := constantName(o.Name)
	g.line("\n/** @internal */\nexport const %s: Operation<%s, %s> = {", constant, request, reply)
	g.line("  name: %q, kind: 0x%04x, mode: %q, write: %s, read: %s,\n};",
		o.Name, o.Kind, o.mode(), write, read)
	if !slices.ContainsFunc(g.fieldsOf(o.Request), func(f *field) bool { return f.required }) {
		request += " = {}"
	}
	lane := ""
	if f, kind, feature := g.lane(o); f != nil {
		lane = ", " + g.stream("request?.", f, kind)
	} else if feature != "" {
		lane = ", " + strconv.Quote(feature)
	}
	return fmt.Sprintf("%s: (request: %s, options?: CallOptions): Promise<%s> =>\n"+
		"      this.#send(%s, request, options%s)",
		camel(o.method()), request, reply, constant, lane)
}
