package nk_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/js"
)

// notOnce lists the changing functions that a step may repeat, as docs/howto/jobs.md says.
var notOnce = map[string]string{
	"http_request": "it is never recorded",
	"sql_exec":     "a statement in progress is repeated; see TestCallOutside",
	"sql_query":    "a statement in progress is repeated; see TestCallOutside",
}

// TestEveryChangeAppliesOnce makes each changing call from each kind of step, and loses the first reply to each of its
// writes. Nothing may change afterwards, except by the next new write, and the script must get its usual result.
func TestEveryChangeAppliesOnce(t *testing.T) {
	source := readFile(t, "testdata/once.js")
	for _, family := range nk.Families {
		for _, f := range family.Functions {
			isRegistration := strings.HasPrefix(f.Name, "register_")
			if f.Writes == nk.Nothing || f.Run == nil || isRegistration {
				continue
			}
			t.Run(f.Name, func(t *testing.T) {
				if why := notOnce[f.Name]; why != "" {
					t.Skip(why)
				}
				t.Parallel()
				testOnce(t, source, f.Name)
			})
		}
	}
}

func testOnce(t *testing.T, source, function string) {
	usual := newStepWorld(t, source, function)
	before := usual.state()
	slottest.Must(t, usual.Runtime.RunJob(t.Context(), stepJob))
	if slices.Equal(before, usual.state()) {
		t.Fatal("the case in testdata/once.js changes nothing")
	}
	want := usual.Call("result", "")
	for kind, run := range stepKinds {
		for _, resumes := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/resumes=%v", kind, resumes), func(t *testing.T) {
				w := newStepWorld(t, source, function)
				w.resumes = resumes
				w.finish(run)
				if got := w.Call("result", ""); got != want {
					t.Errorf("the script got %s, and without faults %s", got, want)
				}
			})
		}
	}
}

var stepJob = job.Job{Handler: job.Scheduled, Subject: "step"}

// stepKinds has a function for each kind of step, which runs the step once.
var stepKinds = map[string]func(context.Context, *stepWorld) error{
	"queued": func(ctx context.Context, w *stepWorld) error {
		// Nothing lists the journals of this test, so only a queued job survives this.
		if len(w.sent) > 0 {
			if _, err := slot.ForgetEndedSteps(ctx, w.Calls, nil); err != nil {
				return err
			}
		}
		j, err := w.runner().RunNext(ctx, 1, w.Runtime.RunJob)
		if j == nil && err == nil {
			return errors.New("no job is due")
		}
		return err
	},
	"journal": func(ctx context.Context, w *stepWorld) error {
		journal := &job.Journal{ID: grid.ID{1}, Entries: slices.Clone(w.history), IsOwner: func() bool { return true }}
		journal.Store = func(added []byte) error {
			w.history = append(w.history, added...)
			return nil
		}
		return w.runner().Run(ctx, journal, 1,
			func(ctx context.Context) error { return w.Runtime.RunJob(ctx, stepJob) })
	},
}

// stepWorld runs one case of testdata/once.js as a step.
type stepWorld struct {
	*scripttest.World
	t       *testing.T
	resumes bool // after a lost reply, the runner dies, and another one continues after an outage

	now     time.Time
	history []byte // of a journal
	kill    context.CancelFunc
	isDead  bool // the runner has died, so its calls fail
	outages int
	sent    map[string]bool // the writes that have lost their first reply
	settled []string        // the state after the latest of those
}

func newStepWorld(t *testing.T, source, function string) *stepWorld {
	w := &stepWorld{t: t, now: time.Now(), sent: map[string]bool{}}
	files := map[string]string{"index.js": source}
	w.World = scripttest.New(t, script.Languages{js.Read}, files, func(o *script.Options) {
		o.Social = trustingProviders{}
		o.Limits.Time = 2 * time.Minute
	})
	w.Shards.SetTime(w.now.UnixMicro())
	player := w.Connect(grid.UserID("custom", "player"), 1)
	w.Call("prepare", fmt.Sprintf(`{"function": %q, "session": %q}`, function, alias.OfSession(player.Session)))
	if len(w.Mails) > 0 {
		w.Call("mailed", w.Mails[0].Code)
	}
	plan := job.Plan{Version: 1, Handlers: []string{job.Scheduled}}
	slottest.Must(t, plan.Set(t.Context(), w.Calls))
	slottest.Must(t, job.Enqueue(t.Context(), w.Calls, stepJob))
	return w
}

// finish runs the step until it has ended.
func (w *stepWorld) finish(run func(context.Context, *stepWorld) error) {
	const runsMax = 20
	w.settled = w.state()
	for range runsMax {
		ctx, kill := context.WithCancel(w.Context())
		w.kill = kill
		w.isDead = false
		err := run(ctx, w)
		kill()
		w.checkUnchanged()
		if !errors.Is(err, job.ErrInterrupted) {
			slottest.Must(w.t, err)
			return
		}
		w.outage()
	}
	w.Fatal("the step does not end")
}

