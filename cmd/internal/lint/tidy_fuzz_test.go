package lint_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"regexp"
	"strings"
)

var decoder = regexp.MustCompile(`^([Dd]ecode|[Rr]ead|[Pp]arse)([A-Z]|$)`)

// checkFuzz requires each package with a decoder to have a fuzz target that 'make fuzz' can find.
func checkFuzz(t *tree) []finding {
	var out []finding
	fuzzed := map[string]bool{}
	for _, s := range t.goFiles() {
		for _, f := range fuzzTargets(s) {
			fuzzed[strings.TrimSuffix(s.dir(), "/blackbox")] = true
			if bytes.HasPrefix(s.text, []byte("//go:build")) {
				out = append(out, finding{t.at(f), f.Name.Name + " is behind a build tag, where make fuzz " +
					"does not find it: move it to an untagged file"})
			}
		}
	}
	reported := map[string]bool{}
	for _, s := range t.goFiles() {
		f := firstDecoder(s)
		if f != nil && !fuzzed[s.dir()] && !reported[s.dir()] {
			reported[s.dir()] = true
			out = append(out, finding{t.at(f), fmt.Sprintf("%s decodes, and no test of its package "+
				"fuzzes: write a FuzzX that feeds it arbitrary bytes, with a few seeds", f.Name.Name)})
		}
	}
	return out
}

func fuzzTargets(s *source) []*ast.FuncDecl {
	var out []*ast.FuncDecl
	for _, d := range s.ast.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && s.isTest() && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Fuzz") {
			out = append(out, f)
		}
	}
	return out
}

// firstDecoder returns the file's first function that is named like a decoder and takes a pack.Cursor or pack.Decoder,
// or nil.
func firstDecoder(s *source) *ast.FuncDecl {
	for _, d := range s.ast.Decls {
		f, ok := d.(*ast.FuncDecl)
		if ok && !s.isTest() && decoder.MatchString(f.Name.Name) && readsPack(f, imported(s)) {
			return f
		}
	}
	return nil
}

func readsPack(f *ast.FuncDecl, names map[string]string) bool {
	found := false
	ast.Inspect(f.Type.Params, func(n ast.Node) bool {
		sel, ok := n.(*ast.SelectorExpr)
		if ok && qualifier(sel, names) == module+"grid/pack" {
			found = found || sel.Sel.Name == "Cursor" || sel.Sel.Name == "Decoder"
		}
		return !found
	})
	return found
}
