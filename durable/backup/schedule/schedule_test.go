package schedule

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// world is a directory that several nodes back up to, hourly, keeping two backups. Its time is simulated.
type world struct {
	*testing.T
	dir      string
	began    time.Time
	restored bool
	since    int64 // Options.Restored
	days     int
	leader   atomic.Int32
	writes   atomic.Int32
	hang     atomic.Bool  // writing a backup never finishes
	corrupt  atomic.Bool  // verifying a backup fails
	gaps     atomic.Value // the periods that a new backup is missing, a []string

	histories map[byte]*history

	mu  sync.Mutex
	log strings.Builder
}

func simulate(t *testing.T, f func(*world)) {
	synctest.Test(t, func(t *testing.T) { f(&world{T: t, dir: t.TempDir(), began: time.Now()}) })
}

func (w *world) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(b)
}

func (w *world) wantLog(text string) {
	w.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if !strings.Contains(w.log.String(), text) {
		w.Errorf("the log does not have %q:\n%s", text, &w.log)
	}
}

// history is shared by the nodes of a cluster.
type history struct {
	mu    sync.Mutex
	owner grid.ID
	last  int64
}

// forked is added to a cluster's number when it takes a new ID.
const forked = 100

func (w *world) historyOf(cluster byte) *history {
	if w.histories == nil {
		w.histories = map[byte]*history{}
	}
	if w.histories[cluster] == nil {
		w.histories[cluster] = &history{owner: grid.ID{cluster}}
	}
	return w.histories[cluster]
}

func (h *history) Backups() (grid.ID, int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.owner, h.last
}

func (h *history) Begin(_ context.Context, at int64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = max(h.last, at)
	return nil
}

func (h *history) Fork(context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.owner[0] += forked
	return nil
}

func TestACopyLeavesTheOriginalsBackupsAlone(t *testing.T) {
	simulate(t, func(w *world) {
		_, stop := w.start(1, 0)
		owner, last := w.historyOf(1).Backups()
		w.until(time.Hour + time.Minute)
		stop()
		w.histories[1] = &history{owner: owner, last: last} // a disk snapshot from before the second backup
		w.start(1, 0)
		w.until(5 * time.Hour)
		w.wantFiles(w.name(1, 0), w.name(1, time.Hour),
			w.name(1+forked, 3*time.Hour+time.Minute), w.name(1+forked, 4*time.Hour+time.Minute))
	})
}

// start runs a node of a cluster. Node 0 leads at first.
func (w *world) start(cluster byte, node int32) (s *Scheduler, stop func()) {
	to, err := store.Open(w.dir, clock.Real())
	if err != nil {
		w.Fatal(err)
	}
	s = New(Options{Store: to, History: w.historyOf(cluster), Interval: time.Hour, Kept: 2, Clock: clock.Real(),
		Inherits: w.restored, Restored: w.since, Days: w.days,
		Logger: slog.New(slog.NewTextHandler(w, nil)), Leads: func() bool { return w.leader.Load() == node },
		Write: func(ctx context.Context, to io.Writer) error {
			w.writes.Add(1)
			_, err := io.WriteString(to, "data")
			if w.hang.Load() {
				<-ctx.Done()
				return context.Cause(ctx)
			}
			return err
		},
		Verify: func(r io.Reader, _ string) ([]string, error) {
			if data, err := io.ReadAll(r); string(data) != "data" || w.corrupt.Load() {
				return nil, errors.Join(errors.New("corrupt"), err)
			}
			gaps, _ := w.gaps.Load().([]string)
			return gaps, nil
		}})
	ctx, cancel := context.WithCancel(w.Context())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	stop = func() { cancel(); running.Wait() }
	w.Cleanup(stop)
	synctest.Wait()
	return s, stop
}

// until advances the time to d after the start.
func (w *world) until(d time.Duration) {
	time.Sleep(time.Until(w.began.Add(d)))
	synctest.Wait()
}

func (w *world) name(cluster byte, at time.Duration) string {
	return store.Name(w.began.Add(at), grid.ID{cluster})
}

func (w *world) create(names ...string) {
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(w.dir, name), nil, 0o600); err != nil {
			w.Fatal(err)
		}
	}
}

func (w *world) wantFiles(want ...string) {
	w.Helper()
	entries, err := os.ReadDir(w.dir)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if slices.Sort(want); err != nil || !slices.Equal(got, want) {
		w.Errorf("the store has %q, %v\nwant %q", got, err, want)
	}
}

func (w *world) wantAge(s *Scheduler, want time.Duration) {
	w.Helper()
	if got := s.Stats(); got.Missing || got.Age != want {
		w.Errorf("got %+v, want the age %v", got, want)
	}
}