// outage lets more time pass than any store keeps an ordinary request id. Later ones are just longer than a
// lease, or a name's reservation would always expire before its use.
func (w *stepWorld) outage() {
	const longOutages = 4 // for a reservation, its refused use, another reservation and its refused use
	length := 6 * time.Second
	if w.outages < longOutages {
		length = 7 * time.Hour
	}
	w.outages++
	w.now = w.now.Add(length)
	w.Shards.Tick(w.now.UnixMicro())
	slottest.Must(w.t, commit.Expire(w.Context(), w.Shards.Records(), w.now.UnixMicro()))
	w.settled = w.state()
}

func (w *stepWorld) checkUnchanged() {
	now := w.state()
	for _, line := range now {
		if !slices.Contains(w.settled, line) {
			w.Errorf("a repeated or unrecorded write has made %.300s", line)
		}
	}
	for _, line := range w.settled {
		if !slices.Contains(now, line) {
			w.Errorf("a repeated or unrecorded write has removed %.300s", line)
		}
	}
}

// state describes all effects. A match shows its callbacks in a wallet, because its slot changes in the background.
func (w *stepWorld) state() (lines []string) {
	lines = append(lines, fmt.Sprint("mails ", w.Mails), fmt.Sprint("events ", w.Events.IDs()))
	w.Shards.EachUsed(func(n grid.Slot, s *slot.Slot) {
		for _, f := range []*grid.Feature{&leaderboard.Feature, &session.Feature, &chat.Feature, &turn.Feature} {
			if things, _ := s.State(f).Sizes(); things.Count > 0 {
				lines = append(lines, fmt.Sprintf("%s in slot %d: %q", f.Things[0], n, gridtest.Encode(s.State(f))))
			}
		}
	})
	// Accounts are read one by one, because a resent request may renew a name's reservation.
	accounts := account.Client{Calls: w.Calls}
	for _, name := range []string{"ann", "bob", "cat", "new"} {
		x, _ := accounts.Named(w.Context(), name)
		lines = append(lines, fmt.Sprintf("account %s: %+v", name, x))
	}
	slottest.Must(w.t, w.Shards.Records().View(w.Context(), func(from record.Reader) error {
		for _, table := range slot.Tables() {
			if table == outbox.Table || slices.Contains(commit.Tables, table) {
				continue
			}
			page, err := from.Scan(table, record.Range{Limit: record.RowsMax})
			if err != nil {
				return err
			}
			for _, r := range page.Rows {
				lines = append(lines, fmt.Sprintf("%s: %q %v %v", table.Name, r.Doc, r.Key, r.Columns))
			}
		}
		return nil
	}))
	slices.Sort(lines)
	return lines
}

func (w *stepWorld) runner() job.Runner {
	return job.Runner{Calls: lossyCalls{w.Calls, w}, Clock: impatientClock{w.Shards.Clock()}}
}

var errReplyLost = &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "the reply is lost"}

// write applies a write, but loses its first reply.
func (w *stepWorld) write(name string, send func() ([]byte, error)) ([]byte, error) {
	if w.isDead {
		return nil, errReplyLost
	}
	if w.sent[name] {
		return send()
	}
	w.sent[name] = true
	w.checkUnchanged()
	_, _ = send()
	if _, err := w.Runtime.Call(w.Context(), &grid.Caller{Server: true}, "meanwhile", "", ""); err != nil {
		w.Error(err)
	}
	w.settled = w.state()
	if w.resumes {
		w.isDead = true
		w.kill()
	}
	return nil, errReplyLost
}

// lossyCalls passes a step's writes through stepWorld.write.
type lossyCalls struct {
	*call.Client
	w *stepWorld
}

func (c lossyCalls) CallNumbered(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	return c.w.write(fmt.Sprint(id.Seq), func() ([]byte, error) { return c.Client.CallNumbered(ctx, by, kind, q, id) })
}

func (c lossyCalls) Command(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	send := func() ([]byte, error) { return c.Client.Command(ctx, s, kind, body) }
	if kind&0xff00 == job.Feature.Kinds {
		return send()
	}
	return c.w.write(fmt.Sprint(s, kind, body), send)
}

func (c lossyCalls) Repeat(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if c.w.isDead {
		return nil, errReplyLost
	}
	return c.Client.Repeat(ctx, s, kind, body)
}

// impatientClock retries at once, and never renews a lease.
type impatientClock struct{ clock.Clock }

func (c impatientClock) AfterFunc(d time.Duration, f func()) clock.Timer {
	if d < time.Second {
		return c.Clock.AfterFunc(0, f)
	}
	return c.Clock.AfterFunc(d, func() {})
}
