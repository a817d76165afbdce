package js

import (
	"encoding/binary"
	"io"
	"math/rand/v2"
	"reflect"
	"time"
	"uuid"

	"github.com/dop251/goja"
)

// randomBytesMax is the limit of crypto.getRandomValues in browsers.
const randomBytesMax = 65536

// defineWebGlobals defines the globals of browsers and Node.js that need the server's help.
func (v *vm) defineWebGlobals() {
	v.Runtime.SetRandSource(rand.New(&v.dice).Float64)
	crypto := v.Runtime.NewObject()
	v.method(crypto, "getRandomValues", v.getRandomValues)
	v.method(crypto, "randomUUID", func(goja.FunctionCall) goja.Value {
		var id uuid.UUID
		_, _ = io.ReadFull(&v.dice, id[:]) // never fails
		id[6] = id[6]&0x0f | 4<<4          // set the UUID version to 4
		id[8] = id[8]&0x3f | 0x80          // set the standard UUID variant bits
		return v.Runtime.ToValue(id.String())
	})
	// The origin is the same in every VM, so that a saved time stays valid on another node.
	performance := v.Runtime.NewObject()
	v.set(performance, "timeOrigin", 0)
	v.method(performance, "now", func(goja.FunctionCall) goja.Value {
		now := v.Module().TimeOn(time.Now)
		return v.Runtime.ToValue(float64(now.UnixMicro()) / 1000)
	})
	global := v.Runtime.GlobalObject()
	v.set(global, "crypto", crypto)
	v.set(global, "performance", performance)
	v.method(global, "structuredClone", v.StructuredClone)
}

func (v *vm) getRandomValues(c goja.FunctionCall) goja.Value {
	array := c.Argument(0)
	if !holdsIntegers(array.ExportType()) {
		panic(v.Runtime.NewTypeError("crypto.getRandomValues needs a typed array of integers"))
	}
	integers := array.Export() // shares the array's memory
	size := binary.Size(integers)
	if size > randomBytesMax {
		v.throw("crypto.getRandomValues fills at most %d bytes, not %d", randomBytesMax, size)
	}
	v.Spend(1 + size/16)
	_ = binary.Read(&v.dice, binary.LittleEndian, integers) // never fails
	return array
}

func holdsIntegers(t reflect.Type) bool {
	if t == nil || t.Kind() != reflect.Slice {
		return false
	}
	element := reflect.Zero(t.Elem())
	return element.CanInt() || element.CanUint()
}
