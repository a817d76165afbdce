package play_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
)

// TestSchedulesAcrossAnUpgrade checks that existing boards keep their reset days after the feature level is raised. New
// boards and jobs must interpret cron schedules as Nakama does.
func TestSchedulesAcrossAnUpgrade(t *testing.T) {
	const stepAndMonday = "0 0 */14 * 1"
	inWorld(t, func(w *world) {
		create := func(board, schedule string) fault.Code {
			return try(w, backend, leaderboard.Create,
				&leaderboard.CreateRequest{Board: board, Schedule: schedule, Keep: time.Hour})
		}
		publish := func(schedule string) fault.Code {
			_, err := module.Client{Calls: w.calls}.Publish(w.Context(), 0, nil,
				&job.Plan{Schedules: []job.Schedule{{Name: "job", Cron: schedule}}})
			return fault.CodeOf(err)
		}
		w.shards.SetLevel(2)
		w.want("an old board", create("old", stepAndMonday), fault.OK)
		w.want("new syntax in a board", create("last", "0 0 L * *"), fault.InvalidArgument)
		w.want("new syntax in a job", publish("0 0 L * *"), fault.InvalidArgument)
		w.shards.SetLevel(3)
		w.want("a job", publish(stepAndMonday), fault.OK)
		// Let the stored ids of earlier requests expire, so that the next timer due is the scheduled job's.
		w.shards.Tick(time.Now().Add(time.Hour).UnixMicro())
		w.want("the job is due", time.UnixMicro(w.shards.Due()).UTC().Format("01-02"), "01-03")
		for _, c := range [][3]string{{"old", stepAndMonday, "05-01"}, {"new", stepAndMonday, "01-03"},
			{"new", stepAndMonday, "01-03"}, {"last", "0 0 L * *", "01-31"}} {
			w.want(c[0], create(c[0], c[1]), fault.OK)
			w.reload()
			end := must(w, backend, leaderboard.Info, &leaderboard.InfoRequest{Board: c[0]}).End
			w.want(c[0], time.Unix(end, 0).UTC().Format("01-02"), c[2])
		}
		w.shards.SetLevel(uint64(len(grid.FeatureLevels)))
		keepingAll := &leaderboard.CreateRequest{Board: "old", Schedule: stepAndMonday}
		w.want("the old board with another retention", try(w, backend, leaderboard.Create, keepingAll), fault.OK)
	})
}
