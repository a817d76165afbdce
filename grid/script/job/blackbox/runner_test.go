package job_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/wallet"
)

var studio = grid.Caller{Server: true}

// world is a test grid with a manual clock. Version 1 of the modules is active.
type world struct {
	rapid.TB
	shards *slottest.Shards
	calls  *call.Client
	now    time.Time
}

func newWorld(t rapid.TB, p job.Plan) *world {
	w := &world{TB: t, shards: slottest.New(), now: time.Date(2030, 1, 7, 0, 0, 30, 0, time.UTC)}
	w.calls = w.shards.Client()
	w.pass(0)
	if _, err := (module.Client{Calls: w.calls}).Publish(context.Background(), 0, nil, &p); err != nil {
		t.Fatal(err)
	}
	return w
}

func (w *world) pass(d time.Duration) {
	w.now = w.now.Add(d)
	w.shards.Tick(w.now.UnixMicro())
}

func (w *world) Micros() int64 { return w.now.UnixMicro() }

// AfterFunc implements clock.Clock. Short timers, such as retry delays, fire immediately. Timers of a second or more do
// nothing, so leases are never renewed.
func (w *world) AfterFunc(d time.Duration, f func()) clock.Timer {
	if d >= time.Second {
		f = func() {}
	}
	return time.AfterFunc(0, f)
}

// runAll runs all jobs that are available to the given modules version, and returns their subjects and due times.
func (w *world) runAll(version uint64) (all []string) {
	for {
		j, err := job.Runner{Calls: w.calls, Clock: w}.RunNext(context.Background(), version,
			func(context.Context, job.Job) error { return nil })
		if err != nil {
			w.Fatal(err)
		}
		if j == nil {
			return all
		}
		all = append(all, fmt.Sprint(j.Subject, " ", time.Unix(j.At, 0).UTC().Format("15:04")))
	}
}

func do[Q grid.Request, R any](w *world, op grid.Operation[Q, R], q Q) R {
	r, err := call.Do(context.Background(), w.calls, studio, op, q)
	if err != nil {
		w.Fatal(err)
	}
	return r
}

// TestWhichJobs checks that resetting a striped board creates only one job, and that a schedule has one job at a time.
// It also checks that only runners with the active modules version get jobs.
func TestWhichJobs(t *testing.T) {
	w := newWorld(t, job.Plan{Handlers: []string{job.BoardReset},
		Schedules: []job.Schedule{{Name: "tidy", Cron: "*/2 * * * *"}}})
	do(w, leaderboard.Create, &leaderboard.CreateRequest{Board: "race", Schedule: "*/3 * * * *", Stripes: 4})
	for range 6 {
		w.pass(time.Minute)
	}
	if got := w.runAll(2); got != nil {
		t.Errorf("a runner with other modules gets %q", got)
	}
	if got, want := w.runAll(1), []string{"tidy 00:02", "race 00:03", "race 00:06"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := (module.Client{Calls: w.calls}).Publish(t.Context(), 1, nil,
		&job.Plan{Schedules: []job.Schedule{{Name: "tidy", Cron: "*/2 * * * *"}}}); err != nil {
		t.Fatal(err)
	}
	w.pass(time.Hour)
	if got, want := w.runAll(2), []string{"tidy 00:08"}; !slices.Equal(got, want) {
		t.Errorf("after an hour without a handler for boards: %q, want %q", got, want)
	}
}

// TestWalletRequestOfJobIsUnchanged checks that a job does not ask for whole wallets. Its requests must match the ones
// that an earlier release recorded.
func TestWalletRequestOfJobIsUnchanged(t *testing.T) {
	w := newWorld(t, job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}})
	w.pass(time.Minute)
	var currencies []int
	pay := func(ctx context.Context, currency string) {
		r, err := backend.Client{Calls: job.WithHistory(w.calls), Script: true}.UpdateWallets(ctx,
			[]wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{currency: 1}}})
		if err != nil {
			t.Fatal(err)
		}
		currencies = append(currencies, len(r.Wallets[0]))
	}
	pay(t.Context(), "gems")
	pay(t.Context(), "coins")
	_, err := job.Runner{Calls: w.calls, Clock: w}.RunNext(t.Context(), 1,
		func(ctx context.Context, _ job.Job) error { pay(ctx, "coins"); return nil })
	if want := []int{1, 2, 1}; err != nil || !slices.Equal(currencies, want) {
		t.Errorf("the replies list %v currencies, want %v: %v", currencies, want, err)
	}
}

// mortal simulates a node that crashes just before or after one of its calls, and randomly loses replies.
type mortal struct {
	*call.Client
	t    *rapid.T
	life int // countdown to the crash; decremented before and after each call
	die  context.CancelFunc
}

var errLost = &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "no answer"}

func (m *mortal) make(call func() ([]byte, error)) ([]byte, error) {
	if m.life--; m.life >= 0 {
		reply, err := call()
		if m.life--; m.life >= 0 && rapid.IntRange(0, 9).Draw(m.t, "answered") < 9 {
			return reply, err
		}
	}
	if m.life < 0 {
		m.die()
	}
	return nil, errLost
}

