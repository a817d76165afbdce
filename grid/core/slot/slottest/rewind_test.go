package slottest

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/renames"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/revision"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	lb "github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/grid/turn"
)

// Times are relative to the start of a test, which is a midnight.
const (
	day      = 24 * time.Hour
	jump     = 40 * day
	repaired = time.Hour // the true time of the rewind
)

func micros(d time.Duration) int64 {
	return time.Date(2030, 1, 7, 0, 0, 0, 0, time.UTC).Add(d).UnixMicro()
}

var backend = grid.Caller{Server: true}

type world struct {
	*Shards
	t        *testing.T
	calls    *call.Client
	accounts *account.Client
}

func newWorld(t *testing.T, change ...func(*grid.Services)) *world {
	w := &world{Shards: New(), t: t}
	w.calls = w.Client(append(change, w.Timed)...)
	w.accounts = &account.Client{Calls: w.calls}
	w.goTo(0)
	return w
}

func (w *world) goTo(d time.Duration) { w.Tick(micros(d)) }

func do[Q grid.Request, R any](w *world, c grid.Caller, op grid.Operation[Q, R], q Q) R {
	w.t.Helper()
	r, err := call.Do(w.t.Context(), w.calls, c, op, q)
	Must(w.t, err)
	return r
}

func (w *world) ahead() slot.Ahead {
	a, err := slot.FindAhead(w.t.Context(), w.calls, micros(repaired))
	Must(w.t, err)
	return a
}

// rewind repairs the time. It checks that earlier clones do not change, that a second rewind changes no feature, and
// that snapshots round-trip, both now and at the end of the test.
func (w *world) rewind() {
	t, used, clones := w.t, map[grid.Slot]*slot.Slot{}, map[*slot.Slot]uint64{}
	maps.Copy(used, w.Slots())
	maps.DeleteFunc(used, func(_ grid.Slot, s *slot.Slot) bool { return s.Stamp() == 0 })
	for _, s := range used {
		clones[s.Clone()] = s.Digest()
	}
	check := func() {
		for clone, digest := range clones {
			Equal(t, clone.Digest(), digest)
		}
		for _, s := range used {
			restored := gridtest.Recode(t, slot.Decode, s)
			Equal(t, restored.Digest(), s.Digest())
			Equal(t, restored.Due(), s.Due())
			Equal(t, new(restored.Sizes()).Of("records").Count, new(s.Sizes()).Of("records").Count)
		}
	}
	w.SetTime(micros(repaired))
	Must(t, slot.Rewind(t.Context(), w.calls))
	Equal(t, w.ahead().Stamp, 0)
	check()
	t.Cleanup(check)

	want := map[grid.Slot]uint64{}
	for n, s := range used { // any command advances the stamp, so compare with one that does nothing else
		twin := gridtest.Recode(t, slot.Decode, s)
		twin.Apply(&grid.Turn{FeatureLevel: w.Level()}, w.Clock().Micros(), settle(n, 0), nil)
		want[n] = twin.Digest()
	}
	Must(t, slot.Rewind(t.Context(), w.calls))
	for n, s := range used {
		Equal(t, s.Digest(), want[n])
	}
}

func settle(n grid.Slot, floor uint64) *slot.Command {
	return &slot.Command{Slot: n, Kind: slot.KindSettle, Body: slot.AppendSettle(nil, floor)}
}

func device(i byte) account.Identity {
	return account.Identity{Provider: "device", ID: fmt.Sprintf("%036d", i)}
}

func (w *world) login(i byte) *account.Account {
	x, _, err := w.accounts.Login(w.t.Context(), account.Registration{Identity: device(i)}, true)
	Must(w.t, err)
	return x
}

func (w *world) connect(i byte) grid.Caller {
	x := w.login(i)
	c := grid.Caller{User: x.User, Names: x.Names, Origin: w.Origin(), Conn: uint64(i)}
	c.Session = gridtest.Whole(w.Command(w.t, grid.SlotOf(c.User[:]), session.KindOpen, &session.OpenRequest{
		User: c.User, Origin: c.Origin, Conn: c.Conn, Secret: session.Secret{i}}), session.DecodeOpenReply).Session
	return c
}

func (w *world) count(category string) int64 { return w.Sizes().Of(category).Count }

func owner(i byte) grid.Caller {
	return grid.Caller{User: grid.ID{i}, Username: fmt.Sprint("player", i)}
}

