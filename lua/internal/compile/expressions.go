package compile

import (
	"strconv"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"

	"github.com/thronggrid/throng/lua/internal/number"
)

func (r *rewriter) expressions(in *scope, list []ast.Expr) {
	for i := range list {
		r.rewrite(in, &list[i])
	}
}

// rewrite replaces each expression with its rewritten form. Nil expressions are allowed.
func (r *rewriter) rewrite(in *scope, all ...*ast.Expr) {
	for _, e := range all {
		*e = r.expression(in, *e)
	}
}

func (r *rewriter) expression(in *scope, expr ast.Expr) ast.Expr {
	switch e := expr.(type) {
	case *ast.NumberExpr: // gopher-lua reads 0011 as octal, and 1e999 as NaN
		n, ok := number.Parse(e.Value)
		if !ok {
			r.fail(e, "malformed number near "+strconv.Quote(e.Value))
		}
		return numeral(n, e)
	case *ast.AttrGetExpr:
		r.rewrite(in, &e.Object, &e.Key)
	case *ast.TableExpr:
		return r.table(in, e)
	case *ast.FuncCallExpr:
		r.rewrite(in, &e.Func, &e.Receiver)
		r.expressions(in, e.Args)
	case *ast.FunctionExpr:
		r.function(in, e)
	case *ast.LogicalOpExpr:
		r.rewrite(in, &e.Lhs, &e.Rhs)
		// Evaluate "and" or "or" now if the left operand is a constant. The constant operand would
		// otherwise compile to an unconditional jump, and gopher-lua miscompiles a loop that starts
		// with a jump.
		if left, ok := e.Lhs.(ast.ConstExpr); ok {
			if truthy(left) == (e.Operator == "or") {
				return left
			}
			return single(e.Rhs)
		}
	case *ast.RelationalOpExpr:
		r.rewrite(in, &e.Lhs, &e.Rhs)
	case *ast.StringConcatOpExpr:
		r.rewrite(in, &e.Lhs, &e.Rhs)
	case *ast.ArithmeticOpExpr:
		r.rewrite(in, &e.Lhs, &e.Rhs)
		if is[*ast.NumberExpr](e.Lhs) && is[*ast.NumberExpr](e.Rhs) {
			return numeral(fold(valueOf(e.Lhs), e.Operator, valueOf(e.Rhs)), e)
		}
	case *ast.UnaryMinusOpExpr:
		if r.rewrite(in, &e.Expr); is[*ast.NumberExpr](e.Expr) {
			return numeral(-valueOf(e.Expr), e)
		}
	case *ast.UnaryLenOpExpr:
		r.rewrite(in, &e.Expr)
	case *ast.UnaryNotOpExpr:
		r.rewrite(in, &e.Expr)
		if operand, ok := e.Expr.(ast.ConstExpr); ok && truthy(operand) {
			return placed(&ast.FalseExpr{}, e)
		} else if ok {
			return placed(&ast.TrueExpr{}, e)
		}
	}
	return expr
}

func truthy(e ast.ConstExpr) bool { return !is[*ast.NilExpr](e) && !is[*ast.FalseExpr](e) }

// numeral returns a number literal that gopher-lua parses as exactly n.
func numeral(n float64, at ast.PositionHolder) ast.Expr {
	return placed(&ast.NumberExpr{Value: strconv.FormatFloat(n, 'g', -1, 64)}, at)
}

// valueOf returns the value of a number literal that has already been rewritten.
func valueOf(e ast.Expr) float64 {
	n, _ := strconv.ParseFloat(e.(*ast.NumberExpr).Value, 64)
	return n
}

// fold evaluates arithmetic on constants. We cannot leave that to gopher-lua, whose % and ^ round
// differently from Lua 5.1.
func fold(a float64, operator string, b float64) float64 {
	switch operator {
	case "+":
		return a + b
	case "-":
		return a - b
	case "*":
		return a * b
	case "/":
		return a / b
	case "%":
		return number.Mod(a, b)
	}
	return number.Pow(a, b)
}

// table rewrites a table constructor to avoid gopher-lua's bugs. patchLists fixes the remaining
// bugs in the bytecode.
func (r *rewriter) table(in *scope, e *ast.TableExpr) ast.Expr {
	const manyFields = 256
	items := 0
	for _, field := range e.Fields {
		if r.rewrite(in, &field.Key, &field.Value); field.Key == nil {
			items++
		} else {
			// Limit a keyed field to one value. If the last field had multiple values, gopher-lua
			// would append stray registers to the list.
			single(field.Value)
		}
		if r.fields++; r.fields > manyFields {
			field.Key, field.Value = r.hideLiteral(field.Key), r.hideLiteral(field.Value)
		}
	}
	if items <= operandMax*lua.FieldsPerFlush {
		return e
	}
	// Rewrite a very long list as "{...} or nil". The bytecode of such a list must end with a data
	// word, and "or nil" adds a test instruction that helps in two ways:
	//   - If gopher-lua emits the word, the test keeps it from being removed as a redundant
	//     instruction.
	//   - If gopher-lua omits the word, patchLists writes it over the test. That is safe because
	//     the test always takes its jump.
	return placed(&ast.LogicalOpExpr{Lhs: e, Operator: "or", Rhs: placed(&ast.NilExpr{}, e)}, e)
}
