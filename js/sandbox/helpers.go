package sandbox

import (
	_ "embed" // for helpers.js
	"strings"

	"github.com/dop251/goja"
)

//go:embed helpers.js
var helpersSource string

// compileHelpers compiles helpers.js. Its source map reports every position as line 0, which marks
// built-in code, so errors point to the calling script instead.
func compileHelpers() (*Program, error) {
	lines := "AADA" + strings.Repeat(";AAAA", strings.Count(helpersSource, "\n"))
	return Compile("native", helpersSource,
		[]byte(`{"version":3,"sources":["native"],"mappings":"`+lines+`"}`))
}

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
