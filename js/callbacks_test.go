package js_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/turn"
)

func TestHooks(t *testing.T) {
	g := start(t, inInit(`
		for (const name in init) if (/^register(Before|After|PurchaseN|Subscription)/.test(name)) init[name](() => {})
		init.registerRtBefore("ChannelJoin", (ctx, l, n, e) => ({...e, mode: ctx.executionMode}))
		init.registerRtAfter("ChannelJoin", (c, logger, n, reply, request) => logger.info(reply + request))
		init.registerRtBefore("MatchJoin", () => ({get a() { throw "getter" }}))`))
	_, err := g.Runtime.Hooks()
	equal(t, err, nil)
	ctx, by := t.Context(), new(grid.Caller)
	for name, want := range map[string]string{"ChannelJoin": "map[a:[1] mode:before] <nil>",
		"GetAccount": "<nil> <nil>", "MatchJoin": "<nil> src/main.ts:5: getter"} {
		equal(t, fmt.Sprint(g.Runtime.Hook(name).Before(ctx, by, map[string]any{"a": []any{1}})), want)
	}
	equal(t, g.Runtime.Hook("ChannelJoin").After(ctx, by, "out", "in"), nil)
	g.wantLogged(1, "msg=outin")
}

func TestCallbacks(t *testing.T) {
	g := start(t, inInit(`
		const log = (ctx, logger, nk, a) => logger.info(ctx.executionMode + ":" + (a?.id ?? a?.length))
		nk.leaderboardCreate("board")
		nk.tournamentCreate("cup", false, "desc", "best", 60, "0 0 * * *")
		init.registerLeaderboardReset(log); init.registerTournamentEnd(log); init.registerTournamentReset(log)
		init.registerShutdown(log); init.registerMatchmakerMatched(log)
		init.registerMatchmakerOverride((c, l, n, groups) => groups.slice(1))
		init.registerStorageIndex("i", "c", null, ["a"], [], 10)
		init.registerStorageIndexFilter("i", (c, l, n, o) => o.value.a == 1)
		init.registerRpc("late", () => init.registerShutdown(log))
		init.getConfig()`))
	ctx, r := t.Context(), g.Runtime
	boards := map[string]string{job.BoardReset: "board", job.TournamentEnd: "cup", job.TournamentReset: "cup"}
	for mode, id := range boards {
		equal(t, r.RunJob(ctx, job.Job{Handler: mode, Subject: id, At: time.Now().Unix() + 1e6}), nil)
		g.wantLogged(1, mode+":"+id)
	}
	ticket := matchmaker.Entrant{Members: make([]matchmaker.Member, 1)}
	tickets := []matchmaker.Entrant{ticket, ticket, ticket}
	r.Matchmaker().Matched(ctx, tickets)
	g.wantLogged(1, "matchmaker:3")
	equal(t, fmt.Sprint(r.Matchmaker().Override(ctx, tickets, [][]int{{0, 1}, {1, 2}})), "[[1 2]]")
	indexes, _ := r.Indexes()
	equal(t, indexes[0].Filter(ctx, &storage.Object{Value: `{"a":1}`}), true)
	equal(t, indexes[0].Filter(ctx, &storage.Object{Value: `{"a":2}`}), false)
	_, err := r.Call(ctx, new(grid.Caller), "late", "", "")
	wantError(t, err, "only while InitModule runs")
	r.Shutdown(ctx)
	g.wantLogged(1, "shutdown:")
}

func TestTurnBased(t *testing.T) {
	code := `class Pile { constructor(public n) {} take(n) { this.n -= n; return this } } export ` + inInit(`
		init.registerTurnBased("nim", {
			init: (c, l, n, match, params) => ({state: new Pile(params.n), next: match.players, seconds: 2}),
			move: (c, l, n, match, user, data) => ({state: match.state.take(+data)}),
			view: (c, l, n, {state}) => state.n >= 0 ? state : {get n() { throw "negative" }}})`)
	m := &turn.Match{Game: "nim", Players: []turn.Player{{User: grid.ID{1}}}}
	o, err := start(t, code).Runtime.Decide(t.Context(), m, turn.Event{Cause: turn.Begun, Data: `{"n":5}`})
	equal(t, fmt.Sprint(o.Views, len(o.Next), o.Time, err), `[{"n":5}] 1 2s <nil>`)
	m.Turn, m.State = 1, o.State
	other := start(t, code).Runtime
	_, err = other.Decide(t.Context(), m, turn.Event{Cause: turn.Moved, Data: "9"})
	wantError(t, err, "negative")
	o, err = other.Decide(t.Context(), m, turn.Event{Cause: turn.Moved, Data: "2"})
	equal(t, fmt.Sprint(o.Views, len(o.Next), err), `[{"n":3}] 0 <nil>`)
}

func TestResumedJobWritesOnce(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	r, err := load(inInit(`
		const pay = change => nk.walletUpdate("00000000-0000-4000-8000-000000000001", change).updated
		init.registerCron("pay", "@daily", () => {
			pay({[nk.uuidv4().slice(0, 8)]: 1, x: 1, y: 1})
			nk.localcachePut("runs", nk.localcacheGet("runs", 0) + 1)
		})
		init.registerRpc("f", () => Object.values(pay({x: 0})) + " in " + nk.localcacheGet("runs"))`),
		script.Node{Calls: calls})
	equal(t, err, nil)
	version, err := module.Client{Calls: calls}.Publish(t.Context(), 0, nil, r.Plan())
	equal(t, err, nil)
	runner := job.Runner{Calls: calls, Clock: clock.Real()}
	shards.Tick(time.Now().Add(-time.Minute).UnixMicro()) // so that the first lease has expired
	ctx, crash := context.WithCancel(t.Context())
	defer crash()
	_, _ = runner.RunNext(ctx, version, func(ctx context.Context, j job.Job) error {
		equal(t, r.RunJob(ctx, j), nil)
		crash()
		return job.ErrInterrupted
	})
	shards.Tick(time.Now().UnixMicro())
	_, err = runner.RunNext(t.Context(), version, r.RunJob)
	equal(t, err, nil)
	got, _ := r.Call(t.Context(), &grid.Caller{Server: true}, "f", "", "")
	equal(t, got, "1,1,1 in 2")
}

func TestRetriedJobHasTheSameSurroundings(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	r, err := load(inInit(`init.registerCron("pay", "@daily", () => {
		throw new Error([Date.now(), performance.now(), Math.random(), crypto.randomUUID()].join())
	})`), script.Node{Calls: calls})
	equal(t, err, nil)
	version, err := module.Client{Calls: calls}.Publish(t.Context(), 0, nil, r.Plan())
	equal(t, err, nil)
	attempt := func(after time.Duration) string {
		shards.Tick(time.Now().Add(after).UnixMicro())
		_, err := job.Runner{Calls: calls, Clock: shards.Clock()}.RunNext(t.Context(), version, r.RunJob)
		return err.Error()
	}
	first := attempt(0)
	equal(t, attempt(time.Minute), first)
}

func TestConcurrentCallsHaveTheirOwnVM(t *testing.T) {
	g := start(t, inInit(`let mine; logger.info("starting"); init.registerRpc("f", (c, l, nk, key) => {
		mine = key; nk.storageWrite([{collection: "c", key, value: {}}]); return mine })`))
	var calls sync.WaitGroup
	for i := range 50 {
		calls.Go(func() { equal(t, g.Call("f", fmt.Sprint(i)), fmt.Sprint(i)) })
	}
	calls.Wait()
	equal(t, g.Runtime.Stats().Busy, 0)
	g.wantLogged(1, "starting")
}
