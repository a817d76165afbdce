package tests_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

// fickle has a job that pays, and then fails twice.
const fickle = `local nk = require("nakama")
nk.register_cron(function()
	local runs = nk.localcache_get("runs", 0) + 1
	nk.localcache_put("runs", runs)
	nk.localcache_put("saw" .. runs, nk.time() .. " " .. os.time() .. " " .. math.random(1e9))
	nk.wallet_update(nk.localcache_get("winner"), {coins = 10})
	assert(runs == 3, "not yet")
end, "pay", "@daily")`

const fickleCase = `local nk, test = require("nakama"), require("throng.test")
local ada = test.player("ada")
nk.localcache_put("winner", ada)
assert(not pcall(test.advance, 86400))
test.advance(60)
test.equal({nk.localcache_get("runs"), nk.account_get_id(ada).wallet.coins}, {3, 10})
test.equal(nk.localcache_get("saw3"), nk.localcache_get("saw1"))`

func TestRetriedJobHasTheSameSurroundings(t *testing.T) {
	results := run(t, harness.Options{}, map[string]string{"a.lua": fickle, "a_test.lua": fickleCase})
	if len(results) != 1 || results[0].Error != "" {
		t.Errorf("%+v", results)
	}
}
