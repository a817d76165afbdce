package job

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/record/steplog"
)

// The kinds of the job slot's commands and queries.
const (
	kindPlan  grid.Kind = 0x1381 // replaces the active Plan
	kindAdd   grid.Kind = 0x1382 // adds a Job to the queue
	kindClaim grid.Kind = 0x1383 // leases the oldest available job to a runner
	kindNote  grid.Kind = 0x1384 // renews a job's lease and optionally appends to its history
	kindEnd   grid.Kind = 0x1385 // ends an attempt at a job
	kindHold  grid.Kind = 0x1388 // holds or releases the reward callbacks
	kindDue   grid.Kind = 0x1391 // queries whether a job is available to run
	kindPiece grid.Kind = 0x1392 // reads one chunk of a job's history

	kindAddWithReceipt grid.Kind = 0x1389 // adds a Job whose end is reported to its sender
	kindRetry          grid.Kind = 0x138A // gives an unsettled job another attempt
	kindDiscard        grid.Kind = 0x138B // removes an unsettled job
	kindLoad           grid.Kind = 0x1393 // queries the queue's Load
	kindList           grid.Kind = 0x1394 // reads a page of the unsettled jobs
	kindFind           grid.Kind = 0x1395 // reads one job
)

// lacks is the prefix of the error for an unknown command.
const lacks = "jobs have no command"

