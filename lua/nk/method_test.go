package nk_test

import (
	"testing"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/luatest"
	binding "github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

type color int

func (color) Names() []string { return []string{"RED", "BLUE"} }

// TestFromMethod calls an API method from Lua with every supported field type. The method echoes its request, so both
// directions of the conversion are checked.
func TestFromMethod(t *testing.T) {
	type item struct {
		Score int64 `json:"score"`
		Color color `json:"color"`
	}
	type message struct {
		Name  string            `json:"name"`
		Open  *bool             `json:"open"`
		Items []item            `json:"items"`
		Vars  map[string]string `json:"vars"`
		Data  nakama.JSON       `json:"data"`
	}
	echo := nk.FromMethod(&nakama.Method{Handler: nakama.Handle(func(c *nakama.Call, q *message) (*message, error) {
		if q.Name == "fail" {
			return nil, fault.New(fault.NotFound, "not found")
		}
		if c.Now() <= 0 || c.Level() != 2 {
			t.Errorf("the handler got time %d and level %d", c.Now(), c.Level())
		}
		q.Name += c.Caller.Username
		return q, nil
	})})
	program, err := compile.Module("test.lua", `
		local nk, echo = require("nakama"), require("extra").echo
		local ann = nk.authenticate_custom("ann-0001", "ann")
		local r = echo(ann, "by ", false, {{score = 7}, {}}, {a = "b"}, {level = 3})
		assert(r.name == "by ann" and r.open == false and r.vars.a == "b" and r.data.level == 3)
		assert(#r.items == 2 and r.items[1].score == 7 and r.items[2].score == 0)
		r = echo()
		assert(r.name == "" and r.open == nil and #r.items == 0)

		local _, err = pcall(echo, nil, "fail")
		assert(err[1] == "not found" and err[2] == 5)
		_, err = pcall(echo, nil, nil, nil, {{score = true}})
		assert(err:find("#4 .*expects score to be a whole number, got boolean"), err)
		_, err = pcall(echo, nil, nil, nil, "x")
		assert(err:find("expects items to be a list, got string"), err)
		_, err = pcall(echo, nil, nil, nil, {{color = 99}})
		assert(err:find("expects color to be one of .*BLUE"), err)

		r = echo(nil, nil, nil, {{score = "7", color = "BLUE"}})
		assert(r.items[1].score == 7 and r.items[1].color == 1)`)
	if err != nil {
		t.Fatal(err)
	}
	w := luatest.New(t, luatest.Function(""),
		func(o *script.Options) { o.Level = func() uint64 { return 2 } })
	s := lua.NewScript(w.Runtime)
	s.Provide("extra", map[string]glua.LGFunction{"echo": binding.Bind(echo)})
	limits := sandbox.Limits{Time: time.Minute, Steps: 1e6, Bytes: 1 << 24}
	if err := s.Run(t.Context(), limits, s.State().Load(program)); err != nil {
		t.Fatal(err)
	}
}
