package lua_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/lua/luatest"
)

// payday is a test fixture with a scheduled job that pays a player, and a node that can crash while running the job.
type payday struct {
	*call.Client
	t       *testing.T
	shards  *slottest.Shards
	now     int64
	version uint64
	runtime *script.Runtime
	log     strings.Builder
	jobTime time.Duration
	life    int // the node crashes after this many writes
	die     func()
	away    int           // the number of account queries that will fail
	latency time.Duration // delay added to each query
}

func newPayday(t *testing.T, jobTime time.Duration, body string) *payday {
	p := &payday{t: t, shards: slottest.New(), now: time.Now().UnixMicro(), jobTime: jobTime}
	p.Client = p.shards.Client()
	p.shards.Tick(p.now)
	p.load(body)
	p.now += (24 * time.Hour).Microseconds()
	p.call("seed")
	return p
}

// load deploys a module whose daily job runs the Lua code in body. If body is empty, the module has no job.
func (p *payday) load(body string) {
	if body != "" {
		body = `nk.register_cron(function() ` + body + ` end, "pay", "@daily")`
	}
	m, err := luatest.Read(fstest.MapFS{"pay.lua": {Data: []byte(`local nk = require("nakama")
		local function user() return (nk.authenticate_custom("the-winner")) end
		local u = "00000000-0000-4000-8000-000000000001"
		local function pay(by, note) return (nk.wallet_update(u, by, note)) end
		nk.register_rpc(function()
			pay({a = 1, b = 1, c = 1})
			user()
			for i = 1, 20 do nk.authenticate_custom("player-" .. i) end
		end, "seed")
		nk.register_rpc(function() return nk.json_encode(pay({a = 0})) end, "has") ` + body)}})
	if err == nil {
		log := slog.New(slog.NewTextHandler(&p.log, nil))
		p.runtime = script.NewEngine(script.Options{JobTime: p.jobTime, Log: log}).New(m)
		err = p.runtime.Start(script.Node{Calls: p})
	}
	if err == nil {
		p.version, err = module.Client{Calls: p}.Publish(p.t.Context(), p.version, nil, p.runtime.Plan())
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *payday) call(name string) string {
	out, err := p.runtime.Call(p.t.Context(), &grid.Caller{Server: true}, name, "", "")
	if err != nil {
		p.t.Fatal(err)
	}
	return out
}

func (p *payday) Micros() int64 { return p.now }

// AfterFunc implements clock.Clock. Short timers fire immediately. Timers of a second or more never fire, so job leases
// are not renewed.
func (p *payday) AfterFunc(d time.Duration, f func()) clock.Timer {
	if d >= time.Second {
		f = func() {}
	}
	return time.AfterFunc(0, f)
}

func (p *payday) CallNumbered(
	ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	reply, err := p.Client.CallNumbered(ctx, c, kind, q, id)
	if p.life--; p.life == 0 {
		p.die()
		return nil, fault.New(fault.Unavailable, "dead")
	}
	return reply, err
}

func (p *payday) Query(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	time.Sleep(p.latency)
	if kind == account.KindGet && p.away > 0 {
		p.away--
		return nil, fault.New(fault.Unavailable, "no leader")
	}
	return p.Client.Query(ctx, s, kind, body)
}

// run runs the job on a node that crashes after the given number of writes. Zero means no crash.
func (p *payday) run(life int) error {
	p.now += (7 * time.Second).Microseconds()
	p.shards.Tick(p.now)
	ctx, die := context.WithCancel(p.t.Context())
	defer die()
	p.life, p.die = life, die
	j, err := job.Runner{Calls: p, Clock: p}.RunNext(ctx, p.version, p.runtime.RunJob)
	if j == nil || life > 0 && !errors.Is(err, job.ErrInterrupted) {
		p.t.Fatalf("job %v: %v", j, err)
	}
	return err
}

// TestJobTakesTheSameWay reruns a job after a crash. The rerun must make the same calls as the first run, even though
// the job uses random values and iterates over Lua tables built from unordered Go maps.
func TestJobTakesTheSameWay(t *testing.T) {
	const body = `local seen = {}
		for currency in pairs(pay({a = 0})) do seen[#seen + 1] = currency end
		for name in pairs(nk.account_get_id(user())) do seen[#seen + 1] = name end
		for _, x in ipairs(nk.users_get_random(3)) do seen[#seen + 1] = x.user_id end
		pay({a = 0}, {seen = seen, id = nk.uuid_v4()})
		local all = {}
		for c in ("abcdefghijkl"):gmatch(".") do all[c] = {user_id = u, changeset = {a = 0}, metadata = {c = c}} end
		nk.wallets_update(all)
		for currency in pairs(pay({a = 0})) do pay({[currency] = 100}) end`
	for range 3 {
		p := newPayday(t, 0, body)
		_ = p.run(5)
		if err, has := p.run(0), p.call("has"); err != nil || has != `{"a":101,"b":101,"c":101}` || p.log.Len() > 0 {
			t.Fatalf("%s, %v\n%s", has, err, &p.log)
		}
	}
}

// TestJobThatWritesOtherwise reruns a crashed job after its code has changed. Writes that only the new code makes must
// be applied once. Differences from the first run's writes must be logged.
func TestJobThatWritesOtherwise(t *testing.T) {
	const old = `pay({a = 10}) pay({a = 100}) pay({b = 100})`
	for _, c := range []struct{ name, body, has, logged, failure string }{
		{"added", `pay({c = 5}) ` + old, `{"a":111,"b":101,"c":6}`, "inexact=0 late=1 late_refused=0 left=0", ""},
		{"refused", `pay({c = -5}) ` + old, `{"a":111,"b":101,"c":1}`, "late=1 late_refused=1", ""},
		{"other kind", `nk.multi_update(nil, nil, nil, {{user_id = u, changeset = {c = 5}}}) ` + old,
			`{"a":111,"b":101,"c":6}`, "different version", ""},
		{"changed", `pay({a = 10}, {at = 2}) pay({a = 100}) pay({b = 100})`,
			`{"a":111,"b":101,"c":1}`, "inexact=1", ""},
		{"gone", "", `{"a":111,"b":1,"c":1}`, "left=2", "its function is gone"},
	} {
		p := newPayday(t, 0, old)
		_ = p.run(2)
		p.load(c.body)
		err, has := p.run(0), p.call("has")
		if (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) ||
			has != c.has || !strings.Contains(p.log.String(), c.logged) {
			t.Errorf("%s: %s, %v\n%s", c.name, has, err, &p.log)
		}
	}
}

// TestJobInAnOutage checks that a job retries account calls during an outage. A job that times out is run again only if
// an outage delayed it.
func TestJobInAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // let the sandbox's clock goroutine exit
		p := newPayday(t, time.Second, `local id = user() nk.account_get_id(id) pay({a = 100})
			while true do nk.account_get_id(id) end`)
		p.away, p.latency = 3, 30*time.Millisecond
		if err := p.run(0); !errors.Is(err, job.ErrInterrupted) {
			t.Fatalf("after an outage: %v", err)
		}
		if err, has := p.run(0), p.call("has"); err == nil || errors.Is(err, job.ErrInterrupted) ||
			has != `{"a":101,"b":1,"c":1}` {
			t.Errorf("without an outage: %s, %v", has, err)
		}
	})
}

