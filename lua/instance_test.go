package lua_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/lua/luatest"
)

// startLogged runs source as a module, with the variable nk predefined. It also returns the runtime's log output.
func startLogged(t *testing.T, source string, change ...func(*script.Options)) (*scripttest.World, *strings.Builder) {
	log := new(strings.Builder)
	return luatest.New(t, map[string]string{"shop.lua": `local nk = require("nakama") ` + source},
		append(change, func(o *script.Options) {
			o.Log, o.Limits.Time = slog.New(slog.NewTextHandler(log, nil)), 5*time.Minute
		})...), log
}

func TestModulesRunOnceAndShareVariables(t *testing.T) {
	w, log := startLogged(t, `nk.logger_info("loading")
		local stats = {visits = 0}
		nk.register_rpc(function()
			nk.storage_write({{collection = "c", key = nk.uuid_v4(), value = stats}})
			stats.visits = stats.visits + 1
			return tostring(stats.visits)
		end, "visit")
		nk.register_rpc(function() while true do end end, "spin")`,
		func(o *script.Options) { o.Limits.Steps = 200_000 })
	var all sync.WaitGroup
	for range 200 {
		all.Go(func() { w.Call("visit", "") })
	}
	if _, err := w.Runtime.Call(t.Context(), &grid.Caller{}, "spin", "", ""); err == nil {
		t.Error("an endless loop has ended")
	}
	all.Wait()
	if got := w.Call("visit", ""); got != "201" || strings.Count(log.String(), "loading") != 1 {
		t.Errorf("%s visits; log:\n%s", got, log)
	}
}

func TestSlowFunctionDelaysOnlyItsCallers(t *testing.T) {
	var arrived, all sync.WaitGroup
	answer := make(chan struct{})
	shop := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived.Done()
		<-answer
	}))
	defer shop.Close()
	w, _ := startLogged(t, `local begun = 0
		nk.register_rpc(function(_, url) begun = begun + 1 nk.http_request(url, "GET", {}, nil, 3e5) end, "buy")
		nk.register_rpc(function() return tostring(begun) end, "begun")`,
		func(o *script.Options) { o.Web.Hosts = []string{"127.0.0.1"} })
	for range script.CallsMax {
		arrived.Add(1)
		all.Go(func() { w.Call("buy", shop.URL) })
		arrived.Wait()
	}
	if _, err := w.Runtime.Call(t.Context(), &grid.Caller{}, "buy", "", ""); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("a call over the limit: %v", err)
	}
	if got := w.Call("begun", ""); got != fmt.Sprint(script.CallsMax) {
		t.Errorf("%s calls have begun", got)
	}
	close(answer)
	all.Wait()
}

func TestLeakingModulesAreRestarted(t *testing.T) {
	w, log := startLogged(t, `local kept = {}
		nk.register_rpc(function() kept[#kept + 1] = ("x"):rep(1e5) return tostring(#kept) end, "leak")`,
		func(o *script.Options) { o.Limits.Bytes = 1 << 20 })
	calls := 1
	for calls < 200 && w.Call("leak", "") == fmt.Sprint(calls) {
		calls++
	}
	if calls < 80 || calls > 100 || !strings.Contains(log.String(), "restarting the modules") {
		t.Errorf("8 MiB were full after %d calls of 100 KB; log:\n%s", calls, log)
	}
}

func TestRunOnceOrder(t *testing.T) {
	w, log := startLogged(t, `local order = ""
		nk.run_once(function(context)
			order = order .. context.execution_mode
			nk.register_rpc(function() return order end, "order")
		end)
		order = order .. " top"
		nk.run_once(function() order = order .. " second" error("skipped on Nakama") end)
		nk.run_once(function() defined_later() end)
		nk.run_once(function() order = order .. SEASON end)
		SEASON = "!"
		function defined_later() order = order .. " late" end
		order = order .. " end"`)
	if got := w.Call("order", ""); got != "run_once top second end late!" {
		t.Error(got)
	}
	if !strings.Contains(log.String(), "shop.lua:7: skipped on Nakama") {
		t.Errorf("no warning in:\n%s", log)
	}
}

func TestFailureIsLogged(t *testing.T) {
	w, log := startLogged(t, `
		local function price(item) return item.price end
		nk.register_rpc(function() return tostring(price()) end, "buy")`)
	user := grid.ID{7}
	_, err := w.Runtime.Call(t.Context(), &grid.Caller{User: user}, "buy", "", "")
	if err == nil || strings.Contains(err.Error(), "shop.lua") {
		t.Errorf("the player gets: %v", err)
	}
	for _, want := range []string{"function=buy", "at=shop.lua:2", "user=" + user.String(),
		`trace="shop.lua:2: in function 'price' < shop.lua:3"`} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("no %s in %s", want, log)
		}
	}
}

func TestMatchModuleCannotCreateItselfForever(t *testing.T) {
	_, log := startLogged(t, `if nk.localcache_get("in a match") then nk.match_create("shop") end
		nk.localcache_put("in a match", true)
		print(pcall(nk.match_create, "shop"))`)
	if !strings.Contains(log.String(), "call it in run_once") {
		t.Error(log)
	}
}

func TestStackOverflowClosesUpvalues(t *testing.T) {
	w, _ := startLogged(t, `local get
		local function overflow() return 1 + overflow() end
		nk.register_rpc(function(_, p) get = function() return p end overflow() end, "set")
		nk.register_rpc(function() return get() end, "get")`)
	_, err := w.Runtime.Call(t.Context(), &grid.Caller{}, "set", "ada", "")
	if got := w.Call("get", "another player's payload"); err == nil || got != "ada" {
		t.Errorf("%q, %v", got, err)
	}
}