func TestOncePerIntervalAcrossRestartsAndLeaders(t *testing.T) {
	simulate(t, func(w *world) {
		_, stop := w.start(1, 0)
		follower, _ := w.start(1, 1)
		var restarted *Scheduler
		for at := 25 * time.Minute; at < 3*time.Hour; at += 25 * time.Minute {
			w.until(at)
			stop()
			w.leader.Store(1 - w.leader.Load())
			restarted, stop = w.start(1, 0)
			w.wantAge(restarted, at%time.Hour)
			w.wantAge(follower, at%time.Hour)
		}
		w.until(3*time.Hour + time.Minute)
		w.wantFiles(w.name(1, 2*time.Hour), w.name(1, 3*time.Hour))
		if n := w.writes.Load(); n != 4 {
			t.Errorf("%d backups were taken, want 4", n)
		}
	})
}

func TestPrunesOnlyItsOwnBackups(t *testing.T) {
	simulate(t, func(w *world) {
		interrupted := w.name(1, -time.Minute)
		others := []string{w.name(2, -3*time.Second), w.name(2, -2*time.Second), w.name(2, -time.Second),
			w.name(2, 0) + ".unfinished", "today.throng", w.name(1, -time.Hour) + ".keep",
			w.name(1, 1000*time.Hour)} // taken while the clock was wrong
		w.create(others...)
		w.create(interrupted, interrupted+".unfinished")
		w.start(1, 0)
		w.wantFiles(append(others, w.name(1, 0))...)
		w.until(2 * time.Hour)
		w.wantFiles(append(others, w.name(1, time.Hour), w.name(1, 2*time.Hour))...)
		w.wantLog("backups of another cluster")
	})
}

func TestKeepsBackupsFromBeforeARecovery(t *testing.T) {
	simulate(t, func(w *world) {
		earlier := []string{w.name(1, -4*time.Hour), w.name(1, -3*time.Hour), w.name(1, -2*time.Hour)}
		w.create(earlier...)
		w.since = w.began.UnixMicro() + 1
		_, stop := w.start(1, 0)
		w.until(3 * time.Hour)
		w.wantFiles(append(earlier, w.name(1, 2*time.Hour), w.name(1, 3*time.Hour))...)

		stop()
		w.since = w.began.Add(1000 * time.Hour).UnixMicro() // by a wrong clock
		w.start(1, 0)
		w.until(4 * time.Hour)
		w.wantFiles(w.name(1, 3*time.Hour), w.name(1, 4*time.Hour))
	})
}

func TestRestoredClusterExpectsOtherBackups(t *testing.T) {
	simulate(t, func(w *world) {
		w.restored = true
		w.create(w.name(2, -time.Hour))
		w.start(1, 0)
		if w.wantLog("took a scheduled backup"); strings.Contains(w.log.String(), "another cluster") {
			t.Errorf("the log is %s", &w.log)
		}
	})
}

func TestFailedBackupsDoNotCount(t *testing.T) {
	simulate(t, func(w *world) {
		w.corrupt.Store(true)
		s, _ := w.start(1, 0)
		if got := s.Stats(); !got.Missing || got.Failures != 1 {
			t.Errorf("after one failure: %+v", got)
		}
		w.corrupt.Store(false)
		w.until(time.Hour + retryMin)
		w.corrupt.Store(true)
		w.until(3*time.Hour + retryMin)
		w.wantFiles(w.name(1, retryMin), w.name(1, time.Hour+retryMin))
		w.wantAge(s, 2*time.Hour)
		w.wantLog("error=corrupt")
		// The delay doubles from 5 s to 10 minutes, which allows 12 attempts in an hour.
		if got := s.Stats().Failures; got != 1+12 {
			t.Errorf("%d failures were counted", got)
		}
	})
}

func TestStalledBackupIsRetried(t *testing.T) {
	simulate(t, func(w *world) {
		w.hang.Store(true)
		s, _ := w.start(1, 0)
		w.hang.Store(false)
		w.until(store.StallTimeout + retryMin)
		w.wantFiles(w.name(1, store.StallTimeout+retryMin))
		if w.wantLog("no progress"); s.Stats().Failures != 1 {
			t.Errorf("got %+v", s.Stats())
		}
	})
}

func TestAbandonsRunningBackup(t *testing.T) {
	simulate(t, func(w *world) {
		w.hang.Store(true)
		s, stop := w.start(1, 0)
		w.wantFiles(w.name(1, 0)+".partial", w.name(1, 0)+".unfinished")
		w.leader.Store(1)
		w.until(deposedAfter * time.Second)
		w.wantFiles()

		w.leader.Store(0)
		w.until(2 * time.Minute)
		stop()
		w.wantFiles()
		if took := time.Since(w.began); took != 2*time.Minute || w.writes.Load() != 2 || s.Stats().Failures != 0 {
			t.Errorf("stopped at %v after %d attempts, with %+v", took, w.writes.Load(), s.Stats())
		}
	})
}

func TestDailyBackupsStay(t *testing.T) {
	simulate(t, func(w *world) {
		w.days = 3
		w.start(1, 0) // at midnight
		w.until(77*time.Hour + time.Minute)
		w.wantFiles(w.name(1, 24*time.Hour), w.name(1, 48*time.Hour), w.name(1, 72*time.Hour),
			w.name(1, 76*time.Hour), w.name(1, 77*time.Hour))
	})
}
