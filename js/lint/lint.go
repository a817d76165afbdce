// Package lint finds calls to functions that do not exist, and SQL on Nakama's tables, without
// running the program.
//
// It recognizes the nk object by its name, so it misses calls through other variables and computed
// names. Any goroutine may call it.
package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dop251/goja/ast"
	"github.com/dop251/goja/parser"
	"github.com/go-sourcemap/sourcemap"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/nkruntime"
	"github.com/thronggrid/throng/js/sandbox"
)

// These patterns match the usual variable names for nk and the logger, including bundlers' variants
// such as nk2 and nk$1.
var (
	nkName     = regexp.MustCompile(`^_?(nk|nakama)\$?\d*$`)
	loggerName = regexp.MustCompile(`^_?log(ger)?\$?\d*$`)
)

// MissingFunctions returns a warning for each call to an nk function that does not exist. There is
// no warning if the program checks for the function, as in "if (nk.f)", or assigns it.
// It also reports enum members that do not exist, and what missing.go finds.
//
// The code must already have compiled with sandbox.Compile.
func MissingFunctions(name, code string, sourceMap []byte) (warnings []string) {
	p, err := parser.ParseFile(nil, name, code, 0, parser.WithDisableSourceMaps)
	if err != nil {
		return []string{err.Error()}
	}
	if positions, err := sourcemap.Parse("", sourceMap); err == nil {
		p.File.SetSourceMap(positions)
	}
	s := search{uses: map[string]int{"hasOwnProperty": 1}} // every object has that method
	alias, m := "", missing{declared: map[string]bool{}}
	sandbox.Walk(p, func(node any, children func()) {
		outer := alias
		alias = s.visit(node, outer)
		m.visit(node)
		children()
		alias = outer
	})
	warn := func(name ast.Identifier, why string) {
		at := p.File.Position(int(name.Idx) - p.File.Base())
		warnings = append(warnings, fmt.Sprintf("%s:%d: %s", at.Filename, at.Line, why))
	}
	for _, member := range s.members {
		if why := nkruntime.WhyMissing(nameOf(member.Left), nameOf(member)); why != "" {
			warn(member.Identifier, why)
		}
	}
	for _, name := range s.calls {
		why := nk.JavaScriptWhyMissing(name.Name.String())
		if why != "" && s.uses[name.Name.String()] == 0 {
			warn(name, why)
		}
	}
	for _, name := range m.globals {
		file := p.File.Position(int(name.Idx) - p.File.Base()).Filename
		if !m.declared[name.Name.String()] && !strings.Contains(file, "node_modules/") {
			warn(name, name.Name.String()+" does not exist: "+absentGlobals[name.Name.String()])
		}
	}
	if slices.ContainsFunc(s.calls, isSQL) {
		for _, statement := range m.statements {
			warn(ast.Identifier{Idx: statement.at}, statement.problem)
		}
	}
	return slices.Compact(warnings)
}

type search struct {
	calls []ast.Identifier // the called members of nk
	uses  map[string]int   // how often each member is used other than by calling it

	members []*ast.DotExpression // expressions of the form nkruntime.Enum.MEMBER
}

// visit records any use of an nk function in one syntax node. The alias argument is the name of the
// enclosing handler's nk parameter. visit returns the name that applies inside the node.
func (s *search) visit(node any, alias string) string {
	switch n := node.(type) {
	case *ast.FunctionLiteral:
		return aliasIn(n.ParameterList.List, alias)
	case *ast.ArrowFunctionLiteral:
		return aliasIn(n.ParameterList.List, alias)
	case *ast.CallExpression:
		if member, ok := n.Callee.(*ast.DotExpression); ok && isNK(member.Left, alias) {
			s.calls = append(s.calls, member.Identifier)
			// cancels the increment when the callee is visited
			s.uses[member.Identifier.Name.String()]--
		}
	case *ast.DotExpression:
		if enum, ok := n.Left.(*ast.DotExpression); ok && nameOf(enum.Left) == "nkruntime" {
			s.members = append(s.members, n)
		}
		if isNK(n.Left, alias) {
			s.uses[n.Identifier.Name.String()]++
		}
	}
	return alias
}

// aliasIn returns the name of the nk object inside a function with the given parameters.
func aliasIn(params []*ast.Binding, outer string) string {
	if len(params) >= 4 && loggerName.MatchString(nameOf(params[1].Target)) {
		return nameOf(params[2].Target)
	}
	return outer
}

func isNK(e ast.Expression, alias string) bool {
	name := nameOf(e)
	return name != "" && (name == alias || nkName.MatchString(name))
}

// nameOf returns the name of a variable or member, or "" for any other expression.
func nameOf(e ast.Expression) string {
	switch e := e.(type) {
	case *ast.Identifier:
		return e.Name.String()
	case *ast.DotExpression:
		return e.Identifier.Name.String()
	}
	return ""
}
