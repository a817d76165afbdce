package gobuild

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// ErrNoModule means that a directory has no Go module for Nakama or Throng.
var ErrNoModule = errors.New("no Go package main declares InitModule")

// These patterns also match in a file with syntax errors, which the compiler then reports.
var (
	mainPackage  = regexp.MustCompile(`(?m)^\x{feff}?package\s+main\b`)
	declaresInit = regexp.MustCompile(`(?m)^(func|var)\s+InitModule\b`)
)

// Find returns the directory of the package with InitModule. That is dir itself, or the only such
// package below it.
func Find(dir string) (string, error) {
	if info, err := os.Stat(dir); err != nil {
		return "", err
	} else if !info.IsDir() {
		return "", fmt.Errorf("%s is a file: name the directory that contains it", dir)
	}
	var found []string
	hint := ""
	for _, file := range Files(dir) {
		text, _ := os.ReadFile(file) // the compiler reports a file that it cannot read
		if declaresInit.Match(text) && mainPackage.Match(text) {
			found = append(found, filepath.Dir(file))
		} else if declaresInit.Match(text) {
			hint = "; " + file + " declares it, but in another package"
		}
	}
	slices.Sort(found)
	switch found = slices.Compact(found); {
	case len(found) == 0:
		return "", fmt.Errorf("%s: %w%s", dir, ErrNoModule, hint)
	case slices.Contains(found, filepath.Clean(dir)):
		return dir, nil
	case len(found) > 1:
		return "", fmt.Errorf("a server has one Go module, but these all declare InitModule: %s",
			strings.Join(found, ", "))
	}
	return found[0], nil
}

// Files returns the Go files below dir, without tests and dependencies.
func Files(dir string) (files []string) {
	// The separator makes WalkDir follow dir if it is a symbolic link.
	top := dir + string(filepath.Separator)
	_ = filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || path == top:
		case strings.ContainsAny(d.Name()[:1], "._") ||
			slices.Contains([]string{"vendor", "testdata", "node_modules"}, d.Name()):
			if d.IsDir() {
				return fs.SkipDir
			}
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			files = append(files, path)
		}
		return nil
	})
	return files
}

// Root returns the directory of the go.mod that applies to dir, or dir if there is none.
func Root(dir string) string {
	dir, _ = filepath.Abs(dir)
	for d := dir; d != filepath.Dir(d); d = filepath.Dir(d) {
		if exists(d, "go.mod") {
			return d
		}
	}
	return dir
}

const mainFile = `package main

import throng_server "` + throngPath + `/cmd/server"

func main() { throng_server.Main(InitModule) }
`

// addMain adds the main function. It renames the game's own, which Nakama does not call either.
func (b *builder) addMain() error {
	for _, path := range Files(b.Dir) {
		if filepath.Dir(path) != b.Dir {
			continue
		}
		text, _ := os.ReadFile(path) // the compiler reports errors
		f, _ := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		for _, d := range f.Decls {
			if fn, is := d.(*ast.FuncDecl); is && fn.Recv == nil && fn.Name.Name == "main" {
				copy(text[fn.Name.Pos()-f.FileStart:], "_   ")
				if err := b.replace(path,
					"//line "+path+":1:1\n"+strings.TrimPrefix(string(text),
						"\ufeff")); err != nil {
					return err
				}
			}
		}
	}
	return b.replace(filepath.Join(b.Dir, "throng_generated_main.go"), mainFile)
}

// replace makes the go command read this text instead of a file.
func (b *builder) replace(path, text string) error {
	b.overlay[path] = filepath.Join(b.work, "overlay-"+filepath.Base(path))
	return os.WriteFile(b.overlay[path], []byte(text), 0o600)
}

// findSQL adds a file's string literals that use Nakama's tables to the places of each warning.
func (b *builder) findSQL(path string, places map[string][]string) {
	positions := token.NewFileSet()
	f, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
	if err != nil {
		return // the compiler reports it
	}
	ast.Inspect(f, func(n ast.Node) bool {
		text, whole := literal(n)
		if warning := gamesql.CheckLiteral(text, gamesql.Go); warning != "" {
			name, _ := filepath.Rel(b.root, path)
			places[warning] = append(places[warning],
				fmt.Sprintf("%s:%d", name, positions.Position(n.Pos()).Line))
			return false
		}
		return !whole
	})
}

// literal returns the text of a string or a sum of strings, with ? for each part that is not a
// literal, and whether there is no such part.
func literal(n ast.Node) (text string, whole bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ = strconv.Unquote(n.Value) // a number has no text
		return text, true
	case *ast.BinaryExpr:
		x, wholeX := literal(n.X)
		y, wholeY := literal(n.Y)
		return x + y, wholeX && wholeY
	}
	return "?", false
}

// IsGame reports whether dir is the root of a Go module other than Throng's own.
func IsGame(dir string) bool { return exists(dir, "go.mod") && moduleIn(dir) != throngPath }
