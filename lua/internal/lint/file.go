// Package lint finds uses of functions, modules and files that do not exist, without running the
// code. Lua reports such a mistake only when the line runs, which may be weeks after a deployment.
//
// The analysis follows variables but not control flow, so its findings are only warnings. It is
// silent about a name that any module defines, or that the file tests for, as in "if nk.f then".
//
// A File never changes after Parse, and any goroutine may use it.
package lint

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/lua/internal/compile"
)

// nakama is the name of the built-in module.
const nakama = "nakama"

// A ref names a global variable, a module loaded with require, or a field of either, such as nk.f.
// The zero ref stands for any other value.
type ref struct {
	module       bool
	root, member string
}

func (r ref) owner() ref { return ref{module: r.module, root: r.root} }

func (r ref) isNakama() bool { return r.module && r.root == nakama }

func (r ref) String() string {
	if r.member == "" {
		return r.root
	}
	return r.root + "." + r.member
}

// A use records a line of code that requires a global or field to exist.
type use struct {
	ref
	line      int
	called    bool
	protected bool   // called through pcall
	argument  string // the first argument of the call, if it is a string literal
	sql       string // if set, the line has SQL with this problem instead
}

type function struct {
	name        string
	first, last int // the function's line range
}

// File records the names that one Lua file defines and uses.
type File struct {
	path      string
	uses      []use
	functions []function // named functions, inner ones first
	globals   map[string]bool
	tested    map[ref]bool
	assigned  map[ref]ref     // maps assignment targets to their values, where known
	open      map[ref]bool    // tables written as t[k] = v, which may have any field
	literals  map[string]bool // string literals and the names of assigned fields
	dynamic   bool            // the file may define functions under computed names
}

// Parse analyses a Lua file. The code must already have passed compile.Module, which limits its
// nesting depth.
func Parse(path, code string) *File {
	f := &File{path: path, tested: map[ref]bool{}, assigned: map[ref]ref{}, open: map[ref]bool{},
		literals: map[string]bool{}, globals: map[string]bool{}}
	if chunk, err := compile.Parse(path, code); err == nil {
		(&walker{File: f}).block(chunk)
	}
	return f
}

// FunctionAt returns the name of the innermost named function that contains a line, or "".
func (f *File) FunctionAt(line int) string {
	for _, x := range f.functions {
		if x.first <= line && line <= x.last {
			return x.name
		}
	}
	return ""
}

// Literals returns the strings that occur in the file.
func (f *File) Literals() iter.Seq[string] { return maps.Keys(f.literals) }

// Needs reports whether the file may load the named module, with require or match_create. If the
// file passes a computed name to either function, it is enough that the module's name occurs in any
// string literal.
func (f *File) Needs(module string) bool {
	return f.literals[module] && slices.ContainsFunc(f.uses, func(u use) bool {
		loads := u.ref == ref{root: "require"} || u.member == "match_create" ||
			u.member == "match_play" || u.member == "match_play_new_code"
		return loads && (u.argument == module || u.argument == "")
	})
}

// Requires returns the literal names that the file passes to require.
func (f *File) Requires() (names []string) {
	for _, u := range f.uses {
		if u.ref == (ref{root: "require"}) && u.argument != "" {
			names = append(names, u.argument)
		}
	}
	return names
}

// Registers reports whether the file calls nakama.register_* or nakama.run_once.
func (f *File) Registers() bool {
	return slices.ContainsFunc(f.uses, func(u use) bool {
		registers := strings.HasPrefix(u.member, "register_") || u.member == "run_once"
		return registers && u.called && (u.isNakama() || f.assigned[u.owner()].isNakama())
	})
}
