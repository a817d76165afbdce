package sandbox

import (
	"fmt"

	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"
	"github.com/go-sourcemap/sourcemap"
)

// Program is a compiled script. Any number of VMs may run it at once.
type Program struct{ code *goja.Program }

// Compile compiles a script in strict mode. The source map may be nil. Compile ignores
// sourceMappingURL comments, so it never reads a file.
func Compile(name, code string, sourceMap []byte) (*Program, error) {
	tree, err := goja.Parse(name, code, parser.WithDisableSourceMaps)
	if err != nil {
		return nil, err
	}
	if len(sourceMap) > 0 {
		positions, err := sourcemap.Parse("", sourceMap)
		if err != nil {
			return nil, fmt.Errorf("read the source map of %s: %w", name, err)
		}
		tree.File.SetSourceMap(positions)
	}
	compiled, err := goja.CompileAST(tree, true)
	return &Program{compiled}, err
}
