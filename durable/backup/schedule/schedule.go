// Package schedule takes a cluster's periodic backups, and prunes the old ones.
//
// Every node lists the store to learn the age of the last backup, and the cluster's leader takes a
// backup when that age reaches the interval. Restarts and leader changes therefore neither skip nor
// repeat a backup.
//
// A Scheduler considers only the backups that carry its History's ID. A node that has lost its disk
// gets a new ID, and so cannot prune the backups of the data that it lost. A forced recovery
// keeps the ID, so Options.Restored protects the earlier backups instead.
//
// The store is also a witness of that history, which records each backup before it is begun. A
// later one under the same ID comes from another copy of the cluster, or from a past that this one
// has forgotten. The history then takes a new ID, and leaves all existing backups alone.
//
// If the newest backup is missing a damaged period, the last backup that has it is not pruned. That
// keeps at most one more backup for each such period, until it is repaired or abandoned.
//
// A failure is logged, counted and retried with a growing delay. Err reports lasting failures.
package schedule

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
)

const (
	listInterval = time.Minute // the longest time between listings of the store
	// The pause after a failed backup grows between these bounds. A short outage of the store then
	// delays a backup little, and a long one does not keep the node writing backups in vain.
	retryMin = 5 * time.Second
	retryMax = 10 * time.Minute
	// deposedAfter is how many seconds a backup continues without the leadership, whose lease can
	// lapse briefly on a busy node.
	deposedAfter = 3
)

var errDeposed = errors.New("this node no longer leads the cluster")

// History is a cluster's own record of its backups.
type History interface {
	// Backups returns the ID in the backups' names, and when the latest one was begun, in Unix µs.
	// That time is 0 if it is unknown.
	Backups() (owner grid.ID, last int64)
	// Begin durably records a backup's time.
	Begin(ctx context.Context, at int64) error
	// Fork replaces the ID.
	Fork(ctx context.Context) error
}

// Options configures New. All fields except Inherits, Restored and Days are required.
type Options struct {
	// Inherits is set if backups of another cluster are to be expected, as after a restore.
	Inherits bool
	// Restored is when the cluster last went back to an earlier state, in Unix µs, or 0. Earlier
	// backups may have the only copy of what was lost, and are never pruned.
	Restored int64

	Store    *store.Store
	History  History
	Interval time.Duration // at least a second
	Kept     int           // at least 1
	// Days is the number of days, including today, whose first backup is kept too. It may be 0.
	Days   int
	Clock  clock.Clock
	Logger *slog.Logger

	Leads func() bool // reports whether this node is responsible for the backups
	Write func(context.Context, io.Writer) error
	// Verify reads a whole backup, and returns the names of the periods that it is missing.
	Verify func(r io.Reader, name string) (gaps []string, err error)
}

// A Scheduler takes backups while Run is running. Stats and Err may be called concurrently.
type Scheduler struct {
	o        Options
	last     atomic.Int64 // Unix µs of the newest verified backup, or 0
	failures atomic.Uint64
	streak   atomic.Pointer[streak] // nil unless backups are failing
	created  time.Time              // when New was called
	warned   bool                   // about the backups of other clusters
	retained int                    // the backups that a retention lock kept from the last pruning
}

// New returns a scheduler, which is idle until Run is called.
func New(o Options) *Scheduler {
	return &Scheduler{o: o, created: time.UnixMicro(o.Clock.Micros())}
}

// Stats describes the cluster's backups as this node last saw them.
type Stats struct {
	Missing  bool          // no verified backup is known
	Age      time.Duration // of the newest verified backup, unless it is missing
	Failures uint64
}

// Stats returns the current statistics.
func (s *Scheduler) Stats() Stats {
	last := s.last.Load()
	return Stats{
		Missing:  last == 0,
		Age:      max(0, s.now().Sub(time.UnixMicro(last))),
		Failures: s.failures.Load(),
	}
}

