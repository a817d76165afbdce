package main

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

// protocol describes the features' messages in the binary protocol, so that clients in other
// languages can be generated. docs/protocol.md explains its JSON form.
type protocol struct {
	Operations []operation           `json:"operations"`
	Pushes     []push                `json:"pushes"`
	Structs    map[string]*structure `json:"structs"`

	source *source
	err    error // the last encoding that could not be described
}

type operation struct {
	Name        string    `json:"name"`
	Kind        grid.Kind `json:"kind"`
	Description string    `json:"description,omitempty"`
	Write       bool      `json:"write,omitempty"`
	Idempotent  bool      `json:"idempotent,omitempty"`
	Changes     bool      `json:"changes,omitempty"`
	Once        bool      `json:"once,omitempty"`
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
	Description string  `json:"description,omitempty"`
	Fields      []field `json:"fields"`
}

type field struct {
	Name        string   `json:"name"`
	Type        string   `json:"type"`
	Description string   `json:"description,omitempty"`
	Words       []string `json:"words,omitempty"`
	Hints       []string `json:"hints,omitempty"`
	Nullable    bool     `json:"nullable,omitempty"`
	Optional    bool     `json:"optional,omitempty"`
	Encoding    string   `json:"encoding,omitempty"` // the comment of a hand-written format
}

// protocol describes the operations and pushes, in the order of their kinds.
func (s *source) protocol(ops []grid.Op, pushes []grid.PushType) *protocol {
	p := &protocol{Structs: map[string]*structure{}, source: s}
	for _, op := range ops {
		p.Operations = append(p.Operations, operation{op.Name, op.Kind,
			capitalize(p.inWords(requestOf(&op), s.commentOf(&op))), op.Write, op.Idempotent,
			op.Changes || op.Relay != 0, op.Once, op.ServerOnly,
			p.typeOf(op.Types.Request), p.typeOf(op.Types.Reply)})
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
	"[]uint8": "bytes", "struct {}": "empty", "time.Duration": "number"}

// typeOf returns the name of a type in the description, and adds the structs that it uses.
func (p *protocol) typeOf(t reflect.Type) string {
	switch name, kind := t.String(), t.Kind(); {
	case builtIn[name] != "":
		return builtIn[name]
	case kind == reflect.Pointer:
		return p.typeOf(t.Elem())
	case kind == reflect.Slice:
		return p.typeOf(t.Elem()) + "[]"
	case kind == reflect.Map && p.source.wires[name] != nil:
		entry := strings.TrimSuffix(name, "s")
		p.addWired(entry, p.source.wires[name], nil)
		return entry + "[]"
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
	name := t.String()
	comment := strings.TrimPrefix(p.source.types[name], t.Name()+" ")
	s := &structure{Description: capitalize(p.inWords(t, comment)), Fields: []field{}}
	p.Structs[name] = s
	if words := p.source.wires[name]; words != nil {
		s.Fields = p.wireFields(words, t)
		return
	} else if p.source.funcs[strings.ToLower(name)+".append"] != "" {
		p.err = fmt.Errorf("%s has its own encoder, so it needs a %sline", name, wireDirective)
	}
	directive, elements := p.source.directives[name], grid.Elements(t)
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

// wireName returns the name of a field in the binary protocol's description.
func wireName(f reflect.StructField) string {
	name := cmp.Or(f.Tag.Get("protocol"), jsonform.NameOf(f))
	if f.Type == reflect.TypeFor[time.Duration]() { // only JSON always counts in seconds
		return strings.TrimSuffix(name, "_seconds")
	}
	return name
}

func (p *protocol) fieldOf(e grid.Element) field {
	f := field{Name: wireName(e.StructField), Type: p.typeOf(e.Type),
		Description: p.commentOf(e), Words: wordsOf(e), Hints: hintsOf(e),
		Nullable: e.Has("nil") || e.Type.Kind() == reflect.Pointer}
	switch {
	case e.Has("stream") || e.Tag.Get("is") == "stream":
		f.Type = "stream" + f.Type[strings.IndexAny(f.Type+"[", "["):]
		if f.Name == "key" {
			f.Name = "stream"
		}
	case e.Has("bytes"):
		f.Type = "bytes"
	case f.Name == "cursor" || e.Has("cursor"):
		f.Nullable = true
	default:
		p.applyFormat(&f, e)
	}
	return f
}

func (p *protocol) commentOf(e grid.Element) string {
	return p.inWords(e.Of, p.source.fields[e.Of.String()+"."+e.Name])
}

// inWords adapts a comment about the struct t, or one of its fields, for authors of clients.
func (p *protocol) inWords(t reflect.Type, comment string) string {
	// The protocol's enums have no value for "none". Such a field is null instead.
	return strings.ReplaceAll(p.source.inWords(t, comment, wireName), "`none`", "null")
}

// wordsOf returns the names of an enum's values, or nil.
func wordsOf(e grid.Element) []string {
	t := e.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if enum, is := reflect.New(t).Interface().(interface{ Words() []string }); is {
		return enum.Words()
	}
	return nil
}

func hintsOf(e grid.Element) []string {
	hints := strings.FieldsFunc(e.Tag.Get("sdk"), func(r rune) bool { return r == ',' })
	if e.Tag.Get("input") == jsonform.NonEmpty {
		hints = append(hints, jsonform.NonEmpty)
	}
	return hints
}
