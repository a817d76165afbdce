package nk_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

// TestRegisterWarns checks that each registration mistake, such as registering an RPC twice, logs exactly one warning.
func TestRegisterWarns(t *testing.T) {
	for source, want := range map[string]string{
		`nk.register_rpc(print, "f") nk.register_rpc(print, "F")`:                     "for=rpc name=f where=a.lua:1",
		`for _ = 1, 2 do nk.register_rt_after(print, "Ping") end`:                     "for=after name=ping",
		`for _ = 1, 2 do nk.register_cron(print, "c", "@daily") end`:                  "for=cron name=c",
		`for _ = 1, 2 do nk.register_shutdown(print) end`:                             "for=shutdown",
		`nk.register_req_before(print, "channeljoin")`:                                "use register_rt_before",
		`nk.register_rt_after(print, "GetAccount")`:                                   "use register_req_after",
		`nk.register_rt_before(print, "Ping") nk.register_rt_after(print, "Ping")`:    "",
		`nk.register_req_after(print, "GetUsers") nk.register_rpc(print, "GetUsers")`: "",
		`nk.register_rt_before(print, "wallet.get")`:                                  "",
	} {
		var log strings.Builder
		luatest.New(t, map[string]string{"a.lua": `local nk = require("nakama") ` + source},
			func(o *script.Options) { o.Log = slog.New(slog.NewTextHandler(&log, nil)) })
		if got := log.String(); strings.Count(got, "WARN") != min(1, len(want)) || !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", source, want, got)
		}
	}
}

// TestRegisterInACall checks that the nk.register_* functions fail once the modules have finished loading.
func TestRegisterInACall(t *testing.T) {
	luatest.Run(t, refused+`
		refused("nakama.run_once works only while the modules load", nk.run_once, print)
		for name, f in pairs(nk) do
			if name:find("^register_") then
				refused(name .. " works only while the modules load", f, print, "late", "@daily")
			end
		end`)
}

// TestIndexInRunOnce registers a storage index inside run_once, as Nakama modules do.
func TestIndexInRunOnce(t *testing.T) {
	w := luatest.New(t, map[string]string{"index.lua": `local nk = require("nakama")
		nk.run_once(function() nk.register_storage_index("by_rank", "cards", "", {"rank"}, {}, 100) end)
		nk.register_rpc(function() return tostring(#nk.storage_index_list("by_rank", "*", 10)) end, "count")`})
	if got := w.Call("count", ""); got != "0" {
		t.Errorf("the index has %s", got)
	}
}