func (w *world) page(c grid.Caller, board string) []lb.Record {
	return do(w, c, lb.Page, &lb.PageRequest{Board: board, Rank: 1, Limit: 10}).Records
}

// ranking returns a board's current period as "owner:score …".
func (w *world) ranking(c grid.Caller, board string) string {
	var all []string
	for _, r := range w.page(c, board) {
		all = append(all, fmt.Sprint(r.Owner[0], ":", r.Score))
	}
	return strings.Join(all, " ")
}

func TestRewindNeedsLevel5(t *testing.T) {
	w := newWorld(t)
	w.SetLevel(4)
	w.goTo(jump)
	w.login(1)
	w.SetTime(micros(repaired))
	Equal(t, fault.CodeOf(slot.Rewind(t.Context(), w.calls)), fault.Unimplemented)
	Equal(t, w.ahead().Stamp >= micros(jump), true)
	w.SetLevel(5)
	w.rewind()
}

func TestRewindKeepsRequestIDs(t *testing.T) {
	w := newWorld(t)
	write := func(client int) string { // the reply holds the stamp, so it differs if the command runs again
		c := settle(0, 0)
		c.ID = grid.RequestID{Client: grid.ID{byte(client), byte(client >> 8), byte(client >> 16)}, Seq: 1, Low: 1}
		return string(w.Apply(c))
	}
	const last = slot.RowsMax + 2 // evicts three clients, each into its own bucket
	for i := range last {
		w.SetTime(micros(jump + time.Duration(min(i, 3))*time.Minute))
		write(i)
	}
	first := write(last)
	w.rewind()
	Equal(t, write(last), first)
	Equal(t, fault.Code(write(0)[0]), fault.Aborted)
	Equal(t, fault.Code(write(last + 1)[0]), fault.OK)
	s := gridtest.Recode(t, slot.Decode, w.Slots()[0])
	for later := micros(2 * repaired); s.ExpiryDue() <= later; {
		s.Apply(&grid.Turn{FeatureLevel: w.Level()}, later, &slot.Command{Kind: slot.KindDue}, nil)
	}
	Equal(t, s.Sizes().Requests.Count, 0)
}

// A rename reaches its queue through the outbox.
func TestRewindDeliversRenamesAfterSettle(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	queued := func(want int) []renames.Rename {
		t.Helper()
		page, err := renames.Next(ctx, w.calls)
		Must(t, err)
		Equal(t, len(page.Renames), want)
		return page.Renames
	}
	ann, bob := w.login(1).User, w.login(2).User
	w.goTo(jump)
	Must(t, w.accounts.Rename(ctx, ann, "ann"))
	w.goTo(jump + time.Hour)
	for n := range grid.Slot(grid.Slots) {
		if w.Slots()[n] != nil {
			Equal(t, fault.Code(w.Apply(settle(n, uint64(w.Clock().Micros())))[0]), fault.OK)
		}
	}
	inFlight := queued(1)[0]
	w.rewind()
	Must(t, w.accounts.Rename(ctx, ann, "anna"))
	Must(t, w.accounts.Rename(ctx, bob, "bob"))
	Must(t, renames.Remove(ctx, w.calls, queued(3)[0]))
	queued(2)
	Must(t, renames.Remove(ctx, w.calls, inFlight))
	queued(2)
	inFlight.Stamp = micros(repaired + 6*time.Second) // as after a short jump
	Must(t, renames.Remove(ctx, w.calls, inFlight))
	queued(2)
}

