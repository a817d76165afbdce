package sandbox

import (
	"encoding/json"
	"strconv"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// JSONReader converts valid JSON to JavaScript values, several times faster than goja's parser.
type JSONReader struct {
	Runtime *goja.Runtime
	Tokens  jsonscan.Tokens
	Spend   func(steps int) // charges the work to the script; may be nil
}

// Read returns the next value, or nil if it has more than the given levels of nesting.
func (r *JSONReader) Read(levels int) goja.Value { return r.value(r.next(), levels) }

func (r *JSONReader) next() []byte {
	token := r.Tokens.Next()
	if r.Spend != nil && !jsonscan.Closes(token) {
		r.Spend(1 + len(token)/16)
	}
	return token
}

func (r *JSONReader) value(token []byte, levels int) goja.Value {
	switch first := token[0]; {
	case first == '"':
		return r.Runtime.ToValue(jsonscan.Unquote(token))
	case first == 'n':
		return goja.Null()
	case first == 't' || first == 'f':
		return r.Runtime.ToValue(first == 't')
	case first != '{' && first != '[':
		n, _ := strconv.ParseFloat(string(token), 64) // too large a number becomes Infinity
		return r.Runtime.ToValue(n)
	case levels == 0:
		return nil
	case first == '{':
		return r.object(levels - 1)
	}
	elements := make([]any, 0, 8)
	for token = r.next(); !jsonscan.Closes(token); token = r.next() {
		v := r.value(token, levels-1)
		if v == nil {
			return nil
		}
		elements = append(elements, v)
	}
	return r.Runtime.NewArray(elements...)
}

func (r *JSONReader) object(levels int) goja.Value {
	o := r.Runtime.NewObject()
	for name := r.next(); !jsonscan.Closes(name); name = r.next() {
		v := r.Read(levels)
		if v == nil {
			return nil
		}
		// Unlike an assignment, this cannot run the setter of "__proto__".
		_ = o.DefineDataProperty(jsonscan.Unquote(name), v,
			goja.FLAG_TRUE, goja.FLAG_TRUE, goja.FLAG_TRUE)
	}
	return o
}

// parseJSON checks the depth and size of the text before it is parsed recursively.
func parseJSON(vm *VM, c goja.FunctionCall, f native) goja.Value {
	text, depth, quoted := vm.textArgument(&c, 0), 0, false
	bytes := len(text)
	for i := 0; i < len(text); i++ {
		switch b := text[i]; {
		case b == '"':
			quoted = !quoted
		case b == '\\':
			i++
		case quoted:
		case b == '[' || b == '{':
			if depth, bytes = depth+1, bytes+objectBytes; depth > nestingMax {
				vm.stop(ErrDepth)
			}
		case b == ']' || b == '}':
			depth--
		case b == ',' || b == ':':
			bytes += elementBytes
		}
	}
	vm.allocate(float64(bytes))
	var value goja.Value
	if r := (JSONReader{Runtime: vm.Runtime, Tokens: []byte(text)}); json.Valid(r.Tokens) {
		value = r.Read(nestingMax)
	} else { // let goja throw its SyntaxError
		value = f(goja.FunctionCall{This: c.This, Arguments: c.Arguments[:1]})
	}
	if callable(c.Argument(1)) == nil {
		return value
	}
	setArgument(&c, 0, value)
	return vm.polyfill("revive")(c)
}

// stringify passes JSON.stringify a replacer function that checks each value before it is written.
func stringify(vm *VM, c goja.FunctionCall, f native) goja.Value {
	replacer, indent := callable(c.Argument(1)), 0
	if replacer == nil && self(c.Argument(1)) != nil {
		replacer = callable(vm.polyfill("pick")(goja.FunctionCall{Arguments: c.Arguments[1:]}))
	}
	if c.Argument(2).ToBoolean() {
		indent = 1
	}
	var path []*goja.Object // the objects that are being written, outermost first
	setArgument(&c, 1, vm.function(func(c goja.FunctionCall) goja.Value {
		holder, v := c.This.(*goja.Object), c.Arguments[1]
		if replacer != nil {
			v = replacer(c)
		}
		for len(path) > 0 && path[len(path)-1] != holder {
			path = path[:len(path)-1]
		}
		length := 2 + indent*len(path) + shallowLength(v)
		if holder.ClassName() != "Array" {
			length += 3 + textLength(c.Arguments[0])
		}
		if o, ok := v.(*goja.Object); ok {
			if path = append(path, o); len(path) > nestingMax {
				vm.stop(ErrDepth)
			}
			if vm.fitKeys(o); o.ClassName() == "RawJSON" {
				length += textLength(o.Get("rawJSON"))
			}
		}
		vm.write(float64(length))
		vm.Spend(builtinSteps + length/stepBytes)
		return v
	}))
	return f(c)
}
