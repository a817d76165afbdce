package sandbox

import "github.com/dop251/goja"

// parseJSON checks the depth and size of the text before goja parses it recursively.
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
	value := f(goja.FunctionCall{This: c.This, Arguments: c.Arguments[:1]})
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
