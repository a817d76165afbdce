package outbox

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

const (
	sweepPause = 5 * time.Second
	// overdue is the age at which the Sweeper assumes that Update failed to deliver a command, and
	// resends it.
	overdue = 2 * deliveryMax
	// overlap is how far each scan reaches back before the time of the previous scan, to allow for
	// slow commits and clock skew.
	overlap = time.Minute
	// fullSweepEvery is how often the whole table is scanned, to find commands that the scans of
	// recent rows missed.
	fullSweepEvery = 10 * time.Minute
)

// Sweeper periodically resends undelivered commands. Every node runs one.
type Sweeper struct {
	services *grid.Services
	log      *slog.Logger
	running  context.Context
	stop     context.CancelFunc
	mu       sync.Mutex // held while a sweep runs
	failed   bool       // the previous sweep failed, which was logged
	timer    clock.Timer

	// The following times are in Unix microseconds.
	started  int64
	swept    int64 // commands created before this time have been delivered
	nextFull int64
}

// Start returns a Sweeper that runs until it is closed.
func Start(s grid.Services, log *slog.Logger) *Sweeper {
	w := &Sweeper{services: &s, log: log, started: s.Clock.Micros()}
	w.running, w.stop = context.WithCancel(context.Background())
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = s.Clock.AfterFunc(sweepPause, w.run)
	return w
}

// Close stops the Sweeper. It also starts the queued deletions of delivered commands, so that no
// other node sends them again.
func (w *Sweeper) Close() {
	w.stop()
	if b, is := w.services.Records.(record.Batcher); is {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = b.Batch(ctx, new(record.Plan), func(record.Tx) error { return nil })
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer.Stop()
}

func (w *Sweeper) run() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.running.Err() != nil {
		return
	}
	err := w.sweep()
	failed := err != nil && w.running.Err() == nil && !errors.Is(err, record.ErrNone)
	if failed && !w.failed {
		w.log.Warn("record outbox delivery failed; will retry", "error", err)
	}
	w.failed = failed
	w.timer = w.services.Clock.AfterFunc(sweepPause, w.run)
}

// sweep resends overdue commands. It normally scans only recently created ids. It scans the whole
// table once per fullSweepEvery, and also until the commands from before its start are delivered.
// Below feature level 3, their ids were not ordered by time.
func (w *Sweeper) sweep() (err error) {
	now := w.services.Clock.Micros()
	if w.swept <= w.started || now >= w.nextFull {
		if err = Sweep(w.running, w.services, w.log); err == nil {
			w.nextFull = now + fullSweepEvery.Microseconds()
		}
	} else {
		for lane := range byte(lanes) {
			recent := createdBetween(lane, w.swept, now-overdue.Microseconds())
			err = cmp.Or(err, sweepRange(w.running, w.services, w.log, recent))
		}
	}
	if err == nil {
		w.swept = now - overlap.Microseconds()
	}
	return err
}

// Sweep resends overdue commands and drops the ones that slots reject permanently. An error means
// that some commands are still undelivered.
func Sweep(ctx context.Context, s *grid.Services, log *slog.Logger) error {
	return sweepRange(ctx, s, log, record.Range{})
}

func sweepRange(
	ctx context.Context, s *grid.Services, log *slog.Logger, r record.Range,
) (failed error) {
	r.Limit = commandsAtOnce
	for more := true; more; {
		page, err := tables.Scan(ctx, s.Records, Table, r)
		if err != nil {
			return err
		}
		r.After, more = page.Next, page.Next != nil
		var commands []command
		for _, row := range page.Rows {
			c := command{id: row.Key[0].UUID()}
			if err := c.decode(row.Doc); err != nil {
				return err
			}
			if row.Columns[0].Int() < s.Clock.Micros()-overdue.Microseconds() {
				commands = append(commands, c)
			}
		}
		sortBySlot(commands)
		send(ctx, s, commands)
		for i := range commands {
			c := &commands[i]
			if c.isRefused() {
				log.Error("dropped a record outbox command that its slot rejected",
					"kind", c.kind, "slot", c.slot, "error", c.err)
				c.err = nil
			}
			failed = errors.Join(failed, c.err)
		}
		if err := s.Records.Update(ctx, forget(commands)); err != nil {
			return errors.Join(failed, err)
		}
	}
	return failed
}
