package jsonform

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Form is a type's JSON encoder, decoder and schema.
type Form struct {
	// Read converts a parsed, non-null JSON value and stores it in the destination.
	Read   func(to reflect.Value, tree any) *FieldError
	Append func(b []byte, v reflect.Value) []byte

	Schema  object   // the OpenAPI schema, without the schemas of nested types
	Items   *Form    // codec for the elements, if the type is a slice
	Values  *Form    // codec for the values, if the type is a map
	Members []Member // the fields, if the type is a struct
}

// object is a JSON object.
type object = map[string]any

// Set stores a parsed JSON value in the destination. It does nothing if the value is null.
func (f *Form) Set(to reflect.Value, tree any) *FieldError {
	if tree == nil {
		return nil
	}
	return f.Read(to, tree)
}

// FieldError is a validation error with the path of the offending field.
type FieldError struct{ path, text string }

// Want returns an error that describes the value that was expected.
func Want(format string, a ...any) *FieldError {
	return &FieldError{text: "want " + fmt.Sprintf(format, a...)}
}

// In prepends a field name or array index to the error's path.
func (m *FieldError) In(step string) *FieldError {
	m.path = step + m.path
	return m
}

// Fault returns the error for the client.
func (m *FieldError) Fault() error {
	if m.path == "" {
		return fault.New(fault.InvalidArgument, "the body: %s", m.text)
	}
	return fault.New(fault.InvalidArgument, "%s: %s", strings.TrimPrefix(m.path, "."), m.text)
}

// Parse decodes JSON into generic values, keeping numbers as json.Number.
func Parse(text []byte) (tree any, err error) {
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	switch err = in.Decode(&tree); {
	case err == io.EOF:
		return nil, nil
	case err != nil:
	case !utf8.Valid(text): // the decoder would silently replace invalid bytes
		err = errors.New("it is not UTF-8")
	case len(bytes.TrimSpace(text[in.InputOffset():])) > 0:
		err = errors.New("something follows its first value")
	default:
		return tree, nil
	}
	return nil, fault.New(fault.InvalidArgument, "the body is not valid JSON: %v", err)
}

// worded is an enum whose values have names.
type worded interface{ Words() []string }

// Of returns the JSON form of a type.
func Of(t reflect.Type) (*Form, error) { return formOf(t, options{}) }

// Quoted is like Of, but int64 and uint64 are strings, which JavaScript cannot round.
func Quoted(t reflect.Type) (*Form, error) { return formOf(t, options{quoted: true}) }

type options struct {
	quoted bool
	stream bool // the field is tagged as a stream key
}

func formOf(t reflect.Type, o options) (*Form, error) {
	isBytes := t == reflect.TypeFor[[]byte]()
	switch kind := t.Kind(); {
	case o.stream && (isBytes || kind == reflect.String):
		return streamForm(), nil
	case isBytes:
		return bytesForm(), nil
	case t == reflect.TypeFor[grid.ID]():
		return idForm(), nil
	case t == reflect.TypeFor[grid.SessionID]():
		return sessionForm(), nil
	case t == reflect.TypeFor[time.Duration]():
		return secondsForm(), nil
	case kind == reflect.Uint8 && t.Implements(reflect.TypeFor[worded]()):
		return wordForm(reflect.Zero(t).Interface().(worded).Words()), nil
	case kind == reflect.String:
		return textForm(), nil
	case kind == reflect.Bool:
		return boolForm(), nil
	case kind >= reflect.Int && kind <= reflect.Uint64:
		if t.PkgPath() != "" {
			return nil, fmt.Errorf("the values of %v have no names: make it a uint8 with Words", t)
		}
		if o.quoted && (kind == reflect.Int64 || kind == reflect.Uint64) {
			return quotedForm(numberForm(t)), nil
		}
		return numberForm(t), nil
	case kind == reflect.Struct:
		return structForm(t, o)
	case kind == reflect.Pointer:
		return containerForm(t, o, pointerForm)
	case kind == reflect.Slice:
		return containerForm(t, o, sliceForm)
	case kind == reflect.Map && t.Key() == reflect.TypeFor[string]():
		return containerForm(t, o, mapForm)
	}
	return nil, fmt.Errorf("there is no JSON encoding for %v", t)
}

// containerForm builds the JSON codec for a pointer, slice or map from the codec of its element.
func containerForm(t reflect.Type, o options, of func(*Form) *Form) (*Form, error) {
	inner, err := formOf(t.Elem(), o)
	if err != nil {
		return nil, err
	}
	return of(inner), nil
}

func pointerForm(inner *Form) *Form {
	f := *inner
	f.Schema = maps.Clone(f.Schema)
	f.Schema["nullable"] = true
	if words, has := f.Schema["enum"].([]any); has {
		f.Schema["enum"] = append(slices.Clip(words), nil)
	}
	f.Read = func(to reflect.Value, tree any) *FieldError {
		to.Set(reflect.New(to.Type().Elem()))
		return inner.Read(to.Elem(), tree)
	}
	f.Append = func(b []byte, v reflect.Value) []byte {
		if v.IsNil() {
			return append(b, "null"...)
		}
		return inner.Append(b, v.Elem())
	}
	return &f
}

func sliceForm(inner *Form) *Form {
	return &Form{Schema: object{"type": "array"}, Items: inner,
		Read: func(to reflect.Value, tree any) *FieldError {
			all, is := tree.([]any)
			if !is {
				return Want("an array")
			}
			to.Set(reflect.MakeSlice(to.Type(), len(all), len(all)))
			for i, one := range all {
				if m := inner.Read(to.Index(i), one); m != nil {
					return m.In(fmt.Sprintf("[%d]", i))
				}
			}
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte {
			b = append(b, '[')
			for i := range v.Len() {
				b = inner.Append(comma(b, i), v.Index(i))
			}
			return append(b, ']')
		}}
}

func mapForm(inner *Form) *Form {
	return &Form{Schema: object{"type": "object"}, Values: inner,
		Read: func(to reflect.Value, tree any) *FieldError {
			all, is := tree.(object)
			if !is {
				return Want("an object")
			}
			to.Set(reflect.MakeMapWithSize(to.Type(), len(all)))
			for _, name := range slices.Sorted(maps.Keys(all)) {
				v := reflect.New(to.Type().Elem()).Elem()
				if m := inner.Read(v, all[name]); m != nil {
					return m.In(fmt.Sprintf(".%.64s", name))
				}
				to.SetMapIndex(reflect.ValueOf(name), v)
			}
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte {
			names := v.MapKeys()
			slices.SortFunc(names, func(a, b reflect.Value) int {
				return strings.Compare(a.String(), b.String())
			})
			b = append(b, '{')
			for i, name := range names {
				b = append(appendText(comma(b, i), name.String()), ':')
				b = inner.Append(b, v.MapIndex(name))
			}
			return append(b, '}')
		}}
}

// comma appends the comma that precedes element i of a JSON array or object. The first element has
// none.
func comma(b []byte, i int) []byte {
	if i > 0 {
		return append(b, ',')
	}
	return b
}

// ParseText is like Parse for the value of a flag or a query parameter, where a string has no
// quotes.
func (f *Form) ParseText(text string) (tree any, err error) {
	if f.Schema["type"] == "string" {
		return text, nil
	}
	return Parse([]byte(text))
}
