package lint

import (
	"strings"

	"github.com/yuin/gopher-lua/ast"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// expr walks an expression, which may be nil, and returns the global, module or field that the
// expression refers to.
func (w *walker) expr(e ast.Expr) ref {
	switch e := e.(type) {
	case *ast.IdentExpr:
		if l := w.find(e.Value); l != nil {
			return l.value
		}
		w.globals[e.Value] = true
		return ref{root: e.Value}
	case *ast.AttrGetExpr:
		return w.index(e)
	case *ast.FuncCallExpr:
		first, _ := w.call(e)
		return first
	case *ast.StringExpr:
		w.literals[e.Value] = true
		w.checkSQL(e)
	case *ast.FunctionExpr:
		w.block(e.Stmts, append([]string{"self", "arg"}, e.ParList.Names...)...)
	case *ast.TableExpr:
		for _, f := range e.Fields {
			w.read(f.Key, f.Value)
			w.name(f.Value, literal(f.Key))
		}
	case *ast.LogicalOpExpr: // either operand may be nil on purpose: "unpack or table.unpack"
		w.test(e.Lhs, e.Rhs)
	case *ast.RelationalOpExpr:
		w.test(e.Lhs, e.Rhs)
	case *ast.UnaryNotOpExpr:
		w.test(e.Expr)
	case *ast.StringConcatOpExpr:
		w.checkSQL(e)
		w.read(e.Lhs, e.Rhs)
	case *ast.ArithmeticOpExpr:
		w.read(e.Lhs, e.Rhs)
	case *ast.UnaryMinusOpExpr:
		w.read(e.Expr)
	case *ast.UnaryLenOpExpr:
		w.read(e.Expr)
	}
	return ref{}
}

// checkSQL records a string that is a statement on one of Nakama's tables.
func (w *walker) checkSQL(e ast.Expr) {
	if problem := gamesql.CheckLiteral(knownText(e), gamesql.Lua); problem != "" {
		w.uses = append(w.uses, use{line: e.Line(), sql: problem})
	}
}

// knownText returns the value of a string or concatenation, with ? for each computed part.
func knownText(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StringExpr:
		return e.Value
	case *ast.StringConcatOpExpr:
		return knownText(e.Lhs) + knownText(e.Rhs)
	}
	return "?"
}

// test walks expressions that check whether something exists, such as the condition in "if nk.f
// then". An undefined name in such a check causes no warning.
func (w *walker) test(exprs ...ast.Expr) {
	for _, e := range exprs {
		w.tested[w.expr(e)] = true
	}
}

// read walks expressions whose values are used. It records field accesses such as nk.f, so that a
// missing field can be reported.
func (w *walker) read(exprs ...ast.Expr) {
	for _, e := range exprs {
		w.needMember(w.expr(e), e)
	}
}

func (w *walker) needMember(r ref, at ast.Expr) {
	if r.member != "" {
		w.need(use{ref: r}, at)
	}
}

func (w *walker) need(u use, at ast.Expr) {
	if u.root != "" {
		u.line = at.Line()
		w.uses = append(w.uses, u)
	}
}

func (w *walker) index(e *ast.AttrGetExpr) ref {
	object, key := w.expr(e.Object), literal(e.Key)
	w.needMember(object, e.Object)
	switch {
	case key == "":
		w.read(e.Key)
	case object == ref{root: "_G"}:
		w.globals[key] = true
		return ref{root: key}
	case object.root != "" && object.member == "":
		return ref{object.module, object.root, key}
	}
	return ref{}
}

// call walks a function call. If the call loads a module, the module is returned as the first
// result for require(name), or as the second for pcall(require, name).
func (w *walker) call(e *ast.FuncCallExpr) (first, second ref) {
	callee, args := e.Func, e.Args
	if callee == nil {
		callee = member(e.Receiver, e.Method)
	}
	u := use{ref: w.expr(callee), called: true}
	if len(args) > 0 {
		switch u.ref {
		case ref{root: "pcall"}, ref{root: "xpcall"}:
			u.ref, u.protected, args = w.expr(args[0]), true, args[1:]
		case ref{root: "type"}:
			w.test(args[0])
			args = args[1:]
		case ref{root: "rawset"}, ref{root: "setmetatable"}:
			w.open[w.expr(args[0])], w.dynamic, args = true, true, args[1:]
		case ref{root: "setfenv"}, ref{root: "module"}:
			w.open[ref{root: "_G"}] = true
		}
	}
	if len(args) > 0 {
		u.argument = literal(args[0])
	}
	w.need(u, e)
	w.read(args...)
	if len(args) >= 2 && strings.HasPrefix(u.member, "register_") {
		w.name(args[0], literal(args[1]))
	}
	if u.ref == (ref{root: "require"}) && u.argument != "" {
		first = ref{module: true, root: u.argument}
	}
	if u.protected {
		return ref{}, first
	}
	return first, ref{}
}
