package sandbox

import (
	"cmp"
	"strings"
	"unsafe"

	"github.com/dop251/goja"
	"github.com/dop251/goja/ast"
)

// declarations holds the identifier with which each function or class is declared. The key is the
// address of its source text, which goja's functions share with the syntax tree.
type declarations map[*byte]*ast.Identifier

// add records a node if it declares a function or class. The name is nil, or a variable that the
// node initializes.
func (d declarations) add(node any, name *ast.Identifier) {
	var source string
	var own *ast.Identifier
	switch n := node.(type) {
	case *ast.Binding:
		variable, _ := n.Target.(*ast.Identifier)
		d.add(n.Initializer, variable)
	case *ast.CallExpression: // esbuild's wrapper that keeps a function's name
		if f, ok := n.Callee.(*ast.Identifier); ok && f.Name == "__name" &&
			len(n.ArgumentList) > 0 {
			d.add(n.ArgumentList[0], name)
		}
	case *ast.FunctionLiteral:
		source, own = n.Source, n.Name
	case *ast.ClassLiteral:
		source, own = n.Source, n.Name
	case *ast.ArrowFunctionLiteral:
		source = n.Source
	}
	if name = cmp.Or(name, own); name != nil && source != "" {
		d[unsafe.StringData(source)] = name
	}
}

// Declaration returns the name and file that a function or class had before it was bundled. A
// bundler adds a suffix to a name that several files use. The file is empty for methods and
// anonymous functions, and if the program has no source map.
func (vm *VM) Declaration(f *goja.Object) (name, file string) {
	source, _ := Closure(f)
	p := vm.program
	id := p.declared[unsafe.StringData(source)]
	if id == nil {
		return "", ""
	}
	at := p.lines.Position(int(id.Idx) - p.lines.Base())
	file, name, _, _, _ = p.positions.Source(at.Line, at.Column)
	if name == "" || !strings.HasPrefix(id.Name.String(), name) {
		name = id.Name.String()
	}
	return name, file
}
