package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Runtime describes the environment in which the modules will run. The Function, Module and File
// callbacks return why a name is unavailable, or "" if it is available.
type Runtime struct {
	// ForeignMatch, if set, reports whether another language may register the named match handler.
	ForeignMatch func(name string) bool
	Globals      *lua.LTable // the globals that exist before any module has run
	Function     func(name string) string
	Module       func(name string) string
	File         func(path string) string
	// Unsupported reports whether a nakama function is a stub that always raises an error.
	Unsupported func(name string) bool
}

// standard lists globals that other Lua environments provide, but Throng does not.
var standard = []string{"bit", "debug", "dofile", "getfenv", "io", "load",
	"loadfile", "loadstring", "module", "newproxy", "rawlen", "setfenv", "utf8"}

// Set holds the analyses of modules that are deployed together and share global variables.
type Set struct {
	files    map[string]*File
	assigned map[ref]ref
	open     map[ref]bool
	preloads bool // package.preload may provide modules that have no file
}

// NewSet combines the analyses of several Lua files, keyed by module name.
func NewSet(files map[string]*File) *Set {
	s := &Set{files: files, assigned: map[ref]ref{}, open: map[ref]bool{}}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		maps.Copy(s.assigned, files[name].assigned)
		maps.Copy(s.open, files[name].open)
		s.preloads = s.preloads || slices.ContainsFunc(files[name].uses, func(u use) bool {
			return u.ref == ref{root: "package", member: "preload"}
		})
	}
	for r, value := range maps.Clone(s.assigned) {
		s.assigned[s.resolve(r)] = value
	}
	return s
}

// resolve replaces a global variable in r with the module that was assigned to it. For example,
// after nk = require("nakama"), it turns nk.f into a reference to f in the nakama module.
func (s *Set) resolve(r ref) ref {
	if value := s.assigned[r.owner()]; value.module && value.member == "" && r.member != "" {
		return ref{true, value.root, r.member}
	}
	return r
}

func (s *Set) defines(r ref) bool {
	_, ok := s.assigned[r]
	return ok
}

// Called returns the nakama functions that the modules call without ever checking whether they
// exist.
func (s *Set) Called() map[string]bool {
	names := make(map[string]bool)
	for _, f := range s.files {
		for _, u := range f.uses {
			if u.called && s.resolve(u.ref).isNakama() {
				names[u.member] = true
			}
		}
	}
	for _, f := range s.files {
		for r := range f.tested {
			if s.resolve(r).isNakama() {
				delete(names, r.member)
			}
		}
	}
	return names
}

// Globals returns the names of the global variables that occur in the modules.
func (s *Set) Globals() map[string]bool {
	names := make(map[string]bool)
	for _, f := range s.files {
		maps.Copy(names, f.globals)
	}
	return names
}

// Check returns the warnings for one module, each starting with its file and line.
func (s *Set) Check(module string, r Runtime) (warnings []string) {
	f := s.files[module]
	for _, u := range f.uses {
		problem := s.problem(f, u, r)
		if problem == "" {
			continue
		}
		if name := f.FunctionAt(u.line); name != "" {
			problem = "in function " + name + ": " + problem
		}
		warnings = append(warnings, fmt.Sprintf("%s:%d: %s", f.path, u.line, problem))
	}
	return slices.Compact(warnings)
}

func (s *Set) problem(f *File, u use, r Runtime) string {
	target := s.resolve(u.ref)
	named := u.argument != "" && !u.protected
	switch {
	case u.sql != "":
		if called := s.Called(); called["sql_query"] || called["sql_exec"] {
			return u.sql
		}
	case s.defines(target):
	case named && target == ref{root: "require"}:
		if !s.preloads {
			return r.Module(u.argument)
		}
	case named && target == ref{true, nakama, "match_create"}:
		if r.ForeignMatch == nil || !r.ForeignMatch(u.argument) {
			return r.Module(u.argument)
		}
	case named && target == ref{true, nakama, "file_read"}:
		return r.File(u.argument)
	// Warn about an unsupported function even inside "if nk.f then". That check passes, because the
	// function exists as a stub that raises an error.
	case target.isNakama() && r.Unsupported(target.member):
		return r.Function(target.member)
	case f.tested[u.ref], target.member != "" && s.open[target.owner()]:
	case target.isNakama():
		return r.Function(target.member)
	case target.module && s.files[target.root] != nil:
		if u.called && target.member != "" && !s.mayExport(target) {
			return fmt.Sprintf("module %s has no function %s", target.root, target.member)
		}
	default:
		return s.checkGlobal(f, target, r.Globals)
	}
	return ""
}

// mayExport reports whether a module might have the field that r refers to. It returns true if any
// file defines a field of that name, because one module can add fields to another's table.
func (s *Set) mayExport(r ref) bool {
	for _, f := range s.files {
		if f.literals[r.member] {
			return true
		}
	}
	return s.files[r.root].dynamic
}

func (s *Set) checkGlobal(f *File, r ref, globals *lua.LTable) string {
	value := globals.RawGetString(r.root)
	library, isLibrary := value.(*lua.LTable)
	switch {
	case s.defines(r.owner()):
	case isLibrary:
		if r.member != "" && library.RawGetString(r.member) == lua.LNil {
			return unavailable(r)
		}
	case value != lua.LNil, r.module, f.tested[r.owner()]:
	case slices.Contains(standard, r.root):
		return unavailable(r)
	case !s.open[ref{root: "_G"}]:
		return fmt.Sprintf("%s is not defined in any module", r.root)
	}
	return ""
}

func unavailable(r ref) string {
	text := r.String() + " is not available in Throng's Lua 5.1 library"
	switch name := r.String(); {
	case name == "table.unpack":
		return text + ": use unpack"
	case name == "os.getenv":
		return text + ": use context.env"
	case strings.HasPrefix(name, "io."):
		return text + ": nakama.file_read reads files"
	}
	return text
}