func TestRewindMergesBoards(t *testing.T) {
	boards := map[lb.CreateRequest]string{
		{Board: "best"}:                                            "1:50 2:40 4:8 3:7",
		{Board: "best-asc", Sort: lb.Ascending}:                    "3:7 4:8 2:10 1:20",
		{Board: "incr", Operator: lb.Incr}:                         "1:100 2:50 4:8 3:7",
		{Board: "incr-asc", Operator: lb.Incr, Sort: lb.Ascending}: "3:7 4:8 2:50 1:100",
		{Board: "set", Operator: lb.Set}:                           "2:40 1:30 4:8 3:7",
		{Board: "striped", Operator: lb.Incr, Stripes: 4}:          "1:100 2:50 4:8 3:7",
	}
	for _, disk := range []*gridtest.Disk{{Full: true}, {}} {
		w, banned := newWorld(t), owner(9)
		banned.Shadowed = true
		play := func(at time.Duration, scores map[byte]int64) {
			w.goTo(at)
			for b := range boards {
				for i, score := range scores {
					do(w, owner(i), lb.Submit, &lb.SubmitRequest{Board: b.Board, Score: score})
				}
				do(w, banned, lb.Submit, &lb.SubmitRequest{Board: b.Board, Score: 1})
			}
		}
		for b := range boards {
			b.Schedule, b.Keep = "@daily", lb.KeepForever
			do(w, backend, lb.Create, &b)
		}
		play(0, map[byte]int64{1: 50, 2: 10, 3: 7})
		play(jump, map[byte]int64{1: 20, 2: 40})
		play(jump+day, map[byte]int64{1: 30, 4: 8})
		do(w, backend, lb.Create, &lb.CreateRequest{Board: "yearly", Schedule: "@yearly"})
		w.Swap(disk)
		Equal(t, fmt.Sprint(w.ahead().Boards), "[best best-asc incr incr-asc set striped]")
		Equal(t, disk.Reads.Load() == 0, disk.Full)
		w.rewind()
		w.goTo(day - time.Second)
		for b, want := range boards {
			Equal(t, b.Board+" "+w.ranking(owner(1), b.Board), b.Board+" "+want)
		}
		Equal(t, w.ranking(banned, "striped"), "1:100 2:50 4:8 3:7 9:3")
		Equal(t, w.count("records"), int64(5*len(boards)))
		w.goTo(day)
		for b := range boards {
			Equal(t, w.ranking(banned, b.Board), "")
		}
	}
}

// A write that races with a shadow ban leaves an owner public in one period and hidden in another.
func TestRewindLeavesOneRecordPerOwner(t *testing.T) {
	w, c := newWorld(t), owner(1)
	do(w, backend, lb.Create, &lb.CreateRequest{Board: "b", Operator: lb.Incr, Schedule: "@daily", Keep: 2 * jump})
	do(w, c, lb.Submit, &lb.SubmitRequest{Board: "b", Score: 1})
	w.goTo(jump)
	c.Shadowed = true
	do(w, c, lb.Submit, &lb.SubmitRequest{Board: "b", Score: 2})
	w.rewind()
	Must(t, lb.ShadowUser(t.Context(), w.calls, c.User, false))
	Equal(t, w.ranking(owner(2), "b"), "1:3")
}

// The board "same" receives the same writes without a reset between them.
func TestRewindMergesLikeWrites(t *testing.T) {
	for _, op := range []lb.Operator{lb.Best, lb.Set, lb.Incr} {
		w := newWorld(t)
		do(w, backend, lb.Create, &lb.CreateRequest{Board: "b", Operator: op, Schedule: "@daily", Keep: 2 * jump})
		do(w, backend, lb.Create, &lb.CreateRequest{Board: "same", Operator: op})
		for _, r := range []lb.WriteRequest{{Score: 1, Subscore: 9, Metadata: `{"car":1}`}, {Score: 5, Subscore: 2}} {
			for _, r.Board = range []string{"b", "same"} {
				do(w, owner(1), lb.Write, &r)
			}
			w.goTo(jump)
		}
		w.rewind()
		Equal(t, w.page(backend, "b")[0], w.page(backend, "same")[0])
	}
}

