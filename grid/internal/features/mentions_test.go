package features_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/thronggrid/throng/"

var (
	// levelName matches the names of the constants, variables, fields and functions that hold a feature level.
	levelName = regexp.MustCompile(`([lL]evel|\.LevelMax|\bSince|\blevelMigrations)(\.Load)?(\(\))?$`)
	// unscanned matches the folders that have no server code.
	unscanned = regexp.MustCompile(`^(bench|docs|data|cmd/internal/(e2e|gen)|durable/internal/conform)$` +
		`|(^|/)(\.\w+|node_modules|testdata|templates|\w+test)$`)
)

type source struct {
	*ast.File
	dir       string
	constants map[string]func() uint64 // of all packages, keyed like "grid/account.SupportLevel"
}

// mentioned lists the places in the server's source that name a feature level.
func mentioned(t *testing.T, tree fs.FS) (uses []use) {
	var files []source
	fset, constants := token.NewFileSet(), map[string]func() uint64{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && unscanned.MatchString(name) {
			return fs.SkipDir
		} else if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		f, err := parser.ParseFile(fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
		files = append(files, source{f, path.Dir(name), constants})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range files {
		s.declare()
	}
	for _, s := range files {
		uses = append(uses, s.uses(fset)...)
	}
	return uses
}

// declare adds the file's constants. The Since field of a variable, such as Feature.Since, counts as one.
func (s source) declare() {
	add := func(name string, e ast.Expr) { s.constants[s.dir+"."+name] = func() uint64 { return s.value(e) } }
	for n := range ast.Preorder(s.File) {
		d, ok := n.(*ast.GenDecl)
		if !ok || d.Tok != token.CONST && d.Tok != token.VAR {
			continue
		}
		for _, spec := range d.Specs {
			v := spec.(*ast.ValueSpec)
			for i, e := range v.Values {
				if d.Tok == token.CONST && (v.Type == nil || strings.Contains(types.ExprString(v.Type), "int")) {
					add(v.Names[i].Name, e)
				}
				for n := range ast.Preorder(e) {
					if f, ok := n.(*ast.KeyValueExpr); ok && types.ExprString(f.Key) == "Since" {
						add(v.Names[i].Name+".Since", f.Value)
						break
					}
				}
			}
		}
	}
}

// value returns the number that a literal or a constant stands for, or 0.
func (s source) value(e ast.Expr) uint64 {
	if c, ok := e.(*ast.CallExpr); ok && types.ExprString(c.Fun) == "uint64" {
		e = c.Args[0]
	}
	name := types.ExprString(ast.Unparen(e))
	key := s.dir + "." + name
	for _, i := range s.Imports {
		dir := strings.TrimPrefix(strings.Trim(i.Path.Value, `"`), module)
		as := path.Base(dir)
		if i.Name != nil {
			as = i.Name.Name
		}
		if rest, ok := strings.CutPrefix(name, as+"."); ok {
			key = dir + "." + rest
		}
	}
	if get := s.constants[key]; get != nil {
		return get()
	}
	n, _ := strconv.ParseUint(name, 0, 64)
	return n
}

func (s source) uses(fset *token.FileSet) (uses []use) {
	seen := map[ast.Node]bool{}
	// pair notes e if it is a constant, and is compared with, stored in or passed to a name for a level.
	pair := func(kind string, name, e ast.Expr, how usage) {
		if seen[e] || !levelName.MatchString(types.ExprString(name)) {
			return
		}
		seen[e] = true
		if n, at := s.value(e), fset.Position(e.Pos()); n != 0 && n <= open+1 {
			uses = append(uses, use{level: n, what: fmt.Sprintf("%s in %s: %s", kind, s.dir, types.ExprString(e)),
				cure: "use a constant that is %d", file: at.Filename, line: at.Line, how: how})
		}
	}
	for n := range ast.Preorder(s.File) {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, e := range n.Values {
				if s.value(n.Names[i]) != 0 {
					pair("constant", n.Names[i], n.Names[i], declares)
				} else if n.Type == nil {
					pair("code", n.Names[i], e, declares)
				}
			}
		case *ast.BinaryExpr:
			if n.Op.Precedence() == token.EQL.Precedence() {
				pair("code", n.X, n.Y, comparisonWith(n.X))
				pair("code", n.Y, n.X, comparisonWith(n.Y))
			}
		case *ast.KeyValueExpr:
			seen[n.Key] = true
			pair("code", n.Key, n.Value, declares)
		case *ast.AssignStmt:
			for i, e := range n.Rhs {
				pair("code", n.Lhs[i], e, declares)
			}
		case *ast.CallExpr:
			if len(n.Args) > 0 {
				pair("code", n.Fun, n.Args[0], asksCluster)
			}
		case *ast.SelectorExpr:
			seen[n.Sel] = true
			pair("code", n, n, decides)
		case *ast.Ident:
			pair("code", n, n, decides)
		}
	}
	return uses
}

// comparisonWith tells Turn.FeatureLevel, which is a command's level, from any other value.
func comparisonWith(level ast.Expr) usage {
	if field, ok := level.(*ast.SelectorExpr); ok && field.Sel.Name == "FeatureLevel" {
		return replays
	}
	return decides
}
