package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestLocalcache(t *testing.T) {
	luatest.Run(t, refuse+`
		assert(nk.localcache_get("key") == nil and nk.localcache_get("key", "none") == "none")
		for _, v in ipairs({"text", "\0\255", "", 7, -0.5, true, false}) do
			nk.localcache_put("key", v)
			assert(nk.localcache_get("key", "none") == v, tostring(v))
		end
		local t = {list = {1, 2, 3}, name = "me"}
		nk.localcache_put("key", t, 3600)
		t.name = "you"
		local copy = nk.localcache_get("key")
		assert(copy.name == "me" and #copy.list == 3)
		copy.name = "you"
		assert(nk.localcache_get("key").name == "me", "a script has changed what others get")

		nk.localcache_put("other", 1)
		nk.localcache_delete("key")
		assert(nk.localcache_get("key") == nil and nk.localcache_get("other") == 1)
		nk.localcache_clear()
		assert(nk.localcache_get("other") == nil)

		for _, f in ipairs({nk.localcache_get, nk.localcache_put, nk.localcache_delete}) do
			refuse("expects key string", f, "")
		end
		refuse("ttl must be 0 or more", nk.localcache_put, "key", 1, -1)
		refuse("a function has no JSON", nk.localcache_put, "key", print)
		nk.localcache_put("large", string.rep("x", 2e6))
		assert(#nk.localcache_get("large") == 2e6)
		nk.localcache_put("key", 1, 1e18)
		assert(nk.localcache_get("key") == 1)
	`)
}

// TestLocalcacheShared checks that concurrent calls in separate Lua states share one cache.
func TestLocalcacheShared(t *testing.T) {
	w := luatest.New(t, map[string]string{"test.lua": `
		local nk = require("nakama")
		nk.register_rpc(function(_, name)
			nk.localcache_put(name, true)
			while not (nk.localcache_get("one") and nk.localcache_get("other")) do end
		end, "meet")`})
	met := make(chan error)
	go func() {
		_, err := w.Runtime.Call(t.Context(), &grid.Caller{Server: true}, "meet", "one", "")
		met <- err
	}()
	w.Call("meet", "other")
	if err := <-met; err != nil {
		t.Error(err)
	}
}
