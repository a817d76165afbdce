package main

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid"
)

// A description may name the fields of its own struct, and of the structs inside that. It may also
// name a field of an operation's other message, as a request's cursor names the reply's next.
// This file finds those fields in the Go types, and checks the names in the finished references.

// addCounterparts records which replies answer each type of request, and the reverse.
func (s *source) addCounterparts(ops []grid.Op) {
	for _, op := range ops {
		if op.Types != nil {
			request, reply := requestOf(&op), op.Types.Reply
			s.counterparts[request] = append(s.counterparts[request], reply)
			s.counterparts[reply] = append(s.counterparts[reply], request)
		}
	}
}

// findField returns the field that a Go name means in a comment about t. The nearest one wins.
func (s *source) findField(t reflect.Type, name string) (reflect.StructField, bool) {
	queue := append([]reflect.Type{t}, s.counterparts[t]...)
	for i := 0; i < len(queue); i++ {
		switch t := queue[i]; t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			queue = append(queue, t.Elem())
		case reflect.Struct:
			if f, found := t.FieldByName(name); found {
				return f, true
			}
			for f := range t.Fields() {
				if !slices.Contains(queue, f.Type) {
					queue = append(queue, f.Type)
				}
			}
		}
	}
	return reflect.StructField{}, false
}

// checkNames validates the names in the descriptions of protocol.json.
func (p *protocol) checkNames() error {
	global := map[string]bool{}
	messages := map[string][]string{} // each request's replies, and each reply's requests
	for _, o := range p.Operations {
		global[o.Name] = true
		messages[o.Request] = append(messages[o.Request], o.Reply)
		messages[o.Reply] = append(messages[o.Reply], o.Request)
	}
	var wrong []error
	check := func(where, text string, structs ...string) {
		exists := func(name string) bool {
			has := func(s string) bool { return p.hasName(s, name) }
			return global[name] || slices.ContainsFunc(structs, has)
		}
		wrong = append(wrong, generated.CheckNames("protocol.json: "+where, text, exists))
	}
	for _, o := range p.Operations {
		check(o.Name, o.Description, o.Request, o.Reply)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Structs)) {
		structs := append(messages[name], name)
		check(name, p.Structs[name].Description, structs...)
		for _, f := range p.Structs[name].Fields {
			check(name+"."+f.Name, f.Description, structs...)
		}
	}
	return errors.Join(wrong...)
}

// hasName reports whether a type, or a struct inside it, has a field or an enum value with a name.
func (p *protocol) hasName(typeName, name string) bool {
	s := p.Structs[strings.TrimRight(typeName, "[]{}")]
	return s != nil && slices.ContainsFunc(s.Fields, func(f field) bool {
		return f.Name == name || slices.Contains(f.Words, name) || p.hasName(f.Type, name)
	})
}

// checkOpenAPINames validates the names in the descriptions of an OpenAPI document. The admin
// commands and script functions of exposed operations show the same descriptions.
func checkOpenAPINames(document []byte, ops []grid.Op) error {
	var d struct{ Paths map[string]any }
	if err := json.Unmarshal(document, &d); err != nil {
		return err
	}
	var wrong []error
	for _, path := range slices.Sorted(maps.Keys(d.Paths)) {
		var found openAPITexts
		found.collect(d.Paths[path])
		exists := func(name string) bool {
			isOp := func(op grid.Op) bool { return op.Name == name }
			return slices.Contains(found.names, name) || slices.ContainsFunc(ops, isOp)
		}
		slices.Sort(found.descriptions)
		for _, text := range slices.Compact(found.descriptions) {
			wrong = append(wrong, generated.CheckNames("openapi.json: "+path, text, exists))
		}
	}
	return errors.Join(wrong...)
}

// openAPITexts holds what one operation of an OpenAPI document declares and says.
type openAPITexts struct {
	names        []string // of properties and enum values
	descriptions []string
}

func (t *openAPITexts) collect(node any) {
	object, _ := node.(map[string]any)
	if text, is := object["description"].(string); is {
		t.descriptions = append(t.descriptions, text)
	}
	if properties, is := object["properties"].(map[string]any); is {
		t.names = slices.AppendSeq(t.names, maps.Keys(properties))
	}
	words, _ := object["enum"].([]any)
	for _, word := range words {
		if word, is := word.(string); is {
			t.names = append(t.names, word)
		}
	}
	for _, inner := range object {
		t.collect(inner)
	}
}
