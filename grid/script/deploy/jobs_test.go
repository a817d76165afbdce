package deploy

import (
	"context"
	"log/slog"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestExpectedTaskStartsPromptlyAndAheadOfOtherJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Hour) // idle goroutines exit
		const source = `require("nakama").register_leaderboard_reset(print)`
		modules, err := luatest.Read(fstest.MapFS{"a.lua": {Data: []byte(source)}})
		slottest.Must(t, err)
		n := New(Options{Clock: clock.Real(), Languages: luatest.Languages,
			Scripts: script.Options{Log: slog.New(slog.DiscardHandler)}})
		n.calls = slottest.New().Client()
		n.services.Calls = n.calls
		v := n.load(0, modules.Archive())
		slottest.Must(t, v.err)
		v.number, err = module.Client{Calls: n.calls}.Publish(t.Context(), 0, v.archive, v.runtime.Plan())
		slottest.Must(t, err)
		n.current.Store(v)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go n.watchTasks(ctx)

		slottest.Must(t, n.jobs.room.Check())
		time.Sleep(100 * time.Millisecond) // the match saves its state
		for _, handler := range []string{job.BoardReset, job.MatchTask} {
			slottest.Must(t, job.Enqueue(ctx, n.calls, job.Job{Handler: handler, Subject: "a/b/c"}))
		}
		time.Sleep(2 * taskPollEvery)
		slottest.Equal(t, n.jobs.failed.Load(), 1) // the task has no function
		slottest.Equal(t, n.jobs.done.Load(), 0)
	})
}
