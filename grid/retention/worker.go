package retention

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
)

const (
	pollEvery  = 2 * time.Second
	passEvery  = day
	retryDelay = time.Minute
	// checkEvery is how often the time is stored between passes, so that a jump shows.
	checkEvery = time.Hour
	// markedFor is the time between marking guests and locking them out. It must cover the delay
	// of Services.Seen, and a transaction that records a purchase.
	markedFor = 15 * time.Second
	// restMin is the shortest rest after a batch or a guest.
	restMin = 10 * time.Millisecond
)

// Worker makes the passes while its node leads the slot. One goroutine owns it, but any may call
// Metrics.
type Worker struct {
	s      *grid.Services
	client Client
	held   func() bool
	log    *slog.Logger

	state  State       // as last read or stored, plus the progress since then
	paused atomic.Bool // this node leads the slot, and has reported the pause
	rested int64       // when the latest rest ended, in Unix microseconds
}

// NewWorker returns a worker for a node with the given Client.Restore. It removes nothing while
// held reports that the database may have gone back in time.
func NewWorker(s *grid.Services, restore int64, held func() bool, log *slog.Logger) *Worker {
	return &Worker{s: s, client: Client{s.Calls, restore}, held: held, log: log}
}

// Metrics adds the worker's metrics to r. The worker may be nil.
func (w *Worker) Metrics(r *metrics.Registry) {
	r.Gauge("throng_retention_paused", "1 on the node that applies the retention rules, while "+
		"they wait for 'throng admin retention set'; else 0.", w != nil && w.paused.Load())
}

// Run works until ctx ends.
func (w *Worker) Run(ctx context.Context) {
	delay := pollEvery
	for clock.Wait(w.s.Clock, delay, ctx.Done()) {
		delay = pollEvery
		if !w.s.Leads(home()) {
			w.paused.Store(false)
			continue
		}
		err := w.work(ctx)
		outdated := errors.Is(err, errOutdated)
		if err != nil && ctx.Err() == nil && !outdated && w.state.Pass.running() {
			w.log.Warn("cannot remove old chat or idle guests; will retry", "error", err)
			delay = retryDelay
		}
	}
}

// work starts a pass if one is due, and continues it for as long as the node leads the slot.
func (w *Worker) work(ctx context.Context) (err error) {
	now := w.s.Clock.Micros()
	w.state, err = w.client.getRecorded(ctx, now)
	if err != nil {
		return err
	}
	s := &w.state
	paused := s.Paused(now)
	w.reportPause(paused)
	off := paused || s.Rules == Rules{}
	switch {
	case s.unrecorded || w.held():
		return nil // even a running pass must wait
	case s.Pass.running():
	case off && !s.Pass.unfinished:
		return nil
	case s.changed || now-s.Pass.Started >= passEvery.Microseconds():
		s.Pass = Pass{Started: now}
		err = w.save(ctx)
		if err == nil {
			w.s.Audit("retention.start",
				fmt.Sprintf("chat_days=%d guest_days=%d", s.Rules.ChatDays, s.Rules.GuestDays))
		}
	case now-s.Checked >= checkEvery.Microseconds():
		return w.save(ctx)
	}
	w.rested = now
	for err == nil && s.Pass.running() && w.s.Leads(home()) && !w.held() {
		err = w.step(ctx)
	}
	return err
}

func (w *Worker) reportPause(paused bool) {
	reported := w.paused.Swap(paused)
	if !paused || reported {
		return
	}
	s := &w.state
	checked := time.UnixMicro(s.Checked).UTC().Format(time.RFC3339)
	w.log.Warn("retention is paused, because "+s.Cause(),
		"checked", checked, "remedy", w.client.Remedy(s))
	w.s.Audit("retention.pause", fmt.Sprintf("checked=%s restored=%t", checked, s.Restored()))
}

// save stores the progress. It fails if the rules have changed, or another node has taken over.
func (w *Worker) save(ctx context.Context) error {
	c := advanceCommand{w.state.revision, w.s.Clock.Micros(), w.state.Pass}
	stored, err := call.Reply[State](
		w.s.Calls.Command(ctx, home(), kindAdvance, appendAdvanceCommand(nil, c)))
	if err == nil {
		w.state = stored
	}
	return err
}

// rest sleeps for as long as the work since the previous rest has taken.
func (w *Worker) rest(ctx context.Context) error {
	worked := time.Duration(w.s.Clock.Micros()-w.rested) * time.Microsecond
	return w.sleep(ctx, min(max(worked, restMin), retryDelay))
}

