package nk

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/backend"
	script "github.com/thronggrid/throng/grid/script/nk"
)

const noon = 1_700_049_600

// world is a Module on an in-memory grid.
type world struct {
	*Module
	t      *testing.T
	shards *slottest.Shards
	calls  slowStripes
	log    strings.Builder
}

// slowStripes acts as if the messages that create and delete the stripes of the board "b" were late.
type slowStripes struct {
	grid.Calls
	deleting atomic.Int32 // how many more creations are refused
	creating atomic.Int32 // how many more queries of a stripe fail
}

func (s *slowStripes) Call(ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request) ([]byte, error) {
	if kind == leaderboard.KindCreate && s.deleting.Add(-1) >= 0 {
		return nil, fault.New(fault.Unavailable,
			"board %q was just deleted and is not gone from all its slots: ask again", "b")
	}
	return s.Calls.Call(ctx, by, kind, q)
}

func (s *slowStripes) Query(ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if slot != grid.SlotOf("b") && s.creating.Add(-1) >= 0 {
		return nil, fault.New(fault.NotFound, "no such stripe")
	}
	return s.Calls.Query(ctx, slot, kind, body)
}

func newWorld(t *testing.T) *world {
	w := &world{Module: New(nil), t: t, shards: slottest.New()}
	w.shards.SetTime(noon * 1e6)
	w.calls.Calls = w.shards.Client(w.shards.Timed)
	w.Attach(Node{Host: &script.Host{Calls: &w.calls, Clock: clock.Real(),
		Log: slog.New(slog.NewTextHandler(&w.log, nil))}})
	return w
}

func (w *world) create(stripes int) error {
	return w.LeaderboardCreateStriped(w.t.Context(), "b", false, "desc", "best", "* * * * *", nil, true, stripes)
}

func (w *world) info() leaderboard.InfoReply {
	return run(w, leaderboard.Info, &leaderboard.InfoRequest{Board: "b"})
}

func run[Q grid.Request, R any](w *world, op grid.Operation[Q, R], q Q) R {
	w.t.Helper()
	reply, err := backend.Do(w.t.Context(), backend.Client{Calls: &w.calls}, op, q)
	slottest.Must(w.t, err)
	return reply
}

func TestCreateStripedAgain(t *testing.T) {
	w := newWorld(t)
	slottest.Must(t, gridcall.Each(4, func(int) error { return w.create(4) }))
	slottest.Must(t, w.LeaderboardCreate(t.Context(), "b", false, "desc", "best", "* * * * *", nil, true))
	slottest.Equal(t, w.log.String(), "")

	slottest.Must(t, w.create(8))
	slottest.Equal(t, w.info().Stripes, 4)
	if !strings.Contains(w.log.String(), "settings=stripes") {
		t.Errorf("no warning about the stripes: %q", &w.log)
	}
	if w.create(0) == nil || w.create(leaderboard.StripesMax+1) == nil {
		t.Error("an invalid number of stripes is accepted")
	}
}

func TestCreateWaitsForStripes(t *testing.T) {
	w := newWorld(t)
	w.calls.deleting.Store(1)
	w.calls.creating.Store(2)
	slottest.Must(t, w.create(2))
	if w.calls.creating.Load() >= 0 {
		t.Error("the creation has returned before the stripe exists")
	}
}

// A stripe with few players remembers older periods than the others report.
func TestStripedInfoHasOnlyCompletePeriods(t *testing.T) {
	w := newWorld(t)
	slottest.Must(t, w.create(2))
	players := byte(10)
	for minute := range int64(leaderboard.PeriodsMax + 1) {
		for i := range players {
			run(w, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1, i}})
		}
		players = 1
		w.shards.Tick((noon + 60*(minute+1)) * 1e6)
	}
	slottest.Equal(t, len(w.info().Periods), leaderboard.PeriodsMax)
}

func TestStripedTournamentFollowsAccounts(t *testing.T) {
	play := func(stripes int) string {
		w := newWorld(t)
		ctx := t.Context()
		slottest.Must(t, w.TournamentCreateStriped(ctx, "b", false, "desc", "best", "", nil, "", "",
			0, 0, 0, 3600, 0, 0, false, true, stripes))
		slottest.Equal(t, w.info().Stripes, stripes)
		var users []grid.ID
		for i := range 8 {
			users = append(users, slottest.SignUp(t, &w.calls, fmt.Sprint("player", i)).User)
		}
		var results []any
		writeAll := func() {
			for i, user := range users {
				record, err := w.TournamentRecordWrite(ctx, "b", user.String(), "", int64(i%3), 0, nil, nil)
				slottest.Must(t, err)
				results = append(results, record)
			}
		}
		writeAll()
		run(w, account.Shadow, &account.ShadowRequest{User: users[0], Shadowed: true})
		writeAll()
		slottest.Must(t, w.UsersBanId(ctx, []string{users[1].String()}))
		run(w, account.Delete, &account.DeleteRequest{User: users[2]})
		slottest.Must(t, leaderboard.Rename(ctx, &w.calls,
			leaderboard.Renaming{Owner: users[3], Username: "renamed"}))

		records, _, _, _, err := w.TournamentRecordsList(ctx, "b", nil, 10, "", 0)
		slottest.Must(t, err)
		slottest.Equal(t, len(records), 6)
		text, err := json.Marshal(append(results, records))
		slottest.Must(t, err)
		return string(text)
	}
	slottest.Equal(t, play(4), play(1))
}
