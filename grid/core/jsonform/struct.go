package jsonform

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Member is a named value in a JSON object.
type Member struct {
	*Form
	Name  string
	Index []int
	Field string // the qualified Go field name, used as the key in Comments
	Tag   reflect.StructTag
}

// Member returns the member with the given name, or nil.
func (f *Form) Member(name string) *Member {
	if i := slices.IndexFunc(f.Members, func(m Member) bool { return m.Name == name }); i >= 0 {
		return &f.Members[i]
	}
	return nil
}

func structForm(t reflect.Type, o options) (*Form, error) {
	f := &Form{Schema: object{"type": "object"}, Members: []Member{}}
	f.Read, f.Append = f.readStruct, f.appendStruct
	return f, f.addFields(t, nil, o)
}

func (f *Form) addFields(t reflect.Type, at []int, o options) (err error) {
	for field := range t.Fields() {
		m := Member{Name: NameOf(field), Index: slices.Concat(at, field.Index),
			Field: t.String() + "." + field.Name, Tag: field.Tag}
		switch {
		case field.Anonymous && field.Type.Kind() == reflect.Struct:
			err = f.addFields(field.Type, m.Index, o)
		case !field.IsExported() && field.Tag.Get("codec") == "-": // in no message either
		case !field.IsExported():
			err = fmt.Errorf("%s is not exported", m.Field)
		default:
			o.stream = field.Tag.Get("is") == "stream"
			if m.Form, err = formOf(field.Type, o); err == nil {
				err = f.addMember(m)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *Form) addMember(m Member) error {
	if f.Member(m.Name) != nil {
		return fmt.Errorf("%s is the second field called %s", m.Field, m.Name)
	}
	f.Members = append(f.Members, m)
	return nil
}

// NameOf returns the JSON name of a field: its name tag, or else a name derived from the Go field.
func NameOf(field reflect.StructField) string {
	switch {
	case field.Tag.Get("name") != "":
		return field.Tag.Get("name")
	case field.Tag.Get("is") == "stream":
		return strings.Replace(Name(field.Name), "key", "stream", 1)
	case field.Type == reflect.TypeFor[time.Duration]():
		return Name(field.Name) + "_seconds"
	}
	return Name(field.Name)
}

// Name converts a Go field name to snake case: AvatarURL becomes avatar_url, and IDs becomes ids.
func Name(field string) string {
	var b strings.Builder
	for i, r := range field {
		if i > 0 && unicode.IsUpper(r) {
			rest := field[i+1:]
			word := rest != "" && rest != "s" && unicode.IsLower(rune(rest[0]))
			if word || !unicode.IsUpper(rune(field[i-1])) {
				b.WriteByte('_')
			}
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

func (f *Form) readStruct(to reflect.Value, tree any) *FieldError {
	all, is := tree.(object)
	if !is {
		return Want("an object")
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m := f.Member(name)
		if m == nil {
			return &FieldError{fmt.Sprintf(".%.64s", name), "there is no such field: " + f.Known()}
		}
		if wrong := m.Set(to.FieldByIndex(m.Index), all[name]); wrong != nil {
			return wrong.In("." + name)
		}
	}
	return f.checkInputs(to, all)
}

// Known lists the object's valid field names for an error message.
func (f *Form) Known() string {
	var names []string
	for _, m := range f.Members {
		names = append(names, m.Name)
	}
	return "use " + cmp.Or(strings.Join(names, ", "), "none")
}

func (f *Form) appendStruct(b []byte, v reflect.Value) []byte {
	b = append(b, '{')
	for i, m := range f.Members {
		b = append(append(append(comma(b, i), '"'), m.Name...), '"', ':')
		b = m.Append(b, v.FieldByIndex(m.Index))
	}
	return append(b, '}')
}

// ListOf returns the form of a struct whose only field is a slice.
func ListOf(name string, item *Form) *Form {
	f := &Form{Schema: object{"type": "object"},
		Members: []Member{{Form: sliceForm(item), Name: name, Index: []int{0}}}}
	f.Read, f.Append = f.readStruct, f.appendStruct
	return f
}
