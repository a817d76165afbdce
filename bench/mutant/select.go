package mutant

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/internal/overlay"
)

const (
	// selectorDir is a package that exists only in the overlay. The linker sets its variable.
	selectorDir    = "grid/plantedbug"
	selectorPath   = "github.com/thronggrid/throng/" + selectorDir
	selectorSource = "package plantedbug\n\nvar Name string\n"
)

// Select returns source files that contain every bug, and the linker flag that activates the named
// one. The files are the same for all bugs, so each further bug costs only a link.
//
// A function that a bug changes begins with a branch to the changed body:
//
//	if plantedbug.Name == "nofsync" { return func(b *Batch) error { … }(b) }
func Select(name string) (files overlay.Files, linkFlag string, err error) {
	t, err := load()
	if err != nil {
		return nil, "", err
	}
	if _, err := t.plant(name); err != nil {
		return nil, "", err
	}
	files, err = t.plantAll()
	return files, "-X " + selectorPath + ".Name=" + name, err
}

// BuildFlags writes the files of Select to dir, and returns the go command's flags that use them.
func BuildFlags(dir, name string) ([]string, error) {
	files, linkFlag, err := Select(name)
	if err != nil {
		return nil, err
	}
	path, err := files.Write(dir, name)
	return []string{"-overlay", path, "-ldflags=-s " + linkFlag}, err
}

func (t tree) plantAll() (overlay.Files, error) {
	merges := map[string]*merge{}
	for _, name := range slices.Sorted(maps.Keys(t.bugs)) {
		files, err := t.plant(name)
		if err != nil {
			return nil, err
		}
		for path, changed := range files {
			if merges[path] == nil {
				merges[path], err = newMerge(path)
				if err != nil {
					return nil, err
				}
			}
			if err := merges[path].add(name, changed); err != nil {
				return nil, fmt.Errorf("plant the bug %s: %w", name, err)
			}
		}
	}
	all := overlay.Files{filepath.Join(t.root, selectorDir, "name.go"): selectorSource}
	for path, m := range merges {
		all[path] = m.String()
	}
	return all, nil
}

// A merge is a source file with the changes of several bugs.
type merge struct {
	path       string
	original   source
	insertions map[token.Pos]string
}

func newMerge(path string) (*merge, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	original, err := parse(path, string(text))
	if err != nil {
		return nil, err
	}
	imports := map[token.Pos]string{original.Name.End(): fmt.Sprintf("; import %q", selectorPath)}
	return &merge{path, original, imports}, nil
}

// add merges a bug's version of the file.
func (m *merge) add(bug, text string) error {
	changed, err := parse(m.path, text)
	if err != nil {
		return err
	}
	remaining := map[string]ast.Decl{}
	for _, d := range m.original.Decls {
		remaining[m.original.identify(d)] = d
	}
	for _, d := range changed.Decls {
		id := changed.identify(d)
		before := remaining[id]
		delete(remaining, id)
		switch {
		case before == nil:
			m.insertions[m.original.FileEnd] += "\n" + changed.textOf(d) + "\n"
		case m.original.textOf(before) != changed.textOf(d):
			start := before.(*ast.FuncDecl).Body.Lbrace + 1
			m.insertions[start] += changed.branch(bug, d.(*ast.FuncDecl))
		}
	}
	if len(remaining) > 0 {
		return fmt.Errorf("%s: a bug can change only the bodies of functions, not %.80q",
			m.path, slices.Sorted(maps.Keys(remaining)))
	}
	return nil
}

// String returns the merged file. Line directives keep the original code's line numbers.
func (m *merge) String() string {
	var out strings.Builder
	from := m.original.FileStart
	for _, at := range slices.Sorted(maps.Keys(m.insertions)) {
		line := 1 + strings.Count(m.original.between(m.original.FileStart, at), "\n")
		out.WriteString(m.original.between(from, at))
		out.WriteString(m.insertions[at])
		fmt.Fprintf(&out, "/*line :%d:1*/", line)
		from = at
	}
	return out.String() + m.original.between(from, m.original.FileEnd)
}

// source is a parsed Go file.
type source struct {
	*ast.File
	text string
}

func parse(path, text string) (source, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
	return source{file, text}, err
}

func (s source) between(from, to token.Pos) string {
	return s.text[from-s.FileStart : to-s.FileStart]
}

func (s source) textOf(n ast.Node) string { return s.between(n.Pos(), n.End()) }

// identify returns a function's signature, or the whole text of another declaration.
func (s source) identify(d ast.Decl) string {
	if f, ok := d.(*ast.FuncDecl); ok {
		return s.textOf(f.Type)
	}
	return s.textOf(d)
}

// branch returns a statement that runs f's body and returns, if the bug is selected. A function
// literal puts the parameters and results into the body's own scope, which := depends on.
func (s source) branch(bug string, f *ast.FuncDecl) string {
	var params, args []string
	for _, field := range f.Type.Params.List {
		typ := s.textOf(field.Type)
		if variadic, ok := field.Type.(*ast.Ellipsis); ok {
			typ = "[]" + s.textOf(variadic.Elt)
		}
		for _, name := range field.Names {
			if name.Name != "_" {
				params = append(params, name.Name+" "+typ)
				args = append(args, name.Name)
			}
		}
	}
	resultsAndBody := s.between(f.Type.Params.End(), f.End())
	call := fmt.Sprintf("func(%s)%s(%s)",
		strings.Join(params, ", "), resultsAndBody, strings.Join(args, ", "))
	if f.Type.Results == nil {
		return fmt.Sprintf("if plantedbug.Name == %q { %s; return };", bug, call)
	}
	return fmt.Sprintf("if plantedbug.Name == %q { return %s };", bug, call)
}