// Metrics adds the scheduler's metrics to r.
func (s *Scheduler) Metrics(r *metrics.Registry) {
	var age float64
	if s == nil {
		s = new(Scheduler)
	} else if st := s.Stats(); st.Missing {
		age = math.Inf(1)
	} else {
		age = st.Age.Seconds()
	}
	r.Gauge("throng_backup_age_seconds", "Age of the cluster's latest verified scheduled backup; "+
		"+Inf if this node knows of none, 0 without backup_url.", age)
	r.Gauge("throng_backup_interval_seconds",
		"Time between scheduled backups (backup_interval); 0 without backup_url.", s.o.Interval)
	r.Counter("throng_backup_failures_total",
		"Failed attempts to take, list or prune scheduled backups.", s.failures.Load())
}

func (s *Scheduler) now() time.Time { return time.UnixMicro(s.o.Clock.Micros()) }

// Run takes backups until ctx ends, which abandons a running backup.
func (s *Scheduler) Run(ctx context.Context) {
	for {
		err := s.step(ctx)
		wait := min(s.o.Interval, listInterval)
		switch {
		case ctx.Err() != nil:
			return
		case errors.Is(err, errDeposed):
			s.o.Logger.Info("abandoned a scheduled backup", "reason", errDeposed)
		case err != nil:
			wait = s.noteFailure(err)
			s.o.Logger.Error("scheduled backups are failing", "error", err, "retry_in", wait)
		default:
			s.noteSuccess()
			if left := s.untilDue(); left > 0 {
				wait = min(wait, left)
			}
		}
		if !clock.Wait(s.o.Clock, wait, ctx.Done()) {
			return
		}
	}
}

// untilDue returns the time until the next backup, or 0 if it is due.
func (s *Scheduler) untilDue() time.Duration {
	stats := s.Stats()
	if stats.Missing {
		return 0
	}
	return max(0, s.o.Interval-stats.Age)
}

func (s *Scheduler) step(ctx context.Context) error {
	own, err := s.Refresh(ctx)
	if err != nil || !s.o.Leads() {
		return err
	}
	if s.IsForeign(own) {
		s.o.Logger.Warn("backup_url has backups that another copy of this cluster has taken; "+
			"they and all earlier ones are never pruned", "backup", s.o.Store.Locate(own[0].Name))
		if err := s.o.History.Fork(ctx); err != nil {
			return err
		}
		own = nil
		s.warned = true
		s.last.Store(0)
	}
	// Prune first as well, because the remains of an interrupted backup may be filling the store.
	due := s.untilDue() == 0
	if due || s.retained == 0 {
		err = s.prune(ctx, own)
	}
	if !due {
		return err
	}
	if err := s.take(ctx); err != nil {
		return err
	}
	own, err = s.Refresh(ctx)
	if err != nil || s.IsForeign(own) {
		return err
	}
	return s.prune(ctx, own)
}

// IsForeign reports whether the newest backup from Refresh is missing from the cluster's history.
// Only the leader's history is certain to be current.
func (s *Scheduler) IsForeign(own []store.Entry) bool {
	_, last := s.o.History.Backups()
	return len(own) > 0 && last != 0 && own[0].Taken.UnixMicro() > last
}

// Refresh lists the store, updates Stats, and returns this cluster's backups, newest first. It must
// not be called while Run is running.
func (s *Scheduler) Refresh(ctx context.Context) (own []store.Entry, err error) {
	all, err := s.o.Store.List(ctx)
	if err != nil {
		return nil, err
	}
	owner, _ := s.o.History.Backups()
	var last int64
	for _, e := range slices.Backward(all) {
		isOwn := e.Cluster == owner.String()
		isUnexpected := !isOwn && !e.Unfinished && !s.o.Inherits
		switch {
		case isUnexpected && !s.warned:
			s.warned = true
			s.o.Logger.Warn("backup_url has backups of another cluster, which are never pruned; "+
				"if this node has lost its data, stop it and restore",
				"backup", s.o.Store.Locate(e.Name))
		// A backup from a wrong clock must neither delay nor displace new backups.
		case isOwn && e.Taken.Sub(s.now()) <= store.SkewMax:
			own = append(own, e)
			if !e.Unfinished {
				last = max(last, e.Taken.UnixMicro())
			}
		}
	}
	s.last.Store(last)
	return own, nil
}

