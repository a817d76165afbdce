package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// defined is an error that a feature declares with fault.Define.
type defined struct {
	Reason  string `json:"reason"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

var (
	verb      = regexp.MustCompile(`%[.\d]*[a-z]`)
	wordStart = regexp.MustCompile(`\B[A-Z]`)
)

// readDefined returns the features' errors that have a reason, sorted by it.
func readDefined() (all []defined, err error) {
	visit := func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(f) {
			if call, is := n.(*ast.CallExpr); is && types.ExprString(call.Fun) == "fault.Define" {
				code := strings.TrimPrefix(types.ExprString(call.Args[0]), "fault.")
				code = strings.ToUpper(wordStart.ReplaceAllString(code, "_$0"))
				message := verb.ReplaceAllString(textOf(call.Args[2]), "…")
				all = append(all, defined{textOf(call.Args[1]), code, message})
			}
		}
		return nil
	}
	err = filepath.WalkDir(filepath.Join(generated.Root, "grid"), visit)
	slices.SortFunc(all, func(a, b defined) int { return cmp.Compare(a.Reason, b.Reason) })
	for i, d := range all {
		if d.Reason == "" || i > 0 && d.Reason == all[i-1].Reason {
			return nil, fmt.Errorf("the error %q needs a unique literal reason", d.Message)
		}
	}
	return all, err
}

// textOf concatenates the string literals in an expression.
func textOf(e ast.Expr) (text string) {
	for n := range ast.Preorder(e) {
		if literal, is := n.(*ast.BasicLit); is && literal.Kind == token.STRING {
			part, _ := strconv.Unquote(literal.Value)
			text += part
		}
	}
	return text
}

func (t *table) definedPart() string {
	var text strings.Builder
	text.WriteString("| reason | code | message |\n| --- | --- | --- |\n")
	for _, d := range t.Defined {
		fmt.Fprintf(&text, "| `%s` | %s | %s |\n", d.Reason, d.Code, d.Message)
	}
	return text.String()
}
