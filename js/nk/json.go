package nk

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/js/sandbox"
)

// depthMax is how deeply objects and arrays may be nested in a value that is converted to or from
// JSON. It also ends the conversion of a value that contains itself.
const depthMax = 100

// DecodeJSON implements nk.VM.
func (vm *VM) DecodeJSON(text string) (nk.Value, error) {
	return vm.wrapResult(vm.parseJSON([]byte(text)))
}

// parseJSON converts JSON text to a JavaScript value. It does not use JSON.parse, because a script
// can replace that function.
func (vm *VM) parseJSON(text []byte) (goja.Value, error) {
	if !json.Valid(text) {
		return nil, json.Unmarshal(text, new(struct{})) // describes the syntax error
	}
	r := sandbox.JSONReader{Runtime: vm.rt, Tokens: text, Spend: vm.Spend}
	if v := r.Read(depthMax); v != nil {
		return v, nil
	}
	return nil, fmt.Errorf("the value is nested more than %d levels deep", depthMax)
}

// EncodeJSON implements nk.VM. It follows Nakama rather than JSON.stringify: keys are sorted,
// undefined becomes null, a Set becomes a list, a Map becomes a list of pairs, and toJSON methods
// are not called. A function is always an error.
func (vm *VM) EncodeJSON(v nk.Value, limit int, _ bool) ([]byte, error) {
	e := encoder{vm: vm, limit: limit, out: make([]byte, 0, 128)}
	e.value(v, 0)
	return e.out, e.err
}

// Inspect is like EncodeJSON, for showing a value to a test. It writes "[circular]" for an object
// inside itself, and a description such as "[function]" for other values that JSON cannot hold.
func (vm *VM) Inspect(v goja.Value, limit int) ([]byte, error) {
	e := encoder{vm: vm, limit: limit, enclosing: make(map[*goja.Object]bool)}
	e.value(vm.Wrap(v), 0)
	return e.out, e.err
}

// InspectKeyed is like Inspect, but writes a Map as an object.
func (vm *VM) InspectKeyed(v goja.Value, limit int) ([]byte, error) {
	e := encoder{vm: vm, limit: limit, enclosing: make(map[*goja.Object]bool), keyed: true}
	e.value(vm.Wrap(v), 0)
	return e.out, e.err
}

// encoder writes JSON until the first error.
type encoder struct {
	vm    *VM
	limit int
	out   []byte
	err   error
	keyed bool // a Map becomes an object

	enclosing map[*goja.Object]bool // the objects that are being written; nil except in Inspect
}

// unsupported handles a value that JSON cannot hold. Only Inspect accepts it, as the placeholder.
func (e *encoder) unsupported(what, placeholder string) {
	if e.enclosing == nil {
		e.err = errors.New("JSON cannot hold " + what)
	}
	e.write(`"[` + placeholder + `]"`)
}

func (e *encoder) write(text string) {
	e.vm.Spend(1 + len(text)/16)
	if e.err == nil && len(e.out)+len(text) > e.limit {
		e.err = fmt.Errorf("the value has more than %d bytes as JSON", e.limit)
	}
	if e.err == nil {
		e.out = append(e.out, text...)
	}
}

// marshal writes a Go value as JSON. The size argument is a lower bound on the output's length,
// used to reject an oversized value before encoding it.
func (e *encoder) marshal(v any, size int) {
	if size > e.limit {
		e.err = fmt.Errorf("the value has more than %d bytes as JSON", e.limit)
	} else if text, err := json.Marshal(v); err != nil {
		e.err = err
	} else {
		e.write(string(text))
	}
}

// quote writes a string. A short one needs no allocation.
func (e *encoder) quote(text string) {
	var buffer [64]byte
	if len(text) > len(buffer) {
		e.marshal(text, len(text))
	} else {
		e.write(pack.View(jsonscan.AppendMarshaled(buffer[:0], text)))
	}
}

func (e *encoder) value(v nk.Value, depth int) {
	native := Unwrap(v)
	o, isObject := native.(*goja.Object)
	if isObject && e.enclosing != nil {
		if e.enclosing[o] {
			e.write(`"[circular]"`)
			return
		}
		e.enclosing[o] = true
		defer delete(e.enclosing, o)
	}
	switch {
	case e.err != nil:
	case v.Kind == nk.KindString:
		e.quote(v.Text())
	case math.IsNaN(v.Number) || math.IsInf(v.Number, 0):
		e.unsupported("the number "+native.String(), native.String())
	case v.Kind <= nk.KindNumber || goja.IsBigInt(native):
		e.write(native.String())
	case v.Kind == nk.KindFunction || !isObject:
		e.unsupported("a function or a symbol", "function")
	case depth == depthMax:
		e.err = fmt.Errorf("the value contains itself or is more than %d levels deep", depthMax)
	case e.keyed && sandbox.Kind(o) == "map":
		e.entries(o, depth+1)
	case v.Kind == nk.KindTable && !v.IsArray():
		e.object(o, depth+1)
	case o.ExportType() == dateType:
		if at, valid := o.Export().(time.Time); valid {
			e.marshal(at.UTC(), 0)
		} else {
			e.write("null")
		}
	case o.ExportType() == bytesType:
		data, _ := v.Bytes()
		e.marshal(data, len(data))
	case v.IsArray() || o.ExportType().Kind() == reflect.Slice:
		e.list(o, depth+1)
	default:
		e.unsupported("a Proxy, ArrayBuffer, RegExp or similar object", "object")
	}
}

func (e *encoder) object(o *goja.Object, depth int) {
	names := o.Keys()
	e.vm.Spend(len(names))
	slices.Sort(names)
	e.write("{")
	for i := 0; i < len(names) && e.err == nil; i++ {
		if i > 0 {
			e.write(",")
		}
		e.quote(names[i])
		e.write(":")
		e.value(e.vm.Wrap(o.Get(names[i])), depth)
	}
	e.write("}")
}

func (e *encoder) entries(o *goja.Object, depth int) {
	separator := ""
	e.write("{")
	for key, v := range sandbox.Entries(o) {
		if e.err != nil {
			break
		}
		e.write(separator)
		e.quote(key.String())
		e.write(":")
		e.value(e.vm.Wrap(v), depth)
		separator = ","
	}
	e.write("}")
}

// list writes an array, a typed array, a Set or a Map.
func (e *encoder) list(o *goja.Object, depth int) {
	separator := ""
	element := func(v goja.Value) bool {
		e.write(separator)
		e.value(e.vm.Wrap(v), depth)
		separator = ","
		return e.err == nil
	}
	e.write("[")
	if t := (table{e.vm, o}); !t.IsArray() {
		e.vm.rt.ForOf(o, element)
	} else {
		for i, n := 0, t.Len(); i < n && element(o.GetIdx(int64(i))); {
			i++
		}
	}
	e.write("]")
}
