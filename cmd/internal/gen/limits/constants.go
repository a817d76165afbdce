package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const module = "github.com/thronggrid/throng/"

// limit describes a constant that defines a limit, such as ContentBytesMax.
type limit struct {
	value   int64
	unknown bool   // the value depends on a package that was not loaded
	timed   bool   // the constant is a time.Duration
	comment string // the description, taken from the constant's comment
}

// limitName matches the names of constants that are limits.
var limitName = regexp.MustCompile(`^[A-Z]\w*(Max|Min|Reserve)$`)

// constants returns the server's limit constants, keyed like "grid/chat.ContentBytesMax".
func constants(root string) (map[string]limit, error) {
	// Ask the go command for GOROOT, because a binary built with -trimpath does not know it.
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("find the standard library: %w", err)
	}
	l := &loader{root: root, standard: filepath.Join(strings.TrimSpace(string(goroot)), "src"),
		fset: token.NewFileSet(), done: map[string]*types.Package{}, out: map[string]limit{}}
	for _, folder := range []string{"grid", "shard", "durable", "netio"} {
		visit := func(p string, d fs.DirEntry, err error) error {
			if err != nil || !d.IsDir() {
				return err
			}
			if d.Name() == "testdata" || d.Name() == "client" || d.Name() == "recordtest" ||
				d.Name() == "node_modules" {
				return fs.SkipDir
			}
			rel, err := filepath.Rel(root, p)
			if err != nil {
				return err
			}
			_, err = l.Import(module + filepath.ToSlash(rel))
			if errors.As(err, new(*build.NoGoError)) {
				return nil
			}
			return err
		}
		if err := filepath.WalkDir(filepath.Join(root, folder), visit); err != nil {
			return nil, err
		}
	}
	return l.out, nil
}

// loader type-checks just enough to evaluate constants. It skips function bodies and all external
// packages except time and math.
type loader struct {
	root, standard string // source directories of the project and the standard library
	fset           *token.FileSet
	done           map[string]*types.Package
	out            map[string]limit
}

// Import implements types.Importer.
func (l *loader) Import(p string) (*types.Package, error) {
	rel, ours := strings.CutPrefix(p, module)
	dir := filepath.Join(l.root, filepath.FromSlash(rel))
	switch {
	case l.done[p] != nil:
		return l.done[p], nil
	case p == "time" || p == "math":
		dir = filepath.Join(l.standard, p)
	case !ours:
		l.done[p] = types.NewPackage(p, path.Base(p))
		l.done[p].MarkComplete()
		return l.done[p], nil
	}
	sources, err := build.ImportDir(dir, 0)
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	for _, name := range sources.GoFiles {
		f, err := parser.ParseFile(l.fset, filepath.Join(dir, name), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	check := types.Config{Importer: l, IgnoreFuncBodies: true, Error: func(error) {}}
	pkg, _ := check.Check(p, l.fset, files, nil) // errors are expected, since imports are skipped
	l.done[p] = pkg
	if ours {
		for _, f := range files {
			l.collect(pkg, f)
		}
	}
	return pkg, nil
}

// collect records the limits declared in f.
func (l *loader) collect(pkg *types.Package, f *ast.File) {
	ast.Inspect(f, func(n ast.Node) bool {
		d, ok := n.(*ast.GenDecl)
		if !ok || d.Tok != token.CONST {
			_, whole := n.(*ast.File)
			return whole
		}
		for _, spec := range d.Specs {
			spec := spec.(*ast.ValueSpec)
			for _, name := range spec.Names {
				c, ok := pkg.Scope().Lookup(name.Name).(*types.Const)
				if !ok || !limitName.MatchString(name.Name) {
					continue
				}
				full := strings.TrimPrefix(pkg.Path(), module) + "." + name.Name
				v, exact := constant.Int64Val(constant.ToInt(c.Val()))
				l.out[full] = limit{
					value: v, unknown: !exact, timed: c.Type().String() == "time.Duration",
					comment: comment(d, spec, name.Name),
				}
			}
		}
		return false
	})
}

// comment returns a constant's comment without its leading name and verb.
func comment(d *ast.GenDecl, spec *ast.ValueSpec, name string) string {
	text := spec.Comment.Text()
	if spec.Doc != nil {
		text = spec.Doc.Text()
	} else if text == "" && !d.Lparen.IsValid() {
		text = d.Doc.Text()
	}
	text = strings.Join(strings.Fields(text), " ")
	for _, verb := range []string{"is", "bounds", "limits"} {
		text = strings.TrimPrefix(text, fmt.Sprintf("%s %s ", name, verb))
	}
	return strings.TrimRight(text, ".,")
}
