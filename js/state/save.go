package state

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/js/sandbox"
)

// Save serializes a value into at most limit bytes.
func (c *Codec) Save(v goja.Value, limit int) (_ []byte, err error) {
	defer catch(&err)
	s := &saver{Codec: c, limit: limit, at: place{parent: -1},
		out:       pack.AppendString(make([]byte, 0, withSlack(c.lastBytes)), format),
		objects:   make([]savedObject, 0, withSlack(c.lastObjects)),
		positions: make(map[*goja.Object]int, withSlack(c.lastObjects))}
	s.value(v)
	for i := 0; i < len(s.objects); i++ {
		if s.at = (place{parent: i}); s.objects[i].copied {
			s.body(s.objects[i].Object)
		}
	}
	s.at.parent = -1
	s.reserve(0)
	c.lastBytes = len(s.out)
	c.lastObjects = len(s.objects)
	return s.out, nil
}

// withSlack returns room for a state that has grown a little since it was last saved.
func withSlack(size int) int { return size + size/8 }

type saver struct {
	*Codec
	limit     int
	out       []byte
	objects   []savedObject
	positions map[*goja.Object]int // indexes into objects
	at        place                // location of the value being saved, for error messages
}

type savedObject struct {
	*goja.Object
	at     place
	copied bool
}

// A place locates a value by its parent object and its property name or array index. It is used to
// show the value's path in errors.
type place struct {
	parent, index int
	name          string
}

// prototypeName stands for an object's prototype in a property path.
const prototypeName = "[[Prototype]]"

func (s *saver) fail(format string, args ...any) {
	const shown = 200 // approximate limit on the property path in the message, in bytes
	path := ""
	for at := s.at; at.parent >= 0 && len(path) < shown; at = s.objects[at.parent].at {
		if at.name == "" {
			path = fmt.Sprintf("[%d]%s", at.index, path)
		} else {
			path = fmt.Sprintf(".%.*s%s", shown, at.name, path)
		}
	}
	if path != "" {
		format, args = format+" (at %q)", append(args, strings.TrimPrefix(path, "."))
	}
	panic(failure{fmt.Errorf(format, args...)})
}

// reserve checks that n more bytes fit, and charges the call for them.
func (s *saver) reserve(n int) {
	if len(s.out)+n > s.limit {
		s.fail("it has more than %d bytes", s.limit)
	}
	s.vm.Spend(1 + n/16)
}

func (s *saver) numbers(all ...int64) {
	for _, n := range all {
		s.out = pack.AppendInt(s.out, n)
	}
}

// texts writes a number followed by strings.
func (s *saver) texts(first int, all ...string) {
	s.numbers(int64(first))
	for _, text := range all {
		s.reserve(len(text))
		s.out = pack.AppendBytes(s.out, []byte(text))
	}
}

func (s *saver) endList() { s.out = pack.AppendNil(s.out) }

func (s *saver) value(v goja.Value) {
	s.reserve(1)
	switch v := v.(type) {
	case nil:
		s.numbers(tagUndefined)
	case *goja.Object:
		s.object(v)
	case *goja.Symbol:
		s.fail("a symbol cannot be saved")
	case goja.String:
		if text := v.String(); !strings.Contains(text, "\uFFFD") {
			s.texts(tagString, text)
			return
		}
		s.reserve(v.Length())
		s.numbers(tagUTF16)
		for i := range v.Length() {
			s.numbers(int64(v.CharAt(i)))
		}
		s.endList()
	default:
		s.exported(v)
	}
}

// exported writes a primitive or a wrapped Go value.
func (s *saver) exported(v goja.Value) {
	switch x := v.Export().(type) {
	case bool:
		s.numbers(tagBool, v.ToInteger())
	case int64:
		s.numbers(tagInt, x)
	case float64:
		s.numbers(tagFloat, int64(math.Float64bits(x)))
	case *big.Int:
		s.texts(tagBigInt, x.Text(16))
	case time.Time:
		s.numbers(tagGoTime, x.UnixMicro())
	case []byte:
		s.texts(tagGoBytes, string(x))
	case error: // the "value" of an error that nk has thrown
		s.texts(tagString, x.Error())
	case nil:
		if goja.IsNull(v) {
			s.numbers(tagNull)
		} else {
			s.numbers(tagUndefined)
		}
	default:
		s.fail("a value that the server created cannot be saved")
	}
}

