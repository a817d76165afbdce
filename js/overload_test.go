package js_test

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua/luatest"
)

// A burst that needs several times the time limit in total fails no call and starts no probation. Its calls
// are served, or refused before they write.
func TestBurstOfLongCalls(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const timeLimit = 500 * time.Millisecond
	for file, source := range map[string]string{
		"main.lua": `local nk = require("nakama")
			nk.register_rpc(function(c, rounds)
				nk.storage_write({{collection = "c", key = c.user_id, value = {}}})
				for i = 1, tonumber(rounds) do end
				nk.storage_delete({{collection = "c", key = c.user_id}})
			end, "battle")
			nk.register_rpc(function() return tostring(#nk.storage_list(nil, "c", 100)) end, "unfinished")`,
		"index.js": `function battle(c, logger, nk, rounds) {
				nk.storageWrite([{collection: "c", key: c.userId, value: {}}]);
				for (let i = 0, n = +rounds; i < n; i++);
				nk.storageDelete([{collection: "c", key: c.userId}]);
			}
			function unfinished(c, logger, nk) { return "" + nk.storageList(null, "c", 100).objects.length }
			function InitModule(c, logger, nk, init) {
				init.registerRpc("battle", battle);
				init.registerRpc("unfinished", unfinished);
			}`,
	} {
		w := scripttest.New(t, append(slices.Clone(luatest.Languages), js.Read), map[string]string{file: source},
			func(o *script.Options) { o.Limits.Time = timeLimit })
		battle := func(player, rounds int) error {
			by := &grid.Caller{User: grid.ID{1, byte(player)}}
			_, err := w.Runtime.Call(t.Context(), by, "battle", strconv.Itoa(rounds), "")
			return err
		}
		var served atomic.Int64
		var players sync.WaitGroup
		for player := range 100 {
			players.Go(func() {
				switch err := battle(player, 200_000); {
				case err == nil:
					served.Add(1)
				case fault.CodeOf(err) != fault.Unavailable || fault.Of(err).Retry == 0:
					t.Errorf("%s, during the burst: %v", file, err)
				}
			})
		}
		players.Wait()
		got := fmt.Sprint(battle(0, 200_000), " ", w.Call("unfinished", ""))
		if served.Load() == 0 || got != "<nil> 0" {
			t.Errorf("%s: %d calls were served; the next call and the unfinished ones: %s", file, served.Load(), got)
		}
	}
}
