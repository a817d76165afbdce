package sandbox

import lua "github.com/yuin/gopher-lua"

// An implicitGlobal is a global variable that is assigned during a call, but was not defined when
// the modules loaded. The cause is usually a forgotten "local". Each call keeps its own value of
// such a variable. Otherwise a call that waits could find another player's data in the variable
// when it resumes.
type implicitGlobal struct {
	own    lua.LValue // this call's value, saved while the call waits
	others lua.LValue // other calls' value, saved while this call runs; nil if reassigned
}

func (s *State) assignGlobal(name string) {
	if g := s.globals[name]; g != nil {
		g.others = nil
	} else if !s.shared.declared[name] {
		if s.globals == nil {
			s.globals = make(map[string]*implicitGlobal)
		}
		s.globals[name] = new(implicitGlobal)
	}
}

func (s *State) saveGlobals() {
	for name, g := range s.globals {
		now := s.G.Global.RawGetString(name)
		// Hide this call's value of the global from other calls, by restoring theirs. Skip that if
		// this call has assigned the global since it last resumed, directly or through _G.
		if g.others != nil && now == g.own {
			s.G.Global.RawSetString(name, g.others)
		}
		g.own = now
	}
}

func (s *State) restoreGlobals() {
	for name, g := range s.globals {
		g.others = s.G.Global.RawGetString(name)
		s.G.Global.RawSetString(name, g.own)
	}
}

// dropGlobals sets to nil the globals that this call assigned but the modules did not define while
// loading. This frees their memory after the call has exceeded its memory limit.
func (s *State) dropGlobals() {
	for name := range s.globals {
		s.G.Global.RawSetString(name, lua.LNil)
	}
}

// declaredGlobals returns the globals that are meant to be shared between calls. A global qualifies
// if it has a value after loading, is assigned by top-level code, or is initialized on first use.
func (s *State) declaredGlobals() map[string]bool {
	names := make(map[string]bool)
	s.G.Global.ForEach(func(name, _ lua.LValue) { names[name.String()] = true })
	for _, p := range s.programs {
		addLazyGlobals(names, p.Proto())
		for _, word := range p.Proto().Code {
			if i := instruction(word); i.Op() == lua.OP_SETGLOBAL {
				names[p.Proto().Constants[i.Bx()].String()] = true
			}
		}
	}
	return names
}

// addLazyGlobals adds the globals that are initialized on first use, as in "x = x or 0" or "if not
// x then x = 0 end". A function that tests a global before assigning it expects a value from an
// earlier call.
func addLazyGlobals(names map[string]bool, f *lua.FunctionProto) {
	// Both maps are keyed by the index of a global's name in f.Constants.
	tested, assigned := make(map[int]bool), make(map[int]bool)
	for pc, word := range f.Code {
		switch i := instruction(word); i.Op() {
		case lua.OP_GETGLOBAL:
			switch instruction(f.Code[pc+1]).Op() {
			case lua.OP_TEST, lua.OP_TESTSET, lua.OP_NOT, lua.OP_EQ, lua.OP_LOADNIL:
				tested[i.Bx()] = true
			}
		case lua.OP_SETGLOBAL:
			if tested[i.Bx()] && !assigned[i.Bx()] {
				names[f.Constants[i.Bx()].String()] = true
			}
			assigned[i.Bx()] = true
		}
	}
	for _, inner := range f.FunctionPrototypes {
		addLazyGlobals(names, inner)
	}
}
