package compile

import (
	"slices"

	"github.com/yuin/gopher-lua/ast"
)

// scope is a block of Lua code that is being rewritten. The scope tracks how gopher-lua assigns
// registers to locals.
type scope struct {
	parent         *scope
	function, loop bool           // whether the block is a function body or a loop body
	base           int            // the register of the block's first local
	locals         []string       // the locals declared in this block so far
	labels         map[string]int // first free register at each label; labelAhead if not reached
}

const labelAhead = -1

// top returns the first VM register that no local variable occupies.
func (s *scope) top() int { return s.base + len(s.locals) }

func (s *scope) inner() *scope { return &scope{parent: s, base: s.top()} }

// loopBody returns the scope of a loop body. The hidden argument is the number of registers that
// the loop uses internally. The loop variables come after those registers.
func (s *scope) loopBody(hidden int, variables ...string) *scope {
	return &scope{parent: s, loop: true, base: s.top() + hidden, locals: slices.Clone(variables)}
}

// find reports whether name is a local variable in scope. The second result is true if the current
// function declared it, and false if an enclosing function did.
func (s *scope) find(name string) (found, own bool) {
	for own = true; s != nil && name != ""; s = s.parent {
		if slices.Contains(s.locals, name) {
			return true, own
		}
		own = own && !s.function
	}
	return false, false
}

// inRegister reports whether an expression is a local of the current function.
func (s *scope) inRegister(e ast.Expr) bool {
	_, own := s.find(nameOf(e))
	return own
}

// breakBase returns the first register that goes out of scope with a break.
func (s *scope) breakBase() int {
	for !s.loop && !s.function {
		s = s.parent
	}
	return s.base
}

// gotoBase returns the first register that goes out of scope with a goto.
func (s *scope) gotoBase(label string) int {
	for ; ; s = s.parent {
		switch register, found := s.labels[label]; {
		case found && register != labelAhead:
			return register
		case found || s.function: // if the label is missing, gopher-lua reports the error
			return s.top()
		}
	}
}
