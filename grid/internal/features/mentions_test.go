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
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	module = "github.com/thronggrid/throng/"
	// excuse starts a comment that lets its own line and the next one name a released level.
	excuse   = "// released level: "
	codeCure = "use a constant that is %d. If the code only tests for something that was released at that level, " +
		"say what in a comment: " + excuse + "WHAT"
)

var (
	// levelName matches the names of the constants, variables, fields and functions that hold a feature level.
	levelName = regexp.MustCompile(`([lL]evel|\bSince|\blevelMigrations)(\(\))?$`)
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
	var excused []int
	for _, group := range s.Comments {
		if slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, excuse) }) {
			line := fset.Position(group.End()).Line
			excused = append(excused, line, line+1)
		}
	}
	seen := map[ast.Node]bool{}
	// pair notes e if it is a constant, and is compared with, stored in or passed to a name for a level.
	pair := func(kind string, name, e ast.Expr) {
		if seen[e] || !levelName.MatchString(types.ExprString(name)) {
			return
		}
		seen[e] = true
		if n, at := s.value(e), fset.Position(e.Pos()); n != 0 && n <= open+1 && !slices.Contains(excused, at.Line) {
			uses = append(uses, use{n, fmt.Sprintf("%s in %s: %s", kind, s.dir, types.ExprString(e)),
				fmt.Sprint(at.Filename, ":", at.Line), codeCure})
		}
	}
	for n := range ast.Preorder(s.File) {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, e := range n.Values {
				if s.value(n.Names[i]) != 0 {
					pair("constant", n.Names[i], n.Names[i])
				} else if n.Type == nil {
					pair("code", n.Names[i], e)
				}
			}
		case *ast.BinaryExpr:
			if n.Op.Precedence() == token.EQL.Precedence() {
				pair("code", n.X, n.Y)
				pair("code", n.Y, n.X)
			}
		case *ast.KeyValueExpr:
			seen[n.Key] = true
			pair("code", n.Key, n.Value)
		case *ast.AssignStmt:
			for i, e := range n.Rhs {
				pair("code", n.Lhs[i], e)
			}
		case *ast.CallExpr:
			if len(n.Args) > 0 {
				pair("code", n.Fun, n.Args[0])
			}
		case *ast.SelectorExpr:
			seen[n.Sel] = true
			pair("code", n, n)
		case *ast.Ident:
			pair("code", n, n)
		}
	}
	return uses
}
