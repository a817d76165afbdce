package sandbox

import (
	"errors"
	"reflect"

	"github.com/yuin/gopher-lua/ast"
)

// nestingMax is how deep expressions and blocks may lie in each other: the compiler goes down into
// them, and a stack that is full ends the process.
const nestingMax = 10_000

// operandsMax is how many operands of ".." one call joins: each takes a register.
const operandsMax = 16

var errNesting = errors.New("expressions or blocks are nested too deep")

// tame prepares a syntax tree for the compiler.
func tame(chunk []ast.Stmt) error { return walk(reflect.ValueOf(chunk), 0) }

// walk goes through all of a tree. Its types are many, and say nothing that matters here.
func walk(v reflect.Value, depth int) error {
	if depth > nestingMax {
		return errNesting
	}
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		if v.IsNil() {
			return nil
		}
		if e, is := v.Interface().(*ast.StringConcatOpExpr); is && v.CanSet() {
			v.Set(reflect.ValueOf(callOf(e)))
		}
		if s, is := v.Interface().(*ast.AssignStmt); is && len(s.Lhs) > 1 && v.CanSet() {
			v.Set(reflect.ValueOf(blockOf(s)))
		}
		return walk(v.Elem(), depth)
	case reflect.Slice:
		for i := range v.Len() {
			if err := walk(v.Index(i), depth+1); err != nil {
				return err
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			switch v.Field(i).Kind() {
			case reflect.Interface, reflect.Pointer, reflect.Slice:
				if err := walk(v.Field(i), depth+1); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// callOf returns the call that stands for a chain a..b..c: see State.join.
func callOf(e *ast.StringConcatOpExpr) ast.Expr {
	name := &ast.IdentExpr{Value: concatName}
	call := &ast.FuncCallExpr{Func: name, AdjustRet: true}
	for _, x := range []ast.Expr{name, call} {
		x.SetLine(e.Line())
		x.SetLastLine(e.LastLine())
	}
	var last ast.Expr = e
	for len(call.Args) < operandsMax-1 {
		chain, goesOn := last.(*ast.StringConcatOpExpr)
		if !goesOn {
			break
		}
		call.Args, last = append(call.Args, chain.Lhs), chain.Rhs
	}
	call.Args = append(call.Args, single(last))
	return call
}
