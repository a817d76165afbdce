package sandbox

import (
	"slices"
	"strconv"

	"github.com/yuin/gopher-lua/ast"
)

// blockOf returns the block that stands for an assignment with several targets. gopher-lua writes
// to a local as soon as it has its value, and reads locals as late as it can: "a, b = b, a" would
// leave two of b. Declarations and single assignments it compiles well, so "i, t[i] = x, y" becomes
//
//	do local T, K = t, i; local A, B = x, y; T[K] = B; i = A end
func blockOf(s *ast.AssignStmt) ast.Stmt {
	places, values := &ast.LocalAssignStmt{}, &ast.LocalAssignStmt{Exprs: s.Rhs}
	declare := func(in *ast.LocalAssignStmt, at ast.Expr) ast.Expr {
		// No script has a variable of such a name.
		name := "(assign " + strconv.Itoa(len(places.Names)+len(values.Names)) + ")"
		in.Names = append(in.Names, name)
		return placed(&ast.IdentExpr{Value: name}, at)
	}
	keep := func(e ast.Expr) ast.Expr {
		places.Exprs = append(places.Exprs, single(e))
		return declare(places, e)
	}
	var stmts []ast.Stmt
	for _, target := range s.Lhs {
		if member, is := target.(*ast.AttrGetExpr); is {
			member.Object = keep(member.Object)
			switch member.Key.(type) {
			case *ast.StringExpr, *ast.NumberExpr: // a function has only 200 locals
			default:
				member.Key = keep(member.Key)
			}
		}
		stmts = append(stmts, placed(&ast.AssignStmt{
			Lhs: []ast.Expr{target}, Rhs: []ast.Expr{declare(values, target)}}, target))
	}
	stmts = append(stmts, placed(values, s))
	if len(places.Names) > 0 {
		stmts = append(stmts, placed(places, s))
	}
	slices.Reverse(stmts) // Lua 5.1 assigns to the last target first
	return placed(&ast.DoBlockStmt{Stmts: stmts}, s)
}

// placed gives a new node the lines of another, for the messages of errors.
func placed[T ast.PositionHolder](node T, at ast.PositionHolder) T {
	node.SetLine(at.Line())
	node.SetLastLine(at.LastLine())
	return node
}

// single has an expression be one value, even at the end of a list.
func single(e ast.Expr) ast.Expr {
	switch x := e.(type) {
	case *ast.FuncCallExpr:
		x.AdjustRet = true
	case *ast.Comma3Expr:
		x.AdjustRet = true
	}
	return e
}
