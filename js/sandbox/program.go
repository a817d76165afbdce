package sandbox

import (
	"fmt"
	"math/big"
	"reflect"
	"sync/atomic"

	"github.com/dop251/goja"
	"github.com/dop251/goja/ast"
	"github.com/dop251/goja/file"
	"github.com/dop251/goja/parser"
	"github.com/dop251/goja/token"
	"github.com/go-sourcemap/sourcemap"
)

// syntaxDepthMax is how deeply a program's syntax tree may be nested.
const syntaxDepthMax = 10_000

// Program is a compiled script. Any number of VMs may run it at once.
type Program struct {
	code     *goja.Program
	baseline atomic.Int64 // the memory of a VM that has loaded the program, once it is measured

	// These fields serve Declaration, and are nil without a source map.
	declared  declarations
	lines     *file.File // gives positions in the compiled text
	positions *sourcemap.Consumer
}

// Compile compiles a script in strict mode. The source map may be nil. Compile ignores
// sourceMappingURL comments, so it never reads a file.
func Compile(name, code string, sourceMap []byte) (_ *Program, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("compile %s: %w: %v", name, ErrInternal, p)
		}
	}()
	tree, err := parse(name, code)
	if err != nil {
		return nil, err
	}
	p := new(Program)
	if len(sourceMap) > 0 {
		if p.positions, err = sourcemap.Parse("", sourceMap); err != nil {
			return nil, fmt.Errorf("read the source map of %s: %w", name, err)
		}
		tree.File.SetSourceMap(p.positions)
		p.declared, p.lines = tree.declared, file.NewFile(name, code, tree.File.Base())
	}
	if p.code, err = goja.CompileAST(tree.Program, true); err != nil {
		return nil, err
	}
	instrument(p.code)
	return p, nil
}

// syntax is a parsed script.
type syntax struct {
	*ast.Program
	declared        declarations
	tooDeep         bool
	bigInts, powers bool // whether the script has BigInt literals, and powers or shifts
}

func parse(name, code string) (s syntax, err error) {
	if s.Program, err = goja.Parse(name, code, parser.WithDisableSourceMaps); err != nil {
		return s, err
	}
	s.declared = make(declarations)
	depth := 0
	Walk(s.Program, func(node any, children func()) {
		depth++
		if s.tooDeep = s.tooDeep || depth > syntaxDepthMax; !s.tooDeep {
			children()
			s.prepare(node)
			s.declared.add(node, nil)
		}
		depth--
	})
	if s.tooDeep {
		err = fmt.Errorf("%s: the code is nested more than %d levels deep", name, syntaxDepthMax)
	}
	return s, err
}

// Walk calls visit for each top-level node of a syntax tree. Calling children does the same for the
// nodes inside that node. goja has no visitor, so Walk uses reflection.
func Walk(tree *ast.Program, visit func(node any, children func())) {
	var walk func(reflect.Value)
	walk = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.Interface:
			walk(v.Elem())
		case reflect.Pointer:
			if !v.IsNil() {
				visit(v.Interface(), func() { walk(v.Elem()) })
			}
		case reflect.Slice:
			// A function's list of declarations repeats nodes of its body.
			repeats := v.Type() == reflect.TypeFor[[]*ast.VariableDeclaration]()
			for i := 0; i < v.Len() && !repeats; i++ {
				walk(v.Index(i))
			}
		case reflect.Struct:
			for _, field := range v.Fields() {
				walk(field)
			}
		}
	}
	walk(reflect.ValueOf(tree.Body))
}

// prepare disables constant folding for expressions that could take unbounded time to compile, such
// as 9n ** 9999999999n. It wraps the left operand in a comma expression, which goja never folds.
func (s *syntax) prepare(node any) {
	switch n := node.(type) {
	case *big.Int:
		s.bigInts = true
	case *ast.BinaryExpression:
		switch n.Operator {
		case token.EXPONENT, token.SHIFT_LEFT, token.SHIFT_RIGHT:
			s.powers = true
			fallthrough
		case token.LOGICAL_AND, token.LOGICAL_OR, token.COALESCE:
			n.Left = &ast.SequenceExpression{Sequence: []ast.Expression{n.Left}}
		}
	}
}
