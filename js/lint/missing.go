package lint

import (
	"strings"

	"github.com/dop251/goja/ast"
	"github.com/dop251/goja/file"
	"github.com/dop251/goja/token"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

const fromSources = "only a program that Throng builds from its sources gets it"

// absentGlobals lists globals of browsers and Node.js that the server lacks, with a remedy for
// each.
var absentGlobals = map[string]string{
	"setTimeout":  "use a job, or count a match's ticks",
	"setInterval": "use initializer.registerCron, or count a match's ticks",
	"fetch":       "use nk.httpRequest",
	"Buffer":      "use nk.base64Encode and nk.stringToBinary",
	"URL":         "use a package, or encodeURIComponent",

	"TextEncoder": fromSources, "TextDecoder": fromSources,
	"atob": fromSources, "btoa": fromSources,
}

// missing collects the uses of absent globals and of Nakama's tables.
type missing struct {
	globals    []ast.Identifier
	declared   map[string]bool // the names that the program defines or tests for, in any scope
	statements []statement
}

type statement struct {
	at      file.Idx
	problem string
}

func (m *missing) visit(node any) {
	use := func(e ast.Expression) {
		if name, ok := e.(*ast.Identifier); ok && absentGlobals[name.Name.String()] != "" {
			m.globals = append(m.globals, *name)
		}
	}
	switch n := node.(type) {
	case *ast.CallExpression:
		use(n.Callee)
	case *ast.NewExpression:
		use(n.Callee)
	case *ast.DotExpression:
		use(n.Left)
	case *ast.Binding:
		m.declared[nameOf(n.Target)] = true
	case *ast.AssignExpression:
		m.declared[nameOf(n.Left)] = true
	case *ast.PropertyShort:
		m.declared[n.Name.Name.String()] = true
	case *ast.FunctionLiteral:
		m.declare(n.Name)
	case *ast.ClassLiteral:
		m.declare(n.Name)
	case *ast.UnaryExpression:
		if n.Operator == token.TYPEOF {
			m.declared[nameOf(n.Operand)] = true
		}
	case *ast.StringLiteral, *ast.TemplateLiteral, *ast.BinaryExpression:
		e := n.(ast.Expression)
		if problem := gamesql.CheckLiteral(knownText(e, 0), gamesql.JavaScript); problem != "" {
			m.statements = append(m.statements, statement{e.Idx0(), problem})
		}
	}
}

func (m *missing) declare(name *ast.Identifier) {
	if name != nil {
		m.declared[name.Name.String()] = true
	}
}

// knownText returns the value of a string, template or concatenation, with ? for each computed
// part.
func knownText(e ast.Expression, depth int) string {
	const depthMax = 64 // every part of a long concatenation is visited again
	switch e := e.(type) {
	case *ast.StringLiteral:
		return e.Value.String()
	case *ast.TemplateLiteral:
		var parts []string
		for _, part := range e.Elements {
			parts = append(parts, part.Parsed.String())
		}
		return strings.Join(parts, "?")
	case *ast.BinaryExpression:
		if e.Operator == token.PLUS && depth < depthMax {
			return knownText(e.Left, depth+1) + knownText(e.Right, depth+1)
		}
	}
	return "?"
}

func isSQL(name ast.Identifier) bool { return name.Name == "sqlQuery" || name.Name == "sqlExec" }