func (s *saver) object(o *goja.Object) {
	if position, seen := s.positions[o]; seen {
		s.numbers(tagAgain, int64(position))
	} else if o == nil {
		s.numbers(tagNull)
	} else if strings.HasPrefix(sandbox.Kind(o), "objectGo") {
		s.exported(o)
	} else {
		r, named := s.referenceTo(o, s.at.name == prototypeName)
		if named {
			s.texts(r.tag, r.name, r.member)
		} else {
			s.header(o)
		}
		s.positions[o], s.objects = len(s.objects), append(s.objects, savedObject{o, s.at, !named})
	}
}

// header writes what is needed to create an object without its members.
func (s *saver) header(o *goja.Object) {
	switch sandbox.Kind(o) {
	case "base":
		s.numbers(tagObject)
	case "array":
		s.numbers(tagArray, o.Get("length").ToInteger())
	case "arrayBuffer":
		s.texts(tagBuffer, pack.View(o.Export().(goja.ArrayBuffer).Bytes()))
	case "map":
		s.construct("Map")
	case "set":
		s.construct("Set")
	case "error":
		s.construct("Error")
	case "date":
		s.construct("Date", o.ToNumber())
	case "regexp":
		s.construct("RegExp", o.Get("source"), o.Get("flags"))
	case "dataView":
		s.construct("DataView", o.Get("buffer"), o.Get("byteOffset"), o.Get("byteLength"))
	case "typedArray":
		s.construct(fmt.Sprint(o.GetSymbol(goja.SymToStringTag)),
			o.Get("buffer"), o.Get("byteOffset"), o.Get("length"))
	case "script", "boundFunc", "nativeFunc":
		s.fail("a closure cannot be saved: use a function or class declared at the top level")
	default:
		s.fail("an object of type %v cannot be saved",
			cmp.Or[any](o.GetSymbol(goja.SymToStringTag), sandbox.Kind(o)))
	}
}

func (s *saver) construct(class string, args ...goja.Value) {
	index := slices.Index(constructors, class)
	s.numbers(tagNew, int64(index))
	for _, v := range args {
		if o, ok := v.(*goja.Object); index < 0 || ok && sandbox.Kind(o) != "arrayBuffer" {
			s.fail("this %s cannot be saved", class)
		}
		s.value(v)
	}
	s.endList()
}

func (s *saver) body(o *goja.Object) {
	s.at.name = prototypeName
	s.object(o.Prototype())
	s.at.name = ""
	if kind := sandbox.Kind(o); kind == "array" || kind == "map" || kind == "set" {
		s.elements(o)
	}
	for name, p := range sandbox.Properties(o) {
		flags := 0
		for bit, set := range [...]bool{p.Writable, p.Configurable, p.Enumerable, p.Accessor} {
			if set {
				flags |= 1 << bit
			}
		}
		s.at.name = name
		if s.texts(flags, name); p.Accessor {
			s.object(p.Getter)
			s.object(p.Setter)
		} else {
			s.value(p.Value)
		}
	}
	s.endList()
	s.hiddenMembers(o)
}

func (s *saver) elements(o *goja.Object) {
	next := 0
	for i, v := range sandbox.Elements(o) {
		s.numbers(int64(i - next))
		s.at.index, next = i, i+1
		s.value(v)
	}
	for key, v := range sandbox.Entries(o) {
		s.value(key)
		s.value(v)
		s.at.index++
	}
	s.endList()
}

// hiddenMembers saves an object's private (#name) fields. It fails if the object has symbol keys,
// or is a class instance with data in a WeakMap.
func (s *saver) hiddenMembers(o *goja.Object) {
	s.at.name = "#private"
	left := sandbox.PrivateClasses(o)
	for p := o.Prototype(); left > 0 && p != nil; p = p.Prototype() {
		s.reserve(0)
		class := p.Get("constructor")
		if fields, found := sandbox.PrivateFields(o, class, false); found {
			s.value(class)
			s.numbers(int64(len(fields)))
			for _, v := range fields {
				s.value(v)
			}
			left--
		}
	}
	s.endList()
	if s.at = s.objects[s.at.parent].at; left > 0 || sandbox.IsWeakKey(o) && !s.isData(o) {
		s.fail("an object with data in a WeakMap cannot be saved; " +
			"compilers put #fields there for targets before ES2022")
	}
	if len(o.Symbols()) > 0 {
		s.fail("a property whose key is a symbol cannot be saved")
	}
}