func TestRewindReopensTournaments(t *testing.T) {
	w := newWorld(t)
	run := w.plan(job.Plan{Handlers: []string{job.TournamentEnd}})
	for _, r := range []lb.CreateRequest{
		{Board: "closed", Tournament: &lb.Rules{Duration: 2 * 3600}},
		{Board: "ended", Tournament: &lb.Rules{Duration: 3 * 3600, End: micros(3*time.Hour) / 1e6}},
		{Board: "rounds", Schedule: "@daily", Keep: 2 * jump, Sort: lb.Ascending,
			Tournament: &lb.Rules{Duration: 4 * 3600, JoinRequired: true, MaxAttempts: 2}},
	} {
		do(w, backend, lb.Create, &r)
		for i := range byte(3) {
			do(w, owner(i+1), lb.Join, &lb.JoinRequest{Board: r.Board})
		}
		do(w, owner(1), lb.Attempt, &lb.WriteRequest{Board: r.Board, Score: 5})
		do(w, owner(2), lb.Attempt, &lb.WriteRequest{Board: r.Board, Score: 6})
	}
	do(w, backend, lb.AddAttempts, &lb.AttemptsRequest{Board: "rounds", Owner: grid.ID{1}, Count: 3})
	w.goTo(jump)
	run()
	for i := range byte(3) {
		do(w, owner(i+1), lb.Join, &lb.JoinRequest{Board: "rounds"})
	}
	do(w, owner(1), lb.Attempt, &lb.WriteRequest{Board: "rounds", Score: 4})
	do(w, owner(3), lb.Attempt, &lb.WriteRequest{Board: "rounds", Score: 7})
	Equal(t, fmt.Sprint(w.ahead().Tournaments), "[closed ended rounds]")
	w.rewind()
	Equal(t, len(do(w, backend, tournament.List, &tournament.ListRequest{}).Tournaments), 3)
	Equal(t, w.ranking(backend, "rounds"), "1:4 2:6 3:7") // joining is not a score of 0
	best := w.page(backend, "rounds")[0]
	Equal(t, [2]int{best.Writes, best.ExtraAttempts}, [2]int{2, 3})
	for _, board := range []string{"closed", "ended"} {
		do(w, owner(3), lb.Attempt, &lb.WriteRequest{Board: board, Score: 9})
		Equal(t, w.ranking(backend, board), "3:9 2:6 1:5")
	}
	for i, want := range []string{"", "closed", "ended", "rounds"} {
		w.goTo(time.Duration(i+1) * time.Hour)
		Equal(t, run(), want)
	}
	w.goTo(day)
	Equal(t, w.ranking(backend, "rounds"), "")
}

// plan publishes a plan. The returned function runs the waiting jobs and returns their subjects.
func (w *world) plan(p job.Plan) (run func() string) {
	version, err := module.Client{Calls: w.calls}.Publish(w.t.Context(), 0, nil, &p)
	Must(w.t, err)
	runner := job.Runner{Calls: w.calls, Clock: w.Clock()}
	return func() (subjects string) {
		for {
			j, err := runner.RunNext(w.t.Context(), version, func(context.Context, job.Job) error { return nil })
			if Must(w.t, err); j == nil {
				return subjects
			}
			subjects += j.Subject
		}
	}
}

func TestRewindReschedulesCronJobs(t *testing.T) {
	w := newWorld(t)
	run := w.plan(job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "0 2 * * *"}}})
	w.goTo(jump)
	Equal(t, run(), "pay")
	w.rewind()
	Equal(t, w.Due(), micros(2*time.Hour))
	w.goTo(2 * time.Hour)
	Equal(t, run(), "pay")
}

// slowGame gives each turn three hours.
type slowGame struct{ grid.Functions }

func (slowGame) Decide(_ context.Context, m *turn.Match, _ turn.Event) (turn.Outcome, error) {
	return turn.Outcome{Time: 3 * time.Hour, Views: []string{"", ""}, Next: []grid.ID{m.Players[0].User}}, nil
}

func TestRewindRestoresTurnDeadlines(t *testing.T) {
	w := newWorld(t, func(s *grid.Services) { s.Functions = slowGame{} })
	run := w.plan(job.Plan{Handlers: []string{turn.JobDue}})
	create := func(key byte) string {
		return do(w, backend, turn.Create,
			&turn.CreateRequest{Key: grid.ID{key}, Game: "g", Players: []grid.ID{{1}, {2}}}).Match.String()
	}
	before := create(1)
	w.goTo(jump)
	Equal(t, run(), before) // the job does not apply the timeout
	during := create(2)
	w.Swap(new(gridtest.Disk))
	w.rewind()
	w.goTo(3*time.Hour - time.Second)
	Equal(t, run(), "")
	w.goTo(3*time.Hour + time.Second)
	Equal(t, run(), before)
	w.goTo(repaired + 3*time.Hour - time.Second)
	Equal(t, run(), before)
	w.goTo(repaired + 3*time.Hour + time.Second)
	Equal(t, run(), during)
}

