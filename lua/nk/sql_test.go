package nk_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestSQLWithoutDatabase(t *testing.T) {
	luatest.Run(t, `
		local function refused(text, ...)
			local done, err = pcall(nk.sql_query, ...)
			assert(not done and tostring(err):find(text, 1, true), tostring(err))
		end
		refused("set script_sql_url", "SELECT users FROM game_users")
		refused("use users_search", "SELECT id FROM users")
		refused("expects query string", "")
		refused("expects a list", "SELECT $1", {a = 1})
		refused("expects a list", "SELECT $1", {[1e9] = 1})
		refused("invalid SQL parameter", "SELECT $1", {print})
		local large = ("x"):rep(7e6)
		refused("32 MiB", "SELECT $1, $2, $3, $4, $5", {large, large, large, large, large})
	`)
}

// TestSQLOffline checks that statements are skipped only while the modules load.
func TestSQLOffline(t *testing.T) {
	luatest.New(t, map[string]string{"main.lua": `local nk = require("nakama")
		nk.run_once(function() assert(nk.sql_exec("CREATE TABLE t ()") == 0 and #nk.sql_query("TABLE t") == 0) end)
		nk.register_rpc(function()
			assert(select(2, pcall(nk.sql_exec, "TABLE t")):find("--test-sql-url", 1, true))
		end, "test")`}, func(o *script.Options) { o.SQL = gamesql.Offline{} }).Call("test", "")
}

func TestUsersSearch(t *testing.T) {
	luatest.Run(t, `
		local anton, ann = nk.authenticate_custom("player-1", "Anton"), nk.authenticate_custom("player-2", "ann")
		local users, cursor = nk.users_search("AN", nil, 1)
		assert(#users == 1 and users[1].user_id == ann and users[1].username == "ann")
		users, cursor = nk.users_search("AN", nil, 1, cursor)
		assert(#users == 1 and users[1].user_id == anton and cursor == nil)
		assert(#nk.users_search("an", "display_name") == 0 and not pcall(nk.users_search, "an", "id"))
	`)
}
