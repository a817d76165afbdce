package sandbox

import (
	"slices"
	"testing"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
)

// TestMembers checks the source analysis that finds which fields of its context table a Lua function reads. The
// analysis must never miss a field, because unread fields are left out of the table.
func TestMembers(t *testing.T) {
	for source, want := range map[string]compile.Members{
		`return function(_, b) return b end`:                                            {},
		"return function(c)\n return 'x' .. c.user_id, c['vars'].a\nend":                {"user_id", "vars"},
		"return function(c)\n return function() return c.env end\nend":                  {"env"},
		`local f = function(c) return c.a end return function(c) return c.b end`:        {"b", "a"},
		`local f = function(c) return c end return function(c) return c.b end`:          nil,
		`return function(c, k) return c[k] end`:                                         nil,
		`return function(c) return c:get() end`:                                         nil,
		`return function(c) for k in pairs(c) do end end`:                               nil,
		`return function(c) local d = c return d.a end`:                                 nil,
		`return function(c) return {c} end`:                                             nil,
		`return function(c) function c:f() end end`:                                     nil,
		`return function(...) return (...).a end`:                                       nil,
		"local t = {}\nfunction t:f(c)\nreturn self, c.a end\nreturn t.f":               nil,
		`local t = {g = function(a, b) end} function t:f(c) return self end return t.f`: nil,
	} {
		p, err := compile.Module("test.lua", source)
		if err != nil {
			t.Fatal(err)
		}
		s := host.New(nil)
		all, err := s.Run(t.Context(), small, s.Load(p), 1)
		if err != nil {
			t.Fatal(err)
		}
		got, is := p.Members(all[0].(*lua.LFunction))
		if !is || !slices.Equal(got, want) || (got == nil) != (want == nil) {
			t.Errorf("%s\nneeds %#v, want %#v", source, got, want)
		}
	}
}