// TestJobThatMakesAccounts crashes a job after it has created an account, and runs the job again. The second run must
// get the same account, and still see it as new.
func TestJobThatMakesAccounts(t *testing.T) {
	p := newPayday(t, 0, `local id, _, created = nk.authenticate_custom("a-newcomer")
		pay({a = 10}, {to = id}) pay({[created and "b" or "c"] = 100})`)
	_ = p.run(1)
	if err, has := p.run(0), p.call("has"); err != nil || has != `{"a":11,"b":101,"c":1}` {
		t.Errorf("want the same account, which is new: %s, %v\n%s", has, err, &p.log)
	}
	p = newPayday(t, 0, `nk.account_import_id('{"account":{"user":{"username":"new"},"custom_id":"a-newcomer"}}')`)
	_ = p.run(1)
	if err := p.run(0); err != nil {
		t.Errorf("an import that makes the account: %v", err)
	}
	p = newPayday(t, 0, `nk.account_import_id('{"account":{"user":{},"wallet":"{\\"a\\":7}"}}',
			(nk.authenticate_custom("a-newcomer")))
		pay(nk.account_get_id((nk.authenticate_custom("a-newcomer"))).wallet)`)
	_ = p.run(1)
	if err, has := p.run(0), p.call("has"); err != nil || has != `{"a":8,"b":1,"c":1}` {
		t.Errorf("an import into an account: %s, %v", has, err)
	}
}
