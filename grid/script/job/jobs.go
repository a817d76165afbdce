package job

import (
	"math"
	"slices"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

const second = 1_000_000 // one second in microseconds

// Jobs is the slot state that holds the job queue.
type Jobs struct {
	plan    Plan
	timers  []timer // one per schedule in the plan; copied on write
	last    uint64  // the highest job ID assigned so far
	byID    btree.Map[uint64, *waiting]
	index   index
	dropped uint64 // jobs dropped from a full queue below stepLevel; only snapshots need it

	heldFrom int64 // from this logical time on, reward callbacks wait; 0 if they do not
}

// timer tracks when one cron schedule is next due, and which job it created last.
type timer struct {
	at  int64  // the next due time in Unix seconds, or 0 if there is none
	job uint64 // the ID of the schedule's latest job
}

// waiting is a job in any state.
type waiting struct {
	Job
	claim int64 // logical time at which a runner took the job for this attempt, or 0
	// until is the logical time at which the runner's lease, or the pause after a failure, ends.
	until   int64
	history []string // the job's recorded calls, in chunks that clones may share
	whole   int      // number of history chunks up to the end of the last complete entry
	bytes   int      // of the history
	dropped uint64   // the share of Jobs.dropped that has moved here with a claim
	// receipt is the kind of command that reports the job's end, or 0; see AddWithReceipt.
	receipt grid.Kind

	started     int64  // logical time of the first claim that had a seed
	seed        string // see Step
	failures    int
	failure     string // the latest error
	isUnsettled bool
}

func (w *waiting) payload() int64 { return int64(len(w.Data) + w.bytes + len(w.failure)) }

func (w *waiting) size() int64 { return int64(128+len(w.Handler)+len(w.Subject)) + w.payload() }

// dropIncompleteEntry removes the chunks that a runner has left when it stopped.
func (w *waiting) dropIncompleteEntry() {
	for _, piece := range w.history[w.whole:] {
		w.bytes -= len(piece)
	}
	w.history = slices.Clip(w.history[:w.whole])
}

// New returns the state of a slot without jobs.
func New() *Jobs { return &Jobs{} }

// Clone returns an immutable copy of the state.
func (s *Jobs) Clone() *Jobs {
	return &Jobs{s.plan, s.timers, s.last, *s.byID.Copy(), s.index.clone(), s.dropped, s.heldFrom}
}

// Sizes returns how many jobs wait or run, and how many schedules there are.
func (s *Jobs) Sizes() (jobs, schedules grid.Size) {
	n := int64(len(s.timers))
	jobs = grid.Size{Count: int64(s.byID.Len()), Bytes: s.index.bytes}
	return jobs, grid.Size{Count: n, Bytes: 128 * n}
}

// errLost is returned to a runner whose job has finished or was taken over by another runner.
var errLost = fault.Define(fault.FailedPrecondition, "job.lost",
	"the job has finished, or another node has taken it over")

var commands = grid.Handlers[*Jobs]{
	kindPlan:  grid.Action((*Jobs).setPlan),
	kindAdd:   grid.Action((*Jobs).enqueue),
	kindClaim: grid.Command((*Jobs).claim),
	kindNote:  grid.Action((*Jobs).note),
	kindEnd:   grid.Action((*Jobs).end),
	kindHold:  grid.Action((*Jobs).hold),

	kindAddWithReceipt: grid.Action((*Jobs).enqueueWithReceipt),
	kindRetry:          grid.Action((*Jobs).retry),
	kindDiscard:        grid.Action((*Jobs).discard),
}

var queries = grid.Handlers[*Jobs]{
	kindDue:   grid.Query((*Jobs).anyDue),
	kindPiece: grid.Query((*Jobs).piece),
	kindLoad:  grid.Query((*Jobs).load),
	kindList:  grid.Query((*Jobs).list),
	kindFind:  grid.Query((*Jobs).find),
}

// Apply executes one command. On error it returns a *fault.Error and changes nothing.
func (s *Jobs) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, lacks, t, kind, body, out)
}