func (w *Worker) sleep(ctx context.Context, d time.Duration) error {
	err := clock.Sleep(ctx, w.s.Clock, d)
	w.rested = w.s.Clock.Micros()
	return err
}

// step removes one batch.
func (w *Worker) step(ctx context.Context) error {
	s := &w.state
	now := w.s.Clock.Micros()
	rules := s.Rules
	unlocking := s.unlocking
	if s.Paused(now) || unlocking {
		rules = Rules{} // the pass goes on, to find the guests that are already locked
	}
	f := newFinder(w.s.Calls, w.s.Records, s.cutoffs(rules, now))
	b, err := f.find(ctx, s.Pass.Cursor)
	if err != nil {
		return err
	}
	if unlocking {
		err = unlockGuests(ctx, f, &b)
	} else {
		err = w.remove(ctx, f, &b)
	}
	if err != nil {
		return err
	}
	s.Pass.Cursor = b.next
	if b.next.stage == atEnd {
		s.Pass.Finished = w.s.Clock.Micros()
	}
	if err := w.save(ctx); err != nil {
		return err
	}
	if s.Pass.running() {
		return w.rest(ctx)
	}
	if !unlocking {
		w.s.Audit("retention.finish",
			fmt.Sprintf("messages=%d guests=%d", s.Pass.Removed.Messages, s.Pass.Removed.Guests))
	}
	return nil
}

func unlockGuests(ctx context.Context, f *finder, b *batch) error {
	accounts := &account.Client{Calls: f.calls}
	return call.Each(len(b.locked), func(i int) error {
		return accounts.UnlockGuest(ctx, b.locked[i])
	})
}

func (w *Worker) remove(ctx context.Context, f *finder, b *batch) error {
	if err := w.removeMessages(ctx, f, b); err != nil {
		return err
	}
	return w.removeGuests(ctx, f, b)
}

func (w *Worker) removeMessages(ctx context.Context, f *finder, b *batch) error {
	if err := b.archived.Remove(ctx, f.records, f.calls); err != nil {
		return err
	}
	w.state.Pass.Removed.Messages += b.messages
	return call.Each(len(b.channels), func(i int) error {
		return chat.Expire(ctx, f.calls, b.channels[i], f.chat, 0)
	})
}

// removeGuests takes a batch through the steps that package account describes in guests.go.
func (w *Worker) removeGuests(ctx context.Context, f *finder, b *batch) error {
	for _, user := range b.locked {
		// This deletion has failed before, and must not stop the rest forever.
		if err := w.delete(ctx, user); err != nil && ctx.Err() == nil {
			w.log.Warn("cannot finish removing a guest; the next pass will retry", "error", err)
			w.state.Pass.unfinished = true
		}
	}
	if len(b.guests) == 0 {
		return nil
	}
	accounts := &account.Client{Calls: f.calls}
	err := call.Each(len(b.guests), func(i int) error {
		return accounts.MarkGuest(ctx, b.guests[i], f.guests)
	})
	if err != nil {
		return err
	}
	if err := w.sleep(ctx, markedFor); err != nil {
		return err
	}
	for _, user := range b.guests {
		if err := w.removeMarked(ctx, f, user); err != nil {
			return err
		}
	}
	return nil
}

func (w *Worker) removeMarked(ctx context.Context, f *finder, user grid.ID) error {
	if w.held() { // the guest's purchase may be among the lost commits
		return errOutdated
	}
	if err := w.save(ctx); err != nil { // stops the batch if the rules have changed
		return err
	}
	bought, err := f.hasPurchase(ctx, user)
	if err != nil {
		return err
	}
	idle := f.guests
	if bought {
		idle = account.Idle{} // only removes the mark
	}
	locked, err := (&account.Client{Calls: f.calls}).LockGuest(ctx, user, idle)
	if err != nil || !locked {
		return err
	}
	return w.delete(ctx, user)
}

func (w *Worker) delete(ctx context.Context, user grid.ID) error {
	_, err := call.Do(ctx, w.s.Calls, grid.Caller{Server: true}, account.Delete,
		&account.DeleteRequest{User: user})
	if err != nil {
		return fmt.Errorf("delete the guest %v: %w", user, err)
	}
	w.state.Pass.Removed.Guests++
	return w.rest(ctx)
}