func TestRewindRepairsAccounts(t *testing.T) {
	w := newWorld(t)
	old, before := w.connect(1), w.login(1)
	w.goTo(jump)
	Must(t, w.accounts.Logout(t.Context(), old.User, grid.ID{}, false, 0))
	do(w, backend, account.Mute, &account.MuteRequest{User: w.login(2).User, Seconds: 600})
	w.rewind()
	x := w.login(1)
	Equal(t, x.Accepts(grid.Grant{Version: before.Version}), false)
	Equal(t, x.Accepts(grid.Grant{Opened: old.Session.Opened()}), false)
	old.Conn = 9
	reply := w.Command(t, grid.SlotOf(old.User[:]), session.KindOpen,
		&session.OpenRequest{User: old.User, Origin: old.Origin, Conn: old.Conn})
	Equal(t, x.Accepts(grid.Grant{Opened: gridtest.Whole(reply, session.DecodeOpenReply).Session.Opened()}), true)
	Equal(t, w.login(2).CreatedMicros(), micros(repaired))
	w.goTo(repaired + 9*time.Minute)
	Equal(t, w.login(2).MutedUntil != 0, true)
	w.goTo(repaired + 10*time.Minute)
	Equal(t, w.login(2).MutedUntil, 0)
}

func TestRewindKeepsCredentialsSingleUse(t *testing.T) {
	w, once := newWorld(t), account.SingleUse{Digest: grid.ID{1}, Life: time.Hour, RetryWindow: time.Second}
	w.goTo(jump)
	Must(t, w.accounts.Spend(t.Context(), once))
	w.rewind()
	w.goTo(repaired + time.Minute)
	Equal(t, fault.CodeOf(w.accounts.Spend(t.Context(), once)), fault.Unauthenticated)
}

func (w *world) detach(c grid.Caller, grace time.Duration) {
	w.Command(w.t, grid.SlotOf(c.User[:]), session.KindDetach,
		&session.DetachRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Grace: grace.Microseconds()})
}

func TestRewindEndsSessions(t *testing.T) {
	w := newWorld(t)
	w.connect(1)
	resumable, overdue := w.connect(2), w.connect(3)
	w.goTo(jump)
	w.connect(4)
	w.detach(resumable, time.Minute)
	w.detach(overdue, 0)
	w.rewind()
	w.goTo(repaired + time.Second)
	Equal(t, w.count("sessions"), 2)
	w.goTo(repaired + time.Minute)
	Equal(t, w.count("sessions"), 1)
}

var room = string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))

func TestRewindLeavesNoTimerInTheFuture(t *testing.T) {
	w := newWorld(t)
	leader, guest := w.connect(1), w.connect(2)
	w.goTo(jump)
	do(w, leader, party.Create, &party.SettingsRequest{Party: grid.ID{1}, Size: 4})
	do(w, guest, party.Join, &party.Request{Party: grid.ID{1}})
	Must(t, w.accounts.Rename(t.Context(), guest.User, "guest")) // reserves the former name
	w.detach(guest, time.Minute)
	lost := w.connect(3)
	do(w, lost, party.Create, &party.SettingsRequest{Party: grid.ID{2}, Size: 4})
	w.detach(lost, 0)
	w.goTo(jump + time.Second) // leaves a right to rejoin
	_, err := module.Client{Calls: w.calls}.Stage(t.Context(), []byte("scripts"))
	Must(t, err)
	do(w, backend, session.Join, &session.JoinRequest{User: leader.User, Key: room})
	do(w, leader, chat.Send, &chat.SendRequest{Key: room, Content: "{}"})
	do(w, leader, chat.Update, &chat.UpdateRequest{Key: room, Seq: 1, Content: `{"a":1}`})
	w.rewind()
	w.goTo(2 * repaired)
	w.goTo(3 * repaired)
	Equal(t, w.Due(), micros(repaired+revision.KeptFor))
	w.goTo(repaired + revision.KeptFor)
	Equal(t, w.Due(), math.MaxInt64)
}

func TestRewindRestartsARunningMatcher(t *testing.T) {
	w, rounds := newWorld(t), make(chan bool)
	m := matchmaker.Start(matchmaker.Options{Calls: w.calls, Clock: w.Clock(),
		Log: slog.New(slog.DiscardHandler), Leads: func() bool { <-rounds; return <-rounds }})
	defer m.Close()
	defer close(rounds)
	rounds <- true
	waiting := func(players ...grid.Caller) int64 {
		for _, c := range players {
			ticket := &matchmaker.Ticket{Min: 2, Max: 2}
			w.calls.Random(ticket.ID[:])
			do(w, c, matchmaker.Add, ticket)
		}
		rounds <- true // starts a round
		rounds <- true // waits for its end
		return w.count("tickets")
	}
	players := []grid.Caller{w.connect(1), w.connect(2), w.connect(3), w.connect(4)}
	w.goTo(jump)
	Equal(t, waiting(players[:3]...), 1)
	w.rewind()
	Equal(t, waiting(players...), 0)
}