// setPlan replaces the set of job handlers and cron schedules. Unchanged schedules keep their next
// due time.
func (s *Jobs) setPlan(t *grid.Turn, p Plan) error {
	if t.FeatureLevel >= planLevel && p.Version < s.plan.Version {
		return nil // a reload has overtaken Plan.Set
	}
	timers := make([]timer, len(p.Schedules))
	for i, x := range p.Schedules {
		if was := slices.Index(s.plan.Schedules, x); was >= 0 {
			timers[i] = s.timers[was]
		} else {
			timers[i].at = x.after(t.Stamp)
		}
	}
	s.plan, s.timers = p, timers
	return nil
}

// after returns the schedule's first due time after a logical time, or 0 if there is none.
func (s Schedule) after(stamp int64) int64 {
	if at, found := cron.Next(s.Cron, stamp/second); found && at < math.MaxInt64/second {
		return at
	}
	return 0
}

func (s *Jobs) enqueue(t *grid.Turn, j Job) error {
	hasSteps := t.FeatureLevel >= stepLevel
	isDueTurn := hasSteps && j.Handler == TurnDue
	// A MatchTask is sent only after the upgrade is finalised, but this shard's level may lag.
	if j.Handler == MatchTask || isDueTurn {
		// If a deploy has removed their code, these jobs fail and tell an operator so.
		s.add(j, t.FeatureLevel)
		return nil
	}
	if !hasSteps {
		j.Data = ""
	}
	err := checkName(j.Subject, subjectBytesMax)
	if err == nil && slices.Contains(s.plan.Handlers, j.Handler) {
		s.add(j, t.FeatureLevel)
	}
	return err
}

func (s *Jobs) add(j Job, level uint64) { s.admit(&waiting{Job: j}, level) }

// admit queues a new job.
func (s *Jobs) admit(w *waiting, level uint64) {
	if w.Handler == TurnDue {
		if id, has := s.index.turns.Get(w.Subject); has {
			_ = s.retry(nil, jobID{id}) // fails unless the job is unsettled
			return
		}
		// The match will add the job again, whereas other jobs are added only once.
		if s.byID.Len()-s.index.unsettled.Len() >= turnQueueMax {
			return
		}
	}
	if level < stepLevel && w.Handler != Scheduled && s.byID.Len() >= waitingLimit(level) {
		s.dropped++
		return
	}
	s.last++
	s.put(s.last, w)
}

func (s *Jobs) put(id uint64, w *waiting) {
	if was, found := s.byID.Set(id, w); found {
		s.index.remove(id, was)
	}
	s.index.add(id, w)
}

func (s *Jobs) remove(id uint64) {
	if was, found := s.byID.Delete(id); found {
		s.index.remove(id, was)
	}
}

func (s *Jobs) claim(t *grid.Turn, c claimCommand) (claimReply, error) {
	isOld := t.FeatureLevel < stepLevel
	if isOld {
		c = claimCommand{version: c.version}
	}
	id := s.next(search{c.version, t.Stamp, c.onlyTasks, isOld})
	w, found := s.byID.Get(id)
	if !found {
		return claimReply{}, nil
	}
	now := *w
	now.claim = t.Stamp
	now.until = t.Stamp + lease.Microseconds()
	now.dropped += s.dropped
	s.dropped = 0
	now.dropIncompleteEntry()
	if now.seed == "" && c.seed != "" {
		now.seed = c.seed
		now.started = t.Stamp
	}
	s.put(id, &now)
	return claimReply{id, now.claim, uint64(now.whole), now.dropped, w.Handler, w.Subject, w.At,
		w.Data, now.seed, now.started, now.failures}, nil
}

// claimed returns a leased job, or nil if it has ended or another runner has taken it over.
func (s *Jobs) claimed(l leaseID) *waiting {
	if w, found := s.byID.Get(l.id); found && l.stamp != 0 && w.claim == l.stamp {
		return w
	}
	return nil
}

