package report_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/report"
)

// TestModel compares the queue with a list of all reports, while reports are filed, closed and expire.
func TestModel(t *testing.T) {
	type filed struct {
		by, about, reason int
		at                int64
		closed            bool
	}
	shards, staff, random := slottest.New(), grid.Caller{Server: true}, rand.New(rand.NewPCG(1, 2))
	var records record.Store
	calls := shards.Client(shards.Timed, func(s *grid.Services) { records = s.Records })
	var players []grid.Caller
	for i := range 3 {
		players = append(players, slottest.SignUp(t, calls, fmt.Sprint("player", i)))
	}
	var all []filed
	now, refused := int64(1), 0
	for range 1500 {
		now += []time.Duration{time.Minute, 25 * 24 * time.Hour}[random.IntN(120)/119].Microseconds()
		shards.SetTime(now)
		slottest.Must(t, slot.Expire(t.Context(), records, now))
		next, recent, repeated := filed{random.IntN(3), random.IntN(3), random.IntN(40), now, false}, 0, false
		for _, f := range all {
			if f.by == next.by && now-f.at < 24*time.Hour.Microseconds() {
				recent, repeated = recent+1, repeated || f.about == next.about && f.reason == next.reason && !f.closed
			}
		}
		user := players[next.about].User
		_, err := call.Do(t.Context(), calls, players[next.by], report.Create,
			&report.CreateRequest{User: user, Reason: fmt.Sprint(next.reason % 4),
				Details: fmt.Sprint(next.reason / 4)})
		switch {
		case next.by == next.about:
			slottest.Equal(t, fault.CodeOf(err), fault.InvalidArgument)
		case !repeated && recent == report.PerDayMax:
			slottest.Equal(t, fault.CodeOf(err), fault.ResourceExhausted)
			refused++
		case !repeated:
			all = append(all, next)
			fallthrough
		default:
			slottest.Must(t, err)
		}

		list, err := call.Do(t.Context(), calls, staff, report.List, &report.ListRequest{User: user, Limit: 2})
		if slottest.Must(t, err); random.IntN(60) == 0 && len(list.Reports) == 2 { // leave the newest open
			_, err = call.Do(t.Context(), calls, staff, report.Close,
				&report.CloseRequest{User: user, Last: list.Reports[1].Number})
			slottest.Must(t, err)
			for i, f := range all {
				all[i].closed = f.closed || f.about == next.about && f.at <= list.Reports[1].Created
			}
		}
		var want, got string
		open, since := map[int]int{}, map[int]int64{}
		var order []int
		for _, f := range all {
			if !f.closed && now-f.at < report.KeptFor.Microseconds() {
				if open[f.about]++; open[f.about] == 1 {
					order, since[f.about] = append(order, f.about), f.at
				}
			}
		}
		for _, i := range order {
			want += fmt.Sprintln(players[i].Username, open[i], since[i])
		}
		queue, err := call.Do(t.Context(), calls, staff, report.Queue, new(report.QueueRequest))
		slottest.Must(t, err)
		for _, p := range queue.Players {
			got += fmt.Sprintln(p.Username, p.Open, p.Since)
		}
		slottest.Equal(t, got, want)
	}
	if refused == 0 || now < report.KeptFor.Microseconds() {
		t.Errorf("the test must reach the limit and the expiry: %d refused by %d", refused, now)
	}
	checkErasure(t, calls, records, players[0], now)
}

// checkErasure deletes one of three reported players, and then lets all reports expire.
func checkErasure(t *testing.T, calls grid.Calls, records record.Store, player grid.Caller, now int64) {
	staff := grid.Caller{Server: true}
	_, err := call.Do(t.Context(), calls, staff, account.Delete, &account.DeleteRequest{User: player.User})
	slottest.Must(t, err)
	queue, _ := call.Do(t.Context(), calls, staff, report.Queue, new(report.QueueRequest))
	sent, _ := call.Do(t.Context(), calls, player, report.Sent, new(report.SentRequest))
	evidence, _ := call.Do(t.Context(), calls, staff, report.List, &report.ListRequest{User: player.User})
	slottest.Equal(t, fmt.Sprintln(len(queue.Players), len(sent.Reports), evidence.Reports[0].Username),
		"2 0 player0\n")
	slottest.Must(t, slot.Expire(t.Context(), records, now+report.KeptFor.Microseconds()))
	left, err := slot.OnlyStored(t.Context(), grid.Services{Records: records, Calls: calls})
	slottest.Must(t, err)
	slottest.Equal(t, left, "")
}

func FuzzRequests(f *testing.F) {
	user := slottest.Player()
	slottest.FuzzServed(f, map[grid.Kind]grid.Request{
		report.KindCreate: &report.CreateRequest{User: user, Reason: "spam", Channel: "room:a", Message: "1"},
		report.KindQueue:  &report.QueueRequest{Cursor: []byte("a")},
		report.KindList:   &report.ListRequest{User: user},
		report.KindClose:  &report.CloseRequest{User: user, Last: 1},
		report.KindSent:   &report.SentRequest{User: user},
	})
}
