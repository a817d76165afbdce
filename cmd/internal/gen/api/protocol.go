package main

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

// protocol describes the features' messages in the binary protocol, so that clients in other
// languages can be generated. docs/protocol.md explains its JSON form.
type protocol struct {
	Operations []operation           `json:"operations"`
	Pushes     []push                `json:"pushes"`
	Structs    map[string]*structure `json:"structs"`
	Formats    map[string]string     `json:"formats"`

	source *source
}

type operation struct {
	Name        string    `json:"name"`
	Kind        grid.Kind `json:"kind"`
	Description string    `json:"description,omitempty"`
	Write       bool      `json:"write,omitempty"`
	Idempotent  bool      `json:"idempotent,omitempty"`
	ServerOnly  bool      `json:"server_only,omitempty"`
	Request     string    `json:"request"`
	Reply       string    `json:"reply"`
}

type push struct {
	Name       string    `json:"name"`
	Kind       grid.Kind `json:"kind"`
	Recipients string    `json:"recipients"`
	Body       string    `json:"body"`
}

type structure struct {
	Description string `json:"description,omitempty"`
	// Layout is set if the struct has a hand-written codec, whose array differs from its fields.
	Layout string  `json:"layout,omitempty"`
	Fields []field `json:"fields"`
}

type field struct {
	Name        string   `json:"name"`
	Type        string   `json:"type"`
	Description string   `json:"description,omitempty"`
	Words       []string `json:"words,omitempty"`
	Nullable    bool     `json:"nullable,omitempty"`
	Optional    bool     `json:"optional,omitempty"`
	Format      string   `json:"format,omitempty"`
}

// protocol describes the operations and pushes, in the order of their kinds.
func (s *source) protocol(ops []grid.Op, pushes []grid.PushType) *protocol {
	p := &protocol{Structs: map[string]*structure{}, Formats: map[string]string{}, source: s}
	for _, op := range ops {
		p.Operations = append(p.Operations, operation{op.Name, op.Kind, s.describeOp(&op), op.Write,
			op.Idempotent, op.ServerOnly, p.typeOf(op.Types.Request), p.typeOf(op.Types.Reply)})
	}
	for _, x := range pushes {
		p.Pushes = append(p.Pushes, push{x.Name, x.Kind, x.To, p.typeOf(x.Body)})
	}
	slices.SortFunc(p.Operations, func(a, b operation) int { return cmp.Compare(a.Kind, b.Kind) })
	slices.SortFunc(p.Pushes, func(a, b push) int { return cmp.Compare(a.Kind, b.Kind) })
	return p
}

// builtIn names the Go types that have an encoding of their own in docs/protocol.md.
var builtIn = map[string]string{"grid.ID": "id", "grid.SessionID": "session", "grid.Names": "names",
	"[]uint8": "bytes", "struct {}": "empty", "time.Duration": "duration"}

// typeOf returns the name of a type in the description, and adds the structs that it uses.
func (p *protocol) typeOf(t reflect.Type) string {
	switch name, kind := t.String(), t.Kind(); {
	case builtIn[name] != "":
		return builtIn[name]
	case kind == reflect.Pointer:
		return p.typeOf(t.Elem())
	case kind == reflect.Slice:
		return p.typeOf(t.Elem()) + "[]"
	case kind == reflect.Map && p.source.funcs[strings.ToLower(name)+".append"] != "":
		p.Formats[name] = p.source.funcs[strings.ToLower(name)+".append"]
		return name
	case kind == reflect.Map:
		return p.typeOf(t.Elem()) + "{}"
	case kind >= reflect.Int && kind <= reflect.Uint64:
		return "number"
	case kind != reflect.Struct:
		return kind.String()
	case t.NumField() == 0:
		return "empty"
	case p.Structs[name] == nil:
		p.addStruct(t)
	}
	return t.String()
}

func (p *protocol) addStruct(t reflect.Type) {
	name, comment := t.String(), p.source.types[t.String()]
	s := &structure{Description: p.source.inWords(packageOf(t), comment), Fields: []field{}}
	p.Structs[name] = s
	directive, elements := p.source.directives[name], grid.Elements(t)
	decoder := p.source.funcs[packageOf(t)+"decode"+strings.ToLower(t.Name())]
	if p.source.funcs[strings.ToLower(name)+".append"] != "" ||
		len(directive) == 0 && decoder != "" {
		s.Layout = layoutIn(comment)
	}
	for _, first := range slices.Backward(strings.Split(directive["order"], ",")) {
		i := slices.IndexFunc(elements, func(e grid.Element) bool { return e.Name == first })
		if i > 0 {
			elements = slices.Concat(elements[i:i+1], elements[:i], elements[i+1:])
		}
	}
	required, err := strconv.Atoi(directive["required"])
	for i, e := range elements {
		if e.IsExported() || !e.Anonymous {
			f := p.fieldOf(e)
			f.Optional = e.Has("omitempty") || e.Has("grouped") || err == nil && i >= required
			s.Fields = append(s.Fields, f)
		}
	}
}

func (p *protocol) fieldOf(e grid.Element) field {
	pkg := packageOf(e.Of)
	f := field{Name: jsonform.PreferredName(e.Of, e.StructField), Type: p.typeOf(e.Type),
		Description: p.source.inWords(pkg, p.source.fields[e.Of.String()+"."+e.Name]),
		Nullable:    e.Has("nil") || e.Type.Kind() == reflect.Pointer}
	if f.Type == "duration" { // only JSON always counts in seconds
		f.Name = strings.TrimSuffix(f.Name, "_seconds")
	}
	if enum, is := reflect.New(e.Type).Interface().(interface{ Words() []string }); is {
		f.Words = enum.Words()
	}
	switch {
	case e.Has("stream") || e.Tag.Get("is") == "stream":
		f.Type = "stream" + f.Type[strings.IndexAny(f.Type+"[", "["):]
	case e.Has("bytes"):
		f.Type = "bytes"
	case f.Name == "cursor" || e.Has("cursor"):
		f.Nullable = true
	default:
		f.Format = p.formatOf(pkg, e, strings.TrimSuffix(f.Type, "[]"))
	}
	if f.Format != "" {
		f.Words = nil // the format decides which number stands for each word
	}
	return f
}

// formatOf returns the name of the hand-written encoding of a field, if it has one that is not
// the layout of its type.
func (p *protocol) formatOf(pkg string, e grid.Element, of string) string {
	directive := p.source.directives[e.Of.String()]
	decodedOnly := len(directive) == 1 && directive["decode"] != ""
	for option, argument := range e.Options {
		if other, name, qualified := strings.Cut(option, "."); qualified {
			pkg, option = other+".", name
		}
		doc := p.source.funcs[pkg+"append"+strings.ToLower(option)]
		if doc == "" && decodedOnly && argument == "" {
			doc = p.source.funcs[pkg+"read"+strings.ToLower(option)]
		}
		if doc != "" && !strings.EqualFold(pkg+option, of) {
			p.Formats[pkg+option] = doc
			return pkg + option
		}
	}
	return ""
}

// layoutIn returns the first array, such as "[board, owner or nil]", in a type's comment.
func layoutIn(comment string) string {
	text, depth := strings.Join(strings.Fields(comment), " "), 0
	start := strings.Index(text, "[")
	for i := start; i >= 0 && i < len(text); i++ {
		if text[i] == '[' {
			depth++
		} else if text[i] == ']' {
			if depth--; depth == 0 {
				return text[start : i+1]
			}
		}
	}
	return ""
}
