package route

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// Empty is a request or reply without fields.
type Empty struct{}

// File is the reply type of a route that does not respond with JSON.
type File struct{}

// ID is a grid.ID that travels as a UUID.
type ID grid.ID

// String formats the id as a UUID.
func (id ID) String() string { return grid.ID(id).String() }

// MarshalText formats the id as a UUID.
func (id ID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText parses a UUID. Empty text is the zero id.
func (id *ID) UnmarshalText(text []byte) error {
	parsed, err := grid.ParseID(cmp.Or(strings.ToLower(string(text)), ID{}.String()))
	*id = ID(parsed)
	return err
}

// Int64 is an integer that travels as a string, also inside maps and slices.
type Int64 int64

// MarshalText formats the integer in decimal.
func (n Int64) MarshalText() ([]byte, error) { return strconv.AppendInt(nil, int64(n), 10), nil }

// UnmarshalText parses a decimal integer.
func (n *Int64) UnmarshalText(text []byte) error {
	parsed, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return fmt.Errorf("%.32q is not a 64-bit integer", text)
	}
	*n = Int64(parsed)
	return nil
}

// PageMax is the maximum number of items in one page of an admin API list.
const PageMax = 100

const pageDefault = 50

// Page is embedded in the request for a list. Handlers receive a Limit from 1 to PageMax.
type Page struct {
	Limit  int    `json:"limit,omitempty"`
	Cursor string `json:"cursor,omitempty"` // from the previous reply
}

func (p *Page) checkLimit() error {
	if p.Limit = cmp.Or(p.Limit, pageDefault); p.Limit < 0 || p.Limit > PageMax {
		return invalid("limit must be from 1 to %d", PageMax)
	}
	return nil
}

// Field describes a field of a request or reply.
type Field struct {
	Name     string // the name in JSON
	Type     reflect.Type
	Optional bool // the tag has omitempty or omitzero
	Quoted   bool // the tag has the option "string"

	index []int
	audit string
}

// FieldsOf returns the JSON fields of a struct type, including the fields of embedded structs.
func FieldsOf(t reflect.Type) (all []Field) {
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.IsExported() && !f.Anonymous && name != "-" {
			all = append(all, Field{cmp.Or(name, f.Name), f.Type, strings.Contains(options, "omit"),
				strings.Contains(options, "string"), f.Index, f.Tag.Get("audit")})
		}
	}
	return all
}

// replaceNils replaces the nil slices and maps in v with empty ones. It copies whatever v points
// to, because a handler may return shared data.
func replaceNils(v reflect.Value) {
	switch t := v.Type(); {
	case t.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			replaceNils(field)
		}
	case !v.CanSet():
	case t.Kind() == reflect.Pointer && !v.IsNil():
		v.Set(copyWithoutNils(v.Elem()).Addr())
	case t.Kind() == reflect.Slice && (v.IsNil() || t.Elem().Kind() != reflect.Uint8):
		v.Set(reflect.AppendSlice(reflect.MakeSlice(t, 0, v.Len()), v))
		for i := range v.Len() {
			replaceNils(v.Index(i))
		}
	case t.Kind() == reflect.Map:
		copied := reflect.MakeMap(t)
		for key, value := range v.Seq2() {
			copied.SetMapIndex(key, copyWithoutNils(value))
		}
		v.Set(copied)
	}
}

func copyWithoutNils(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	replaceNils(copied)
	return copied
}
