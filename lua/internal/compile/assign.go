package compile

import (
	"fmt"
	"slices"

	"github.com/yuin/gopher-lua/ast"
)

// assignment rewrites an assignment that gopher-lua would compile incorrectly. It returns other
// assignments unchanged.
func assignment(in *scope, s *ast.AssignStmt) ast.Stmt {
	if len(s.Lhs) > 1 || len(s.Rhs) > 1 {
		return viaTemporaries(in, s)
	}
	target, value := s.Lhs[0], s.Rhs[0]
	if flag := parenthesized(value); flag != nil {
		// Drop the parentheses. For "x = (f())", gopher-lua would run the call in x's register and
		// overwrite the locals declared after x.
		*flag = false
	}
	if in.inRegister(target) && is[*ast.LogicalOpExpr](value) {
		// When assigning an and/or expression to a local, gopher-lua writes the local too early on
		// some branches and not at all on others.
		return viaTemporaries(in, s)
	}
	if member, ok := target.(*ast.AttrGetExpr); ok {
		// In "t[k] = f()", where k is a local, f may change k. Lua 5.1 reads k only after the call,
		// so we must too.
		lateKey := in.inRegister(member.Key) && !is[ast.ConstExpr](value) && !in.inRegister(value)
		// If the indexed object is a constant, gopher-lua would mistake the constant's index for a
		// register number.
		if lateKey || is[ast.ConstExpr](member.Object) {
			return viaTemporaries(in, s)
		}
	}
	return s
}

// viaTemporaries evaluates everything before it assigns anything. gopher-lua writes to a local as
// soon as it has the value, so "a, b = b, a" would leave two copies of b. "t[i], i = x, y" becomes
//
//	do local K = i; local A, B = x, y; i = B; t[K] = A end
func viaTemporaries(in *scope, s *ast.AssignStmt) ast.Stmt {
	places, values := &ast.LocalAssignStmt{}, &ast.LocalAssignStmt{Exprs: s.Rhs}
	var stmts []ast.Stmt
	// Rewrite at most localsMax+1 targets. Each target needs a temporary local, so that many
	// already make gopher-lua reject the function for having too many locals.
	for i, target := range s.Lhs[:min(len(s.Lhs), localsMax+1)] {
		keep := func(e ast.Expr) ast.Expr {
			overwrites := func(other ast.Expr) bool { return nameOf(other) == nameOf(e) }
			if in.inRegister(e) && !slices.ContainsFunc(s.Lhs[i+1:], overwrites) {
				return e
			}
			places.Exprs = append(places.Exprs, single(e))
			return temporary(places, "place", e)
		}
		if member, ok := target.(*ast.AttrGetExpr); ok {
			if member.Object = keep(member.Object); !is[ast.ConstExpr](member.Key) {
				member.Key = keep(member.Key)
			}
		}
		stmts = append(stmts, placed(&ast.AssignStmt{
			Lhs: []ast.Expr{target}, Rhs: []ast.Expr{temporary(values, "value", target)}}, target))
	}
	stmts = append(stmts, placed(values, s))
	if len(places.Names) > 0 {
		stmts = append(stmts, placed(places, s))
	}
	slices.Reverse(stmts) // Lua 5.1 assigns to the last target first
	return doBlock(s, stmts...)
}

// temporary adds a new variable to a local declaration, and returns an expression that refers to
// the variable.
func temporary(to *ast.LocalAssignStmt, kind string, at ast.PositionHolder) ast.Expr {
	name := fmt.Sprintf("(%s %d)", kind, len(to.Names))
	to.Names = append(to.Names, name)
	return placed(&ast.IdentExpr{Value: name}, at)
}