func (m *mortal) Call(ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request) ([]byte, error) {
	return m.make(func() ([]byte, error) { return m.Client.Call(ctx, c, kind, q) })
}

func (m *mortal) CallNumbered(
	ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	return m.make(func() ([]byte, error) { return m.Client.CallNumbered(ctx, c, kind, q, id) })
}

func (m *mortal) Repeat(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return m.make(func() ([]byte, error) { return m.Client.Repeat(ctx, s, kind, body) })
}

func coins(ctx context.Context, calls grid.Calls, user grid.ID, by int64, note string) (int64, error) {
	if by == 0 {
		r, err := call.Do(ctx, calls, studio, wallet.Get, &wallet.GetRequest{User: user})
		return r.Amounts["coins"], err
	}
	_, err := call.Do(ctx, calls, studio, wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{
		{User: user, Amounts: wallet.Amounts{"coins": by}, Metadata: note}}})
	return 0, err
}

// TestExactlyOnce checks that a job's effects happen exactly once, no matter when its runners crash. The job's writes
// depend on its reads and vary between runs.
func TestExactlyOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t, job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}})
		do(w, leaderboard.Create, &leaderboard.CreateRequest{Board: "paid", Operator: leaderboard.Incr})
		w.pass(time.Minute)
		runs, calls := 0, job.WithHistory(w.calls)
		pay := func(ctx context.Context, _ job.Job) error {
			runs++
			for i := range byte(3) {
				has, err := coins(ctx, calls, grid.ID{i + 1}, 0, "")
				if err == nil && has == 0 {
					_, err = coins(ctx, calls, grid.ID{i + 1}, 10, fmt.Sprintf(`{"run":%d}`, runs))
				}
				if err == nil {
					_, err = call.Do(ctx, calls, studio, leaderboard.Submit,
						&leaderboard.SubmitRequest{Board: "paid", Owner: grid.ID{9}, Score: 10 - has})
				}
				if err != nil {
					return err
				}
			}
			_, refused := coins(ctx, calls, grid.ID{1}, -11, "")
			if _, err := coins(ctx, calls, grid.ID{1}, 1, ""); refused == nil || err != nil {
				return fmt.Errorf("too much is taken: %v; and then %v", refused, err)
			}
			return nil
		}
		for _, life := range rapid.SliceOfN(rapid.IntRange(0, 50), 0, 6).Draw(t, "lives") {
			ctx, die := context.WithCancel(context.Background())
			j, err := job.Runner{Calls: &mortal{w.calls, t, life, die}, Clock: w}.RunNext(ctx, 1, pay)
			if die(); j != nil && err != nil && !errors.Is(err, job.ErrInterrupted) {
				t.Fatal(err)
			}
			if err := w.shards.Freeze()(); err != nil { // restore all slots from their snapshots
				t.Fatal(err)
			}
			w.pass(6 * time.Second)
		}
		if _, err := (job.Runner{Calls: w.calls, Clock: w}).RunNext(context.Background(), 1, pay); err != nil {
			t.Fatal(err)
		}
		for i, want := range []int64{11, 10, 10} {
			if got, err := coins(context.Background(), w.calls, grid.ID{byte(i + 1)}, 0, ""); got != want {
				t.Fatalf("player %d has %d coins, want %d: %v", i, got, want, err)
			}
		}
		page := do(w, leaderboard.Page, &leaderboard.PageRequest{Board: "paid", Rank: 1, Limit: 1})
		if w.pass(time.Minute); page.Records[0].Score != 30 || w.runAll(1) != nil {
			t.Fatalf("%d were paid, want 30; or the job is not over", page.Records[0].Score)
		}
	})
}

// TestPausedRunner checks that a paused runner cannot write after another runner has taken over its job.
func TestPausedRunner(t *testing.T) {
	w := newWorld(t, job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}})
	w.pass(time.Minute)
	runner, calls := job.Runner{Calls: w.calls, Clock: w}, job.WithHistory(w.calls)
	pay := func(ctx context.Context, _ job.Job) error {
		_, err := coins(ctx, calls, grid.ID{1}, 10, "")
		return err
	}
	_, err := runner.RunNext(t.Context(), 1, func(ctx context.Context, j job.Job) error {
		if early := w.runAll(1); early != nil {
			t.Errorf("%q is taken during its lease", early)
		}
		w.pass(6 * time.Second)
		if _, err := runner.RunNext(t.Context(), 1, pay); err != nil {
			t.Fatal(err)
		}
		w.pass(time.Hour) // long enough for the slots to expire the write's request ID
		return pay(ctx, j)
	})
	if got, _ := coins(t.Context(), w.calls, grid.ID{1}, 0, ""); got != 10 || !errors.Is(err, job.ErrInterrupted) {
		t.Errorf("%d coins are paid; the first runner ends with %v", got, err)
	}
}
