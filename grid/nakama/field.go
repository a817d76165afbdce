package nakama

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// Field describes one field of a message struct.
type Field struct {
	Name      string // in snake_case, from the json tag
	CamelName string // the same name in camelCase, which clients may also use
	Type      reflect.Type
	Tag       reflect.StructTag
	Index     []int   // for reflect.Value.FieldByIndex
	Fields    []Field // the nested fields of a struct or a slice of structs
	hookOnly  bool    // the field is tagged hook:"only", so the handler never receives it
	exact     bool    // the field must not contain U+FFFD
}

// Enum is an integer field whose values can also be given by name.
type Enum interface {
	// Names returns the name of each value, starting at zero.
	Names() []string
}

// FieldsOf returns the fields of a message struct, including the fields of embedded structs.
func FieldsOf(t reflect.Type) (fields []Field) {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			fields = append(fields, Field{name, CamelCase(name), f.Type, f.Tag, f.Index,
				FieldsOf(f.Type), f.Tag.Get("hook") == "only", f.Tag.Get("text") == "credential"})
		}
	}
	return fields
}

// SetScalar parses text into a string, bool, integer or Enum field, or a pointer to one.
func SetScalar(v reflect.Value, text string) error {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return SetScalar(v.Elem(), text)
	case reflect.String:
		v.SetString(text)
		return nil
	case reflect.Bool:
		flag, err := strconv.ParseBool(text)
		v.SetBool(flag)
		return err
	}
	if enum, ok := v.Addr().Interface().(Enum); ok {
		for i, name := range enum.Names() {
			if text == name || text == strconv.Itoa(i) {
				v.SetInt(int64(i))
				return nil
			}
		}
		return fmt.Errorf("unknown value %.32s: use one of %q", text, enum.Names())
	}
	n, err := strconv.ParseInt(text, 10, 64)
	v.SetInt(n)
	return err
}

// CamelCase converts a field name from snake_case to camelCase.
func CamelCase(snake string) string {
	first, rest, more := strings.Cut(snake, "_")
	for more {
		var word string
		word, rest, more = strings.Cut(rest, "_")
		first += strings.ToUpper(word[:1]) + word[1:]
	}
	return first
}
