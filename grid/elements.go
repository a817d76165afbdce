package grid

import (
	"reflect"
	"slices"
	"strings"
)

// Element is a struct field that has its own position in a message's array.
type Element struct {
	reflect.StructField
	Of reflect.Type // the struct that declares the field
}

// Options yields each option of the codec tag and its argument; see cmd/internal/gen/codec.
func (e Element) Options(yield func(name, argument string) bool) {
	for option := range strings.SplitSeq(e.Tag.Get("codec"), ",") {
		if name, argument, _ := strings.Cut(option, "="); name != "" && !yield(name, argument) {
			return
		}
	}
}

// Has reports whether the codec tag has an option.
func (e Element) Has(option string) bool {
	for name := range e.Options {
		if name == option {
			return true
		}
	}
	return false
}

// Elements returns the encoded fields of a struct in declaration order. That is their order on the
// wire in every request, and in every other message without an order directive.
func Elements(t reflect.Type) []Element {
	all := make([]Element, 0, t.NumField())
	var merged []string // the fields that share an earlier field's element
	for field := range t.Fields() {
		e := Element{field, t}
		for name, argument := range e.Options {
			if name == "with" {
				merged = append(merged, strings.Split(argument, "+")...)
			}
		}
		if e.Has("inline") {
			all = append(all, Elements(e.Type)...)
		} else if !e.Has("-") && !slices.Contains(merged, e.Name) {
			all = append(all, e)
		}
	}
	return all
}
