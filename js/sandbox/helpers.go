package sandbox

import (
	_ "embed" // for helpers.js

	"github.com/dop251/goja"
)

// helpersName is the file name of helpers.js in stack traces.
const helpersName = "<native>"

//go:embed helpers.js
var helpersSource string

func compileHelpers() (*Program, error) { return Compile(helpersName, helpersSource, nil) }

// helper returns a function of helpers.js.
func (vm *VM) helper(name string) native {
	if vm.helpers == nil {
		p, err := vm.host.helpers()
		vm.stop(err)
		all, err := vm.RunProgram(p.code)
		vm.stop(err)
		vm.helpers = all.(*goja.Object)
	}
	return callable(vm.helpers.Get(name))
}
