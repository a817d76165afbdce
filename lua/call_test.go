package lua_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

// TestProbation checks that a Lua function that exceeds its instruction limit runs with lower limits for the next
// minute. Other functions must be unaffected.
func TestProbation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // let the sandbox's clock goroutine exit
		w := luatest.New(t, map[string]string{"a.lua": `local nk = require("nakama")
			local function count(_, n) for i = 1, tonumber(n) do end return "done" end
			nk.register_rpc(count, "count")
			nk.register_rpc(function(...) return count(...) end, "other")`},
			func(o *script.Options) { o.Limits.Steps = 500_000 })
		call := func(name, steps, want string, late bool) {
			t.Helper()
			began := time.Now()
			got, err := w.Runtime.Call(context.Background(), &grid.Caller{Server: true}, name, steps, "")
			if err != nil {
				got = err.Error()
			}
			if took := time.Since(began); !strings.Contains(got, want) || (took >= time.Second) != late {
				t.Errorf("%s to %s: %s after %v, want %s", name, steps, got, took, want)
			}
		}
		call("count", "200000", "done", false)
		call("count", "1000000000", "too many instructions", false)
		call("count", "1000", "done", false)
		call("other", "200000", "done", false)
		time.Sleep(50 * time.Second)
		call("count", "200000", "reduced limits", true)
		time.Sleep(10 * time.Second)
		call("count", "200000", "done", false)
		if s := w.Runtime.Stats(); s.Calls != 6 || s.Stopped != 2 || s.Busy != 0 || s.Idle != 1 {
			t.Errorf("%+v", s)
		}
	})
}

func TestProbationIsByPlayer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // let the sandbox's clock goroutine exit
		w := luatest.New(t, map[string]string{"a.lua": `local nk = require("nakama")
			nk.register_rpc(function(_, n) for i = 1, tonumber(n) do end end, "count")`},
			func(o *script.Options) { o.Limits.Steps = 500_000 })
		call := func(player byte, steps string, succeeds bool) {
			t.Helper()
			_, err := w.Runtime.Call(t.Context(), &grid.Caller{User: grid.ID{player}}, "count", steps, "")
			if (err == nil) != succeeds {
				t.Errorf("player %d counts to %s: %v", player, steps, err)
			}
		}
		const innocent, long, endless = 9, "200000", "1000000000"
		for player := byte(1); player <= 3; player++ {
			call(player, endless, false)
			call(player, long, false)
			call(innocent, long, true)
		}
		call(4, endless, false)
		call(innocent, long, false)
		time.Sleep(time.Minute)
		call(5, endless, false)
		call(1, long, true)
	})
}

func TestRPCWithTwoResults(t *testing.T) {
	for results, want := range map[string]string{
		`pcall(nk.json_encode, {a = 1})`: `{"a":1}`, `nil, "problem"`: "problem", `("a"):gsub("a", "b")`: "b",
	} {
		w := luatest.New(t, map[string]string{"a.lua": `local nk = require("nakama")
			nk.register_rpc(function() return ` + results + ` end, "f")`})
		if got, err := w.Runtime.Call(t.Context(), &grid.Caller{Server: true}, "f", "", ""); got != want {
			t.Errorf("%s: %q, %v", results, got, err)
		}
	}
}
