package lua

import (
	"context"
	"io/fs"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/lua/sandbox"
)

// Tests returns the paths of the files of a directory that have tests, and are no modules.
func Tests(dir fs.FS) (files []string, _ error) {
	err := walk(dir, func(file string) error {
		if strings.HasSuffix(file, testEnding) {
			files = append(files, file)
		}
		return nil
	})
	return files, err
}

// Script is a state of its own that has run the modules, for code that is none of them: a test. It
// belongs to one goroutine.
type Script struct{ s *state }

// NewScript returns one. The runtime has been started.
func (r *Runtime) NewScript() (Script, error) {
	s, err := r.open()
	return Script{s}, err
}

// State returns the script's state.
func (x Script) State() *sandbox.State { return x.s.State }

// Provide gives the script one more module to require.
func (x Script) Provide(name string, functions map[string]glua.LGFunction) {
	x.s.loaded.RawSetString(name, x.s.SetFuncs(x.s.NewTable(), functions))
}

// Registered returns a function that the modules have registered, and its context for a caller;
// nil: there is none.
func (x Script) Registered(what, name string, c *grid.Caller) (*glua.LFunction, glua.LValue) {
	return x.s.functions[key{what, lower(name)}], x.s.contextWith(nil, origin{c, what, ""})
}

// Run runs a function within some limits.
func (x Script) Run(ctx context.Context, limits sandbox.Limits, fn *glua.LFunction) error {
	_, err := x.s.Run(ctx, limits, fn, 0)
	return err
}
