package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/tournament"
)

// cup is a tournament whose size and attempt limits are low enough for the players to hit them.
var cup = leaderboard.CreateRequest{Board: "cup", Schedule: "* * * * *", Keep: leaderboard.KeepMax,
	Tournament: &leaderboard.Rules{Duration: 50, MaxSize: 2, MaxAttempts: 1, JoinRequired: true}}

// enterCup performs a random tournament operation. Many are rejected.
func (p *player) enterCup() {
	asServer := func(kind grid.Kind, r request) {
		p.caller.Server = true
		p.write(kind, r)
		p.caller.Server = false
	}
	switch p.rand.IntN(5) {
	case 0:
		asServer(leaderboard.KindAddAttempts, &leaderboard.AttemptsRequest{Board: cup.Board, Owner: p.user, Count: 1})
		p.lookAtCup()
	case 1:
		asServer(leaderboard.KindWithdraw, &leaderboard.RemoveRequest{Board: cup.Board, Owner: p.user})
		// The last round may still wait for its callbacks, whose receipts then race with the release.
		lastRound := time.Now().Truncate(time.Minute).Unix()
		asServer(leaderboard.KindRelease, &leaderboard.ReleaseRequest{Board: cup.Board, Period: lastRound})
		p.lookAtCup()
	default:
		asServer(leaderboard.KindCreate, &cup)
		p.write(leaderboard.KindJoin, &leaderboard.JoinRequest{Board: cup.Board})
		attempt := leaderboard.KindAttempt
		if p.rand.IntN(2) == 0 {
			attempt = leaderboard.KindSubmitAttempt
		}
		a, fate := p.write(attempt, &leaderboard.WriteRequest{Board: cup.Board, Score: 1})
		if fate != done || a.status != 0 {
			return
		}
		in := pack.NewCursor(a.body)
		w, err := leaderboard.DecodeWriteReply(&in)
		r := &w.Record
		p.w.failIf(err != nil || r.Writes > 1+r.ExtraAttempts || r.Stamp/1e6%60 >= 50 || r.Rank > 2,
			"the tournament has taken a score against its rules: %+v, %v", w, err)
		p.w.count("scores in a tournament", 1)
	}
}

// lookAtCup fails if the tournament exceeds its maximum size or if other tournaments are listed.
func (p *player) lookAtCup() {
	if reply, err := p.serve(tournament.KindGet, &tournament.GetRequest{Board: cup.Board}); err == nil {
		in := pack.NewCursor(reply)
		t, err := tournament.Get.Decode(&in)
		p.w.failIf(err != nil || t.Size() > 2, "the tournament is %+v: %v", t, err)
	}
	if reply, err := p.serve(tournament.KindList, &tournament.ListRequest{}); err == nil {
		in := pack.NewCursor(reply)
		page, err := tournament.List.Decode(&in)
		page.Tournaments = slices.DeleteFunc(page.Tournaments,
			func(t tournament.Tournament) bool { return strings.HasPrefix(t.Board, "brief-") }) // see boardCycle
		p.w.failIf(err != nil || len(page.Tournaments) > 1, "listed are %+v: %v", page, err)
		p.w.count("tournaments listed", len(page.Tournaments))
	}
}
