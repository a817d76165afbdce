package lua_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/fstest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/lua/luatest"
)

// deaf is a client that simulates a lost reply to a job's first write. Retries and later writes get their replies.
type deaf struct {
	*call.Client
	lost bool
}

func (d *deaf) CallNumbered(
	ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	reply, err := d.Client.CallNumbered(ctx, c, kind, q, id)
	if !d.lost {
		d.lost = true
		return nil, &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "no answer"}
	}
	return reply, err
}

// TestLargeWriteOfAJob drops the reply to a job's write. Replies are normally stored so that a retry can return them,
// but this reply is too large to store. The job must still continue.
func TestLargeWriteOfAJob(t *testing.T) {
	modules, err := luatest.Read(fstest.MapFS{"pay.lua": {Data: []byte(`local nk = require("nakama")
		local function user(i) return ("00000000-0000-4000-8000-%012d"):format(i) end
		local coins = ("c"):rep(30)
		nk.register_cron(function()
			local all = {}
			for i = 1, 1000 do all[i] = {user_id = user(i), changeset = {[coins] = 1}} end
			nk.wallets_update(all)
			nk.wallet_update(user(1), {[coins] = 10})
		end, "pay", "@daily")
		nk.register_rpc(function() return tostring(nk.wallet_update(user(1), {[coins] = 0})[coins]) end, "has")`)}})
	if err != nil {
		t.Fatal(err)
	}
	shards := slottest.New()
	calls := &deaf{Client: shards.Client()}
	r := script.NewEngine(script.Options{Log: slog.New(slog.DiscardHandler)}).New(modules)
	if err := r.Start(script.Node{Calls: calls}); err != nil {
		t.Fatal(err)
	}
	version, err := module.Client{Calls: calls}.Publish(t.Context(), 0, nil, r.Plan())
	shards.Tick(time.Now().UnixMicro())
	if err == nil {
		_, err = job.Runner{Calls: calls, Clock: clock.Real()}.RunNext(t.Context(), version, r.RunJob)
	}
	if has, _ := r.Call(t.Context(), &grid.Caller{Server: true}, "has", "", ""); err != nil || has != "11" {
		t.Errorf("the first has %s coins, want 11: %v", has, err)
	}
}