func (s *Jobs) end(t *grid.Turn, c endCommand) error {
	w := s.claimed(c.leaseID)
	if w == nil {
		return nil
	}
	if c.failed && t.FeatureLevel >= stepLevel {
		s.fail(t, w, c)
		return nil
	}
	s.remove(c.id)
	if !c.failed {
		w.sendReceipt(t)
	}
	return nil
}

// note renews a job's lease and appends a chunk, if any, to the job's history. It ignores a chunk
// that is already stored.
func (s *Jobs) note(t *grid.Turn, c noteCommand) error {
	w := s.claimed(c.leaseID)
	switch {
	case w == nil:
		return errLost
	case c.place > uint64(len(w.history)) || len(c.piece) > pieceBytes:
		return fault.New(fault.InvalidArgument, "this is not the next piece of the history")
	}
	now := *w
	now.until = t.Stamp + lease.Microseconds()
	if len(c.piece) > 0 && c.place == uint64(len(w.history)) {
		if now.bytes += len(c.piece); now.bytes > HistoryBytesMax {
			return errHistory
		}
		if now.history = append(w.history, string(c.piece)); c.last {
			now.whole = len(now.history)
		}
	}
	s.put(c.id, &now)
	return nil
}

var errHistory = fault.New(fault.ResourceExhausted, "the job has read and written more than %d "+
	"MiB, and may write no more: read less before writing", HistoryBytesMax>>20)

// Due implements grid.TimedState.
func (s *Jobs) Due() int64 {
	due := int64(math.MaxInt64)
	for _, x := range s.timers {
		if x.at != 0 {
			due = min(due, x.at*second)
		}
	}
	return due
}

// Tick implements grid.TimedState. It creates a job for each schedule that is due.
func (s *Jobs) Tick(t *grid.Turn) {
	s.timers = slices.Clone(s.timers)
	for i, x := range s.timers {
		if x.at == 0 || x.at*second > t.Stamp {
			continue
		}
		latest, has := s.byID.Get(x.job)
		isBusy := has && !latest.isUnsettled
		if !isBusy && !s.isPaused(s.plan.Schedules[i]) {
			j := Job{Handler: Scheduled, Subject: s.plan.Schedules[i].Name, At: x.at}
			s.add(j, t.FeatureLevel)
			s.timers[i].job = s.last
		}
		s.timers[i].at = s.plan.Schedules[i].after(t.Stamp)
	}
}

// isPaused reports whether a schedule waits until an operator has settled some of its jobs.
func (s *Jobs) isPaused(x Schedule) bool {
	count, _ := s.index.bySchedule.Get(x.Name)
	return count >= ScheduleUnsettledMax
}

// Query serves a read-only query.
func (s *Jobs) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "jobs have no query", nil, kind, body, out)
}

func (s *Jobs) anyDue(q dueQuery) (call.BoolReply, error) {
	id := s.next(search{version: q.version, now: q.now, onlyTasks: q.onlyTasks})
	return call.BoolReply{Yes: id != 0}, nil
}

func (s *Jobs) piece(q pieceQuery) (pieceReply, error) {
	w, found := s.byID.Get(q.id)
	if !found || q.place >= uint64(len(w.history)) {
		return pieceReply{}, errLost
	}
	return pieceReply{w.history[q.place]}, nil
}

// Rewind implements grid.RewoundState.
func (s *Jobs) Rewind(t *grid.Turn, _ int64) {
	s.timers = slices.Clone(s.timers)
	for i, x := range s.timers {
		if at := s.plan.Schedules[i].after(t.Stamp); x.at == 0 || at != 0 && at < x.at {
			s.timers[i].at = at
		}
	}
	for _, id := range s.byID.Keys() {
		was, _ := s.byID.Get(id)
		w := *was
		w.until = min(w.until, t.Stamp+lease.Microseconds())
		s.put(id, &w)
	}
}
