package turn_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/turn"
)

// wantJobs enables the background jobs that handle timeouts and unsent notifications. It returns a function that runs
// the pending jobs and counts them.
func (w *world) wantJobs() (run func() int) {
	ctx := context.Background()
	version, err := module.Client{Calls: w.calls}.Publish(ctx, 0, nil, &job.Plan{Handlers: []string{turn.JobDue}})
	if err != nil {
		w.Fatal(err)
	}
	return func() (n int) {
		for ; ; n++ {
			j, _ := job.Runner{Calls: w.calls, Clock: w.shards.Clock()}.RunNext(ctx, version,
				func(_ context.Context, j job.Job) error {
					id, _ := grid.ParseID(j.Subject)
					_, err := try(w, server, turn.Settle, &turn.Request{Match: id})
					return err
				})
			if j == nil {
				return n
			}
		}
	}
}

func (w *world) sees(id, user grid.ID, want string) {
	w.Helper()
	if v := do(w, turn.Get, &turn.Request{Match: id, User: user}); v.Data != want {
		w.Fatal("the player sees", v.Data, "want", want)
	}
}

// TestRaces sends a duplicate move, and another player's move, while the rules are deciding a move.
func TestRaces(t *testing.T) {
	w := newWorld(t)
	id := w.create(1, users...)
	for i, other := range []grid.ID{users[0], users[1]} {
		w.rules.meanwhile = func() { _, _ = w.play(id, other, uint64(i+1), "012") }
		if _, err := w.play(id, users[0], uint64(i+1), "012"); err != nil {
			t.Fatal(err)
		}
	}
	w.sees(id, users[2], "2 sees 0: 1:012 1:012 1:012 ")
}

// TestNotificationIsMadeUpFor checks that a job resends a turn notification that failed. This also covers a node that
// dies right after committing a turn, which looks the same to the slot.
func TestNotificationIsMadeUpFor(t *testing.T) {
	w := newWorld(t)
	run := w.wantJobs()
	id := w.create(1, users[:2]...)
	_, _ = w.play(id, users[1], 1, "0")
	if w.pass(time.Minute); run() != 0 {
		t.Fatal("there is a job, though all were notified")
	}
	w.tables.away.Store(true)
	if _, err := w.play(id, users[0], 2, "1"); err != nil {
		t.Fatal(err)
	}
	for _, away := range []bool{true, false} {
		w.tables.away.Store(away)
		if w.pass(time.Minute); run() != 1 {
			t.Fatal("there is no job")
		}
		if told := w.told(users[1]); len(told) != 1 || strings.HasSuffix(told[0], `"turn":3}`) == away {
			t.Fatal(told)
		}
	}
	if w.pass(time.Minute); run() != 0 {
		t.Fatal("there is a job, though all were notified")
	}
}

func (w *world) deleteAccount(user grid.ID) {
	if _, err := w.calls.Repeat(context.Background(), grid.SlotOf(user[:]), slot.KindDeleteUser,
		pack.AppendBytes(pack.AppendArray(nil, 1), user[:])); err != nil {
		w.Fatal(err)
	}
}

// TestLeavingAfterTheEnd checks that leaving an ended match does not set Player.Left. Code that grants rewards would
// take that flag for a resignation.
func TestLeavingAfterTheEnd(t *testing.T) {
	w := newWorld(t)
	id := w.create(1, users...)
	do(w, turn.Leave, &turn.Request{Match: id, User: users[2]})
	_, _ = w.play(id, users[0], 2, "end")
	do(w, turn.Leave, &turn.Request{Match: id, User: users[0]})
	w.deleteAccount(users[1])
	m, err := turn.Read(t.Context(), w.calls, id)
	if err != nil || m.Players[0].Left || m.Players[1].Left || !m.Players[2].Left {
		t.Fatalf("%+v, %v", m, err)
	}
}

// TestAfterTheDeadline checks that a late player cannot avoid a timeout by moving or leaving, even before the timeout
// job has run.
func TestAfterTheDeadline(t *testing.T) {
	w := newWorld(t)
	run := w.wantJobs()
	id := w.create(1, users...)
	w.rules.meanwhile = func() { w.pass(turnTime + time.Second) }
	// Play two late moves. The deadline passes while the rules are deciding the first one.
	for _, want := range []string{"1 sees 0: ", "1 sees 0: 2: "} {
		if _, err := w.play(id, users[0], 1, "1"); fault.CodeOf(err) != fault.FailedPrecondition {
			t.Fatal("a late move is answered", err)
		}
		w.sees(id, users[1], want)
	}
	for range 5 {
		w.pass(turnTime + time.Second)
	}
	do(w, turn.Leave, &turn.Request{Match: id, User: users[0]})
	w.sees(id, users[1], "1 sees 0: 2: 2: 3: ")
	if n := run(); n != 1 {
		t.Fatal(n, "jobs have waited for one match")
	}
}

