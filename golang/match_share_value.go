package golang

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid/share"
)

// encoding/json refuses NaN and the infinities, and a float cannot be null. They are therefore
// replaced with a number that no game uses, and that number with null.
const (
	standIn     = -1.23457e-37
	standInText = "-1.23457e-37"
)

// reader returns a function that writes v as a shared part.
func reader(v any) func(*share.Writer) {
	return func(w *share.Writer) {
		text, err := json.Marshal(v)
		if err == nil {
			w.JSON(text)
			return
		}
		finite := finiteCopier{}.copy(reflect.ValueOf(v), 0)
		text, otherErr := json.Marshal(finite.Interface())
		if otherErr != nil {
			w.Fail("%.500s: %v", locate(finite, map[reference]bool{}), otherErr)
			return
		}
		if !w.HasWarned() {
			w.Warn("%.500s is not finite, which players get as null",
				locate(reflect.ValueOf(v), map[reference]bool{}))
		}
		w.JSON(bytes.ReplaceAll(text, []byte(standInText), []byte("null")))
	}
}

// reference identifies a pointer, map or slice.
type reference struct {
	reflect.Type
	address uintptr
	length  int
}

func referenceTo(v reflect.Value) (_ reference, is bool) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Map:
		return reference{v.Type(), v.Pointer(), 0}, true
	case reflect.Slice:
		return reference{v.Type(), v.Pointer(), v.Len()}, true
	}
	return reference{}, false
}

// finiteCopier copies values with standIn for the numbers that are not finite. It holds the copy of
// each reference, so that cycles end.
type finiteCopier map[reference]reflect.Value

func (c finiteCopier) copy(v reflect.Value, depth int) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	c.replace(copied, depth)
	return copied
}

// replace changes v, but none of the memory that it shares with the original.
func (c finiteCopier) replace(v reflect.Value, depth int) {
	switch {
	case depth > 3*share.DepthMax: // a level of JSON may be a struct, a pointer and an interface
	case v.Kind() == reflect.Struct:
		for f, x := range v.Fields() {
			if (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
				c.replace(x, depth+1)
			}
		}
	case !v.CanSet() || v.IsZero():
	case v.CanFloat():
		if x := v.Float(); math.IsNaN(x) || math.IsInf(x, 0) {
			v.SetFloat(standIn)
		}
	case v.Kind() == reflect.Interface:
		v.Set(c.copy(v.Elem(), depth+1))
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			c.replace(v.Index(i), depth+1)
		}
	default:
		if r, is := referenceTo(v); is {
			v.Set(c.copyReference(r, v, depth+1))
		}
	}
}

func (c finiteCopier) copyReference(r reference, v reflect.Value, depth int) reflect.Value {
	if known, found := c[r]; found {
		return known
	}
	switch v.Kind() {
	case reflect.Pointer:
		c[r] = reflect.New(v.Type().Elem())
		c[r].Elem().Set(v.Elem())
		c.replace(c[r].Elem(), depth)
	case reflect.Map:
		c[r] = reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, x := range v.Seq2() {
			c[r].SetMapIndex(key, c.copy(x, depth))
		}
	default:
		c[r] = reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(c[r], v)
		for i := range v.Len() {
			c.replace(c[r].Index(i), depth)
		}
	}
	return c[r]
}

// locate returns the path at which v cannot be marshalled. The errors of encoding/json have none.
func locate(v reflect.Value, open map[reference]bool) string {
	if r, is := referenceTo(v); is {
		if open[r] || len(open) > share.DepthMax {
			return ""
		}
		open[r] = true
	}
	fails := func(x reflect.Value) bool {
		_, err := json.Marshal(x.Interface())
		return err != nil
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return locate(v.Elem(), open)
	case reflect.Map, reflect.Slice, reflect.Array:
		for key, x := range v.Seq2() {
			if !fails(x) {
				continue
			} else if v.Kind() == reflect.Map {
				return fmt.Sprintf(".%v%s", key, locate(x, open))
			}
			return fmt.Sprintf("[%v]%s", key, locate(x, open))
		}
	case reflect.Struct:
		for f, x := range v.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if f.IsExported() && name != "-" && fails(x) {
				return "." + cmp.Or(name, f.Name) + locate(x, open)
			}
		}
	}
	return ""
}
