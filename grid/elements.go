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
	// Options holds the options of the codec tag; see cmd/internal/gen/codec.
	Options map[string]string
}

// Has reports whether the codec tag has an option.
func (e Element) Has(option string) bool {
	_, has := e.Options[option]
	return has
}

// Elements returns the encoded fields of a struct in declaration order. That is their order on the
// wire in every request, and in every other message without an order directive.
func Elements(t reflect.Type) (all []Element) {
	var merged []string // the fields that share an earlier field's element
	for f := range t.Fields() {
		e := Element{f, t, map[string]string{}}
		for option := range strings.SplitSeq(f.Tag.Get("codec"), ",") {
			if key, value, _ := strings.Cut(option, "="); key != "" {
				e.Options[key] = value
			}
		}
		merged = append(merged, strings.Split(e.Options["with"], "+")...)
		if e.Has("inline") {
			all = append(all, Elements(f.Type)...)
		} else if !e.Has("-") && !slices.Contains(merged, f.Name) {
			all = append(all, e)
		}
	}
	return all
}