// TestBrokenLeave checks that a turn still times out, even if the rules have kept failing to handle a player's
// departure for over a month.
func TestBrokenLeave(t *testing.T) {
	for _, hours := range []int{1, 800} {
		w := newWorld(t)
		run := w.wantJobs()
		w.rules.broken, w.rules.longer = []turn.Cause{turn.Left}, time.Duration(hours-1)*time.Hour
		id := w.create(1, users...)
		w.deleteAccount(users[0])
		for range hours {
			w.pass(time.Hour + time.Millisecond)
		}
		run()
		w.sees(id, users[1], "1 sees 0: 2: ")
	}
}

func TestDeletedAccount(t *testing.T) {
	w := newWorld(t)
	run := w.wantJobs()
	id := w.create(1, users...)
	w.deleteAccount(users[0])
	if w.pass(time.Second); run() != 1 {
		t.Fatal("there is no job")
	}
	w.sees(id, users[1], "1 sees 0: 3: ")
	_, err := try(w, server, turn.Get, &turn.Request{Match: id, User: users[0]})
	if page := do(w, turn.List, &turn.ListRequest{User: users[0]}); err == nil || len(page.Matches) > 0 {
		t.Fatal("the player is still there", page)
	}
}

func TestOverdueMatchStaysUntilItIsDiscarded(t *testing.T) {
	w := newWorld(t)
	id := w.create(1, users...)
	slottest.Must(t, turn.Discard(t.Context(), w.calls, id)) // it is not overdue yet
	for range 1000 {
		w.pass(time.Hour + time.Second)
	}
	_, err := turn.Read(t.Context(), w.calls, id)
	slottest.Must(t, err)
	slottest.Must(t, turn.Discard(t.Context(), w.calls, id))
	_, err = turn.Read(t.Context(), w.calls, id)
	slottest.Equal(t, fault.CodeOf(err), fault.NotFound)
}

func TestEndedOutlivesItsMatch(t *testing.T) {
	w := newWorld(t)
	version, err := module.Client{Calls: w.calls}.Publish(t.Context(), 0, nil,
		&job.Plan{Handlers: []string{turn.JobEnded}})
	slottest.Must(t, err)
	id := w.create(1, users...)
	_, _ = w.play(id, users[0], 1, "end")
	w.pass(2 * turn.Kept)
	var ended *turn.Match
	_, err = job.Runner{Calls: w.calls, Clock: clock.Real()}.RunNext(t.Context(), version,
		func(ctx context.Context, j job.Job) (err error) {
			ended, err = turn.EndedMatch(ctx, w.calls, j)
			return err
		})
	slottest.Must(t, err)
	slottest.Equal(t, string(ended.State), "0: 1:end ")
}

func TestCreateIsRefused(t *testing.T) {
	w := newWorld(t)
	rich, stranger := grid.ID{1}, grid.ID{2}
	for i := range turn.MatchesMax {
		w.create(i, rich)
	}
	var apart []grid.ID
	for _, name := range []string{"blocks", "blocked"} {
		id, _ := account.NewIdentity(account.Custom, name)
		x, _, err := (&account.Client{Calls: w.calls}).Login(t.Context(), account.Registration{Identity: id}, true)
		if err != nil {
			t.Fatal(err)
		}
		apart = append(apart, x.User)
	}
	do(w, friend.Block, &friend.ChangeRequest{For: apart[0], Users: apart[1:]})
	for name, c := range map[string]struct {
		r    turn.CreateRequest
		want fault.Code
	}{
		"nobody":      {turn.CreateRequest{Game: "g"}, fault.InvalidArgument},
		"twice":       {turn.CreateRequest{Game: "g", Players: []grid.ID{stranger, stranger}}, fault.InvalidArgument},
		"no game":     {turn.CreateRequest{Players: users[1:]}, fault.InvalidArgument},
		"params":      {turn.CreateRequest{Game: "g", Players: users[1:], Params: "[]"}, fault.InvalidArgument},
		"blocked":     {turn.CreateRequest{Game: "g", Players: apart}, fault.PermissionDenied},
		"too many":    {turn.CreateRequest{Game: "g", Players: []grid.ID{stranger, rich}}, fault.ResourceExhausted},
		"another one": {turn.CreateRequest{Game: "g", Players: users[1:], Key: grid.ID{1}}, fault.AlreadyExists},
		"large view": {turn.CreateRequest{Game: "g", Players: users[1:],
			Params: `{"a":"` + strings.Repeat("a", turn.DataBytesMax-8) + `"}`}, fault.Internal},
	} {
		if c.r.Key == (grid.ID{}) {
			c.r.Key = grid.ID(slices.Repeat([]byte{9}, 16))
		}
		if _, err := try(w, server, turn.Create, &c.r); fault.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
