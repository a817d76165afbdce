package lua

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/internal/lint"
)

// TestModule is the module that test files require.
const TestModule = "throng.test"

// libraryName is the built-in module that has define_match.
const libraryName = "throng"

//go:embed throng.lua
var library embed.FS

// Read compiles the Lua modules in a directory tree, except for tests. It is a script.Language. The
// error names every module that does not compile.
func Read(d script.Directory, list source.Listing) (*script.Program, error) {
	r := newReader(d.FS)
	if d.File != "" {
		if source.Ext(d.File) == ".lua" {
			r.add(Compile(d.FS, d.File))
			r.addNeeded(slices.DeleteFunc(slices.Clone(list.Lua),
				func(file string) bool { return file == d.File }))
		}
		return r.finish(nil)
	}
	var tests, doubtful []string
	for _, file := range list.Lua {
		f := Compile(d.FS, file)
		// The _test.lua suffix alone does not make a file a test. Nakama loads every file, so a
		// game may have a real module called ab_test.lua.
		switch {
		case !strings.HasSuffix(strings.ToLower(file), "_test.lua"):
			r.add(f)
		case f.Err == nil && f.Analysis.Needs(TestModule):
			tests = append(tests, file)
		case f.Err == nil && f.Analysis.Registers():
			r.add(f)
		default:
			doubtful = append(doubtful, file)
		}
		if len(r.programs) > modulesMax {
			return nil, fmt.Errorf("more than %d modules", modulesMax)
		}
	}
	for _, file := range r.addNeeded(doubtful) {
		tests = append(tests, file)
		r.skip("%s: not loaded, because its name marks it as a test; if it is one, require %q "+
			"in it, otherwise rename it", file, TestModule)
	}
	return r.finish(slices.Sorted(slices.Values(tests)))
}

// File is a compiled Lua file.
type File struct {
	Program  *compile.Program
	Analysis *lint.File
	Err      error // why reading or compiling failed; Program and Analysis are then nil

	path    string
	content []byte
}

// Compile reads and compiles one Lua file.
func Compile(dir fs.FS, file string) File {
	const limit = 2*compile.SourceBytesMax + 2 // allow for UTF-16 with a byte order mark
	f := File{path: file}
	if f.content, f.Err = source.Read(dir, file, limit); len(f.content) > limit {
		f.Err = fmt.Errorf("%s is too large: a module may have %d bytes", file,
			compile.SourceBytesMax)
	}
	var code string
	if f.Err == nil {
		code, f.Err = source.Lua(file, f.content)
	}
	if f.Err == nil {
		f.Program, f.Err = compile.Module(file, code)
	}
	if f.Err == nil {
		f.Analysis = lint.Parse(file, code)
	}
	return f
}

// A reader collects compiled files into a script.Program.
type reader struct {
	*modules
	dir     fs.FS
	paths   map[string]string // file paths, by module name
	files   map[string][]byte // file contents, by path
	skipped []string
	errs    []error
}

func newReader(dir fs.FS) *reader {
	return &reader{dir: dir, paths: map[string]string{}, files: map[string][]byte{},
		modules: &modules{programs: map[string]*compile.Program{},
			analyses: map[string]*lint.File{}}}
}

func (r *reader) skip(format string, args ...any) {
	r.skipped = append(r.skipped, fmt.Sprintf(format, args...))
}

func (r *reader) add(f File) {
	switch name := source.ModuleName(f.path); {
	case f.Err != nil:
		r.errs = append(r.errs, f.Err)
	case r.paths[name] != "":
		r.errs = append(r.errs, fmt.Errorf("%s and %s are both module %s: rename one of them",
			r.paths[name], f.path, name))
	case name == "nakama":
		r.skip("%s: not loaded, because nakama is the name of the built-in module", f.path)
	default:
		r.paths[name], r.files[f.path] = f.path, f.content
		r.programs[name], r.analyses[name] = f.Program, f.Analysis
	}
}

// addNeeded compiles each of the given files that an already added module depends on, directly or
// indirectly. It returns the files that no module needs.
func (r *reader) addNeeded(files []string) []string {
	for {
		i := slices.IndexFunc(files, func(file string) bool {
			for _, f := range r.analyses {
				if f.Needs(source.ModuleName(file)) {
					return true
				}
			}
			return false
		})
		if i < 0 {
			return files
		}
		r.add(Compile(r.dir, files[i]))
		files = slices.Delete(files, i, i+1)
	}
}

// addLibrary adds the built-in module if the game needs it, and has none of that name. It is not
// among the names, because only require loads it.
func (r *reader) addLibrary() {
	for _, name := range r.names {
		if r.programs[libraryName] == nil && r.analyses[name].Needs(libraryName) {
			r.programs[libraryName] = Compile(library, libraryName+".lua").Program
		}
	}
}

func (r *reader) finish(tests []string) (*script.Program, error) {
	if err := errors.Join(r.errs...); err != nil {
		return nil, err
	}
	r.names = slices.Sorted(maps.Keys(r.programs)) // load in name order, as Nakama does
	r.addLibrary()
	set := lint.NewSet(r.analyses)
	r.called, r.globals = set.Called(), set.Globals()
	p := &script.Program{Language: "Lua", Names: r.names, Files: r.files, Tests: tests,
		Skipped: r.skipped, Warnings: r.warnings, New: r.newInterpreter}
	for name, file := range r.paths {
		code := source.Decode(file, r.files[file])
		p.ReadsFiles = p.ReadsFiles || strings.Contains(code, "file_read")
		p.Literals = slices.AppendSeq(p.Literals, r.analyses[name].Literals())
	}
	return p, nil
}
