package sandbox

import (
	"slices"
	"strings"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"
)

// size raises a Lua error if a string of the given length would exceed the script's maximum string
// size.
func (s *State) size(l *lua.LState, bytes int) {
	if most := s.stringMax(); bytes > most {
		s.budget.greedy = true
		l.RaiseError("a string of %d bytes: at most %d", bytes, most)
	}
}

// stringMax returns the maximum string length, which is at most half the call's memory limit.
func (s *State) stringMax() int {
	return min(s.budget.limits.StringLength(), s.budget.limits.Bytes/2)
}

// openStrings sets the functions of the string library.
func (s *State) openStrings(t *lua.LTable) {
	meta := s.CreateTable(0, 1)
	meta.RawSetString("__index", t)
	s.SetMetatable(lua.LString(""), meta)
	s.SetFuncs(t, map[string]lua.LGFunction{
		"len":     func(l *lua.LState) int { return pushNumber(l, len(checkString(l, 1))) },
		"sub":     substring,
		"byte":    stringBytes,
		"char":    stringOfBytes,
		"reverse": method((*State).reverse),
		"rep":     method((*State).rep),
		"find":    method((*State).find),
		"match":   method((*State).match),
		"gsub":    method((*State).gsub),
		"gmatch":  method((*State).gmatch),
		"format":  method((*State).format),
		"lower":   recase(strings.ToLower, 'A'),
		"upper":   recase(strings.ToUpper, 'a'),
	})
	t.RawSetString("gfind", t.RawGetString("gmatch"))
}

// recase returns an implementation of string.lower (first is 'A') or string.upper (first is 'a').
// Valid UTF-8 is passed to the change callback, so non-ASCII letters are converted too, as on
// Nakama. In invalid UTF-8, which the callback would corrupt, only ASCII letters are converted.
func recase(change func(string) string, first byte) lua.LGFunction {
	return func(l *lua.LState) int {
		s, text := Of(l), checkString(l, 1)
		s.Spend(len(text) / 16)
		if utf8.ValidString(text) {
			text = change(text)
			s.size(l, len(text)) // changing case can lengthen a letter's UTF-8 encoding
		} else {
			b := []byte(text)
			for i, c := range b {
				if c-first < 26 {
					b[i] ^= 'a' - 'A'
				}
			}
			text = string(b)
		}
		return returning(l, lua.LString(text))
	}
}

func (s *State) rep(l *lua.LState) int {
	text, n := checkString(l, 1), max(0, checkInt(l, 2))
	if len(text) == 0 {
		n = 0
	}
	if most := s.stringMax(); n > 0 && len(text) > most/n {
		s.budget.greedy = true
		l.RaiseError("%d times %d bytes: a string has at most %d", n, len(text), most)
	}
	s.Spend(n * len(text) / 64)
	return returning(l, lua.LString(strings.Repeat(text, n)))
}

// position converts a negative Lua index, which counts from the end, to a positive one.
func position(index, length int) int {
	if index < 0 {
		return max(0, length+index+1)
	}
	return index
}

// between returns the substring between two inclusive Lua indexes, which start at 1 and may be
// negative.
func between(text string, from, to int) string {
	from, to = max(1, position(from, len(text))), min(len(text), position(to, len(text)))
	if from > to {
		return ""
	}
	return text[from-1 : to]
}

func substring(l *lua.LState) int {
	return returning(l, lua.LString(between(checkString(l, 1), checkInt(l, 2), optInt(l, 3, -1))))
}

func stringBytes(l *lua.LState) int {
	from := optInt(l, 2, 1)
	text := between(checkString(l, 1), from, optInt(l, 3, from))
	if len(text) > 1 {
		Of(l).checkResults(l, 1, len(text))
	}
	for i := range len(text) {
		pushNumber(l, int(text[i]))
	}
	return len(text)
}

func stringOfBytes(l *lua.LState) int {
	b := make([]byte, l.GetTop())
	for i := range b {
		n := checkInt(l, i+1)
		if b[i] = byte(n); int(b[i]) != n {
			l.ArgError(i+1, "invalid value")
		}
	}
	return returning(l, lua.LString(b))
}

func (s *State) reverse(l *lua.LState) int {
	b := []byte(checkString(l, 1))
	s.Spend(len(b) / 16)
	slices.Reverse(b)
	return returning(l, lua.LString(b))
}
