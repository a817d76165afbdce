package nk

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/nakama"
)

// fieldRule describes how a message field in scripts differs from the same field in the REST API.
type fieldRule struct {
	rename   string
	omit     bool
	luaOnly  bool
	optional bool                    // scripts see nil instead of the zero value
	nullable bool                    // the zero value becomes nil in Lua and null in JavaScript
	format   func(reflect.Value) any // replaces the default conversion
}

// ResultField returns the snake_case name of a message struct's field in JavaScript's results,
// or "" if the field is left out. It also reports whether the field is nil instead of zero.
func ResultField(message reflect.Type, field string) (name string, optional bool) {
	rule := fieldRules[message][field]
	if rule.omit || rule.luaOnly {
		return "", false
	}
	return cmp.Or(rule.rename, field), rule.optional || rule.nullable
}

// converter returns a function that converts a message struct of package nakama to a Record for
// scripts. Times become Unix seconds, JSON is decoded, and fields are sorted by name. The
// fieldRules table renames, omits or reformats individual fields.
func converter[M any]() func(*M) Record {
	convert := structConverter(reflect.TypeFor[M]())
	return func(m *M) Record { return convert(reflect.ValueOf(m).Elem()) }
}

// via returns a function that converts a T to a Record for scripts. That function first calls build
// to get the Nakama message struct, and then converts the struct.
func via[T, M any](build func(*T) M) func(*T) Record {
	convert := converter[M]()
	return func(x *T) Record { return convert(new(build(x))) }
}

func structConverter(t reflect.Type) func(reflect.Value) Record {
	type step struct {
		fieldRule
		name  string
		index []int
	}
	var steps []step
	for _, f := range nakama.FieldsOf(t) {
		if rule := fieldRules[t][f.Name]; !rule.omit {
			if rule.format == nil {
				rule.format = valueConverter(f.Type)
			}
			steps = append(steps, step{rule, cmp.Or(rule.rename, f.Name), f.Index})
		}
	}
	slices.SortFunc(steps, func(a, b step) int { return strings.Compare(a.name, b.name) })
	return func(message reflect.Value) Record {
		r := make(Record, len(steps))
		for i, s := range steps {
			r[i].Name = s.name
			if v := message.FieldByIndex(s.index); s.nullable && v.IsZero() {
				r[i].Value = Null
			} else if !s.optional || !v.IsZero() {
				r[i].Value = s.format(v)
				if s.luaOnly {
					r[i].Value = ByLanguage{Lua: r[i].Value}
				}
			}
		}
		return r
	}
}

func valueConverter(t reflect.Type) func(reflect.Value) any {
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[time.Time]():
		return func(v reflect.Value) any {
			at, _ := reflect.TypeAssert[time.Time](v)
			return max(at.Unix(), 0)
		}
	case t == reflect.TypeFor[nakama.JSON]():
		return func(v reflect.Value) any { return JSON(v.String()) }
	case t == reflect.TypeFor[map[string]string]():
		return func(v reflect.Value) any { return NewDictionary(v.Interface().(map[string]string)) }
	case kind >= reflect.Int && kind <= reflect.Int64:
		return func(v reflect.Value) any { return v.Int() }
	case kind == reflect.String:
		return func(v reflect.Value) any { return v.String() }
	case kind == reflect.Struct:
		convert := structConverter(t)
		return func(v reflect.Value) any { return convert(v) }
	case kind == reflect.Pointer:
		convert := valueConverter(t.Elem())
		return func(v reflect.Value) any {
			if v.IsNil() {
				return nil
			}
			return convert(v.Elem())
		}
	case kind == reflect.Slice:
		convert := valueConverter(t.Elem())
		return func(v reflect.Value) any {
			out := make([]any, v.Len())
			for i := range out {
				out[i] = convert(v.Index(i))
			}
			return out
		}
	}
	return reflect.Value.Interface
}
