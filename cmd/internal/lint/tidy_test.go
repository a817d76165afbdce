// Package lint_test checks the house rules, the project conventions that the compiler does not enforce. Each rule is a
// function over all files in the repository, and each finding gives a location, a problem and a fix. TestTidyCanFail
// tests every rule with a source that breaks it.
//
// The rules only read source files. They do not use the network, git or the compiler.
package lint_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"sort"
	"strings"
	"testing"
)

// root is the top of the repository.
const root = "../../.."

// A source is one text file of the repository.
type source struct {
	path string // slash-separated path relative to the repository root
	text []byte
	ast  *ast.File // nil unless the file is Go source
}

func (s *source) dir() string { return path.Dir(s.path) }
func (s *source) isTest() bool {
	return strings.HasSuffix(s.path, "_test.go") || testSupport.MatchString(s.path)
}

// testSupport matches the packages that only tests import.
var testSupport = regexp.MustCompile(
	`^(cmd/internal/e2e|durable/recordtest|lua/luatest|grid/core/(slot/slottest|gridtest)|` +
		`cmd/internal/importer/importtest|durable/internal/conform|grid/script/scripttest|` +
		`js/jstest|bench/process/program|bench/internal/small|bench/needs)(/|$)`)

// A tree holds the files to check, sorted by path.
type tree struct {
	fset  *token.FileSet
	files []*source
}

func (t *tree) goFiles() []*source {
	var out []*source
	for _, s := range t.files {
		if s.ast != nil {
			out = append(out, s)
		}
	}
	return out
}

// A finding is one place where a rule is broken.
type finding struct {
	at   string // path or path:line
	text string // the problem and its fix
}

// at returns the position of n as path:line.
func (t *tree) at(n ast.Node) string {
	p := t.fset.Position(n.Pos())
	return fmt.Sprintf("%s:%d", p.Filename, p.Line)
}

type rule struct {
	name  string
	check func(*tree) []finding
}

var rules = []rule{
	{"layers", checkLayers},
	{"clocks and randomness", checkClocks},
	{"page paths", checkPagePaths},
	{"page links", checkPageLinks},
	{"init functions", checkInit},
	{"package state", checkPackageState},
	{"package names", checkPackageNames},
	{"package comments", checkPackageComments},
	{"package examples", checkPackageExamples},
	{"comments on exported names", checkExported},
	{"file size", checkFileSize},
	{"function size", checkFuncSize},
	{"columns", checkColumns},
	{"mixed conditions", checkConditions},
	{"fuzz targets", checkFuzz},
	{"harness", checkHarness},
	{"words", checkWords},
}

func TestTidy(t *testing.T) {
	repository := load(t, os.DirFS(root))
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			for _, f := range r.check(repository) {
				t.Errorf("%s: %s", f.at, f.text)
			}
		})
	}
}

// load reads all text files under root, except build outputs and files that git ignores.
func load(t *testing.T, root fs.FS) *tree {
	t.Helper()
	texts := map[string]string{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if name == ".git" || name == "bin" || name == "dist" || name == "data" || d.Name() == "node_modules" ||
				name == "netio/console/dist" || name == "netio/console/web/build" ||
				name == "netio/typescript/dist" || name == "netio/csharp/.build" || name == "netio/godot/.godot" ||
				strings.HasSuffix(name, "testdata/fuzz") || strings.HasSuffix(name, "testdata/rapid") {
				return fs.SkipDir
			}
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err == nil && !bytes.Contains(text, []byte{0}) && !ignored(name) {
			texts[name] = string(text)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return parse(t, texts)
}

// ignored reports whether git ignores files with this extension.
func ignored(name string) bool {
	switch path.Ext(name) {
	case ".git", ".test", ".out", ".prof": // in a linked git worktree, .git is a file
		return true
	}
	return false
}

// parse builds a tree from a map of paths to file contents.
func parse(t *testing.T, texts map[string]string) *tree {
	t.Helper()
	out := &tree{fset: token.NewFileSet()}
	for name, text := range texts {
		s := &source{path: name, text: []byte(text)}
		if path.Ext(name) == ".go" && !strings.Contains(name, "testdata/") {
			var err error
			s.ast, err = parser.ParseFile(out.fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
		}
		out.files = append(out.files, s)
	}
	sort.Slice(out.files, func(i, j int) bool { return out.files[i].path < out.files[j].path })
	return out
}
