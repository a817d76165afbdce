package state

import (
	"reflect"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/js/sandbox"
)

// Share writes a value as a shared part. It reads plain objects and arrays itself, and passes other
// objects to encode.
//
// Normalize must follow in the same call. It skips the objects that Share has found to be normal,
// so that the state is walked only once.
func (c *Codec) Share(w *share.Writer, v goja.Value, encode func(goja.Value) ([]byte, error)) {
	(&sharer{c, w, encode, nil}).value(v)
}

type sharer struct {
	*Codec
	w      *share.Writer
	encode func(goja.Value) ([]byte, error)
	plain  *goja.Object // a built-in prototype
}

// value writes v, and reports whether Normalize would leave it as it is.
func (s *sharer) value(v goja.Value) (normal bool) {
	switch o, isObject := v.(*goja.Object); {
	case isObject && s.replaced(o):
	case isObject:
		// A part is an object of the state, or a selection of such objects.
		if normal = s.object(o) && !s.loaded[o]; normal && s.w.Depth() <= 1 {
			s.visited[o] = o
		}
		return normal
	case goja.IsNumber(v):
		s.w.Number(v.ToFloat())
	case goja.IsString(v):
		s.w.Text(v.String())
	case v == nil || goja.IsUndefined(v) || goja.IsNull(v):
		s.w.Null()
		return goja.IsNull(v)
	case v.ExportType().Kind() == reflect.Bool:
		s.w.Bool(v.ToBoolean())
	default:
		s.other(v)
	}
	return true
}

// replaced writes the result of the toJSON method of o's class, if it has one. Such a method often
// hides fields.
func (s *sharer) replaced(o *goja.Object) bool {
	class := o.Prototype()
	if class == nil || class == s.plain || sandbox.Kind(class) != "base" {
		s.plain = class
		return false
	}
	toJSON, found := goja.AssertFunction(class.Get("toJSON"))
	if !found {
		return false
	}
	s.w.CheckKeys()
	v, err := toJSON(o)
	if result, is := v.(*goja.Object); err != nil {
		panic(err)
	} else if is {
		s.object(result)
	} else {
		s.value(v)
	}
	return true
}

func (s *sharer) object(o *goja.Object) (normal bool) {
	switch normal = true; sandbox.Kind(o) {
	case "base":
		s.w.Object(o)
		for name, p := range sandbox.Properties(o) {
			if !p.Enumerable {
				normal = false
				s.vm.Spend(1)
				continue
			} else if !s.w.Key(name) {
				break
			} else if p.Accessor {
				s.w.CheckKeys()
				p.Value = o.Get(name)
			}
			normal = s.value(p.Value) && normal
		}
	case "array":
		s.w.Array(o)
		for i, n := int64(0), o.Get("length").ToInteger(); i < n && s.w.Index(int(i)); i++ {
			normal = s.value(o.GetIdx(i)) && normal
		}
		for range sandbox.Properties(o) {
			normal = false
			break
		}
	case "map", "set":
		s.w.Array(o)
		i := 0
		for key, v := range sandbox.Entries(o) {
			if i++; !s.w.Index(i - 1) {
				break
			} else if v != nil {
				key = s.vm.NewArray(key, v)
			}
			s.value(key)
		}
	default:
		s.other(o)
		return true
	}
	s.w.End()
	return normal
}

func (s *sharer) other(v goja.Value) {
	s.w.CheckKeys() // like a getter, encode can run code that reorders keys
	if text, err := s.encode(v); err != nil {
		s.w.Fail(": %v", err)
	} else {
		s.w.JSON(text)
	}
}
