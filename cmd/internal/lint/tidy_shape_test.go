package lint_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"path"
	"slices"
	"strings"
	"unicode/utf8"
)

// Size limits for Go files, functions and lines. A tab counts as tabColumns columns. Lines in tests may be wider, so
// that table rows fit on one line.
const (
	fileLinesMax   = 800
	funcLinesMax   = 80
	columnsMax     = 100
	columnsTestMax = 120
	tabColumns     = 4
)

// long lists the files ("dir/file.go") and functions ("dir/file.go Func") that may exceed the size limits, each with
// the reason.
var long = map[string]string{
	"golang/nk/module_gen.go":                "generated: all methods of Nakama's interface",
	"grid/authoritative/codec_gen.go append": "generated: a saved match has many lists",
	"grid/authoritative/codec_gen.go decode": "generated: a saved match has many lists",
}

func checkFileSize(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		n := bytes.Count(s.text, []byte{'\n'})
		isCodecs := path.Base(s.path) == "codec_gen.go" // the generator writes one file for each package
		if n > fileLinesMax && long[s.path] == "" && !isCodecs {
			out = append(out, finding{s.path, fmt.Sprintf(
				"%d lines, at most %d: split the file by responsibility", n, fileLinesMax)})
		}
	}
	return out
}

func checkFuncSize(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		for _, d := range s.ast.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			n := t.fset.Position(f.End()).Line - t.fset.Position(f.Pos()).Line + 1
			if n > funcLinesMax && long[s.path+" "+f.Name.Name] == "" {
				out = append(out, finding{t.at(f), fmt.Sprintf(
					"%s has %d lines, at most %d: extract its steps into functions",
					f.Name.Name, n, funcLinesMax)})
			}
		}
	}
	return out
}

func checkColumns(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		if ast.IsGenerated(s.ast) {
			continue
		}
		limit := columnsMax
		if s.isTest() {
			limit = columnsTestMax
		}
		for i, line := range bytes.Split(s.text, []byte{'\n'}) {
			n := utf8.RuneCount(line) + bytes.Count(line, []byte{'\t'})*(tabColumns-1)
			if n > limit {
				out = append(out, finding{fmt.Sprintf("%s:%d", s.path, i+1), fmt.Sprintf(
					"%d columns, at most %d (a tab is %d): break the line", n, limit, tabColumns)})
			}
		}
	}
	return out
}

// emptyNames lists package names that are too generic.
var emptyNames = []string{
	"base", "common", "helper", "helpers", "misc", "shared", "type", "types", "util", "utils",
}

func checkPackageNames(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		name := strings.TrimSuffix(s.ast.Name.Name, "_test")
		if slices.Contains(emptyNames, name) || slices.Contains(emptyNames, path.Base(s.dir())) {
			out = append(out, finding{t.at(s.ast.Name), fmt.Sprintf(
				"the name %s is too generic: name the package after its subject", name)})
		}
	}
	return out
}

// checkPackageComments requires a package comment in the standard go doc form. Test-only packages are exempt.
func checkPackageComments(t *tree) []finding {
	comments, packages := map[string]string{}, map[string]string{}
	for _, s := range t.goFiles() {
		if s.isTest() {
			continue
		}
		packages[s.dir()] = s.ast.Name.Name
		if s.ast.Doc != nil {
			comments[s.dir()] = s.ast.Doc.Text()
		}
	}
	var out []finding
	for dir, name := range packages {
		want := "Package " + name + " "
		if name == "main" {
			want = "Command " + path.Base(dir) + " "
		}
		if !strings.HasPrefix(comments[dir], want) {
			out = append(out, finding{dir, fmt.Sprintf(
				"the package has no comment that begins with %q: write a doc.go that describes its purpose, "+
					"its invariants, its ownership rules, and its limits", want)})
		}
	}
	return out
}

// checkPackageExamples requires code in a package comment to appear in an example too, where it is compiled.
func checkPackageExamples(t *tree) []finding {
	lines := func(text string) (out []string) {
		for line := range strings.Lines(text) {
			out = append(out, strings.TrimSpace(line))
		}
		return out
	}
	compiled := ""
	for _, s := range t.goFiles() {
		if s.isTest() && strings.Contains(s.path, "/example_") {
			compiled += strings.Join(lines(string(s.text)), "\n")
		}
	}
	var out []finding
	for _, s := range t.goFiles() {
		opening, _, _ := strings.Cut(s.ast.Doc.Text(), "\n# ")
		for _, line := range lines(opening) {
			if strings.Contains(line, " := ") && !strings.Contains(compiled, line) {
				out = append(out, finding{s.path, fmt.Sprintf(
					"%q is not in an example: copy it to example_test.go, in netio/client if it uses the SDK", line)})
			}
		}
	}
	return out
}

// checkExported requires a comment on every exported name outside tests.
func checkExported(t *tree) []finding {
	var out []finding
	miss := func(n ast.Node, name string) {
		out = append(out, finding{t.at(n), fmt.Sprintf(
			"%s is exported without a comment: say what it means, its units, ranges and errors, "+
				"or do not export it", name)})
	}
	for _, s := range t.goFiles() {
		if s.isTest() || s.ast.Name.Name == "main" {
			continue
		}
		for _, d := range s.ast.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				name := d.Name.Name
				if d.Doc == nil && ast.IsExported(name) && exportedReceiver(d) && !selfExplaining[name] {
					miss(d, name)
				}
			case *ast.GenDecl:
				for _, spec := range d.Specs {
					if name := undocumented(d, spec); name != "" {
						miss(spec, name)
					}
				}
			}
		}
	}
	return out
}

// selfExplaining lists methods of standard library interfaces, which need no comment.
var selfExplaining = map[string]bool{
	"Error": true, "String": true, "Unwrap": true, "Len": true, "Less": true, "Swap": true,
}

// exportedReceiver reports whether f is a plain function or a method of an exported type.
func exportedReceiver(f *ast.FuncDecl) bool {
	if f.Recv == nil {
		return true
	}
	typ := f.Recv.List[0].Type
	for {
		switch t := typ.(type) {
		case *ast.StarExpr:
			typ = t.X
		case *ast.IndexExpr:
			typ = t.X
		case *ast.IndexListExpr:
			typ = t.X
		case *ast.Ident:
			return t.IsExported()
		default:
			return false
		}
	}
}

// undocumented returns the name of an exported type, constant or variable that has no comment on itself or its group,
// or "".
func undocumented(d *ast.GenDecl, spec ast.Spec) string {
	switch spec := spec.(type) {
	case *ast.TypeSpec:
		if spec.Name.IsExported() && d.Doc == nil && spec.Doc == nil {
			return spec.Name.Name
		}
	case *ast.ValueSpec:
		for _, name := range spec.Names {
			if name.IsExported() && d.Doc == nil && spec.Doc == nil && spec.Comment == nil {
				return name.Name
			}
		}
	}
	return ""
}
