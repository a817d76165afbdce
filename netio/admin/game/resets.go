package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/netio/admin/route"
)

// RunResets runs the callbacks that imported boards missed while no server ran their modules.
var RunResets = route.New(route.Spec{Name: "import.resets", Pattern: "POST /admin/import/resets",
	Doc: "Run the reset callbacks that fell into a move's downtime", Scope: route.BoardsManage,
	Changes: true, Slow: true}, runResets)

// MissedResetsMax is the maximum number of callbacks in one request.
const MissedResetsMax = 5000

// ResetsRequest selects the callbacks that were due after From, and no later than Until.
type ResetsRequest struct {
	From   time.Time `json:"from" audit:"detail"`
	Until  time.Time `json:"until" audit:"detail"`
	Prefix string    `json:"prefix,omitempty" audit:"target"` // of the boards' names
	DryRun bool      `json:"dry_run,omitempty" audit:"detail"`
}

// MissedResets lists callbacks in the order in which they were due.
type MissedResets struct {
	Callbacks []MissedReset `json:"callbacks"`
}

// MissedReset is one call of a callback.
type MissedReset struct {
	Board    string    `json:"board"`
	Callback string    `json:"callback"` // leaderboard_reset, tournament_end or tournament_reset
	Due      time.Time `json:"due"`
}

func runResets(c *route.Call, q *ResetsRequest) (MissedResets, error) {
	out := MissedResets{[]MissedReset{}}
	if q.From.IsZero() || !q.From.Before(q.Until) || q.Until.After(time.Now()) {
		return out, fault.New(fault.InvalidArgument,
			"the downtime must begin before it ends, and end in the past")
	}
	jobs, err := findMissed(c, q)
	for i := 0; i < len(jobs) && err == nil; i++ {
		j := jobs[i]
		out.Callbacks = append(out.Callbacks,
			MissedReset{j.Subject, j.Handler, timeOfSeconds(j.At)})
		if q.DryRun {
			continue
		}
		if err = job.Enqueue(c, c.Calls, j); err != nil {
			err = fault.New(fault.CodeOf(err), "queued %d of %d callbacks, and failed at %s of "+
				"%.128q: %v", i, len(jobs), j.Handler, j.Subject, err)
		}
	}
	return out, err
}

func findMissed(c *route.Call, q *ResetsRequest) (all []job.Job, _ error) {
	for at := (leaderboard.ListRequest{Prefix: q.Prefix}); ; {
		page, err := route.Do(c, leaderboard.List, &at)
		if err != nil {
			return nil, err
		}
		found, err := fetchEach(page.Boards, func(b leaderboard.Listed) ([]job.Job, error) {
			info, err := route.Do(c, leaderboard.Info, &leaderboard.InfoRequest{Board: b.Board})
			return missedBy(b.Board, &info, q.From.Unix(), q.Until.Unix()), err
		})
		if all = append(all, slices.Concat(found...)...); err != nil {
			return nil, err
		}
		if len(all) > MissedResetsMax {
			return nil, fault.New(fault.InvalidArgument, "more than %d callbacks were due: choose "+
				"a shorter time, or a prefix", MissedResetsMax)
		}
		if at.After = page.Next; at.After == "" {
			slices.SortStableFunc(all, func(a, b job.Job) int { return cmp.Compare(a.At, b.At) })
			return all, nil
		}
	}
}

// missedBy returns a board's jobs between two Unix times. It has none unless it was imported.
func missedBy(name string, info *leaderboard.InfoReply, from, until int64) (all []job.Job) {
	from = max(from, info.Created)
	add := func(handler string, at int64) {
		if from < at && at <= until {
			all = append(all, job.Job{Handler: handler, Subject: name, At: at})
		}
	}
	for at := from; info.Created != 0 && at < until && len(all) <= MissedResetsMax; {
		var next int64
		if r := info.Tournament; r != nil && !r.Ended(at) {
			round := r.Round(info.Schedule, at)
			add(job.TournamentEnd, round.Closes)
			next = round.Reset
			add(job.TournamentReset, next)
		} else if r == nil && info.Schedule != "" {
			next, _ = cron.Next(info.Schedule, at)
			add(job.BoardReset, next)
		}
		if next <= at {
			break
		}
		at = next
	}
	return all
}
