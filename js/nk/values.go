package nk

import (
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/nk"
)

// elementsMax is the length of the longest array that a function accepts as a list. A sparse array
// can be billions of elements long without using memory.
const elementsMax = 1 << 20

// The Go types to which goja exports special objects. A script cannot fake these.
var (
	bufferType = reflect.TypeFor[goja.ArrayBuffer]()
	bytesType  = reflect.TypeFor[[]byte]() // Uint8Array
	proxyType  = reflect.TypeFor[goja.Proxy]()
	dateType   = reflect.TypeFor[time.Time]()
)

// Wrap returns the language-neutral view of a JavaScript value, without copying it. Both null and
// undefined have the kind nil.
func (vm *VM) Wrap(v goja.Value) nk.Value {
	if v == nil || goja.IsUndefined(v) || goja.IsNull(v) {
		return nk.Value{}
	}
	out := nk.Value{Kind: nk.KindOther, Truthy: v.ToBoolean(), Native: v}
	switch o, isObject := v.(*goja.Object); {
	case goja.IsString(v):
		out.Kind = nk.KindString
	case goja.IsNumber(v):
		out.Kind, out.Number = nk.KindNumber, v.ToFloat()
	case !isObject:
		if v.ExportType().Kind() == reflect.Bool {
			out.Kind = nk.KindBool
		}
	case o.ExportType() == bufferType || o.ExportType() == bytesType:
		out.Native = buffer{o}
	default:
		if out.Kind = objectKind(o); out.Kind == nk.KindTable {
			out.Table = table{vm, o}
		}
	}
	return out
}

// objectKind returns KindTable for an array or an object whose data is in its properties. That
// excludes proxies, dates, maps, sets, typed arrays and boxed primitives.
func objectKind(o *goja.Object) nk.Kind {
	if _, ok := goja.AssertFunction(o); ok {
		return nk.KindFunction
	}
	if t := o.ExportType(); t != proxyType && t != dateType {
		class := o.ClassName()
		if class == "Array" || class == "Error" || class == "Object" && t.Kind() != reflect.Slice {
			return nk.KindTable
		}
	}
	return nk.KindOther
}

// Unwrap returns the JavaScript value behind v. The nil value becomes null.
func Unwrap(v nk.Value) goja.Value {
	switch native := v.Native.(type) {
	case buffer:
		return native.Object
	case goja.Value:
		return native
	}
	return goja.Null()
}

// buffer is an ArrayBuffer or a Uint8Array. It provides the content for nk.Value.Bytes.
type buffer struct{ *goja.Object }

func (b buffer) Bytes() []byte {
	content := b.Export()
	if whole, ok := content.(goja.ArrayBuffer); ok {
		return whole.Bytes()
	}
	return content.([]byte)
}

// table implements nk.Table.
type table struct {
	vm *VM
	o  *goja.Object
}

func (t table) Field(name string) nk.Value { return t.read(t.o.Get(t.vm.camelCase(name))) }
func (t table) Index(i int) nk.Value       { return t.read(t.o.GetIdx(int64(i))) }
func (t table) IsArray() bool              { return t.o.ClassName() == "Array" }

// read wraps a value read from the table, and charges the script's instruction budget for it.
// Strings are charged by length, because a list can refer to one long string many times.
func (t table) read(v goja.Value) nk.Value {
	steps := 1
	if s, ok := v.(goja.String); ok {
		steps += s.Length() / 16
	}
	t.vm.Spend(steps)
	return t.vm.Wrap(v)
}

func (t table) Len() int {
	if !t.IsArray() {
		return 0
	}
	n := t.o.Get("length").ToInteger()
	if n > elementsMax {
		panic(t.vm.rt.NewTypeError("an array has %d elements: at most %d", n, elementsMax))
	}
	return int(n)
}

// position is the state of an iteration over an object or array. Next stores it in each key that it
// returns.
type position struct {
	names        []string // an object's keys, or nil for an array
	index, count int
}

func (p position) String() string {
	if p.names == nil {
		return strconv.Itoa(p.index)
	}
	return p.names[p.index]
}

func (t table) Next(after nk.Value) (key, v nk.Value) {
	p, started := after.Native.(position)
	if started {
		p.index++
	} else if p.count = t.Len(); !t.IsArray() {
		p.names = t.o.Keys()
		p.count = len(p.names)
		t.vm.Spend(p.count)
	}
	switch {
	case p.index >= p.count:
		return key, v
	case p.names == nil:
		return nk.Value{Kind: nk.KindNumber, Number: float64(p.index), Native: p}, t.Index(p.index)
	}
	return nk.Value{Kind: nk.KindString, Native: p}, t.read(t.o.Get(p.String()))
}

func (t table) AppendValues(to []nk.Value) []nk.Value {
	for key, v := t.Next(nk.Value{}); key.Kind != nk.KindNil; key, v = t.Next(key) {
		to = append(to, v)
	}
	return to
}

// ToValue creates a JavaScript value from a map[string]any, or from one of the types that
// nk.VM.Convert accepts. A []byte becomes an ArrayBuffer that shares its memory.
func (vm *VM) ToValue(v any) (_ goja.Value, err error) {
	switch v := v.(type) {
	case nil, bool, int, int64, float64, string, time.Time:
		return vm.rt.ToValue(v), nil
	case nk.ByteArray:
		return vm.rt.ToValue([]byte(v)), nil
	case []byte:
		return vm.rt.ToValue(vm.rt.NewArrayBuffer(v)), nil
	case buffer:
		return v.Object, nil
	case nk.ByLanguage:
		return vm.ToValue(v.JavaScript)
	case nk.JSON:
		if v == "" {
			return vm.rt.NewObject(), nil
		}
		return vm.parseJSON([]byte(v))
	case nk.Record:
		return vm.newObject(v, true)
	case nk.Dictionary:
		return vm.newObject(v, false)
	case map[string]any:
		return vm.newObject(nk.NewDictionary(v), false)
	case []any:
		elements := make([]any, len(v))
		for i := range v {
			if elements[i], err = vm.ToValue(v[i]); err != nil {
				return nil, err
			}
		}
		return vm.rt.NewArray(elements...), nil
	}
	return v.(goja.Value), nil
}

func (vm *VM) newObject(fields []nk.Field, isRecord bool) (goja.Value, error) {
	o := vm.rt.NewObject()
	for _, f := range fields {
		if isRecord {
			if both, ok := f.Value.(nk.ByLanguage); ok {
				f.Value = both.JavaScript
			}
			if f.Value == nil {
				continue
			}
			f.Name = vm.camelCase(f.Name)
		}
		v, err := vm.ToValue(f.Value)
		if err != nil {
			return nil, err
		}
		define(o, f.Name, v)
	}
	return o, nil
}

// namesMax limits the field names that a VM remembers.
const namesMax = 256

// camelCase returns the JavaScript spelling of one of the API's field names.
func (vm *VM) camelCase(name string) string {
	if !strings.Contains(name, "_") {
		return name
	}
	spelled, known := vm.names[name]
	if !known {
		if spelled = nakama.CamelCase(name); len(vm.names) < namesMax {
			vm.names[name] = spelled
		}
	}
	return spelled
}

// define creates an ordinary property. Unlike an assignment it runs no setter, so the name
// "__proto__" cannot change the object's prototype.
func define(o *goja.Object, name string, v goja.Value) {
	_ = o.DefineDataProperty(name, v, goja.FLAG_TRUE, goja.FLAG_TRUE, goja.FLAG_TRUE)
}
