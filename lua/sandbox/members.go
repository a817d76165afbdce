package sandbox

import (
	"reflect"
	"slices"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
)

// Making the table that a function gets first may cost more than the function. Most name one or two
// of its members, and do nothing else with it: that can be seen in their text, and the other
// members need not be made.

// Members are those of its first argument that a function can get at; nil: all.
type Members []string

// Has says whether a member is among them.
func (m Members) Has(name string) bool { return m == nil || slices.Contains(m, name) }

// Members returns those of a function of the program; false: the function is another's.
func (p *Program) Members(f *lua.LFunction) (Members, bool) {
	m, is := p.members[f.Proto]
	return m, is
}

// lines are where a function begins and ends, and how many parameters it has: all that its syntax
// and its compiled form have in common.
type lines struct{ first, last, parameters int }

// membersOf returns the members of each function in a compiled chunk.
func membersOf(chunk []ast.Stmt, main *lua.FunctionProto) map[*lua.FunctionProto]Members {
	found := make(map[lines]Members)
	each(reflect.ValueOf(chunk), func(node any) bool {
		if d, is := node.(*ast.FuncDefStmt); is && d.Name.Func == nil { // a method has self, too
			found[lines{d.Func.Line(), d.Func.LastLine(), len(d.Func.ParList.Names) + 1}] = nil
		}
		if f, is := node.(*ast.FunctionExpr); is {
			at, m := lines{f.Line(), f.LastLine(), len(f.ParList.Names)}, named(f)
			if other, twice := found[at]; twice && (other == nil || m == nil) {
				m = nil
			} else if twice {
				m = append(m, other...)
			}
			found[at] = m
		}
		return true
	})
	all := make(map[*lua.FunctionProto]Members)
	for todo := []*lua.FunctionProto{main}; len(todo) > 0; todo = todo[1:] {
		p := todo[0]
		all[p] = found[lines{p.LineDefined, p.LastLineDefined, int(p.NumParameters)}]
		todo = append(todo, p.FunctionPrototypes...)
	}
	return all
}

// named returns the members that a function names of its first parameter; nil if it uses that in
// any other way. Other variables of the same name are taken for it, which errs on the safe side.
func named(f *ast.FunctionExpr) Members {
	if len(f.ParList.Names) == 0 {
		return nil // it may have all its arguments as "..."
	}
	isFirst := func(node any) bool {
		e, is := node.(*ast.IdentExpr)
		return is && e.Value == f.ParList.Names[0]
	}
	m, escapes := Members{}, false
	each(reflect.ValueOf(f.Stmts), func(node any) bool {
		if get, is := node.(*ast.AttrGetExpr); is && isFirst(get.Object) {
			if key, is := get.Key.(*ast.StringExpr); is {
				m = append(m, key.Value)
				return false
			}
		}
		escapes = escapes || isFirst(node)
		return !escapes
	})
	if escapes {
		return nil
	}
	return m
}

// each visits the nodes of a syntax tree that tame has taken, and those below each of which visit
// says true.
func each(v reflect.Value, visit func(node any) bool) {
	switch v.Kind() {
	case reflect.Interface:
		each(v.Elem(), visit)
	case reflect.Pointer:
		if !v.IsNil() && visit(v.Interface()) {
			each(v.Elem(), visit)
		}
	case reflect.Slice:
		for i := range v.Len() {
			each(v.Index(i), visit)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			each(v.Field(i), visit)
		}
	}
}