// prune removes the unfinished backups, and the finished ones that are not to be kept.
func (s *Scheduler) prune(ctx context.Context, own []store.Entry) (err error) {
	kept := 0
	retained := 0
	daily := s.daily(own)
	lastCopies, err := s.lastCopies(ctx, own)
	if err != nil {
		return err
	}
	for _, e := range own {
		if s.predatesRestore(e) {
			continue
		}
		if !e.Unfinished && kept < s.o.Kept {
			kept++
		} else if daily[e.Name] || slices.Contains(lastCopies, e.Name) {
			continue
		} else if failed := s.o.Store.Remove(ctx, e); errors.Is(failed, store.ErrRetained) {
			retained++
		} else {
			err = cmp.Or(err, failed)
		}
	}
	if s.retained == 0 && retained > 0 {
		s.o.Logger.Info("old backups are kept until the bucket's retention lock releases them")
	}
	s.retained = retained
	return err
}

// lastCopies returns the names of the last backups with the periods that the newest one is missing.
func (s *Scheduler) lastCopies(ctx context.Context, own []store.Entry) ([]string, error) {
	newest := slices.IndexFunc(own, func(e store.Entry) bool { return !e.Unfinished })
	if newest < 0 {
		return nil, nil
	}
	gaps, err := s.o.Store.Gaps(ctx, own[newest])
	if err != nil {
		return nil, err
	}
	return s.o.Store.FirstWithout(ctx, own[newest+1:], gaps)
}

// predatesRestore reports whether a finished backup was taken before Options.Restored.
func (s *Scheduler) predatesRestore(e store.Entry) bool {
	restored := time.UnixMicro(s.o.Restored).Truncate(time.Second) // like the time in a name
	// A date from a wrong clock would stop all pruning, and fill the store.
	plausible := restored.Sub(s.now()) <= store.SkewMax
	return plausible && !e.Unfinished && e.Taken.Before(restored)
}

// daily returns the names of the first finished backup of each of the latest Days days, in UTC,
// that have one. Days without a backup do not count, so that an outage does not use them up.
func (s *Scheduler) daily(own []store.Entry) map[string]bool {
	first := map[string]string{} // by date
	for _, e := range own {      // newest first
		date := e.Taken.UTC().Format(time.DateOnly)
		isKeptDay := first[date] != "" || len(first) < s.o.Days
		if isKeptDay && !e.Unfinished {
			first[date] = e.Name
		}
	}
	names := map[string]bool{}
	for _, name := range first {
		names[name] = true
	}
	return names
}

// take saves one backup. It gives up if another node may have become responsible for it.
func (s *Scheduler) take(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for missed := 0; clock.Wait(s.o.Clock, time.Second, ctx.Done()); {
			missed++
			if s.o.Leads() {
				missed = 0
			} else if missed == deposedAfter {
				cancel(errDeposed)
			}
		}
	}()
	began := s.now()
	if err := s.o.History.Begin(ctx, began.UnixMicro()); err != nil {
		return err
	}
	owner, _ := s.o.History.Backups()
	name := store.Name(began, owner)
	where := s.o.Store.Locate(name)
	err := s.o.Store.Save(ctx, name, s.o.Write, func(r io.Reader) error {
		gaps, err := s.o.Verify(&paced{r: r, ctx: ctx, s: s, since: s.now()}, where)
		if err != nil || len(gaps) == 0 {
			return err
		}
		s.o.Logger.Warn("a scheduled backup is missing damaged periods; see 'throng admin period'",
			"backup", where, "missing", gaps)
		return s.o.Store.MarkGaps(ctx, name, gaps)
	})
	if err == nil {
		s.o.Logger.Info("took a scheduled backup", "backup", where,
			"took", s.now().Sub(began).Round(time.Millisecond))
	}
	return err
}

// paced sleeps for twice the time that its caller works between reads, so that verifying a backup
// takes a third of a core, like writing one.
type paced struct {
	r     io.Reader
	ctx   context.Context
	s     *Scheduler
	since time.Time
}

const (
	pacedWorkMin  = time.Millisecond // shorter work is not worth a timer
	pacedSleepMax = time.Second      // or a jump of the clock would stall the verification
)

func (p *paced) Read(b []byte) (int, error) {
	if worked := p.s.now().Sub(p.since); worked >= pacedWorkMin {
		clock.Wait(p.s.o.Clock, min(2*worked, pacedSleepMax), p.ctx.Done())
	}
	n, err := p.r.Read(b)
	p.since = p.s.now()
	return n, err
}
