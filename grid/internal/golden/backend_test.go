package golden_test

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/wallet"
)

func playModules(g *game) {
	c := module.Client{Calls: g.calls}
	plan := &job.Plan{Version: 9, Handlers: []string{job.BoardReset, job.TournamentEnd},
		Schedules: []job.Schedule{{Name: "daily", Cron: "0 0 * * *"}, {Name: "weekly", Cron: "0 0 * * 1"}}}
	g.step("publish").ok(c.Publish(g.ctx, 0, []byte("first"), plan))
	g.step("publish").fails(c.Publish(g.ctx, 7, []byte("late"), plan))
	g.step("stage").ok(c.Stage(g.ctx, []byte("second")))
	g.step("stage").fails(c.Stage(g.ctx, []byte("busy")))
	g.step("report").ok(c.Report(g.ctx, module.Report{Node: 3, Runs: 1, Tried: 2, Reason: "syntax error"}))
	g.step("status").ok(c.Status(g.ctx))
	g.snapshot()
	g.step("abort").ok(c.Abort(g.ctx, 2))
	g.step("commit").fails(c.Commit(g.ctx, 2, plan))
	g.step("stage").ok(c.Stage(g.ctx, bytes.Repeat([]byte("x"), module.PartBytesMax+5)))
	g.step("commit").ok(c.Commit(g.ctx, 3, plan))
	g.step("archive").ok(c.Archive(g.ctx, 3))
	g.step("archive").ok(c.Archive(g.ctx, 1))
	g.step("archive").fails(c.Archive(g.ctx, 2))
	g.step("publish").ok(c.Publish(g.ctx, 3, []byte("fourth"), &job.Plan{}))
}

func playJobs(g *game) {
	plan := &job.Plan{Handlers: []string{job.BoardReset},
		Schedules: []job.Schedule{{Name: "hourly", Cron: "0 * * * *"}}}
	g.step("publish").ok(module.Client{Calls: g.calls}.Publish(g.ctx, 0, []byte("modules"), plan))
	do(g, g.server, leaderboard.Create, &leaderboard.CreateRequest{Board: "hourly", Schedule: "0 * * * *",
		Keep: time.Minute})
	do(g, g.ann, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "hourly", Score: 1})
	g.pass(time.Hour)

	// The first run is interrupted. The second gets the same answers from the job's history.
	runner, calls, result := job.Runner{Calls: g.calls, Clock: g.node}, job.WithHistory(g.calls), job.ErrInterrupted
	script := func(ctx context.Context, j job.Job) error {
		var drawn grid.ID
		job.WithStableRandom(ctx, calls).Random(drawn[:])
		info, _ := call.Do(ctx, calls, g.server, leaderboard.Info, &leaderboard.InfoRequest{Board: "hourly"})
		_, missing := call.Do(ctx, calls, g.server, leaderboard.Info, &leaderboard.InfoRequest{Board: "missing"})
		paid, err := call.Do(ctx, calls, g.server, wallet.Update,
			&wallet.UpdateRequest{Changes: []wallet.Change{{User: g.ann.User, Amounts: wallet.Amounts{"gold": 5}}}})
		outside, _ := job.CallOutside(ctx, "http", func() ([]byte, error) { return []byte(g.label), nil })
		g.show(j, drawn, info, missing != nil, paid, outside, job.ReplayOf(ctx))
		return errors.Join(err, result)
	}
	g.step("run")
	j, err := runner.RunNext(g.ctx, 1, script)
	g.ok(j, errors.Is(err, job.ErrInterrupted))
	g.snapshot()
	g.pass(time.Minute)
	result = nil
	g.step("run").ok(runner.RunNext(g.ctx, 1, script))
	g.step("run").ok(runner.RunNext(g.ctx, 1, func(context.Context, job.Job) error { return nil }))
	g.step("run").ok(runner.RunNext(g.ctx, 1, script))
}

func playStaff(g *game) {
	g.step("swap").ok(staff.Swap(g.ctx, g.calls, "", staff.Document{Key: "staff/ann", Value: "first"}))
	g.step("swap").ok(staff.Swap(g.ctx, g.calls, "first", staff.Document{Key: "staff/ann", Value: "second"}))
	g.step("swap").fails(staff.Swap(g.ctx, g.calls, "first", staff.Document{Key: "staff/ann"}))
	g.step("swap").ok(staff.Swap(g.ctx, g.calls, "", staff.Document{Key: "staff/bob", Value: "link", Expires: 2e15}))
	g.step("list").ok(staff.List(g.ctx, g.calls, "staff/", "a", 5))

	for i, class := range []audit.Class{audit.Backend, audit.Logins, audit.Backend} {
		at := time.UnixMicro(1_900_000_000e6 + int64(i))
		g.step("audit").ok(audit.Store(g.ctx, g.calls, class, &audit.Entry{ID: audit.NewID(at, "n1"), Time: at,
			Actor: "staff:ann", Role: "role", Address: "192.0.2.1", Action: "player.ban", Target: "target",
			Details: "details", Result: audit.Failed, Error: "error"}))
	}
	g.step("audit").fails(audit.Store(g.ctx, g.calls, audit.Changes, &audit.Entry{Time: time.UnixMicro(1)}))
	g.snapshot()
	g.step("search").ok(audit.Search(g.ctx, g.calls,
		audit.Query{Text: "details", Actor: "staff:ann", Action: "player.ban",
			Result: audit.Failed, From: "0", Before: "f", Limit: 2}))
}
