package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// loader parses packages on demand. It records the first error that occurs during parsing or code
// generation.
type loader struct {
	root     string
	fset     *token.FileSet
	packages map[string]*pkg // parsed packages, keyed by import path
	err      error
}

// pkg holds the hand-written declarations of a package.
type pkg struct {
	name       string
	imports    map[string]string // import paths by package name
	types      map[string]*decl
	funcs      map[string]*ast.FuncDecl // keyed by lower-case name, or "Type.method" for methods
	constTypes map[string]string        // the types of explicitly typed constants
	messages   []*decl                  // the types marked with codec:generate, in source order
}

// decl is a type declaration.
type decl struct {
	typ
	name         string
	directive    options
	directivePos token.Pos
}

// typ is a type expression together with the package in which it appears.
type typ struct {
	pkg  *pkg
	expr ast.Expr
}

// options are the key or key=value items of a directive or tag.
type options map[string]string

func parseOptions(items []string) options {
	o := options{}
	for _, item := range items {
		if key, value, _ := strings.Cut(item, "="); key != "" {
			o[key] = value
		}
	}
	return o
}

func (o options) has(key string) bool {
	_, ok := o[key]
	return ok
}

func newLoader(root string) *loader {
	return &loader{root: root, fset: token.NewFileSet(), packages: map[string]*pkg{}}
}

func (l *loader) failf(at typ, format string, args ...any) {
	l.failAt(at.expr.Pos(), format, args...)
}

func (l *loader) failAt(pos token.Pos, format string, args ...any) {
	err := fmt.Errorf("%v: %s", l.fset.Position(pos), fmt.Sprintf(format, args...))
	l.err = cmp.Or(l.err, err)
}

// load parses and returns the package with the given import path. For a package outside this Go
// module, the result has no declarations.
func (l *loader) load(importPath string) *pkg {
	if l.packages[importPath] == nil {
		dir := filepath.Join(l.root, strings.TrimPrefix(importPath, module))
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		l.err = cmp.Or(l.err, err)
		isTest := func(name string) bool { return strings.HasSuffix(name, "_test.go") }
		l.packages[importPath] = l.parse(slices.DeleteFunc(files, isTest))
	}
	return l.packages[importPath]
}

func (l *loader) parse(files []string) *pkg {
	p := &pkg{types: map[string]*decl{}, funcs: map[string]*ast.FuncDecl{},
		constTypes: map[string]string{}}
	p.imports = map[string]string{"bytes": "bytes", "cmp": "cmp", "math": "math",
		"slices": "slices", "grid": module + "grid", "pack": module + "grid/pack",
		"fault": module + "grid/fault", "record": module + "grid/record"}
	for _, name := range files {
		if filepath.Base(name) == outputName {
			continue
		}
		f, err := parser.ParseFile(l.fset, name, nil, parser.ParseComments)
		if err != nil {
			l.err = cmp.Or(l.err, err)
			continue
		}
		p.name = f.Name.Name
		for _, spec := range f.Imports {
			importPath := strings.Trim(spec.Path.Value, `"`)
			p.imports[path.Base(importPath)] = importPath
		}
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				p.addFunc(d)
			case *ast.GenDecl:
				l.addTypes(p, d)
				p.addConsts(d)
			}
		}
	}
	return p
}

// addFunc indexes a function under its lower-case name. If two functions' names differ only in
// case, it keeps the exported function.
func (p *pkg) addFunc(f *ast.FuncDecl) {
	key := strings.ToLower(f.Name.Name)
	if f.Recv != nil {
		key = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + key
	}
	if p.funcs[key] == nil || f.Name.IsExported() {
		p.funcs[key] = f
	}
}

func (p *pkg) addConsts(group *ast.GenDecl) {
	for _, spec := range group.Specs {
		if spec, ok := spec.(*ast.ValueSpec); ok && group.Tok == token.CONST && spec.Type != nil {
			for _, name := range spec.Names {
				p.constTypes[name.Name] = types.ExprString(spec.Type)
			}
		}
	}
}

func (l *loader) addTypes(p *pkg, group *ast.GenDecl) {
	for _, spec := range group.Specs {
		spec, ok := spec.(*ast.TypeSpec)
		if !ok {
			continue
		}
		var items []string
		var pos token.Pos
		for _, c := range cmp.Or(spec.Doc, group.Doc, new(ast.CommentGroup)).List {
			if text, ok := strings.CutPrefix(c.Text, "//codec:generate "); ok {
				items, pos = append(items, strings.Fields(text)...), cmp.Or(pos, c.Pos())
			} else if strings.HasPrefix(strings.TrimLeft(c.Text, "/* \t"), "codec:") {
				l.failAt(c.Pos(), `write "//codec:generate OPTIONS", with no space after "//"`)
			}
		}
		d := &decl{typ{p, spec.Type}, spec.Name.Name, parseOptions(items), pos}
		if d.directive.has("command") || d.directive.has("reply") {
			for _, verb := range []string{"append", "decode"} {
				name := verb + strings.ToUpper(d.name[:1]) + d.name[1:]
				d.directive[verb] = cmp.Or(d.directive[verb], name)
			}
		}
		p.types[d.name] = d
		if len(items) > 0 {
			p.messages = append(p.messages, d)
		}
	}
}

// declOf returns the declaration of a named type, or nil if this module does not declare it.
func (l *loader) declOf(t typ) (d *decl) {
	switch e := t.expr.(type) {
	case *ast.Ident:
		d = t.pkg.types[e.Name]
	case *ast.SelectorExpr:
		d = l.load(t.pkg.imports[types.ExprString(e.X)]).types[e.Sel.Name]
	}
	if d == nil {
		return nil
	}
	return cmp.Or(l.declOf(d.typ), d) // follow aliases
}

// kind classifies the underlying type of t as "struct", "pointer", "slice", "array" or "[]byte", or
// else returns its name. For pointers and slices it also returns the element type.
func (l *loader) kind(t typ) (kind string, elem typ) {
	if d := l.declOf(t); d != nil {
		t = d.typ
		if _, ok := t.expr.(*ast.StructType); ok {
			return "struct", typ{}
		}
	}
	switch e := t.expr.(type) {
	case *ast.StarExpr:
		return "pointer", typ{t.pkg, e.X}
	case *ast.ArrayType:
		if e.Len != nil {
			return "array", typ{}
		}
		if types.ExprString(e.Elt) != "byte" {
			return "slice", typ{t.pkg, e.Elt}
		}
	}
	return types.ExprString(t.expr), typ{}
}

// method returns ".Name" if the type has a hand-written method with the given name, and ""
// otherwise.
func (d *decl) method(name string) string {
	if d == nil || d.pkg.funcs[d.name+"."+name] == nil {
		return ""
	}
	return "." + d.pkg.funcs[d.name+"."+name].Name.Name
}
