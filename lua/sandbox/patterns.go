package sandbox

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/pattern"
)

// searchStart converts the third argument of string.find or string.match to a byte offset.
func searchStart(l *lua.LState, text string) int {
	return min(max(0, position(optInt(l, 3, 1), len(text))-1), len(text))
}

// next returns the pattern's first match at or after the given offset, or nil.
func next(l *lua.LState, p *pattern.Pattern, from int) *pattern.Match {
	m, err := p.Next(from)
	if err != nil {
		l.RaiseError("%s", err)
	}
	return m
}

// captured returns the captures of a pattern match as Lua values. If the pattern has no captures,
// it returns the whole matched text.
func captured(text string, m *pattern.Match) []lua.LValue {
	if len(m.Captures) == 0 {
		return []lua.LValue{lua.LString(text[m.Start:m.End])}
	}
	all := make([]lua.LValue, len(m.Captures))
	for i, c := range m.Captures {
		if all[i] = lua.LString(text[c.Start:c.End]); c.IsPosition {
			all[i] = lua.LNumber(c.Start + 1)
		}
	}
	return all
}

func (s *State) find(l *lua.LState) int {
	text, what := checkString(l, 1), checkString(l, 2)
	from := searchStart(l, text)
	if l.ToBool(4) || !strings.ContainsAny(what, "^$*+?.([%-") {
		s.Spend(len(text) / 64)
		at := strings.Index(text[from:], what)
		if at < 0 {
			return returning(l, lua.LNil)
		}
		return returning(l, lua.LNumber(from+at+1), lua.LNumber(from+at+len(what)))
	}
	m := next(l, pattern.New(text, what, s.Spend), from)
	if m == nil {
		return returning(l, lua.LNil)
	}
	l.Push(lua.LNumber(m.Start + 1))
	l.Push(lua.LNumber(m.End))
	if len(m.Captures) == 0 {
		return 2
	}
	return 2 + push(l, captured(text, m))
}

func (s *State) match(l *lua.LState) int {
	text := checkString(l, 1)
	if m := next(l, pattern.New(text, checkString(l, 2), s.Spend), searchStart(l, text)); m != nil {
		return push(l, captured(text, m))
	}
	return returning(l, lua.LNil)
}

func (s *State) gmatch(l *lua.LState) int {
	text := checkString(l, 1)
	p, from := pattern.New(text, checkString(l, 2), func(steps int) {
		caller := s
		caller.Spend(steps)
		s = caller // restore s, in case another call used this iterator during Spend
	}), 0
	var iterator *lua.LFunction
	iterator = l.NewFunction(func(l *lua.LState) int {
		Of(l).BeforeWrite(iterator) // the iterator has state, and may be shared between calls
		s = Of(l)
		if from > len(text) {
			return 0
		}
		m := next(l, p, from)
		if m == nil {
			from = len(text) + 1
			return 0
		}
		if from = m.End; m.End == m.Start {
			from++
		}
		return push(l, captured(text, m))
	})
	return returning(l, iterator)
}

func (s *State) gsub(l *lua.LState) int {
	text, what, by := checkString(l, 1), checkString(l, 2), l.CheckAny(3)
	l.CheckTypes(3, lua.LTString, lua.LTNumber, lua.LTTable, lua.LTFunction)
	most := optInt(l, 4, len(text)+1)
	p := pattern.New(text, what, s.Spend)
	var b strings.Builder
	at, n := 0, 0
	for n < most && at <= len(text) {
		m := next(l, p, at)
		if m == nil {
			break
		}
		n++
		b.WriteString(text[at:m.Start])
		with := s.replacement(l, text, m, by)
		s.size(l, b.Len()+len(with)+len(text)-m.End)
		b.Grow(len(with)) // doubles the buffer, which creates less garbage than append
		b.WriteString(with)
		if at = m.End; m.End == m.Start {
			if at < len(text) {
				b.WriteByte(text[at])
			}
			at++
		}
		if strings.HasPrefix(what, "^") {
			break
		}
	}
	if at < len(text) {
		b.WriteString(text[at:])
	}
	return returning(l, lua.LString(b.String()), lua.LNumber(n))
}

// replacement returns the text that string.gsub substitutes for one pattern match. The by argument
// is a template string, a lookup table or a function.
func (s *State) replacement(
	l *lua.LState, text string, m *pattern.Match, by lua.LValue,
) string {
	all := captured(text, m)
	var v lua.LValue
	switch by := by.(type) {
	case lua.LString, lua.LNumber:
		return s.expand(l, toString(by), text[m.Start:m.End], all)
	case *lua.LTable:
		v = l.GetTable(by, all[0])
	case *lua.LFunction:
		v = callForValue(l, by, all...)
	}
	switch {
	case lua.LVIsFalse(v):
		return text[m.Start:m.End]
	case !lua.LVCanConvToString(v):
		l.RaiseError("invalid replacement value (a %s)", v.Type())
	}
	return toString(v)
}

func (s *State) expand(l *lua.LState, by, whole string, captures []lua.LValue) string {
	if strings.IndexByte(by, '%') < 0 {
		return by
	}
	var b strings.Builder
	for i := 0; i < len(by); i++ {
		if by[i] != '%' || i+1 == len(by) {
			b.WriteByte(by[i])
			continue
		}
		i++
		switch c := by[i]; {
		case c == '0':
			b.WriteString(whole)
		case c > '0' && c <= '9':
			if int(c-'1') >= len(captures) {
				l.RaiseError("invalid capture index")
			}
			b.WriteString(captures[c-'1'].String())
		default:
			b.WriteByte(c)
		}
		s.size(l, b.Len())
	}
	return b.String()
}