// Feature registers the job queue with a node.
var Feature = grid.Feature{
	Kinds: 0x1300,
	Since: 2,
	Lacks: lacks,
	Ops:   func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{
		{Kind: kindPlan, Name: "job.plan", Write: true, Idempotent: true},
		{Kind: kindAdd, Name: "job.add", Write: true, Idempotent: true},
		{Kind: kindClaim, Name: "job.claim", Write: true, Idempotent: true},
		{Kind: kindNote, Name: "job.note", Write: true, Idempotent: true},
		{Kind: kindEnd, Name: "job.end", Write: true, Idempotent: true, Frees: true},
		{Kind: kindHold, Name: "job.hold", Write: true, Idempotent: true, Frees: true,
			Since: holdLevel},
		{Kind: kindAddWithReceipt, Name: "job.add_with_receipt", Write: true, Idempotent: true,
			Since: receiptLevel},
		{Kind: kindRetry, Name: "job.retry", Write: true, Frees: true, Since: stepLevel},
		{Kind: kindDiscard, Name: "job.discard", Write: true, Frees: true, Since: stepLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"jobs", "schedules"},
}

// home returns the slot that stores all jobs.
func home() grid.Slot { return grid.SlotOf([]byte("\x00jobs")) }

// The values of Job.Handler.
const (
	BoardReset = "leaderboard_reset" // Job.Subject names the leaderboard that was reset
	// TournamentEnd runs when a round stops accepting scores, and TournamentReset when its period
	// ends. Job.Subject is the tournament's name.
	TournamentEnd   = "tournament_end"
	TournamentReset = "tournament_reset"
	Scheduled       = "cron" // Job.Subject is the schedule's name
	// TurnDue processes pending events of the turn-based match that Job.Subject names. The match's
	// slot keeps adding the job while events are pending. It is therefore ignored if the queue is
	// long or has a duplicate, and gives an unsettled duplicate another attempt.
	TurnDue = "turn_due"
	// TurnEnded runs once, after the turn-based match that Job.Subject names has ended.
	TurnEnded = "turn_ended"
	// MatchTask runs a task that a match has asked for. Job.Subject is "<module>/<task>/<match id>"
	// and Job.Data is the task's argument. It is queued whatever the Plan lists. It needs feature
	// level 8.
	MatchTask = steplog.TaskKind
)

// Job is a unit of work.
//
//codec:generate request command
type Job struct {
	Handler string // the type of job
	Subject string // the leaderboard, schedule or match that the job is for
	At      int64  // the due time in Unix seconds
	Data    string `codec:"omitempty,bytes"` // the function's argument; its source limits the size
}

// Add enqueues a job from any slot's Apply. The job is ignored if the active Plan does not list its
// type (j.Handler), except for MatchTask and TurnDue. It is never refused, so its source must ask
// a Room before it accepts the work that leads to the job.
func Add(t *grid.Turn, j Job) {
	if t.FeatureLevel >= 2 {
		t.Outbox.Send(home(), kindAdd, appendJob(nil, j))
	}
}

// Enqueue is like Add, for a caller outside the slots.
func Enqueue(ctx context.Context, calls grid.Calls, j Job) error {
	_, err := calls.Command(ctx, home(), kindAdd, appendJob(nil, j))
	return err
}

// Plan lists the jobs that the modules handle.
//
//codec:generate command append=.Append decode=ReadPlan
type Plan struct {
	Version   uint64 // the modules' version; runners with another version get no jobs
	Handlers  []string
	Schedules []Schedule
}

// Schedule creates a job each time its cron expression is due.
type Schedule struct{ Name, Cron string }

// Send sends p to the job queue's slot, where it replaces the active plan. Any slot's Apply may
// call Send.
func (p *Plan) Send(t *grid.Turn) { t.Outbox.Send(home(), kindPlan, p.Append(nil)) }

// planLevel is the feature level from which the slot ignores the plan of an earlier version.
const planLevel = 4

// Set replaces the active plan, unless that is for a newer version of the modules. It
// normalizes the plan's cron expressions first.
func (p *Plan) Set(ctx context.Context, calls grid.Calls) error {
	for i := range p.Schedules {
		p.Schedules[i].Cron = cron.Normalize(p.Schedules[i].Cron)
	}
	_, err := calls.Repeat(ctx, home(), kindPlan, p.Append(nil))
	return err
}

// Handles reports whether the plan lists a job's handler or schedule.
func (p *Plan) Handles(j Job) bool {
	named := func(s Schedule) bool { return j.Handler == Scheduled && s.Name == j.Subject }
	return j.Handler == MatchTask || slices.Contains(p.Handlers, j.Handler) ||
		slices.ContainsFunc(p.Schedules, named)
}

// Include adds the other plan's handlers and schedules that p does not have.
func (p *Plan) Include(other *Plan) {
	for _, h := range other.Handlers {
		if !p.Handles(Job{Handler: h}) {
			p.Handlers = append(p.Handlers, h)
		}
	}
	for _, s := range other.Schedules {
		if !p.Handles(Job{Handler: Scheduled, Subject: s.Name}) {
			p.Schedules = append(p.Schedules, s)
		}
	}
}

// AtLevel converts each cron expression to the form that is stored at the given feature level.
func (p *Plan) AtLevel(level uint64) (err error) {
	for i := 0; i < len(p.Schedules) && err == nil; i++ {
		p.Schedules[i].Cron, err = cron.ForLevel(p.Schedules[i].Cron, level)
	}
	return err
}

func (p *Plan) validate() error { return p.Check() }

// Check validates the plan's handler names and cron schedules.
func (p *Plan) Check() error {
	if n := max(len(p.Schedules), len(p.Handlers)); n > SchedulesMax {
		return fault.OverLimit("%d schedules: at most %d", n, SchedulesMax)
	}
	for _, h := range p.Handlers {
		if err := checkName(h, NameBytesMax); err != nil {
			return err
		}
	}
	for i, s := range p.Schedules {
		if slices.ContainsFunc(p.Schedules[:i], func(o Schedule) bool { return o.Name == s.Name }) {
			return fault.New(fault.InvalidArgument, "two schedules are called %q", s.Name)
		}
		if err := s.Check(); err != nil {
			return err
		}
	}
	return nil
}

// Check validates the schedule.
func (s Schedule) Check() error {
	if err := checkName(s.Name, NameBytesMax); err != nil {
		return err
	}
	return cron.Check(s.Cron)
}

func checkName(name string, limit int) error {
	if name == "" || len(name) > limit {
		return fault.New(fault.InvalidArgument, "a name of %d bytes: use 1 to %d", len(name), limit)
	}
	return nil
}
