package main

import (
	"fmt"
	"go/token"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// wireDirective starts the comment lines that describe a hand-written encoding; see the package
// comment.
const wireDirective = "//protocol:wire "

// wireFields returns the fields that a directive lists. Its Go names refer to t, which may be nil.
func (p *protocol) wireFields(words []string, t reflect.Type) (all []field) {
	var declared []grid.Element
	if t != nil && t.Kind() == reflect.Struct {
		declared = grid.Elements(t)
	}
	optional := false
	for _, word := range words {
		if word == "|" {
			optional = true
			continue
		}
		f := field{Optional: optional}
		p.setWire(&f, word)
		if token.IsExported(f.Name) {
			p.describeAs(&f, declared)
		}
		all = append(all, f)
	}
	return all
}

// describeAs gives a directive's field the name, comment and hints of the Go field that it names.
func (p *protocol) describeAs(f *field, declared []grid.Element) {
	i := slices.IndexFunc(declared, func(e grid.Element) bool { return e.Name == f.Name })
	if i < 0 {
		p.err = fmt.Errorf("a %sline names %s, but its struct has no such field",
			wireDirective, f.Name)
		return
	}
	e := declared[i]
	f.Name = wireName(e.StructField)
	f.Description = p.commentOf(e)
	f.Hints = hintsOf(e)
	if format, _ := p.formatOf(e); format == "" && f.Words == nil {
		f.Words = wordsOf(e)
	}
}

// setWire applies a word of the form [NAME:]TYPE[?][=WORDS] to a field.
func (p *protocol) setWire(f *field, word string) {
	if name, rest, named := strings.Cut(word, ":"); named {
		f.Name, word = name, rest
	}
	if rest, words, enum := strings.Cut(word, "="); enum {
		f.Words, word = strings.Split(words, ","), rest
	}
	f.Type, f.Nullable = strings.CutSuffix(word, "?")
	if name := strings.TrimSuffix(f.Type, "[]"); p.source.wires[name] != nil {
		p.addWired(name, p.source.wires[name], nil)
	}
}

// addWired adds a struct with the fields that a directive lists; see wireFields.
func (p *protocol) addWired(name string, words []string, t reflect.Type) {
	if p.Structs[name] == nil {
		p.Structs[name] = &structure{Fields: p.wireFields(words, t)}
	}
}

// applyFormat gives a field the wire type of its hand-written format, if it has one.
func (p *protocol) applyFormat(f *field, e grid.Element) {
	name, doc := p.formatOf(e)
	words := p.source.wires[formatKey(name)]
	switch {
	case name == "" || strings.EqualFold(name, strings.TrimSuffix(f.Type, "[]")):
		return
	case words == nil && p.source.wires[strings.TrimPrefix(e.Type.String(), "[]")] != nil:
		return // the type has the directive
	case words == nil:
		p.err = fmt.Errorf("the format %s needs a %sline on its encoder", name, wireDirective)
	case len(words) > 1 && e.Type.Kind() == reflect.Slice:
		p.addWired(name, words, e.Type.Elem())
		f.Type = name + "[]"
	case len(words) > 1:
		p.addWired(name, words, nil)
		f.Type = name
	default:
		f.Words, f.Encoding = nil, doc // the format decides which number stands for each word
		p.setWire(f, words[0])
	}
}

// formatOf returns the name and the comment of a field's hand-written format.
func (p *protocol) formatOf(e grid.Element) (name, doc string) {
	pkg, directive := packageOf(e.Of), p.source.directives[e.Of.String()]
	decodedOnly := len(directive) == 1 && directive["decode"] != ""
	for option, argument := range e.Options {
		if other, name, qualified := strings.Cut(option, "."); qualified {
			pkg, option = other+".", name
		}
		doc := p.source.funcs[pkg+"append"+strings.ToLower(option)]
		if doc == "" && decodedOnly && argument == "" {
			doc = p.source.funcs[pkg+"read"+strings.ToLower(option)]
		}
		if doc != "" {
			return pkg + option, doc
		}
	}
	return "", ""
}
